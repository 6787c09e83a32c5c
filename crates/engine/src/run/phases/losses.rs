//! Runs that count their lost writes.
//!
//! A violation usually ends a run before clients could miss a write. These runs therefore continue to their read-back.
//! Their ending and their digest are those of the first violation, as in any other run of the seed. All counters and
//! the history cover the whole run.

use crate::cluster::panics::{Running, catch_panic};
use crate::faults::plan::Remains;
use crate::observe::checks::Violation;
use crate::observe::summary::{Ending, Summary};
use crate::run::timed::TimedRun;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::history::Stage;
use splitbrain_core::spec::losses::LOST_WRITES;

/// The place at which the run would have ended.
pub(crate) struct FirstViolation {
    violation: Violation,
    digest: String,
}

impl TimedRun<'_> {
    /// Handles events like [`TimedRun::run_until_enough`], but a node that panics only halts, as a process would. Its
    /// assertions often fail when other nodes have forgotten their promises.
    pub fn run_despite_panics(&mut self, end: Nanos, enough: fn(&mut Self) -> bool) -> Option<Ending> {
        loop {
            let panic = match catch_panic(|| self.handle_events(end, enough)) {
                Ok(ending) => return ending,
                Err(panic) => panic,
            };
            let node = self.cluster.actor;
            let is_in_handler = matches!(self.cluster.running, Running::Node) && self.cluster.is_up(node);
            self.cluster.panicked(panic);
            if !is_in_handler {
                return self.ending_so_far();
            }

            self.set_violation_aside();
            self.cluster.running = Running::Engine;
            self.nodes.abandon_step();
            self.nodes.crash(node, Remains::Exactly(0), &mut self.cluster, &mut self.transport);
            self.cluster.slots[node.index()].halted = true;
            self.gone[node.index()] = true;
        }
    }

    /// Sets the current violation aside if the run counts its losses. Returns whether it does.
    #[cold]
    pub fn continue_after_violation(&mut self) -> bool {
        let continues =
            self.counts_losses && self.cluster.judge.violation.as_ref().is_some_and(Violation::is_survivable);
        if continues {
            self.set_violation_aside();
        }
        continues
    }

    fn set_violation_aside(&mut self) {
        let judge = &mut self.cluster.judge;
        if let Some(violation) = judge.violation.take()
            && self.first_violation.is_none()
        {
            // The digest of a run ends where its read-back begins.
            let digest = match &self.before_read_back {
                Some((summary, _)) => summary.digest.clone(),
                None => judge.digest.to_string(),
            };
            self.first_violation = Some(FirstViolation { violation, digest });
            self.nodes.oracle().retire();
        }
    }

    /// Adds the first violation and the number of lost writes to the summary of the whole run.
    pub fn add_losses(&mut self, summary: &mut Summary) {
        if let Some(FirstViolation { violation, digest }) = self.first_violation.take() {
            (summary.ending, summary.digest) = (Ending::Violated(violation), digest);
        }

        let Some(lost) = self.nodes.oracle().lost_writes() else { return };
        let acknowledged = self.clients.history.iter().filter(|event| matches!(event.stage, Stage::Ok(_)));
        let count = acknowledged.filter(|event| lost.contains(&event.request)).count() as u64;
        // An oracle counts the losses that its protocol permits, such as those to a wrong clock.
        match summary.counted.iter_mut().find(|(name, _)| *name == LOST_WRITES) {
            Some((_, of_oracle)) => *of_oracle = count.max(*of_oracle),
            None => summary.counted.push((LOST_WRITES, count)),
        }
    }
}
