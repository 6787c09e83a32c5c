//! Which of the time limits that apply to a run it has judged.

use super::{
    EVERY_KIND_SERVED, LEADER_ELECTED, LEADER_KEPT, LIVENESS, LivenessBounds, LivenessMonitor, PROGRESS, THROUGHPUT,
};
use splitbrain_core::node::Nanos;

/// The checks that every long stable period can judge, as indexes in [`LIVENESS`]. `in-due-time` is never among them,
/// because it applies only to what nodes have started.
#[derive(Default)]
pub(crate) struct DueChecks(Vec<usize>);

impl DueChecks {
    /// `are_limited` says whether any client may ask all nodes, so that its waiting times count.
    pub fn new(bounds: &LivenessBounds, has_leaders: bool, are_limited: bool, except: &[String]) -> Self {
        let applies = [
            (PROGRESS, are_limited),
            (EVERY_KIND_SERVED, are_limited),
            (THROUGHPUT, are_limited && bounds.average.is_some()),
            (LEADER_ELECTED, has_leaders && bounds.recovery > Nanos::ZERO),
            (LEADER_KEPT, has_leaders && bounds.heard.is_some()),
        ];
        let counts = |check: usize| !except.iter().any(|name| name == LIVENESS[check].name);
        DueChecks(applies.into_iter().filter(|(check, applies)| *applies && counts(*check)).map(|it| it.0).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl LivenessMonitor {
    /// Returns whether the current stable period has judged all these checks, by these limits.
    pub fn has_judged_period(&self, due: &DueChecks, bounds: &LivenessBounds) -> bool {
        let is_judged = |check: &usize| self.checked[*check] > self.checked_before[*check];
        self.bounds.as_ref() == Some(bounds) && self.promises_service() && due.0.iter().all(is_judged)
    }

    /// Returns the names of the checks that no stable period has judged.
    pub fn never_judged(&self, due: &DueChecks) -> Vec<&'static str> {
        due.0.iter().filter(|check| self.checked[**check] == 0).map(|check| LIVENESS[*check].name).collect()
    }

    /// Returns whether this is a stable period in which all limits apply.
    pub fn promises_service(&self) -> bool {
        self.period.as_ref().is_some_and(|period| !period.only_leader)
    }

    /// Returns the time by which the protocol must have recovered, in a stable period.
    pub fn ready_at(&self) -> Option<Nanos> {
        self.period.as_ref().map(|period| period.ready)
    }

    /// Returns whether a check that counts has failed.
    pub fn has_failed(&self, except: &[String]) -> bool {
        self.found.iter().flatten().any(|late| !except.iter().any(|name| name == late.invariant))
    }

    /// Notes that only so many clients work from now on.
    pub fn set_clients(&mut self, clients: usize) {
        self.clients = clients as u64;
    }
}
