//! TCP and UDP over IPv4 for one host. The caller carries the packets between hosts, and may lose, delay, reorder and
//! repeat them.

mod connection;
mod host;
mod packet;
mod socket;
mod traffic;

pub use host::{Network, Received};
pub use packet::Packet;
pub use socket::{Error, Readiness, Settings, SocketId, Transport};

#[cfg(test)]
mod tests;
