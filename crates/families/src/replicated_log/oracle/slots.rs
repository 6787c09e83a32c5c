//! The facts of a log whose slots are filled independently, as in Multi-Paxos.

use crate::replicated_log::committed::Claim;
use crate::replicated_log::invariants::place;
use crate::replicated_log::{Entry, Index, LogOracle};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::oracle::CheckResults;

impl LogOracle {
    /// Notes that a node takes the word of another one for the slots up to `last`.
    pub(super) fn learned(&mut self, node: NodeId, last: Index, results: &CheckResults) {
        let Some(own) = self.elections.leads(node).filter(|_| results.is_on(place::NO_DEPOSED_PROPOSALS)) else {
            return;
        };
        let (known, _) = self.committed.reached(node);
        for index in (known.0..last.0).map(|earlier| Index(earlier + 1)) {
            if let Some(chosen) = self.slots.chosen(index) {
                self.deposed.learned(node, own, index, chosen.term);
            }
        }
    }

    /// Checks an entry that a node has accepted in a slot.
    pub(super) fn accepted(&mut self, node: NodeId, index: Index, entry: Entry, results: &mut CheckResults) {
        let (_, ever) = self.committed.reached(node);
        results.check(place::COMMITTED_NEVER_TRUNCATED, self.slots.kept(node, index, entry, ever));
        results.check(place::TERM_MONOTONE, self.elections.accepts(node, entry.term));
        results.check(place::LOG_MATCHING, self.logs.know(node, index, entry));
        if let Some(settled) = self.slots.settled(node, index, entry) {
            results.check(place::SETTLED_CONFIGURATION, settled);
        }
        if results.is_on(place::NO_DEPOSED_PROPOSALS) && self.elections.leads(node) == Some(entry.term) {
            results.check(place::NO_DEPOSED_PROPOSALS, self.deposed.proposed(node, entry.term));
        }
        let verdicts = self.slots.accepted(node, index, entry);
        results.check(place::LOG_TERMS_MONOTONE, verdicts.monotone);
        results.check(place::LEADER_COMPLETENESS, verdicts.complete);
    }

    /// Checks each slot that a node considers committed.
    pub(super) fn commit_slots(&mut self, claim: Claim, results: &mut CheckResults) {
        let (before, _) = self.committed.reached(claim.node);
        results.check(place::COMMIT_MONOTONE, self.committed.advanced(claim));
        // One slot after the end of every log is enough to find the mistake.
        let last = claim.index.min(self.logs.furthest().next());
        // Most slots are already committed, and the node holds what is chosen there.
        let agreed = self.slots.agreed(claim.node).min(last).min(self.committed.last()).max(before);
        for check in [place::COMMIT_WITHIN_LOG, place::STATE_MACHINE_SAFETY, place::COMMITTED_IS_DURABLE] {
            results.met(check, agreed.0 - before.0);
        }
        for index in (agreed.0..last.0).map(|earlier| Index(earlier + 1)) {
            let [within, agrees, durable] = self.slots.committed(claim.node, index);
            results.check(place::COMMIT_WITHIN_LOG, within);
            results.check(place::STATE_MACHINE_SAFETY, agrees);
            results.check(place::COMMITTED_IS_DURABLE, durable);
            let entry = self.slots.chosen(index).or_else(|| self.slots.held(claim.node, index));
            if let (Some(entry), true) = (entry, index > self.committed.last()) {
                self.committed.extend_by(claim, entry.term);
            }
        }
        self.applied.catch_up(&self.committed, &self.logs);
    }
}
