//! What the oracle notes when a node crashes or its disk loses records.

use super::LogOracle;
use crate::replicated_log::{Index, LogFact, Term};
use splitbrain_core::node::NodeId;

impl LogOracle {
    pub(super) fn crashed(&mut self, node: NodeId) {
        self.elections.crashed(node);
        self.committed.crashed(node);
        if let Some(in_sync) = &mut self.in_sync {
            in_sync.crashed(node);
        }
    }

    /// The lost entries are no longer durable. But other nodes already rely on the node's terms, votes and commits, so
    /// a node that forgets them and breaks them is reported.
    pub(super) fn lost(&mut self, node: NodeId) {
        self.logs.truncate(node, Index(0));
        self.slots.lost(node);
        self.lost.insert(node);
        self.reset_view(node, Term(0));
    }

    /// Restores a fact that is still on a node's disk.
    pub(super) fn holds(&mut self, node: NodeId, fact: &LogFact) {
        match *fact {
            LogFact::TermAdopted { term } => self.reset_view(node, term),
            LogFact::Appended { index, entry } => self.logs.hold(node, index, entry),
            LogFact::Truncated { last } => self.logs.truncate(node, last),
            LogFact::Accepted { index, entry } | LogFact::Decided { index, entry } => {
                self.slots.holds(node, index, entry);
            }
            LogFact::Installed { index, kept, .. } => {
                self.logs.install(node, index, kept, &self.committed);
                self.slots.install(node, index);
            }
            // The other facts do not change the copy of a log.
            _ => {}
        }
    }

    fn reset_view(&mut self, node: NodeId, term: Term) {
        if let Some(in_sync) = &mut self.in_sync {
            in_sync.reset_term(node, term);
        }
    }
}
