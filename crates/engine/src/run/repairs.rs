//! Ends faults before their time: `restart`, `resume` and `heal`. Each function returns whether it has ended any.

use crate::faults::plan::{Action, NodeFault};
use crate::network::state::Cut;
use crate::run::timed::TimedRun;
use splitbrain_core::node::NodeId;

impl TimedRun<'_> {
    /// Starts a node that has crashed, or whose processes are dead.
    pub fn restart_early(&mut self, node: NodeId) -> bool {
        let was_down = !self.cluster.is_up(node);
        let was_killed = self.end_node_faults(node, NodeFault::Killed);

        self.restart(node, None);
        self.review_lasting_node(node);
        was_killed || was_down && self.cluster.is_up(node)
    }

    pub fn resume_early(&mut self, node: NodeId) -> bool {
        let was_paused = self.end_node_faults(node, NodeFault::Paused);
        self.review_lasting_node(node);
        was_paused
    }

    fn end_node_faults(&mut self, node: NodeId, kind: NodeFault) -> bool {
        let of_kind = self.transport.active_faults.of(node).filter(|active| active.node_fault == kind);
        let occurrences: Vec<usize> = of_kind.map(|active| active.by).collect();

        for &by in &occurrences {
            if self.transport.active_faults.nodes_of(by).all(|affected| affected == node) {
                self.end_early(by);
                continue;
            }

            // The occurrence goes on at its other nodes.
            self.cluster.note_fault(Some(node), || "runs again".to_owned());
            self.cluster.narrate(|chronicle, now| chronicle.strikes(now, format!("{node} runs again")));
            let ended = self.transport.active_faults.end(by, |affected| affected == node);
            self.on_healed_nodes(ended);
        }
        !occurrences.is_empty()
    }

    /// Ends every partition, also between clients and nodes.
    pub fn heal_everything(&mut self) -> bool {
        let is_active = |by: &usize| {
            matches!(self.plan[*by].action, Action::Cut(_))
                && (self.transport.network.cuts().iter().any(|cut| cut.by == *by)
                    || self.transport.client_cuts.has(*by))
        };
        let occurrences: Vec<usize> = (0..self.plan.len()).filter(is_active).collect();

        occurrences.iter().for_each(|by| self.end_early(*by));
        self.review_lasting_links();
        !occurrences.is_empty()
    }

    /// Heals the links between `nodes` and `peer`, or all other nodes, in both directions.
    pub fn heal_between(&mut self, nodes: &[NodeId], peer: Option<NodeId>) -> bool {
        let peers: Vec<NodeId> = peer.map_or_else(|| NodeId::all(self.setup.nodes).collect(), |peer| vec![peer]);
        let has_healed = self.heal_one_way(nodes, &peers) | self.heal_one_way(&peers, nodes);
        self.review_lasting_links();
        has_healed
    }

    fn heal_one_way(&mut self, senders: &[NodeId], receivers: &[NodeId]) -> bool {
        let mut has_healed = false;
        for Cut { by, from, to, .. } in self.transport.network.cuts().to_vec() {
            let (freed, other_senders): (Vec<NodeId>, _) = from.iter().partition(|node| senders.contains(node));
            let other_receivers: Vec<NodeId> = to.iter().copied().filter(|node| !receivers.contains(node)).collect();
            if freed.is_empty() || other_receivers.len() == to.len() {
                continue;
            }

            let healed = self.transport.network.heal_links(by, &from, &to);
            self.on_healed_links(healed);
            has_healed = true;

            // The other links stay cut until their occurrence ends.
            for (from, to) in [(other_senders, to), (freed, other_receivers)] {
                if !from.is_empty() && !to.is_empty() {
                    self.cluster.links(false, &from, &to);
                    self.transport.network.cut(Cut::new(by, from, to));
                }
            }
        }
        has_healed
    }
}
