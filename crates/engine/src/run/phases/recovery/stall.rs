//! Explains which nodes do not heal, and why a run has stalled.

use crate::faults::survivors::needed;
use crate::observe::summary::{DiskLoss, TOO_FEW};
use crate::run::World;
use crate::run::faults::Injector;
use crate::run::phases::Recovery;
use crate::run::phases::recovery::{lost, remains};
use splitbrain_core::node::{Need, NodeId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};

impl Recovery {
    /// Explains why the run has stalled: pending operations of clients, lagging nodes, and what each node waits for.
    pub fn why_stalled(&self, world: &mut World, faults: &Injector) -> Vec<Evidence> {
        let lags = world.ask_oracle(|oracle| oracle.is_quiescent(&self.survivors)).err();
        let lags = lags.or_else(|| remains(world, faults, &self.survivors));

        let mut reasons = Vec::from_iter(self.hindrance(world, faults));
        reasons.extend(world.clients.unsettled());
        reasons.extend(lags);
        reasons.extend(NodeId::all(world.setup.nodes).map(|id| self.reason(world, faults, id)));
        reasons.extend(DiskLoss::sentence(&world.cluster.judge.disk_losses).map(|losses| phrase!("{losses}")));
        reasons
    }

    /// Lists the nodes that do not heal, with their faults.
    pub fn outside(&self, world: &World, faults: &Injector) -> Vec<String> {
        let outside = NodeId::all(world.setup.nodes).filter(|id| self.is_outside(*id));
        outside.map(|id| format!("{id} ({})", self.condition(world, faults, id))).collect()
    }

    fn is_outside(&self, id: NodeId) -> bool {
        self.survivors.get(id.index()) == Some(&false)
    }

    /// Describes the faults of a node.
    fn condition(&self, world: &World, faults: &Injector, id: NodeId) -> String {
        let slot = &world.cluster.slots[id.index()];
        if slot.halted {
            return "halted: a record on its disk is damaged".to_owned();
        }
        if !slot.is_up {
            return "down".to_owned();
        }

        let mut words = world.transport.active_faults.describe(id);
        words.extend(faults.lasting.describe_links(id).filter(|_| self.is_outside(id)));
        words.join(", ")
    }

    /// Returns the reason why no protocol could serve clients here, if there is one: too few nodes are left, or
    /// timeouts are too short.
    fn hindrance(&self, world: &mut World, faults: &Injector) -> Option<Evidence> {
        let mut works = self.survivors.to_vec();
        for (works, slot) in works.iter_mut().zip(&world.cluster.slots) {
            *works &= slot.is_up;
        }
        if let Some(needed) = unmet_need(&world.setup.needs, &works) {
            let failed = self.outside(world, faults).join(", ");
            return Some(evidence!(
                TOO_FEW,
                "too few nodes are left: the protocol needs {needed}, and {failed} will not recover"
            ));
        }

        // If the membership can change, the oracle knows which nodes may be needed.
        let may_be_needed = world.setup.needs.is_empty() && lost(world, faults).contains(&true);
        if may_be_needed && !world.nodes.oracle().suffice(&works) {
            let failed = self.outside(world, faults).join(", ");
            return Some(evidence!(TOO_FEW, "too few nodes may be left: {failed} will not recover"));
        }
        world.setup.too_short.as_ref().map(|why| phrase!("{why}"))
    }

    /// Says what a node waits for, and which faults affect it.
    fn reason(&self, world: &mut World, faults: &Injector, id: NodeId) -> Evidence {
        let condition = self.condition(world, faults, id);
        if !world.cluster.is_up(id) {
            return phrase!("{id}: {condition}");
        }

        let mut reason = world.cluster.waits_for(id, &*world.nodes);
        if world.transport.blocks(id) {
            reason += "; its writes do not become durable";
        }
        if !condition.is_empty() {
            reason += &format!("; {condition}");
        }
        phrase!("{id}: {reason}")
    }
}

/// Describes the first need that the working nodes do not meet.
fn unmet_need(needs: &[Need], works: &[bool]) -> Option<String> {
    needs.iter().find(|need| need.missing(|node| works[node.index()]) > 0).map(needed)
}
