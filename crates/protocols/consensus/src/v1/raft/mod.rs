//! Raft: a replicated log with a strong leader.
//!
//! `splitbrain new --crate NAME --from raft` copies its source, which follows the paper and explains each step.
//!
//! The types of this module never change. A scenario can also have options, planted bugs and faults that they lack. It
//! runs with all of these in `Simulation::<Raft>`, but not in a node of yours that contains [`Raft`].

mod config;
mod consensus;
mod disk;
mod hosted;
mod hosted_log;
mod message;
mod node;
mod state;

pub use config::{Bug, Config, Reads};
pub use consensus::Consensus;
pub use disk::{Change, Disk};
pub(crate) use hosted::AsLog;
pub use hosted::{
    HostsLog, Next, Replica, check_config as check_hosted, check_with_snapshots, deadlines as hosted_deadlines,
};
pub use hosted_log::{Log, LogChange, LogMessage};
pub use message::Message;
pub use node::Raft;
pub use state::{Extras, Progress, Role, Timer, View};
