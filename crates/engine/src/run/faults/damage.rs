//! Faults that destroy synced data, and the budget that limits them.

use crate::observe::summary::BEYOND_BUDGET;
use crate::run::timed::TimedRun;
use splitbrain_core::node::{Need, NodeId, below};

impl TimedRun<'_> {
    /// Corrupts a record on each of the disks.
    pub fn corrupt_disks(&mut self, by: usize, nodes: &[NodeId], word: u64) {
        for node in nodes {
            if !self.may_lose(self.plan[by].fault, *node) {
                continue;
            }
            let records = self.nodes.disk(*node).records();
            if records > 0 {
                self.cluster.corrupt(*node, below(word, records) + 1, &mut *self.nodes);
                self.corrupted[node.index()].push(by);
            }
        }
    }

    /// Silently damages a piece of data at each of the nodes that is up.
    pub fn rot_disks(&mut self, by: usize, nodes: &[NodeId], draw: u64) {
        for node in nodes {
            let was_lossy = self.lossy_disks[node.index()];
            if !self.cluster.is_up(*node) || !self.may_lose(self.plan[by].fault, *node) {
                continue;
            }
            if self.nodes.rot(*node, draw, &mut self.cluster, &mut self.transport) {
                self.transport.effective.push(by);
            } else {
                // A node without data must not use up the budget.
                self.lossy_disks[node.index()] = was_lossy;
            }
        }
    }

    /// Returns whether this disk may lose synced data. If so, it counts against the budget from now on.
    pub fn may_lose(&mut self, fault: usize, node: NodeId) -> bool {
        let allowed = self.may_damage(fault, node);
        if allowed {
            self.beyond_budget += u64::from(!self.is_within_budget(node));
            self.lossy_disks[node.index()] = true;
        } else {
            self.faults[fault].withheld += 1;
            self.cluster.note_fault(Some(node), || "skipped: the limit of damaged disks is reached".to_owned());
        }
        allowed
    }

    /// Returns whether this fault may damage this disk.
    pub fn may_damage(&self, fault: usize, node: NodeId) -> bool {
        self.is_within_budget(node) || self.damages_named_disks && self.setup.faults[fault].damages_named_disks()
    }

    /// Returns a line for the report if faults have damaged more disks than the protocol tolerates.
    pub fn disks_beyond_budget(&self) -> Option<(&'static str, u64)> {
        (self.beyond_budget > 0).then_some((BEYOND_BUDGET, self.beyond_budget))
    }

    /// Returns whether this disk is damaged already, or one more may be.
    fn is_within_budget(&self, node: NodeId) -> bool {
        self.lossy_disks[node.index()] || self.has_budget_for(node)
    }

    /// Returns whether every group of this node keeps enough intact disks without it.
    fn has_budget_for(&self, node: NodeId) -> bool {
        let groups = &self.disk_groups;
        if groups.is_empty() {
            let damaged = self.lossy_disks.iter().filter(|is_lossy| **is_lossy).count();
            return damaged < self.setup.disk_budget as usize;
        }

        let stays_intact = |other: NodeId| other != node && !self.lossy_disks[other.index()];
        let survives = |group: &Need| !group.nodes.contains(&node) || group.missing(stays_intact) == 0;
        groups.iter().all(survives)
    }
}
