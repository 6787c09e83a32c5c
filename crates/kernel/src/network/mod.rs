//! TCP and UDP over IPv4 and IPv6 for one host. The caller carries the packets between hosts, and may lose, delay,
//! reorder and repeat them.

mod addresses;
mod connection;
mod host;
mod listing;
mod packet;
mod socket;
mod traffic;
mod wire;

pub use host::{Network, Received};
pub use packet::{Header, Marks, Packet, Seen};
pub use socket::{Error, Readiness, Settings, SocketId, TcpState, Transport};
pub use wire::pcap;

#[cfg(test)]
mod tests;
