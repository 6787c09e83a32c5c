//! The Google File System: one master for names and leases, and many servers for chunks of data.
//!
//! **The paper.** Ghemawat, Gobioff & Leung 2003, sections 2 to 5.
//!
//! **Roles.** The first nodes are masters, which keep their `metadata` in a log with checkpoints. It is a Raft group,
//! of one node by default. Shadow masters follow, and then the chunk servers. Every node has the `client` library.
//!
//! **Messages.**
//!
//! - A client asks the master for a chunk (`Locate`, `Location`) and reads any replica (`Read`, `Data`).
//! - To write, it sends the data along a chain of the replicas (`Push`, `Pushed`), and then asks the primary
//!   (`Mutate`). The primary picks a serial number, and answers when all have it (`Apply`, `Applied`, `Mutated`).
//! - Before each lease, clone and snapshot, the master gives the chunk a new version; see `versions`.
//! - Servers report their chunks (`Heartbeat`). The master answers with `Delete` for stale and orphaned ones.
//!
//! **What is durable.** Names, chunk handles and versions at the masters, but not the locations of chunks. Blocks,
//! versions and checksums at the servers.
//!
//! **What is left out.** Directories, racks, rebalancing, and the three days for which a deleted file can be restored.
//! A chunk has one checksum. Shadow masters copy the whole metadata instead of following the log.

mod bugs;
mod client;
mod config;
pub(crate) mod limits;
mod locations;
mod master;
pub(crate) mod message;
mod metadata;
mod node;
mod primary;
mod server;
mod versions;

pub use bugs::Bug;
pub use config::Config;
pub(crate) use config::UNUSED_IN_LOG;
pub use node::FileSystem;
