//! Executes a run of servers, and those that check its result or find its cause.

use super::calls::Calls;
use super::coverage::{Milder, injection};
use super::{Coverage, Servers, control, crash_states, names};
use crate::hunt::Hunt;
use crate::hunt::cause::{FailureKind, are_losses};
use crate::hunt::job::{Failure, Job, RunResult, failure_of};
use crate::hunt::strategy::Strategy;
use crate::shrink::Reason;
use splitbrain_core::node::{Digest, Purpose, Stream};
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::interrupt;
use splitbrain_results::Record;
use splitbrain_scenario::{Difference, Finished, RunOptions, Runnable, Twice, is_worth_repeating};
use std::sync::PoisonError;

/// A second run doubles the cost. So the hunt looks for nondeterminism only in its first runs, and then now and then.
const WARY_FIRST: u64 = 2;
const WARY_EVERY: u64 = 32;

#[derive(Clone, Copy, PartialEq)]
enum Start {
    FromSnapshots,
    Cold,
}

impl Servers<'_> {
    /// `number` counts the runs of the hunt.
    pub(super) fn execute(&self, job: &Job, number: u64, hunt: &Hunt) -> Record<RunResult> {
        let drawn = &*self.draw(job);
        let mut finished = self.run_once(job, drawn, Start::FromSnapshots);
        let (mut coverage, mut failure) = self.examine(job, drawn, &finished);

        // A new failure that cannot be repeated from a cold start accuses nobody.
        let kind = failure.clone().map(|(reason, _)| FailureKind { reason, cause: coverage.cause.clone() });
        let is_new = kind.is_some_and(|kind| !hunt.found.iter().any(|found| found.kind().covers(&kind)));
        let is_wary = number < WARY_FIRST || number.is_multiple_of(WARY_EVERY);
        if (is_new || is_wary && is_worth_repeating(&finished.summary, &finished.verdict))
            && let Some(cold) = self.differing_cold_run(job, drawn, &finished)
        {
            (coverage, failure) = self.examine(job, drawn, &cold);
            finished = cold;
        }

        let mut record = job.record(self.plan(job.plan), drawn, failure, finished.summary);
        record.result.coverage = Some(coverage);
        record
    }

    fn run_once(&self, job: &Job, drawn: &dyn Runnable, start: Start) -> Finished {
        let (places, snapshots) = (self.roles.has_failpoints, start == Start::FromSnapshots && self.trusts_snapshots());
        let mut finished = drawn.run_with(job.seed, RunOptions { places, snapshots, ..RunOptions::default() });

        let cold_starts = finished.observations.cold_starts.drain(..);
        self.cold_starts.lock().unwrap_or_else(PoisonError::into_inner).extend(cold_starts);

        // The failpoint of a branch may miss. Those of the user must strike in the runs without a mutation.
        if job.prefix().is_some() {
            finished.summary.sometimes.forget_needs();
        }

        names::join_generated(&mut finished.observations.places);
        finished
    }

    /// Repeats a run from a cold start. Returns the result that replaces `first`, unless they agree.
    fn differing_cold_run(&self, job: &Job, drawn: &dyn Runnable, first: &Finished) -> Option<Finished> {
        let mut cold = self.run_once(job, drawn, Start::Cold);
        cold.twice = Some(difference(first, &cold)?);

        // If a snapshot has changed the run, the program is not to blame.
        if first.observations.has_used_snapshot {
            cold.twice = difference(&cold, &self.run_once(job, drawn, Start::Cold));
            if cold.twice.is_none() && !interrupt::is_set() {
                self.changed_by_snapshot.get_or_init(|| job.seed);
            }
        }
        Some(cold)
    }

    fn trusts_snapshots(&self) -> bool {
        self.changed_by_snapshot.get().is_none()
    }

    /// Returns what a run has reached, and what follows from it without a new seed: the restarts from its crash states,
    /// or the cause of its failure. Also returns the failure to report.
    fn examine(&self, job: &Job, drawn: &dyn Runnable, finished: &Finished) -> (Coverage, Option<Failure>) {
        let Finished { summary, observations, .. } = finished;
        let seen = (&Calls::of(job, drawn, observations), &observations.places);
        // Branches share their seed, but should not sample the same calls.
        let draws = &mut Stream::new(Digest::fingerprint(&summary.digest), Purpose::Swarm, 0);
        let mut coverage = Coverage::of(job, seen, &self.known, draws);
        coverage.has_missed = has_missed(job, &drawn.scenario().file.faults, summary);

        let failure = failure_of(drawn, finished);
        match &failure {
            None if coverage.allows_injection() && !matches!(summary.ending, Ending::Undecided(_)) => {
                coverage.restarts = crash_states::try_some(seen, &self.known, &self.cluster, draws);
            }
            // The evidence of the other failures names their cause.
            Some((reason, _)) if reason.lets_run_go_on() => {
                let passes = |control: &Job| {
                    let drawn = &*self.draw(control);
                    let options = RunOptions { snapshots: self.trusts_snapshots(), ..RunOptions::default() };
                    failure_of(drawn, &drawn.run_with(control.seed, options)).is_none()
                };
                let file = &drawn.scenario().file;
                let with_kills = control::with_kills(job, &file.faults, summary);
                let milder = with_kills.as_ref().and_then(|job| self.fails_alike(job, reason));

                let jobs = (job, with_kills.as_ref().filter(|_| milder.is_some()));
                coverage.cause = Some(control::cause_of(jobs, (file, summary), seen, passes));
                if let Some((milder, failure)) = milder {
                    coverage.milder = Some(Box::new(milder));
                    return (coverage, Some(failure));
                }
            }
            _ => {}
        }
        (coverage, failure)
    }

    /// Runs a job with milder faults. Another failure there would be that of another bug.
    fn fails_alike(&self, job: &Job, reason: &Reason) -> Option<(Milder, Failure)> {
        let drawn = &*self.draw(job);
        let finished = self.run_once(job, drawn, Start::Cold);
        let failure = failure_of(drawn, &finished).filter(|(own, _)| own == reason || are_losses(own, reason))?;

        let injections = finished.observations.places.strikes.iter().map(injection).collect();
        Some((Milder { mutation: job.mutation.clone(), injections }, failure))
    }
}

/// See [`Coverage::has_missed`]. `all` has the faults that the run has got, which include those of the user.
fn has_missed(job: &Job, all: &[Fault], summary: &Summary) -> bool {
    let has_struck = |own: &Fault| all.iter().zip(&summary.faults).any(|(it, count)| it == own && count.effective > 0);
    let mut added = job.mutation.iter().flat_map(|mutation| &mutation.faults);
    added.any(|fault| matches!(fault.kind, Kind::Failpoint(_)) && !has_struck(fault))
}

fn difference(first: &Finished, second: &Finished) -> Option<Twice> {
    let digests = [first.summary.digest.clone(), second.summary.digest.clone()];
    let verdicts = [first.verdict.kind, second.verdict.kind];
    let parts = [("digest", digests[0] != digests[1]), ("verdict", first.verdict != second.verdict)];
    let parts: Vec<&str> = parts.into_iter().filter(|(_, differs)| *differs).map(|(part, _)| part).collect();
    (!parts.is_empty()).then(|| Twice::Differs(Box::new(Difference { parts, digests, verdicts, parting: None })))
}
