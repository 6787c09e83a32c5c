//! The blockade: the time during which the fault of `expect.blocks` is active. This is the case while at least one of
//! its occurrences is active.
//!
//! A crash is active while all nodes that it targets are down: from the last crash to the first restart among them. Any
//! other fault is active from its start to its end.

use crate::faults::plan::Action;
use crate::run::World;
use splitbrain_core::node::NodeId;

#[derive(Default)]
pub(crate) struct Blockade {
    blocking: Vec<Blocking>,
}

/// An occurrence of the fault that has started and not ended.
struct Blocking {
    /// The index of the occurrence in the plan.
    planned: usize,
    /// The nodes that must be down for the occurrence to be active.
    down: Vec<NodeId>,
}

impl Blockade {
    /// Registers the start of an occurrence that affects these nodes.
    pub fn on_begun(&mut self, world: &mut World, planned: usize, nodes: &[NodeId]) {
        if world.setup.blocks != Some(world.agenda[planned].fault) {
            return;
        }

        // A crash without a target would be active forever, because no start ends it.
        let crashes = matches!(world.agenda[planned].action, Action::Crash { .. });
        if crashes && nodes.is_empty() {
            return;
        }

        self.blocking.push(Blocking { planned, down: if crashes { nodes.to_vec() } else { Vec::new() } });
        self.review(world);
    }

    /// Registers the end of an occurrence.
    pub fn on_ended(&mut self, world: &mut World, planned: usize) {
        self.blocking.retain(|blocking| blocking.planned != planned);
        self.review(world);
    }

    /// Registers the start of a node, which ends the crashes that targeted it.
    pub fn on_started(&mut self, world: &mut World, node: NodeId) {
        self.blocking.retain(|blocking| !blocking.down.contains(&node));
        self.review(world);
    }

    /// Updates the blockade after a change, such as the crash of a node.
    pub fn review(&self, world: &mut World) {
        if world.setup.blocks.is_none() || world.agenda.is_closed() {
            return;
        }
        let cluster = &world.cluster;
        let in_force = |blocking: &Blocking| blocking.down.iter().all(|node| !cluster.is_up(*node));
        let in_force = self.blocking.iter().any(in_force);
        world.clients.block(in_force, world.cluster.now);
    }
}
