//! The network between the nodes: properties of links, fates of messages, and links that are cut, changed or held.

pub(crate) mod changed;
pub(crate) mod client_cuts;
pub(crate) mod connection;
pub(crate) mod held;
pub mod latency;
pub(crate) mod links;
pub mod model;
mod packets;
pub(crate) mod size;
pub mod state;

pub use state::Traffic;
pub(crate) mod sides;
