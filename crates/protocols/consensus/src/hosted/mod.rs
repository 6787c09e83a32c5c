//! Raft, or another [`Consensus`], inside other protocols: a replicated log of their own commands.
//!
//! An entry of the log refers to its command by a unique request id. The command travels with the entry and is
//! written to disk before it. The operation on Raft's own store is only a placeholder.
//!
//! **How to use it.** A node that contains logs implements [`HostsLog`] and has a [`Replica`] for each of them. After
//! each message, timer and sync, it executes everything that [`Replica::next`] returns, and calls
//! [`Replica::compact`]. Its state is then the same on every node, and it comes back after a restart, because the log
//! is executed again. A snapshot is one more command, which replaces the whole state.
//!
//! The host also passes on what the options mean for splitbrain: see
//! [`describe_machines`](crate::raft::Config::describe_machines) and
//! [`keeps_leaders`](crate::raft::Config::keeps_leaders).
//!
//! **What is left out.** Membership changes. The quorums and the checks of a host depend on its fixed replicas.

mod config;
mod consensus;
mod host;
mod log;
mod replica;

pub use config::{check_config, check_multi_paxos, deadlines};
pub use consensus::Consensus;
pub use host::HostsLog;
pub use log::{Log, LogChange, LogMessage};
pub use replica::{Next, Replica};
