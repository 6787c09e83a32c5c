//! Paxos, Multi-Paxos and Raft.

mod features;
pub mod hosted;
pub mod multi_paxos;
pub mod paxos;
pub mod raft;
mod sources;

pub use sources::SOURCES;
use splitbrain_registry::{Entry, explorable_entry};

/// Returns the protocols of this crate.
pub fn entries() -> Vec<Entry> {
    vec![
        explorable_entry::<multi_paxos::MultiPaxos>("multi-paxos"),
        explorable_entry::<paxos::Paxos>("paxos"),
        explorable_entry::<raft::Raft>("raft"),
    ]
}

pub use {multi_paxos::message::message_kinds as kinds_of_multi_paxos, raft::message::message_kinds as kinds_of_raft};
