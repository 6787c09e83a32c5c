//! The released node.

use super::config::BUGS;
use super::{Change, Config, Disk, Message, Timer, View};
use crate::raft as inner;
use splitbrain_core::node::NodeId;
use splitbrain_families::replicated_log::{Index, ReplicatedLog};
use splitbrain_families::store::{Element, Key};
use splitbrain_registry::{released_node, released_protocol};
use std::fmt;

/// A node of Raft.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Raft(pub(super) inner::Raft);

released_node!(Raft = inner::Raft, family: ReplicatedLog);
released_protocol!(Raft = inner::Raft, constraints: [0, 1, 2]);

impl Raft {
    /// Returns the index of the last applied entry. Protocols that run on top of Raft use it to execute new entries.
    pub fn applied(&self) -> Index {
        self.0.applied()
    }

    /// Returns the value of a key after the applied entries. It may be outdated.
    pub fn value(&self, key: Key) -> Vec<Element> {
        self.0.value(key)
    }

    /// Returns the leader of the current term, if known. It may be this node.
    pub fn leader(&self) -> Option<NodeId> {
        self.0.leader()
    }

    /// Whether this node is the leader.
    pub fn leads(&self) -> bool {
        self.0.leads()
    }

    /// Whether this node is the leader and has applied its no-op, and so all entries committed in earlier terms
    /// (thesis, 6.4).
    pub fn leads_up_to_date(&self) -> bool {
        self.0.leads_up_to_date()
    }
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
