//! The timers of a node, in true time.
//!
//! A timer that expires early is always wrong. One that expires late may belong to a paused node. But such a node still
//! handles its events in order, so a timer is wrong if the node has handled a later event before it.

use super::checks::Check;
use splitbrain_core::node::{Nanos, NodeId, Span};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::CheckResults;

/// A timer that must be running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Timer {
    what: &'static str,
    since: Option<Nanos>,
    length: Span,
}

impl Timer {
    /// Starts a timer now. `what` names its event, such as `timeout`.
    pub fn start(what: &'static str, length: impl Into<Span>, results: &CheckResults) -> Self {
        Timer { what, since: results.true_time(), length: length.into() }
    }

    /// Returns when the timer has started.
    pub fn since(&self) -> Option<Nanos> {
        self.since
    }
}

/// How far a node has got with its events.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Timeline {
    node: NodeId,
    /// The node has handled every event from before this time.
    reached: Nanos,
    /// The evidence of the first late timer. It counts only at the end of a run, because a schedule may delay timers.
    pub late: Option<Evidence>,
}

impl Timeline {
    pub fn new(node: NodeId) -> Self {
        Timeline { node, reached: Nanos::ZERO, late: None }
    }

    /// Notes that the node handles an event that cannot have come up before `time`.
    pub fn reach(&mut self, time: Option<Nanos>, results: &CheckResults) {
        // A slow clock may delay any timer that is running.
        if let Some(time) = time
            && results.true_time().is_some()
        {
            self.reached = self.reached.max(time);
        }
    }

    /// Checks a timer that expires now.
    pub fn expire(&mut self, timer: Timer, results: &mut CheckResults) {
        self.review(timer);
        let Some(since) = timer.since else { return };
        let Some(now) = results.true_time() else { return };

        let earliest = since + timer.length.min;
        results.require(Check::Timers as usize, now >= earliest, || {
            evidence!(
                "early-timer",
                "the {} at {} came after {}, expected {}",
                timer.what,
                self.node,
                now - since,
                timer.length.min
            )
        });
        self.reach(Some(earliest.min(now)), results);
    }

    /// Checks that a timer that has run until now is not overdue.
    pub fn review(&mut self, timer: Timer) {
        let Some(since) = timer.since else { return };
        if self.reached > since + timer.length.max && self.late.is_none() {
            self.late = Some(evidence!(
                "late-timer",
                "the {} at {} was due at {}, but the node handled an event of {} before it",
                timer.what,
                self.node,
                (since + timer.length.max).rounded(),
                self.reached.rounded()
            ));
        }
    }
}
