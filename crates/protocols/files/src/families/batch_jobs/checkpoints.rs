//! The master's checkpoints (section 3.3).
//!
//! Faults can delay a timer for any time, and the oracle does not see them. It therefore checks only at the end of a
//! run: a master that has finished a job after the faults has handled all timers that were due before.

use super::checks::Check;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// What the checks know about the checkpoints.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Checkpoints {
    /// The time of the latest event.
    pub now: Nanos,
    /// The time of the last event before the cluster began to settle.
    settling: Option<Nanos>,
    /// The master, and the time of its last checkpoint since its start.
    last: Option<(NodeId, Nanos)>,
}

impl Checkpoints {
    pub fn taken(&mut self, master: NodeId) {
        self.last = Some((master, self.now));
    }

    pub fn crashed(&mut self, node: NodeId) {
        self.last.take_if(|(master, _)| *master == node);
    }

    pub fn begin_bound(&mut self) {
        self.settling.get_or_insert(self.now);
    }

    /// Checks that the master has not stopped taking checkpoints.
    pub fn at_end(&self, period: Nanos, results: &mut CheckResults) {
        // A slow clock stretches the timers of its node.
        let is_timed = results.time().is_some_and(|time| time.clocks_are_true);
        let (true, Some((master, last)), Some(then)) = (is_timed, self.last, self.settling) else { return };
        results.require(Check::TaskStates as usize, last + period >= then, || {
            evidence!(
                "late-checkpoint",
                "{master} has taken no checkpoint from {last} to {then}, but must do so every {period}"
            )
        });
    }
}
