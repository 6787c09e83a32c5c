//! Paxos, Multi-Paxos and Raft.

mod deprecated;
mod features;
mod multi_paxos;
pub mod paxos;
mod raft;
mod sources;
pub mod v1;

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

#[doc(hidden)]
pub use {multi_paxos::message::message_kinds as kinds_of_multi_paxos, raft::message::message_kinds as kinds_of_raft};
