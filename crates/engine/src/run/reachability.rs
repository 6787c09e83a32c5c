//! The one test of whether a node reaches a majority, whatever the kinds of the faults are.

use crate::run::World;
use splitbrain_core::node::NodeId;

impl World<'_> {
    /// Notes whether the cluster has a leader that reaches a majority, and to which nodes clients can return.
    #[cold]
    pub fn review_reachability(&mut self) {
        self.transport.has_new_stall = false;
        if let Some(leader) = self.transport.leader() {
            let leads = self.reaches_majority(leader);
            self.transport.measures.on_leader_known(self.cluster.now, leads);
        }

        for home in self.clients.homes() {
            let is_healthy = self.transport.client_cuts.is_empty() && self.reaches_majority(home);
            self.clients.set_health(home, is_healthy);
        }
    }

    /// Returns whether a node can exchange messages with a majority of the voters, itself included.
    fn reaches_majority(&mut self, node: NodeId) -> bool {
        if !self.can_answer(node) {
            return false;
        }
        let mut peers = match &self.harness.leaders {
            Some(leaders) => leaders.members.clone(),
            None => NodeId::all(self.members).collect(),
        };
        let mut missing = peers.clone();
        missing.retain(|&peer| {
            peer != node && !(self.can_answer(peer) && self.passes(node, peer) && self.passes(peer, node))
        });
        if missing.is_empty() {
            return true;
        }

        let oracle = self.nodes.oracle();
        for nodes in [&mut peers, &mut missing] {
            nodes.retain(|peer| oracle.is_voter(*peer));
        }
        2 * missing.len() < peers.len().max(1)
    }

    /// A node is silent while it is down or paused, and while its messages wait for a disk that has stopped.
    fn can_answer(&mut self, node: NodeId) -> bool {
        let waits_for_disk = self.transport.blocks(node) && self.nodes.disk(node).holds_effects();
        self.cluster.is_up(node) && self.transport.active_faults.paused(node).is_none() && !waits_for_disk
    }

    /// Returns whether a link delivers any messages.
    fn passes(&self, from: NodeId, to: NodeId) -> bool {
        let network = &self.transport.network;
        !network.would_cut(from, to) && self.transport.holds.holder(from, to).is_none() && !network.loses_all(from, to)
    }
}
