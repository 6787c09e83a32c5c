//! The blockade: the time during which the fault of `expect.blocks` is active. This is the case while at least one of
//! its occurrences is active.
//!
//! A crash is active while all nodes that it targets are down: from the last crash to the first restart among them. Any
//! other fault is active from its start to its end.

use crate::faults::plan::Action;
use crate::run::timed::TimedRun;
use splitbrain_core::node::NodeId;

/// An occurrence of the fault that has started and not ended.
pub(crate) struct Blocking {
    /// The index of the occurrence in the plan.
    planned: usize,
    /// The nodes that must be down for the occurrence to be active.
    down: Vec<NodeId>,
}

impl TimedRun<'_> {
    /// Registers the start of an occurrence that affects these nodes.
    pub fn blocks_from_now(&mut self, planned: usize, nodes: &[NodeId]) {
        if self.setup.blocks != Some(self.plan[planned].fault) {
            return;
        }
        let crashes = matches!(self.plan[planned].action, Action::Crash { .. });
        if crashes && nodes.is_empty() {
            return;
        }
        self.blocking.push(Blocking { planned, down: if crashes { nodes.to_vec() } else { Vec::new() } });
        self.review_blockade();
    }

    /// Registers the end of an occurrence.
    pub fn blocks_no_more(&mut self, planned: usize) {
        self.blocking.retain(|blocking| blocking.planned != planned);
        self.review_blockade();
    }

    /// Registers the start of a node, which ends the crashes that targeted it.
    pub fn blocks_until_started(&mut self, node: NodeId) {
        self.blocking.retain(|blocking| !blocking.down.contains(&node));
        self.review_blockade();
    }

    /// Updates the blockade after a change, such as the crash of a node.
    pub fn review_blockade(&mut self) {
        if self.setup.blocks.is_none() || self.is_settling() {
            return;
        }
        let cluster = &self.cluster;
        let in_force = |blocking: &Blocking| blocking.down.iter().all(|node| !cluster.is_up(*node));
        let in_force = self.blocking.iter().any(in_force);
        self.clients.block(in_force, self.cluster.now);
    }
}
