//! Messages, timers, and the state in memory and on disk.

use super::coordinator::Operation;
use super::membership::Epoch;
use super::paxos::{Acceptor, Ballot, Proposal, Transaction};
use crate::families::versioned_store::Version;
use crate::parts::dotted::Dotted;
use splitbrain_core::kinds_of;
use splitbrain_core::node::{NodeId, RequestId, SortedMap, SortedSet, Stable};
use splitbrain_families::store::Key;
use splitbrain_parts::gossip::Rounds;
use splitbrain_parts::waiting::Waiting;
use splitbrain_placement::parts::placement::Ring;
use std::sync::Arc;

/// The versions of a key. With timestamps there is at most one, and the vector names only this one.
pub type Siblings = Dotted<Version>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    Get {
        request: RequestId,
        key: Key,
    },
    Copy {
        request: RequestId,
        copy: Siblings,
    },
    /// If `replica` is not the receiver, the write becomes a hint.
    Put {
        request: RequestId,
        key: Key,
        replica: NodeId,
        copy: Siblings,
    },
    Stored {
        request: RequestId,
    },
    Repair {
        key: Key,
        copy: Siblings,
    },
    Handoff {
        key: Key,
        copy: Siblings,
    },
    HandedOff {
        key: Key,
        copy: Siblings,
    },
    /// Nodes of a Merkle tree, by their positions.
    Hashes(Vec<(usize, u64)>),
    /// The keys in leaves that differ. The receiver answers with its own keys in the leaves that are `wanted`.
    Leaves {
        copies: Vec<(Key, Siblings)>,
        wanted: Vec<usize>,
    },
    Prepare {
        key: Key,
        ballot: Ballot,
    },
    Promise {
        key: Key,
        ballot: Ballot,
        accepted: Option<Proposal>,
    },
    Propose {
        key: Key,
        proposal: Proposal,
    },
    Accepted {
        key: Key,
        ballot: Ballot,
    },
    Rejected {
        ballot: Ballot,
        promised: Ballot,
    },
    /// Any other message, after the first change of the ring.
    InEpoch {
        epoch: Epoch,
        message: Box<Message>,
    },
    /// Only carries the ring, and asks whether the receiver has handed its keys over.
    Announce,
    /// All keys that the latest change has moved from the sender to the receiver.
    Ranges(Vec<(Key, Siblings)>),
    Taken,
    /// The sender has nothing left to hand over.
    Done,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Replicas(RequestId),
    Ballot(RequestId),
    Handoff,
    AntiEntropy,
    Membership,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub copies: SortedMap<Key, Siblings>,
    pub hints: SortedMap<(Key, NodeId), Siblings>,
    /// For each key, this coordinator's counter and its own versions.
    pub issued: SortedMap<Key, Siblings>,
    pub acceptors: SortedMap<Key, Acceptor>,
    /// The ring, once it has changed.
    pub epoch: Option<Epoch>,
    /// The nodes whose ranges this node has stored in this epoch.
    pub taken: SortedSet<NodeId>,
    /// The nodes that have stored the ranges of this node in this epoch.
    pub given: SortedSet<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    Issue { request: RequestId, key: Key, version: Version, own: Siblings, replicas: Vec<NodeId> },
    Store(Key, Siblings),
    Purge(Key),
    Hint(Key, NodeId, Siblings),
    DeleteHint(Key, NodeId),
    Promise(Key, Ballot),
    Accept(Key, Proposal),
    Adopt(Epoch),
    Take(NodeId),
    Give(NodeId, Vec<Key>),
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Issue { key, own, .. } => drop(self.issued.insert(key, own)),
            Change::Store(key, copy) => drop(self.copies.insert(key, copy)),
            Change::Purge(key) => drop(self.copies.remove(&key)),
            Change::Hint(key, target, copy) => drop(self.hints.insert((key, target), copy)),
            Change::DeleteHint(key, target) => drop(self.hints.remove(&(key, target))),
            Change::Promise(key, ballot) => self.acceptors.entry(key).or_default().promised = Some(ballot),
            Change::Accept(key, proposal) => {
                self.acceptors.insert(key, Acceptor { promised: Some(proposal.ballot), accepted: Some(proposal) });
            }
            Change::Adopt(epoch) => {
                self.epoch = Some(epoch);
                self.taken.clear();
                self.given.clear();
            }
            Change::Take(giver) => drop(self.taken.insert(giver)),
            Change::Give(taker, keys) => {
                self.given.insert(taker);
                for key in keys {
                    self.copies.remove(&key);
                }
            }
        }
    }
}

/// A node: a coordinator for its clients, and a replica of some keys.
#[derive(Clone, Debug)]
pub struct Dynamo {
    pub(super) ring: Arc<Ring>,
    /// The ring before the latest change.
    pub(super) previous_ring: Option<Arc<Ring>>,
    /// At the administrator, the nodes that have handed their keys over in this epoch.
    pub(super) done_givers: SortedSet<NodeId>,
    pub(super) open: SortedMap<RequestId, Operation>,
    pub(super) transactions: Waiting<Transaction>,
    /// The highest round of Paxos that this node has heard of.
    pub(super) round: u64,
    /// A copy of the counters on disk.
    pub(super) issued: SortedMap<Key, Siblings>,
    /// Nodes that have been silent since they missed a timeout (section 4.8.3).
    pub(super) suspects: SortedSet<NodeId>,
    /// The hash of each copy, for the Merkle trees.
    pub(super) hashes: SortedMap<Key, u64>,
    pub(super) rounds: Rounds,
}

impl Dynamo {
    /// Returns the first nodes of a key's preference list.
    pub(super) fn preferred(&self, key: Key, count: u32) -> Vec<NodeId> {
        self.ring.preference_list(key.0.into(), count)
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of! {
        Message: Get Copy Put Stored Repair Handoff HandedOff Hashes Leaves Prepare Promise Propose Accepted
        Rejected InEpoch Announce Ranges Taken Done
    }
}
