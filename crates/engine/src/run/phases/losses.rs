//! Runs that count their lost writes.
//!
//! A violation usually ends a run before clients could miss a write. These runs therefore continue to their read-back.
//! Their ending and their digest are those of the first violation, as in any other run of the seed. All counters and
//! the history cover the whole run.

use crate::cluster::panics::{Running, catch_panic};
use crate::faults::plan::Remains;
use crate::observe::checks::Violation;
use crate::observe::summary::{Ending, Summary};
use crate::run::phases::WorkloadEnd;
use crate::run::{TimedRun, World};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::history::Stage;
use splitbrain_core::spec::losses::LOST_WRITES;

pub(crate) struct Losses {
    are_counted: bool,
    first_violation: Option<FirstViolation>,
}

/// The point at which the run would have ended.
struct FirstViolation {
    violation: Violation,
    digest: String,
}

impl Losses {
    pub fn new(are_counted: bool) -> Self {
        Losses { are_counted, first_violation: None }
    }

    #[inline(always)]
    pub fn are_counted(&self) -> bool {
        self.are_counted
    }

    /// Returns whether the run has gone on after a violation.
    pub fn have_violation(&self) -> bool {
        self.first_violation.is_some()
    }

    fn set_violation_aside(&mut self, world: &mut World, workload_end: Option<&WorkloadEnd>) {
        let judge = &mut world.cluster.judge;
        if let Some(violation) = judge.violation.take()
            && self.first_violation.is_none()
        {
            // The digest of a run ends where its read-back begins.
            let digest = workload_end.map_or_else(|| judge.digest.to_string(), |end| end.summary.digest.clone());
            self.first_violation = Some(FirstViolation { violation, digest });
            world.nodes.oracle().retire();
        }
    }

    /// Adds the first violation and the number of lost writes to the summary of the whole run.
    pub fn add_to(&mut self, world: &mut World, summary: &mut Summary) {
        if let Some(FirstViolation { violation, digest }) = self.first_violation.take() {
            (summary.ending, summary.digest) = (Ending::Violated(violation), digest);
        }

        let Some(lost) = world.nodes.oracle().lost_writes() else { return };
        let acknowledged = world.clients.history.iter().filter(|event| matches!(event.stage, Stage::Ok(_)));
        let count = acknowledged.filter(|event| lost.contains(&event.request)).count() as u64;
        // An oracle counts the losses that its protocol permits, such as those to a wrong clock.
        match summary.counted.iter_mut().find(|(name, _)| *name == LOST_WRITES) {
            Some((_, of_oracle)) => *of_oracle = count.max(*of_oracle),
            None => summary.counted.push((LOST_WRITES, count)),
        }
    }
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

            // Only the panic of a handler resembles the end of a process. Any other ends the run.
            let node = self.world.cluster.actor;
            let is_in_handler = matches!(self.world.cluster.running, Running::Node) && self.world.cluster.is_up(node);
            self.world.cluster.on_panicked(panic);
            if !is_in_handler {
                return self.world.ending_so_far();
            }

            self.losses.set_violation_aside(&mut self.world, self.workload_end.as_ref());
            self.world.cluster.running = Running::Engine;
            self.world.nodes.abandon_step();
            self.world.nodes.crash(node, Remains::Exactly(0), &mut self.world.cluster, &mut self.world.transport);
            self.world.cluster.slots[node.index()].halted = true;
            self.faults.lasting.give_up(node);
        }
    }

    /// Sets the current violation aside if the run counts its losses. Returns whether it does.
    #[cold]
    pub fn continue_after_violation(&mut self) -> bool {
        let continues = self.losses.are_counted
            && self.world.cluster.judge.violation.as_ref().is_some_and(Violation::is_survivable);
        if continues {
            self.losses.set_violation_aside(&mut self.world, self.workload_end.as_ref());
        }
        continues
    }
}
