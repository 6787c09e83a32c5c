//! Executes a run of servers, and those that check its result.

use super::blame::Blame;
use super::cluster::{Cluster, TIMEOUTS_MAX};
use super::coverage::{Calls, Coverage, Guilty, injection};
use super::crash_states::{self, Alarm};
use super::disturbance::{Disturbance, Goal, PlannedStrike};
use super::faults::{Position, loss};
use super::list::List;
use super::mutation::{Mutation, start_of};
use super::nemesis::{Source, Striker};
use super::watch::failpoint_at;
use super::{MILLISECOND, Order, Servers, names, next_milli};
use crate::hunt::Hunt;
use crate::hunt::cause::FailureKind;
use crate::hunt::job::{Failure, Job, RunResult, failure_of};
use crate::hunt::strategy::Strategy;
use crate::replay::has_judged;
use splitbrain_core::node::{Digest, Nanos, Purpose, Stream};
use splitbrain_core::programs::failpoints::{FailpointAction, Milestone, Observed, Side};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::interrupt;
use splitbrain_results::Record;
use splitbrain_scenario::{Difference, Finished, Prepared, RunOptions, Twice, is_worth_repeating};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::PoisonError;

/// A second run doubles the cost. So the hunt looks for nondeterminism only in its first runs, and then now and then.
const WARY_FIRST: u64 = 2;
const WARY_EVERY: u64 = 32;

/// Alarms of the same form get this many ordinary runs. If these pass, the server only fails when it is alone.
const CONFIRMATIONS_MAX: u32 = 2;

/// A new process costs as much as so many disturbances of threads.
const WORK_OF_START: u64 = 1500;

/// A run, and the job that repeats it without a nemesis.
pub struct Trial {
    pub job: Job,
    pub disturbances: Vec<Disturbance>,
    pub drawn: Box<Prepared>,
    pub finished: Finished,
    /// Whether its last disturbance is the one after which the cluster has failed.
    pub has_ended_early: bool,
    /// See [`Calls::end`].
    fair_until: Nanos,
}

impl Trial {
    pub fn failure(&self) -> Option<Failure> {
        failure_of(&self.drawn, &self.finished)
    }

    /// Estimates its cost without a clock: a CPU second is roughly 100,000 of these units.
    pub fn work(&self) -> u64 {
        let Observed { work, landmarks, .. } = &self.finished.observations.places;
        work + WORK_OF_START * landmarks.iter().filter(|it| it.event == Milestone::Starts).count() as u64
    }

    pub fn mutation(&self) -> Mutation {
        self.job.mutation.clone().unwrap_or_default()
    }

    fn calls(&self) -> Calls<'_> {
        Calls { observed: &self.finished.observations.places, disturbances: &self.disturbances, end: self.fair_until }
    }
}

