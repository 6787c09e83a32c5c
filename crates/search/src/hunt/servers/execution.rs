//! Executes a run of servers, and those that check its result or find its cause.

use super::calls::Calls;
use super::{Coverage, Servers, control, crash_states, names};
use crate::hunt::Hunt;
use crate::hunt::job::{Job, RunResult, failure_of};
use crate::hunt::strategy::Strategy;
use splitbrain_core::node::{Digest, Purpose, Stream};
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_results::Record;
use splitbrain_scenario::{Difference, Finished, Repeat, RunOptions, Runnable, Twice};
use std::sync::PoisonError;

/// A second run doubles the cost. So the hunt looks for nondeterminism only in its first runs, and then now and then.
const WARY_FIRST: u64 = 2;
const WARY_EVERY: u64 = 32;

impl Servers<'_> {
    /// `number` counts the runs of the hunt.
    pub(super) fn execute(&self, job: &Job, number: u64, hunt: &Hunt) -> Record<RunResult> {
        let drawn = &*self.draw(job);
        let places = self.roles.has_failpoints;
        let run = |repeat, snapshots| {
            drawn.run_with(job.seed, RunOptions { repeat, places, snapshots, ..RunOptions::default() })
        };

        let is_wary = number < WARY_FIRST || number.is_multiple_of(WARY_EVERY);
        let mut finished = run(if is_wary { Repeat::Warily } else { Repeat::Never }, !is_wary);
        self.cold_starts
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .extend(finished.observations.cold_starts.drain(..));

        // A new failure that cannot be repeated from a cold start accuses nobody.
        let is_new = |(reason, _)| hunt.found.iter().all(|found| found.reason != reason);
        if !is_wary && failure_of(drawn, &finished).is_some_and(is_new) {
            let cold = run(Repeat::Never, false);
            // If a snapshot has changed the run, the program is not to blame.
            let is_spoilt = finished.observations.has_used_snapshot && cold.summary.digest != finished.summary.digest;
            finished = if is_spoilt { compared(&cold, run(Repeat::Never, false)) } else { compared(&finished, cold) };
        }

        // The failpoint of a branch may miss. Those of the user must strike in the runs without a mutation.
        if job.prefix().is_some() {
            finished.summary.sometimes.forget_needs();
        }

        names::join_generated(&mut finished.observations.places);
        let coverage = self.examine(job, drawn, &finished);
        let mut record = job.record(self.plan(job.plan), drawn, failure_of(drawn, &finished), finished.summary);
        record.result.coverage = Some(coverage);
        record
    }

    /// Returns what a run has reached, and what follows from it without a new seed: the restarts from its crash states,
    /// or the cause of its failure.
    fn examine(&self, job: &Job, drawn: &dyn Runnable, finished: &Finished) -> Coverage {
        let Finished { summary, observations, .. } = finished;
        let seen = (&Calls::of(job, drawn, observations), &observations.places);
        // Branches share their seed, but should not sample the same calls.
        let draws = &mut Stream::new(Digest::fingerprint(&summary.digest), Purpose::Swarm, 0);
        let mut coverage = Coverage::of(job, seen, &self.known, draws);
        coverage.has_missed = has_missed(job, &drawn.scenario().file.faults, summary);

        match failure_of(drawn, finished) {
            None if coverage.allows_injection() && !matches!(summary.ending, Ending::Undecided(_)) => {
                coverage.restarts = crash_states::try_some(seen, &self.known, self.cluster.is_durable, draws);
            }
            // The evidence of the other failures names their cause.
            Some((reason, _)) if reason.lets_run_go_on() => {
                let passes = |control: &Job| {
                    let drawn = &*self.draw(control);
                    let options = RunOptions { snapshots: true, ..RunOptions::default() };
                    failure_of(drawn, &drawn.run_with(control.seed, options)).is_none()
                };
                let faults = &drawn.scenario().file.faults;
                coverage.cause = Some(control::cause_of(job, (faults, summary), seen, passes));
            }
            _ => {}
        }
        coverage
    }
}

/// See [`Coverage::has_missed`]. `all` has the faults that the run has got, which include those of the user.
fn has_missed(job: &Job, all: &[Fault], summary: &Summary) -> bool {
    let has_struck = |own: &Fault| all.iter().zip(&summary.faults).any(|(it, count)| it == own && count.effective > 0);
    let mut added = job.mutation.iter().flat_map(|mutation| &mutation.faults);
    added.any(|fault| matches!(fault.kind, Kind::Failpoint(_)) && !has_struck(fault))
}

/// Returns the second run of a seed, with its differences from the first.
fn compared(first: &Finished, mut second: Finished) -> Finished {
    let digests = [first.summary.digest.clone(), second.summary.digest.clone()];
    let verdicts = [first.verdict.kind, second.verdict.kind];
    let parts = [("digest", digests[0] != digests[1]), ("verdict", first.verdict != second.verdict)];
    let parts: Vec<&str> = parts.into_iter().filter(|(_, differs)| *differs).map(|(part, _)| part).collect();
    if !parts.is_empty() {
        second.twice = Some(Twice::Differs(Box::new(Difference { parts, digests, verdicts, parting: None })));
    }
    second
}
