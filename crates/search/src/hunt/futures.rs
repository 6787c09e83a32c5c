//! The strategy for `play`. It hunts the futures of a moment: runs with the same past, and then other random numbers
//! and the faults of a plan.

use super::Hunt;
use super::candidates::CALM;
use super::job::{Job, RunResult};
use super::rounds::{Rounds, Stop};
use super::strategy::Strategy;
use crate::branches::trunk::{Change, Trunk, keeps_past};
use crate::shrink::Reason;
use serde_json::{Value, json};
use splitbrain_core::node::{Feature, Nanos, Span, Stream};
use splitbrain_core::spec::evidence::phrase;
use splitbrain_core::spec::story::some_of;
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_results::{Journal, Record};
use splitbrain_scenario::{Finished, Prepared, RunOptions, ScenarioFile, SeedRange, VerdictKind};

pub(crate) struct Futures<'t> {
    trunk: &'t Trunk,
    past: Vec<Change>,
    now: Nanos,
    /// The scenario of the past.
    file: ScenarioFile,
    plans: Vec<&'static str>,
    /// The future of the latest round.
    current: Change,
}

impl<'t> Futures<'t> {
    pub fn of(trunk: &'t Trunk, past: Vec<Change>, now: Nanos) -> Result<Self, String> {
        let file = trunk.load(&past)?.scenario().file.clone();
        if now >= file.run.length {
            return Err(format!("{now} is not before the faults end, at {}", file.run.length));
        }

        let features = (trunk.entry.features)();
        let config = json!(file.config);
        let is_fair = |plan: &&str| !features.iter().any(|feature| rules_out(feature, plan, &config));
        let mut plans: Vec<&str> = trunk.entry.plans().iter().map(|plan| plan.name).filter(is_fair).collect();
        // New random numbers alone are fair to every configuration.
        if plans.is_empty() {
            plans.push(CALM);
        }
        Ok(Futures { trunk, past, now, file, plans, current: Change::default() })
    }

    /// Runs one future for each seed, up to the first failure.
    pub fn hunt(&mut self, seeds: SeedRange) -> Hunt {
        let stop = Stop { at_first_failure: true, known: &[], is_late: &|| false };
        Rounds::new(self, stop).run(seeds, None, &mut Journal::none(), &mut |_| {})
    }

    /// Returns the last future of the hunt without the faults that its failure does not need. Removes first many at
    /// once, then single ones.
    pub fn shrink(&self, Reason { check, .. }: &Reason) -> Change {
        let fails = |future: &Change| self.finish(future, false).is_some_and(|run| failed_check(&run) == Some(check));
        let mut future = self.as_it_happened().filter(fails).unwrap_or_else(|| self.current.clone());

        let runs = self.trunk.entry.kind().future_shrinking_runs;
        let mut start = 0;
        let mut size = future.faults.len();
        for _ in 0..runs {
            if start >= future.faults.len() {
                start = 0;
                size = (size / 2).min(future.faults.len());
            }
            if size == 0 {
                break;
            }

            let mut smaller = future.clone();
            smaller.faults.drain(start..(start + size).min(future.faults.len()));
            if fails(&smaller) { future = smaller } else { start += size }
        }

        let numbers = format!("new random numbers from {}", self.now.rounded());
        future.words = some_of([numbers].into_iter().chain(future.faults.iter().map(in_words)));
        future
    }

    /// Returns `None` if the plan does not fit the cluster.
    fn future(&self, plan: &str, seed: u64) -> Option<Change> {
        let mut faults = Vec::new();
        for (mut fault, index) in self.trunk.faults_of(plan)?.into_iter().zip(self.file.faults.len()..) {
            let Some(at) = self.first_time_of(&fault) else { continue };
            // The name selects the fault's random numbers.
            fault.name = Some(format!("future-{seed}-{index}"));
            faults.push(fault.at(at));
        }

        let future = Change { at: self.now, faults, seed: Some(seed), ..Change::default() };
        self.load(&future).is_some().then_some(future)
    }

