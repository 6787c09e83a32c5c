//! Multi-Paxos: a replicated log with one Paxos instance per slot.
//!
//! `splitbrain new --crate NAME --from multi-paxos` copies its source, which follows the paper and explains each step.
//!
//! The types of this module never change. A scenario can also have options, planted bugs and faults that they lack. It
//! runs with all of these in `Simulation::<MultiPaxos>`, but not in a node of yours that contains [`MultiPaxos`].

mod config;
mod disk;
mod hosted;
mod message;
mod node;
mod state;

pub use crate::multi_paxos::{Configurations, Snapshot};
pub use config::{Bug, Config, Reads};
pub use disk::{Change, Disk};
pub use message::Message;
pub use node::MultiPaxos;
pub use state::{Phase1, Role, Timer, View};
