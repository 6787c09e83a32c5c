//! The health of the backends, as it follows from what one balancer has heard from them.

use super::checks::Check;
use super::facts::{EJECTED_FOR, FULL_SHARE};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Backend {
    share: u32,
    /// The rounds of health checks that have begun since the last one that it answered in time.
    silent_for: u32,
    errors_in_a_row: u32,
    /// The rounds that must still begin before its ejection ends.
    ejected_for: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Health {
    node: NodeId,
    round: u64,
    backends: SortedMap<NodeId, Backend>,
    /// The backends whose share has changed, each with the reason, until the balancer rates them.
    changes: SortedMap<NodeId, &'static str>,
    /// The ratings of the current step that no change explains yet. Those of a round come before its `Probed`.
    ratings: SortedMap<NodeId, u32>,
}

impl Health {
    /// A balancer starts with the assumption that all backends work.
    pub fn new(node: NodeId, round: u64, backends: impl Iterator<Item = NodeId>) -> Self {
        let backends = backends.map(|backend| (backend, Backend { share: FULL_SHARE, ..Backend::default() })).collect();
        Health { node, round, backends, changes: SortedMap::new(), ratings: SortedMap::new() }
    }

    fn working(&self) -> usize {
        self.backends.values().filter(|backend| backend.share > 0).count()
    }

    /// Begins a round of health checks.
    pub fn probed(&mut self, unhealthy_after: u32) {
        self.round += 1;
        for (id, backend) in self.backends.iter_mut() {
            if backend.share > 0 && backend.silent_for >= unhealthy_after {
                backend.share = 0;
                self.changes.insert(*id, "it has missed too many health checks");
            }
            backend.silent_for += 1;
            backend.ejected_for = backend.ejected_for.saturating_sub(1);
        }
    }

    /// Handles the answer to a health check. Only the first answer to the current round counts.
    pub fn heard(&mut self, id: NodeId, round: u64, slow_start: bool) {
        let Some(backend) = self.backends.get(&id) else { return };
        if round != self.round || backend.silent_for == 0 {
            return;
        }

        // An ejected backend is better than none.
        let may_gain = backend.share < FULL_SHARE && (backend.ejected_for == 0 || self.working() == 0);
        let backend = self.backends.get_mut(&id).expect("it was found above");
        backend.silent_for = 0;
        if may_gain {
            backend.share = if slow_start { backend.share + 1 } else { FULL_SHARE };
            self.changes.insert(id, "it has passed a health check and is not ejected");
        }
    }

    /// Handles the end of an attempt.
    pub fn ended(&mut self, id: NodeId, ok: bool, eject_after: Option<u32>) {
        let half_would_stay = !ok && 2 * self.working().saturating_sub(1) >= self.backends.len();
        let Some(backend) = self.backends.get_mut(&id) else { return };
        backend.errors_in_a_row = if ok { 0 } else { backend.errors_in_a_row + 1 };

        let is_outlier = eject_after.is_some_and(|limit| backend.errors_in_a_row >= limit);
        if is_outlier && half_would_stay && backend.share > 0 {
            *backend = Backend { share: 0, errors_in_a_row: 0, ejected_for: EJECTED_FOR, ..*backend };
            self.changes.insert(id, "too many attempts in a row have failed");
        }
    }

    /// Checks the claim that a backend has been ejected.
    pub fn ejected(&self, id: NodeId, results: &mut CheckResults) {
        let is_due = self.changes.contains_key(&id) && self.backends[&id].ejected_for == EJECTED_FOR;
        results.require(Check::Rating as usize, is_due, || {
            evidence!("wrongly-ejected", "{} ejected {id}, which is not an outlier or is needed", self.node)
        });
    }

    /// Notes a rating. [`Health::compare`] checks it.
    pub fn rated(&mut self, id: NodeId, share: u32) {
        self.ratings.insert(id, share);
    }

    /// Checks that the balancer has rated exactly the backends whose share has changed, and correctly.
    pub fn compare(&mut self, results: &mut CheckResults) {
        let node = self.node;
        for (id, why) in std::mem::take(&mut self.changes) {
            let expected = self.backends[&id].share;
            let rating = self.ratings.remove(&id);
            results.require(Check::Rating as usize, rating == Some(expected), || {
                let found = rating.map_or("its old share".to_owned(), |share| format!("the share {share}"));
                evidence!(
                    "wrong-share",
                    "{node} gives {id} {found}, expected {expected} of {FULL_SHARE}, because {why}"
                )
            });
        }

        for (id, share) in std::mem::take(&mut self.ratings) {
            let evidence = evidence!(
                "needless-change",
                "{node} gave {id} the share {share}, but no health check or result has changed it"
            );
            results.check(Check::Rating as usize, Err(evidence));
        }
    }
}
