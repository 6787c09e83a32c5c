//! A balancer's view of its backends: health checks, outlier ejection and slow start.

use super::Bug;
use super::node::Cx;
use crate::families::load_balancing::{BalancerFact, EJECTED_FOR, FULL_SHARE};
use splitbrain_core::node::{NodeId, SortedMap};

#[derive(Clone, Debug, Default)]
pub struct Known {
    pub in_flight: u32,
    weight: u32,
    share: u32,
    /// The last round of health checks that the backend has answered in time.
    answered: u64,
    errors: u32,
    ejected_until: u64,
}

impl Known {
    pub fn current_weight(&self) -> u32 {
        self.weight * self.share
    }
}

#[derive(Clone, Debug)]
pub struct Pool {
    pub backends: SortedMap<NodeId, Known>,
    pub healthy: Vec<NodeId>,
    /// The current round of health checks. It starts at a random number, so answers to an earlier life do not count.
    pub round: u64,
    /// Whether the policy must be told about a change.
    pub has_changed: bool,
}

impl Pool {
    pub fn start(cx: Cx) -> Self {
        let healthy: Vec<NodeId> = NodeId::all(cx.nodes()).skip(cx.config().balancers as usize).collect();
        let round = cx.choose(1 << 32);
        let known = cx.config().weights.iter().cycle().map(|weight| Known {
            weight: *weight,
            share: FULL_SHARE,
            answered: round,
            ..Known::default()
        });
        Pool { backends: healthy.iter().copied().zip(known).collect(), healthy, round, has_changed: false }
    }

    pub fn known(&mut self, backend: NodeId) -> &mut Known {
        self.backends.entry(backend).or_default()
    }

    /// Returns the number of open attempts at a backend.
    pub fn load(&self, backend: NodeId) -> u32 {
        self.backends[&backend].in_flight
    }

    pub fn is_healthy(&self, backend: NodeId) -> bool {
        self.backends[&backend].share > 0
    }

    /// Gives a backend a share of its weight. With 0, it is unhealthy.
    fn rate(&mut self, backend: NodeId, share: u32, cx: Cx) {
        assert!(share <= FULL_SHARE, "{backend} would get more than its weight");

        // A change makes a weighted policy begin a new window.
        let known = self.known(backend);
        if known.share == share {
            return;
        }

        if known.share == 0 && known.weight > 1 && cx.config().bugs.makes(Bug::RecoveryForgetsWeight) {
            known.weight = 1;
        }
        known.share = share;
        cx.fact(BalancerFact::Rated { backend, share });

        self.healthy = self.backends.keys().copied().filter(|backend| self.is_healthy(*backend)).collect();
        self.has_changed = true;
    }

    /// Ends a round of health checks, and removes the backends that have missed too many.
    pub fn next_round(&mut self, cx: Cx) {
        for backend in self.healthy.clone() {
            let missed = self.round - self.backends[&backend].answered;
            if missed >= cx.config().unhealthy_after.into() {
                self.rate(backend, 0, cx);
            }
        }
        self.round += 1;
    }

    /// Handles the answer to a health check.
    pub fn on_alive(&mut self, backend: NodeId, round: u64, cx: Cx) {
        // A late answer says nothing about the present, and a duplicate must not speed up a slow start.
        if round != self.round || self.backends[&backend].answered == round {
            return;
        }
        self.known(backend).answered = round;

        // An outlier passes its health checks. It returns early only if the alternative is to refuse every request.
        let known = &self.backends[&backend];
        let is_ejected = round < known.ejected_until;
        if is_ejected && !self.healthy.is_empty() {
            return;
        }

        let share = if cx.config().slow_start { FULL_SHARE.min(known.share + 1) } else { FULL_SHARE };
        self.rate(backend, share, cx);
    }

    /// Counts errors in a row, and ejects a backend that has too many.
    pub fn on_result(&mut self, backend: NodeId, ok: bool, cx: Cx) {
        let known = self.known(backend);
        if ok {
            known.errors = 0;
            return;
        }

        known.errors += 1;
        let is_outlier = cx.config().eject_after.is_some_and(|limit| known.errors >= limit);
        if !is_outlier || !self.is_healthy(backend) {
            return;
        }

        // At least half of the backends stay, because overload makes all of them look bad.
        if (self.healthy.len() - 1) * 2 < self.backends.len() {
            return;
        }

        let until = if cx.config().bugs.makes(Bug::EjectionNeverEnds) { u64::MAX } else { self.round + EJECTED_FOR };
        let known = self.known(backend);
        known.errors = 0;
        known.ejected_until = until;
        cx.fact(BalancerFact::Ejected { backend });
        self.rate(backend, 0, cx);
    }
}
