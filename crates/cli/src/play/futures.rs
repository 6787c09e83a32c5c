//! Hunts the futures of a moment: runs with the same past, and then other random numbers and the faults of a plan.

use super::branches::{Change, Trunk};
use serde_json::{Value, json};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{Feature, Nanos, Span};
use splitbrain_core::spec::story::some_of;
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::overrides::Redraw;
use splitbrain_scenario::{Finished, ScenarioFile, VerdictKind};

/// The number of runs that may go into removing faults, for models and for real programs.
const SHRINKING_RUNS: usize = 150;
const SHRINKING_RUNS_OF_PROGRAMS: usize = 12;

pub(super) struct Futures<'t> {
    trunk: &'t Trunk<'t>,
    past: Vec<Change>,
    now: Nanos,
    /// The scenario of the past.
    file: ScenarioFile,
    plans: Vec<&'static str>,
}

#[derive(Clone)]
struct Future {
    seed: u64,
    faults: Vec<Value>,
}

pub(super) enum Attempt {
    /// The plan does not fit the cluster.
    Skipped,
    Passed,
    Undecided,
    Failed(Change),
}

impl<'t> Futures<'t> {
    pub fn of(trunk: &'t Trunk, past: Vec<Change>, now: Nanos) -> Result<Self, String> {
        let file = trunk.load(&past)?.scenario().file.clone();
        if now >= file.run.length {
            return Err(format!("{now} is not before the faults end, at {}", file.run.length));
        }

        let (features, config) = ((trunk.entry.features)(), json!(file.config));
        let is_fair = |plan: &&str| !features.iter().any(|feature| rules_out(feature, plan, &config));
        let plans = trunk.entry.plans().iter().map(|plan| plan.name).filter(is_fair).collect();
        Ok(Futures { trunk, past, now, file, plans })
    }

    /// Runs the future with this number. The plans take turns.
    pub fn attempt(&self, number: u64) -> Attempt {
        let plan = number.checked_rem(self.plans.len() as u64).map_or("calm", |place| self.plans[place as usize]);
        let Some(future) = self.draw(plan, number) else { return Attempt::Skipped };
        let Some(finished) = self.run(&future, false) else { return Attempt::Skipped };

        match failure_of(&finished) {
            Some(failure) => Attempt::Failed(self.change(&self.shrink(future, failure))),
            None if finished.verdict.kind == VerdictKind::Undecided => Attempt::Undecided,
            None => Attempt::Passed,
        }
    }

    fn draw(&self, plan: &str, seed: u64) -> Option<Future> {
        let overrides = vec!["faults=[]".to_owned(), format!("plan={plan}")];
        let planned = self.trunk.load(&[Change { at: Nanos::ZERO, words: String::new(), overrides }]).ok()?;

        let mut faults = Vec::new();
        for (fault, place) in planned.scenario().file.faults.iter().zip(self.file.faults.len()..) {
            let Some(at) = self.first_time_of(fault) else { continue };
            let mut written = json!(fault);
            written[fault.kind.word()]["at"] = json!(at);
            // The name selects the fault's random numbers.
            written[fault.kind.word()]["name"] = json!(format!("future-{seed}-{place}"));
            faults.push(written);
        }
        Some(Future { seed, faults })
    }

    /// Moves the start of a plan's fault from 0 to now. Returns `None` if it could change the past, or comes too late.
    fn first_time_of(&self, fault: &Fault) -> Option<Span> {
        // A fault of disks turns every sync of the run into a step, and `when` counts facts from the start.
        let syncs_are_steps =
            self.file.disk.sync.max > Nanos::ZERO || self.file.faults.iter().any(|fault| fault.kind.is_on_disks());
        let timing = &fault.timing;
        if fault.kind.is_on_disks() && !syncs_are_steps || timing.when.is_some() {
            return None;
        }

        let delay = timing.at.unwrap_or(Span { min: Nanos::ZERO, max: timing.every.unwrap_or_default().max });
        let first =
            Span { min: self.now + delay.min, max: (self.now + delay.max).min(self.file.run.length - Nanos(1)) };
        (first.min <= first.max).then_some(first)
    }

    /// Removes the faults that a failure does not need: first many at once, then single ones.
    fn shrink(&self, future: Future, failure: &str) -> Future {
        let fails = |future: &Future| self.run(future, false).is_some_and(|run| failure_of(&run) == Some(failure));
        let mut future = self.as_it_happened(&future).filter(fails).unwrap_or(future);

        let (mut start, mut size) = (0, future.faults.len());
        for _ in 0..if self.trunk.entry.is_external() { SHRINKING_RUNS_OF_PROGRAMS } else { SHRINKING_RUNS } {
            if start >= future.faults.len() {
                (start, size) = (0, (size / 2).min(future.faults.len()));
            }
            if size == 0 {
                break;
            }

            let mut smaller = future.clone();
            smaller.faults.drain(start..(start + size).min(future.faults.len()));
            if fails(&smaller) { future = smaller } else { start += size }
        }
        future
    }

    /// Replaces the faults that repeat or react by their single occurrences.
    fn as_it_happened(&self, future: &Future) -> Option<Future> {
        let is_new = |fault: &&Fault| fault.timing.at.is_some_and(|at| at.min >= self.now);
        let occurred = self.run(future, true)?.recording?.faults;
        Some(Future { seed: future.seed, faults: occurred.iter().filter(is_new).map(|fault| json!(fault)).collect() })
    }

    fn run(&self, future: &Future, record: bool) -> Option<Finished> {
        let changes = [&self.past[..], &[self.change(future)]].concat();
        Some(self.trunk.load(&changes).ok()?.run(self.trunk.seed, record))
    }

    fn change(&self, Future { seed, faults }: &Future) -> Change {
        let mut redraws = self.file.run.redraw.clone();
        redraws.retain(|redraw| redraw.from != self.now);
        redraws.push(Redraw { from: self.now, seed: *seed });
        redraws.compact_sort_by_key(|redraw| redraw.from);

        let added = faults.iter().map(|fault| format!("faults+={fault}"));
        let overrides = added.chain([format!("run.redraw={}", json!(redraws))]).collect();

        let luck = format!("new random numbers from {}", self.now.rounded());
        let words = some_of([luck].into_iter().chain(faults.iter().filter_map(in_words)));
        Change { at: self.now, words, overrides }
    }
}

fn in_words(fault: &Value) -> Option<String> {
    let fault: Fault = serde_json::from_value(fault.clone()).ok()?;
    let at = fault.timing.at?.min;
    // Only a fault that still repeats or reacts has kept its name.
    let when = if fault.name.is_some() { "from" } else { "at" };
    Some(format!("{} {when} {}", fault.once(at, None).headline(), at.rounded()))
}

fn failure_of(finished: &Finished) -> Option<&'static str> {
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
