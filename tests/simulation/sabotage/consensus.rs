//! Raft, Multi-Paxos and Paxos as victims.

use super::store::Store;
use super::victim::Victim;
use splitbrain::protocols::{multi_paxos::MultiPaxos, raft::Raft};

pub fn victims() -> Vec<Victim> {
    vec![Victim::of::<Raft, Store>("raft"), Victim::of::<MultiPaxos, Store>("multi-paxos")]
}