    /// Moves the start of a plan's fault from 0 to now. Returns `None` if it could change the past, or comes too late.
    fn first_time_of(&self, fault: &Fault) -> Option<Span> {
        let delay = fault.timing.at.unwrap_or(Span::new(Nanos::ZERO, fault.timing.every.unwrap_or_default().max));
        let min = self.now + delay.min;
        let max = (self.now + delay.max).min(self.file.run.length - Nanos(1));
        (min <= max && keeps_past(fault, &self.file).is_ok()).then_some(Span { min, max })
    }

    /// Replaces the faults that repeat or react by their single occurrences.
    fn as_it_happened(&self) -> Option<Change> {
        let mut faults = self.finish(&self.current, true)?.recording?.faults;
        faults.retain(|fault| fault.timing.at.is_some_and(|at| at.min >= self.now));
        Some(Change { faults, ..self.current.clone() })
    }

    fn load(&self, future: &Change) -> Option<Box<Prepared>> {
        self.trunk.load(&[&self.past, std::slice::from_ref(future)].concat()).ok()
    }

    fn finish(&self, future: &Change, record: bool) -> Option<Finished> {
        Some(self.load(future)?.run(self.trunk.seed, RunOptions::recording(record)))
    }
}

impl Strategy for Futures<'_> {
    fn begin(&self) -> Hunt {
        Hunt::new(self.plans.len())
    }

    fn plan(&self, index: usize) -> &str {
        self.plans[index]
    }

    /// A single job runs on the thread of the caller.
    fn round_size(&self) -> usize {
        1
    }

    /// The plans take turns.
    fn choose(&mut self, _: u64, seeds: &[u64], _: &Hunt, _: &mut Stream) -> Vec<Job> {
        let job = Job::new((seeds[0] % self.plans.len() as u64) as usize, seeds[0]);
        let Some(future) = self.future(self.plan(job.plan), job.seed) else { return Vec::new() };
        self.current = future;
        vec![job]
    }

    fn draw(&self, job: &Job) -> Box<Prepared> {
        assert_eq!(self.current.seed, Some(job.seed), "a round has one job");
        self.load(&self.current).expect("it was valid when it was chosen")
    }

    fn run(&self, job: &Job, _: u64, _: &Hunt) -> Record<RunResult> {
        let drawn = self.draw(job);
        let finished = drawn.run(self.trunk.seed, RunOptions::default());
        let reason = failed_check(&finished).map(|check| Reason::new(check, ""));
        let failure = reason.map(|reason| (reason, phrase!("{}", finished.verdict.reasons.join("; "))));
        job.record(self.plan(job.plan), &drawn, failure, &finished)
    }
}

fn in_words(fault: &Fault) -> String {
    let at = fault.timing.at.expect("each fault of a future has a start").min;
    // Only a fault that still repeats or reacts has kept its name.
    let when = if fault.name.is_some() { "from" } else { "at" };
    let words = fault.sentence_without_times().unwrap_or_else(|| fault.clone().once(at, None).headline());
    format!("{words} {when} {}", at.rounded())
}

/// Goes by the verdict, because that is what the user sees of a branch.
fn failed_check(finished: &Finished) -> Option<&'static str> {
    match (finished.verdict.kind, &finished.summary.ending) {
        (VerdictKind::Violated, Ending::Violated(violation)) => Some(violation.invariant),
        (VerdictKind::Stalled, _) => Some("stalled"),
        (VerdictKind::Violated | VerdictKind::Unmet, _) => Some(finished.verdict.unmet.unwrap_or("unmet")),
        _ => None,
    }
}

/// Returns whether a configuration may have a feature that promises nothing under a plan, as a lease does while clocks
/// jump.
fn rules_out(feature: &Feature, plan: &str, config: &Value) -> bool {
    // Such a feature is only slow under other plans.
    let is_reserved = feature.not_under.is_empty() && feature.only_under == feature.tested_by;
    !is_reserved && !feature.fits(Some(plan)) && overlaps(&feature.scenario["config"], config)
}

fn overlaps(settings: &Value, config: &Value) -> bool {
    match settings {
        Value::Object(keys) => keys.iter().any(|(key, value)| config.get(key).is_some_and(|own| overlaps(value, own))),
        // A lease of another length is still a lease.
        Value::String(text) if text.parse::<Nanos>().is_ok() => !config.is_null(),
        _ => settings == config,
    }
}