impl Servers<'_> {
    /// `number` counts the runs of the hunt.
    pub(super) fn execute(&self, job: &Job, number: u64, hunt: &Hunt) -> Record<RunResult> {
        let cluster = job.order.as_ref().map_or(&self.cluster, |order| &order.cluster);
        let mut trial = match &job.order {
            Some(Order { goals, share, seed, .. }) => {
                let focus = self.aim.map(|aim| aim.focus.clone());
                let list = Box::new(List { corpus: self.known.clone(), share: *share, focus });
                self.play(job, cluster, Source::Goals(goals.iter().cloned().collect(), list), *seed)
            }
            None => self.repeat(job.clone(), Vec::new(), self.warm()),
        };

        // A failure is repeated once it has lost its innocent disturbances.
        let is_wary = (number < WARY_FIRST || number.is_multiple_of(WARY_EVERY)) && trial.failure().is_none();
        if is_wary && is_worth_repeating(&trial.finished.summary, &trial.finished.verdict) {
            trial = self.checked(trial);
        }
        // No other run gets to the places of old age, so their pairs could not be tried.
        let is_aging = job.order.as_ref().is_some_and(|order| order.goals.contains(&Goal::Age));
        let mut coverage = if is_aging { Coverage::default() } else { self.coverage_of(&trial, cluster) };
        let mut record = trial.job.record(self.plan(trial.job.plan), &trial.drawn, None, &trial.finished);
        record.result.faults = trial.job.written_faults(self.candidates, &trial.finished.summary);

        let confirmed = self.confirm(&trial, &mut coverage);
        if let Some(failed) = confirmed.or(Some(trial).filter(|trial| trial.failure().is_some())) {
            self.accuse(failed, cluster, hunt, &mut coverage, &mut record);
        }
        record.result.coverage = Some(coverage);
        record
    }

    /// Enters a failure into the record of its run.
    fn accuse(
        &self,
        trial: Trial,
        cluster: &Cluster,
        hunt: &Hunt,
        coverage: &mut Coverage,
        record: &mut Record<RunResult>,
    ) {
        // The evidence of an exit or a stall names its cause.
        let kind = |(reason, evidence): Failure| FailureKind { reason, cause: None, sentence: evidence.to_string() };
        let is_found = |kind: FailureKind| hunt.found.iter().any(|found| found.kind().covers(&kind));
        if trial.failure().is_some_and(|it| !it.0.lets_run_go_on() && is_found(kind(it))) {
            return record.result.set_failure(&mut record.failure, trial.failure());
        }

        let Blame { trial, cause, judged_disturbances } = self.blame(trial, cluster);
        // A failure can hide what the later strikes have done.
        coverage.tried.truncate(
            judged_disturbances
                .iter()
                .flat_map(|disturbance| &disturbance.strikes)
                .filter(|it| it.pair.is_some())
                .count(),
        );

        record.result.set_failure(&mut record.failure, trial.failure());
        if record.failure.is_none() && !trial.finished.observations.has_used_snapshot && self.trusts_snapshots() {
            record.result.undecided = Some("a run has failed, but its faults do not repeat that".to_owned());
        }
        let injections = trial.finished.observations.places.strikes.iter().map(injection).collect();
        let plan = (trial.job.plan != record.result.job.plan).then(|| self.plan(trial.job.plan).to_owned());
        coverage.cause = cause;
        coverage.guilty = Some(Box::new(Guilty { plan, mutation: trial.job.mutation, injections }));
    }

    /// Runs a job with a nemesis.
    pub(super) fn play(&self, job: &Job, cluster: &Cluster, source: Source, seed: u64) -> Trial {
        let has_other_faults = job.plan != self.roles.short;
        let length = (!has_other_faults).then(|| cluster.timeout * TIMEOUTS_MAX);
        let mut mutation = Mutation { faults: Vec::new(), length, ..job.mutation.clone().unwrap_or_default() };
        let drawn = self.draw(&Job { mutation: Some(mutation.clone()), ..job.clone() });

        let striker = Rc::new(RefCell::new(Striker::new(cluster.clone(), has_other_faults, source, seed)));
        let finished = self.run_once(job.seed, &drawn, RunOptions { nemesis: Some(striker.clone()), ..self.warm() });
        let state = &striker.borrow().state;

        let planned = state.end.filter(|_| !has_other_faults && cluster.fixed_length.is_none());
        let planned = planned.unwrap_or(drawn.scenario().file.run.length).min(drawn.scenario().file.run.length);
        let end = planned.min(next_milli(finished.summary.time).max(cluster.least_length));
        (mutation.faults, mutation.length) = (state.faults.clone(), length.and(Some(end)));
        Trial {
            job: Job { mutation: Some(mutation), order: None, ..job.clone() },
            disturbances: state.disturbances(end),
            has_ended_early: finished.summary.time < planned || state.has_given_up,
            fair_until: state.forgotten_sync.unwrap_or(end),
            drawn,
            finished,
        }
    }

    /// Runs a job that declares all its faults.
    pub(super) fn repeat(&self, job: Job, disturbances: Vec<Disturbance>, options: RunOptions) -> Trial {
        let drawn = self.draw(&job);
        let mut finished = self.run_once(job.seed, &drawn, options);
        // A failpoint of the hunt may miss. Those of the user must strike in the runs without any.
        if !disturbances.is_empty() {
            finished.summary.sometimes.forget_needs();
        }
        let fair_until = drawn.scenario().file.run.length;
        Trial { job, disturbances, drawn, has_ended_early: finished.summary.time < fair_until, finished, fair_until }
    }

    pub(super) fn warm(&self) -> RunOptions {
        RunOptions { snapshots: self.trusts_snapshots(), ..RunOptions::default() }
    }

    fn trusts_snapshots(&self) -> bool {
        self.changed_by_snapshot.get().is_none()
    }

    fn run_once(&self, seed: u64, drawn: &Prepared, options: RunOptions) -> Finished {
        let mut finished = drawn.run(seed, RunOptions { places: true, ..options });
        let cold_starts = finished.observations.cold_starts.drain(..);
        self.cold_starts.lock().unwrap_or_else(PoisonError::into_inner).extend(cold_starts);

        names::join_generated(&mut finished.observations.places);
        finished
    }

    /// Repeats a run as a user would: from a cold start, and without a nemesis. Only that result may accuse anybody.
    pub(super) fn checked(&self, first: Trial) -> Trial {
        let again = |record| {
            let cold = self.repeat(first.job.clone(), first.disturbances.clone(), RunOptions::recording(record));
            Trial { fair_until: first.fair_until, has_ended_early: first.has_ended_early, ..cold }
        };
        let mut cold = again(first.failure().is_some());
        if cold.finished.summary.digest == first.finished.summary.digest && cold.failure() == first.failure() {
            return cold;
        }
        cold.finished.twice = difference(&first.finished, &cold.finished);

        // If a snapshot or the nemesis has changed the run, the program is not to blame.
        let has_used_snapshot = first.finished.observations.has_used_snapshot;
        if has_used_snapshot || !first.disturbances.is_empty() {
            cold.finished.twice = difference(&cold.finished, &again(false).finished);
            if has_used_snapshot && cold.finished.twice.is_none() && !interrupt::is_set() {
                self.changed_by_snapshot.get_or_init(|| first.job.seed);
            }
        }
        cold
    }

    /// Returns what a run has reached. If it has passed, restarts its nodes from some of their crash states.
    fn coverage_of(&self, trial: &Trial, cluster: &Cluster) -> Coverage {
        let has_only_disturbances = trial.job.plan == self.roles.short || trial.drawn.scenario().file.faults.is_empty();
        let all = Calls { end: trial.mutation().length.unwrap_or(trial.fair_until), ..trial.calls() };
        let mut coverage = Coverage::of(&all, has_only_disturbances.then_some(cluster.timeout), &self.known);

        let summary = &trial.finished.summary;
        coverage.work = trial.work();
        coverage.has_judged_aim = self.aim.is_some_and(|aim| has_judged(summary, &aim.check));
        coverage.struck = (0..summary.faults.len()).filter(|index| summary.faults[*index].effective > 0).collect();
        if matches!(summary.ending, Ending::Undecided(_)) {
            coverage.tried.clear();
        } else if self.roles.has_failpoints && trial.failure().is_none() {
            let draws = &mut Stream::new(Digest::fingerprint(&summary.digest), Purpose::Swarm, 0);
            coverage.restarts = crash_states::try_some(&trial.calls(), &self.known, cluster, draws);
        }
        coverage
    }

    /// Returns an ordinary run that fails where a crash state has raised an alarm. Keeps the alarms that it has tried.
    fn confirm(&self, parent: &Trial, coverage: &mut Coverage) -> Option<Trial> {
        let alarms = &mut coverage.restarts.alarms;
        alarms.retain(|alarm| self.known.confirmations.get(&alarm.form).is_none_or(|count| *count < CONFIRMATIONS_MAX));

        let runs = alarms.iter().map(|alarm| self.up_to_alarm(parent, alarm));
        let (index, failed) = runs.enumerate().find(|(_, trial)| trial.failure().is_some())?;
        alarms.truncate(index + 1);
        Some(failed)
    }

    /// Repeats a run up to the call of an alarm, and lets its node crash there.
    fn up_to_alarm(&self, parent: &Trial, &Alarm { call: index, side, choice, .. }: &Alarm) -> Trial {
        let calls = &parent.finished.observations.places.calls[..=index];
        let (call, disk) = (calls[index].clone(), choice.unwrap_or_default());
        let action = if choice.is_some() { FailpointAction::Crash } else { FailpointAction::Kill };

        // A sync may have to wait for another one.
        let end = next_milli(call.time + parent.drawn.scenario().file.disk.sync.span().max * 2) + MILLISECOND;
        let mut mutation = parent.mutation();
        mutation.faults.retain(|fault| start_of(fault) <= call.time);
        mutation.faults.push(failpoint_at(calls, Nanos::ZERO, action, side, disk).lasting(MILLISECOND));
        (mutation.length, mutation.reads_from) = (Some(end), Some(mutation.reads_from.unwrap_or(end)));

        let mut disturbances = parent.disturbances
            [..parent.calls().disturbance_of(index).map_or(0, |disturbance| disturbance + 1)]
            .to_vec();
        let mut last = disturbances.pop().unwrap_or_default();
        let position = if side == Side::After { Position::After } else { Position::Before };
        last.strikes.retain(|strike| strike.index < index);
        let fault = loss(action, position, disk);
        last.strikes.push(PlannedStrike { call, index, has_led: false, fault, pair: None, change: None });
        disturbances.push(Disturbance { time: last.time.start..end, faults: mutation.faults.len(), ..last });

        let trial = self.repeat(Job { mutation: Some(mutation), ..parent.job.clone() }, disturbances, self.warm());
        Trial { has_ended_early: true, ..trial }
    }
}

fn difference(first: &Finished, second: &Finished) -> Option<Twice> {
    let digests = [first.summary.digest.clone(), second.summary.digest.clone()];
    let verdicts = [first.verdict.kind, second.verdict.kind];
    let parts = [("digest", digests[0] != digests[1]), ("verdict", first.verdict != second.verdict)];
    let parts: Vec<&str> = parts.into_iter().filter(|(_, differs)| *differs).map(|(part, _)| part).collect();
    (!parts.is_empty()).then(|| Twice::Differs(Box::new(Difference { parts, digests, verdicts, parting: None })))
}
