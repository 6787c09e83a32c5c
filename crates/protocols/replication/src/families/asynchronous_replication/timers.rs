//! The timers of the nodes, compared with the true time.
//!
//! A fact can wait for a disk, so the time at which the oracle sees it is only an upper bound for the time of its step.
//! The heartbeats of the node give a lower bound. Timers that expire too late are measured in heartbeats, because a
//! pause delays both.

use crate::families::asynchronous_replication::invariants::place;
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::CheckResults;

/// The heartbeats of a node since its start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Pulse {
    /// The earliest time of its current step: its start, plus one interval for each heartbeat.
    earliest: Nanos,
    /// The time at which the last heartbeat was seen.
    last: Option<Nanos>,
    /// The shortest time between two heartbeats.
    shortest: Option<Nanos>,
}

/// What is known about the timers of all nodes. Stays empty where time means nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Timers {
    pulses: SortedMap<NodeId, Pulse>,
    /// The evidence of the first timer that was overdue. A schedule may delay any timer, so only the end of a timed run
    /// reports it.
    overdue: Option<Evidence>,
    /// The node and the time of that evidence, if it is about an answer that the node has not given.
    unanswered: Option<(NodeId, Nanos)>,
    /// Whether the faults have ended.
    is_calm: bool,
    /// The time of the first heartbeat or reply after that.
    calm_since: Option<Nanos>,
}

impl Timers {
    pub fn restarted(&mut self, node: NodeId, results: &CheckResults) {
        if let Some(now) = results.true_time() {
            self.pulses.insert(node, Pulse { earliest: now, ..Pulse::default() });
        }
    }

    /// Returns the earliest time of the node's current step.
    pub fn earliest(&self, node: NodeId) -> Nanos {
        self.pulses.get(&node).map_or(Nanos::ZERO, |pulse| pulse.earliest)
    }

    /// Checks that heartbeats are not more frequent than configured.
    pub fn ticked(&mut self, node: NodeId, ping: Nanos, results: &mut CheckResults) {
        let Some(now) = results.true_time() else { return };
        self.note_time(results);

        let pulse = self.pulses.entry(node).or_default();
        pulse.earliest += ping;
        if let Some(last) = pulse.last {
            let gap = now.saturating_sub(last);
            pulse.shortest = Some(pulse.shortest.map_or(gap, |shortest| shortest.min(gap)));
        }
        pulse.last = Some(now);

        let due = pulse.earliest;
        not_before(due, results, || evidence!("early-timer", "a heartbeat of {node}"));
    }

    /// Notes that a timer should have expired by now.
    pub fn note_overdue(&mut self, results: &CheckResults, evidence: impl FnOnce() -> Evidence) {
        if let Some(time) = results.time()
            && self.overdue.is_none()
        {
            self.overdue = Some(phrase!("at {}, {}", time.now.rounded(), evidence()));
        }
    }

    /// Notes that a timer should have made a node answer by now.
    pub fn note_unanswered(&mut self, node: NodeId, results: &CheckResults, evidence: impl FnOnce() -> Evidence) {
        if self.overdue.is_none() {
            self.unanswered = results.time().map(|time| (node, time.now));
        }
        self.note_overdue(results, evidence);
    }

    /// A crash inside a step drops the remaining answers, but not the remaining facts. The answer may have been one.
    pub fn crashed(&mut self, node: NodeId, results: &CheckResults) {
        if results.time().is_some_and(|time| self.unanswered == Some((node, time.now))) {
            self.overdue = None;
            self.unanswered = None;
        }
    }

    pub fn end_faults(&mut self) {
        self.is_calm = true;
    }

    /// Notes the first moment that is known to be after the faults.
    pub fn note_time(&mut self, results: &CheckResults) {
        if self.is_calm && self.calm_since.is_none() {
            self.calm_since = results.true_time();
        }
    }

    /// Reports an overdue timer, and survivors whose heartbeats are too rare.
    pub fn check_at_end(&mut self, survivors: &[bool], ping: Nanos, results: &mut CheckResults) {
        results.check(place::TIMERS_ON_TIME, self.overdue.take().map_or(Ok(()), Err));

        // Faults can slow a node down for a whole run. It must therefore also miss a heartbeat after they have ended.
        let (Some(now), Some(calm_since)) = (results.true_time(), self.calm_since) else { return };
        for (node, pulse) in self.pulses.iter().filter(|(node, _)| survivors[node.index()]) {
            let (Some(last), Some(shortest)) = (pulse.last, pulse.shortest) else { continue };
            let silent = now.saturating_sub(last.max(calm_since));
            results.require(place::TIMERS_ON_TIME, shortest <= ping * 3 || silent <= ping * 2, || {
                evidence!(
                    "slow-heartbeats",
                    "the heartbeats of {node} were at least {} apart, but `ping` is {ping}",
                    shortest.rounded()
                )
            });
        }
    }
}

/// Checks that something does not happen before its time.
pub(super) fn not_before(due: Nanos, results: &mut CheckResults, what: impl FnOnce() -> Evidence) {
    let Some(now) = results.true_time() else { return };
    results.require(place::TIMERS_ON_TIME, now >= due, || {
        phrase!("{} came at {now}, but it was not due before {due}", what())
    });
}
