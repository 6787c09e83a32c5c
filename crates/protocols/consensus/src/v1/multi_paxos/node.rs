//! The released node.

use super::config::BUGS;
use super::{Change, Config, Disk, Message, Timer, View};
use crate::multi_paxos as inner;
use splitbrain_families::replicated_log::ReplicatedLog;
use splitbrain_registry::{released_node, released_protocol};
use std::fmt;

/// A node of Multi-Paxos.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct MultiPaxos(pub(super) inner::MultiPaxos);

released_node!(MultiPaxos = inner::MultiPaxos, family: ReplicatedLog);
released_protocol!(MultiPaxos = inner::MultiPaxos, constraints: [0, 1, 2]);

impl fmt::Debug for MultiPaxos {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
