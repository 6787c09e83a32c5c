//! Building blocks that several protocols share. They use the types in `spec/`, but know neither the protocols nor the
//! engine.

pub mod attempts;
pub mod connections;
pub mod critical_section;
pub mod dotted;
pub mod gossip;
pub mod leader_timeouts;
pub mod locks;
pub mod log;
pub mod machine;
pub mod membership;
pub mod participant;
pub mod placement;
pub mod quorum;
pub mod reads;
pub mod register;
pub mod resource;
pub mod session;
pub mod settings;
pub mod snapshot;
pub mod sometimes;
pub mod status;
pub mod transaction_requests;
pub mod waiting;
