//! Clients as probes of the availability: see [`crate::run::probes`].

use crate::clients::workload::{ClientAction, Clients};
use splitbrain_core::node::{ClientId, Nanos, NodeId};
use splitbrain_core::spec::outline::Outline;

impl Clients {
    /// Keeps only the operations that suit a probe, unless the workload has none of them.
    pub fn become_probes(&mut self, family: &Outline) {
        self.are_probes = true;

        let weighted = family.operations.iter().zip(&self.weights);
        let weights: Vec<u64> =
            weighted.map(|(name, weight)| weight * u64::from(family.probing.contains(name))).collect();
        if weights.iter().any(|weight| *weight > 0) {
            self.weights = weights;
        }

        // A refusal by one node says nothing about the others.
        self.retries = true;
    }

    /// Begins an operation at this node.
    pub fn begin_at(&mut self, id: ClientId, node: NodeId, now: Nanos) -> ClientAction {
        let client = &mut self.clients[id.index()];
        assert!(client.open.is_none(), "{id} is still busy with its last probe");
        (client.asks, client.turn) = (node, node);
        self.begin(id, now)
    }
}
