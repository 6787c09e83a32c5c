//! Building blocks that several groups of protocols share. They know neither the protocols nor the engine.

pub mod connections;
pub mod features;
pub mod gossip;
pub mod leader_timeouts;
pub mod log;
pub mod machine;
pub mod membership;
pub mod quorum;
pub mod reads;
pub mod session;
pub mod settings;
pub mod snapshot;
pub mod sometimes;
pub mod status;
pub mod waiting;
