//! The first phase: simplifies the scenario.

use crate::shrink::Reason;
use rayon::prelude::*;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::Nanos;
use splitbrain_engine::config::NetworkConfig;
use splitbrain_engine::faults::declared::{Crash, Fault, Kind, RestartDisk};
use splitbrain_engine::observe::summary::BEYOND_BUDGET;
use splitbrain_scenario::{NodeKind, Runnable, ScenarioFile, Seed};
use std::sync::atomic::{AtomicBool, Ordering};

/// Prepares a scenario. Returns `None` if it is invalid, for example because a fault names a removed node.
pub type Load<'l> = dyn Fn(&ScenarioFile) -> Option<Box<dyn Runnable>> + Sync + 'l;

/// A scenario with a seed from which it fails.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The scenario. Its `seed` is the one from which it fails.
    pub file: ScenarioFile,
    /// The number of steps until the failure.
    pub steps: u64,
    /// The time of the failure.
    pub time: Nanos,
    /// The reason of the failure.
    pub reason: Reason,
    /// What was observed.
    pub evidence: String,
    /// Whether the nodes run an external program, whose runs are slow.
    pub is_external: bool,
}

impl Failure {
    /// Runs the scenario from `seed`. Returns `None` if it does not fail.
    fn of(file: &ScenarioFile, seed: u64, ready: &dyn Runnable) -> Option<Self> {
        let summary = ready.run(seed, false).summary;
        let (reason, evidence) = Reason::of(&summary, &file.expect)?;
        let seed = file.schedule.is_none().then_some(Seed(seed));
        let file = ScenarioFile { seed, seeds: None, ..file.clone() };
        Some(Failure {
            file,
            steps: summary.steps,
            time: summary.time,
            reason,
            evidence,
            is_external: ready.is_external(),
        })
    }

    pub(super) fn kind(&self) -> NodeKind {
        NodeKind::without_config(self.is_external)
    }

    /// Returns the seed from which the scenario fails.
    pub fn seed(&self) -> u64 {
        self.file.seed.map_or(0, |Seed(seed)| seed)
    }
}

/// The maximum number of steps that the other seeds of one change may take together, once the old seed no longer fails.
const OTHER_STEPS: u64 = 150_000;
/// The maximum number of steps of the failures that are tried as schedules.
const ALTERNATIVE_STEPS: u64 = 10_000;
/// The maximum number of faults at fixed times that are easier to understand than a single fault that reacts to events.
const FROZEN_FAULTS: usize = 3;
/// The maximum number of rounds through all changes.
const ROUNDS: usize = 4;

/// Runs a scenario from `seed`. Returns the failure, or `None` if there is none.
pub fn first_failure(load: &Load, file: &ScenarioFile, seed: u64) -> Option<Failure> {
    Failure::of(file, seed, load(file)?.as_ref())
}

/// Simplifies the scenario as long as it fails for the same reason. Calls `progress` after each simplification. After
/// an interrupt, returns the simplest scenario so far.
pub fn shrink_settings(
    load: &Load,
    failure: Failure,
    interrupted: &AtomicBool,
    mut progress: impl FnMut(&Failure),
) -> Failure {
    let needs_bugs = !fails_without_bugs(load, &failure);
    let mut best = failure;
    for _ in 0..ROUNDS {
        let before = best.file.clone();
        for change in CHANGES {
            // Each simplification can make others possible.
            while !interrupted.load(Ordering::Relaxed) {
                let simpler: Vec<_> = change(&best).into_iter().filter(|file| *file != best.file).collect();
                let seeds = other_seeds(&best) / simpler.len().max(1) as u64;
                let Some(found) = simpler.iter().find_map(|file| fails(load, file, &best, (seeds, needs_bugs))) else {
                    break;
                };
                best = found;
                progress(&best);
            }
        }
        if best.file == before {
            break;
        }
    }
    best
}

/// Replaces faults that depend on chance or react to events by what they have done in this run: faults at fixed times,
/// on certain nodes. Then removes those that are not needed. Returns the same failure if too many remain.
pub fn freeze_faults(load: &Load, failure: Failure, interrupted: &AtomicBool) -> Failure {
    let needs_bugs = !fails_without_bugs(load, &failure);
    let recorded = load(&failure.file).and_then(|ready| ready.run(failure.seed(), true).recording);
    let Some(recording) = recorded else { return failure };
    let file = ScenarioFile { faults: recording.faults, ..failure.file.clone() };
    let Some(mut frozen) = fails(load, &file, &failure, (0, needs_bugs)) else { return failure };
    while !interrupted.load(Ordering::Relaxed) {
        let simpler = fewer_faults(&frozen).into_iter().filter(|file| *file != frozen.file);
        let Some(found) = simpler.into_iter().find_map(|file| fails(load, &file, &frozen, (0, needs_bugs))) else {
            break;
        };
        frozen = found;
    }
    let few = failure.file.faults.len().max(FROZEN_FAULTS);
    if frozen.file.faults.len() <= few { frozen } else { failure }
}

/// Returns the failure of a changed scenario, first from the same seed, then from `others`. If it `needs_bugs`, the
/// planted bugs must still be the cause. For example, two nodes stall without them if one fails.
fn fails(load: &Load, file: &ScenarioFile, before: &Failure, (others, needs_bugs): (u64, bool)) -> Option<Failure> {
    let ready = load(file)?;
    let run = |seed| {
        let found = Failure::of(file, seed, ready.as_ref());
        found
            .filter(|found| found.reason == before.reason && !(needs_bugs && fails_without_bugs(load, found)))
            .filter(|found| !exceeds_disk_budget(load, found) || exceeds_disk_budget(load, before))
    };
    run(before.seed()).or_else(|| (0..others).into_par_iter().find_map_first(run))
}

/// Returns whether the run damages more disks than the protocol tolerates, which makes any protocol fail. With fewer
/// nodes, or with fixed targets instead of random ones, a simpler scenario can do so although the original did not.
fn exceeds_disk_budget(load: &Load, failure: &Failure) -> bool {
    if !failure.file.faults.iter().any(Fault::damages_named_disks) {
        return false;
    }
    let summary = load(&failure.file).map(|ready| ready.run(failure.seed(), false).summary);
    summary.is_some_and(|summary| summary.counted.iter().any(|(name, _)| *name == BEYOND_BUDGET))
}

/// Returns whether the run fails for the same reason without its planted bugs.
fn fails_without_bugs(load: &Load, failure: &Failure) -> bool {
    let found = failure.file.without_bugs().and_then(|file| first_failure(load, &file, failure.seed()));
    found.is_some_and(|found| found.reason.check == failure.reason.check)
}

/// Returns how many of the first `seeds` seeds fail for the same reason with a changed scenario. Returns `None` if that
/// is invalid.
pub(super) fn same_failures(load: &Load, file: &ScenarioFile, before: &Failure, seeds: u64) -> Option<u64> {
    let ready = load(file)?;
    let fails = |seed: &u64| {
        let found = Failure::of(file, *seed, ready.as_ref());
        found.is_some_and(|found| found.reason == before.reason)
    };
    Some((0..seeds).into_par_iter().filter(fails).count() as u64)
}

/// Returns how many seeds are tried for a changed scenario: fewer if its runs are long.
pub(super) fn other_seeds(failure: &Failure) -> u64 {
    let [fewest, most] = failure.kind().shrinking_seeds;
    (OTHER_STEPS / failure.steps.max(1)).clamp(fewest, most)
}

/// Returns the failure and similar ones from other seeds, those with the fewest steps first. One that starts longer can
/// end up shorter as a schedule. Returns fewer of them if they are long.
pub fn alternatives(load: &Load, failure: Failure) -> Vec<Failure> {
    let Some(ready) = load(&failure.file) else { return vec![failure] };
    let run = |seed| Failure::of(&failure.file, seed, ready.as_ref());
    let others = (0..other_seeds(&failure)).into_par_iter().filter(|seed| *seed != failure.seed()).filter_map(run);
    let mut found: Vec<Failure> = others.filter(|found| found.reason == failure.reason).collect();
    let most = failure.kind().shrinking_alternatives;
    found.push(failure);
    found.compact_sort_by_key(|found| (found.steps, found.seed()));
    let mut steps = 0;
    let short = |found: &Failure| {
        steps += found.steps;
        steps <= ALTERNATIVE_STEPS
    };
    let count = found.iter().take(most).map(short).take_while(|short| *short).count();
    found.truncate(count.max(1));
    found
}

/// Returns simpler variants of the scenario, the simplest first.
type Change = fn(&Failure) -> Vec<ScenarioFile>;

const CHANGES: [Change; 12] = [
    shorter,
    fewer_faults,
    fewer_operations,
    fewer_clients,
    fewer_nodes,
    fewer_keys,
    network,
    disk,
    config,
    fewer_differences,
    fewer_changed_draws,
    shorter,
];

fn variants<T>(
    failure: &Failure,
    values: impl IntoIterator<Item = T>,
    set: impl Fn(&mut ScenarioFile, T),
) -> Vec<ScenarioFile> {
    let variant = |value| {
        let mut file = failure.file.clone();
        set(&mut file, value);
        file
    };
    values.into_iter().map(variant).collect()
}

/// Ends the run right after the failure, or makes it shorter.
fn shorter(failure: &Failure) -> Vec<ScenarioFile> {
    const MILLISECOND: u64 = 1_000_000;
    let length = failure.file.run.length;
    let after = Nanos((failure.time.0 / MILLISECOND + 1) * MILLISECOND);
    let half = Nanos(length.0 / 2 / MILLISECOND * MILLISECOND);
    let shorter = [half, after].into_iter().filter(|new| *new < length && *new > Nanos::ZERO);
    variants(failure, shorter, |file, length| {
        file.run.length = length;
        file.run.after_faults = None;
        file.run.redraw.retain(|redraw| redraw.from < length);
    })
}

/// Removes all faults, half of them, or one.
fn fewer_faults(failure: &Failure) -> Vec<ScenarioFile> {
    let count = failure.file.faults.len();
    let halves = [0..count, count / 2..count, 0..count / 2].into_iter().filter(|half| !half.is_empty());
    variants(failure, halves.chain((0..count).map(|one| one..one + 1)), |file, removed| {
        file.faults.drain(removed);
    })
}

fn fewer_operations(failure: &Failure) -> Vec<ScenarioFile> {
    let now = failure.file.workload.operations;
    // Each operation takes a step, so a higher limit changes nothing.
    let fewer = [0, 1, 2, 3, 5, 10, 20, now.min(failure.steps) / 2].into_iter().filter(|fewer| *fewer < now);
    variants(failure, fewer, |file, operations| file.workload.operations = operations)
}

fn fewer_clients(failure: &Failure) -> Vec<ScenarioFile> {
    variants(failure, 1..failure.file.workload.clients, |file, clients| {
        file.workload.clients = clients;
        file.workload.bound = file.workload.bound.min(clients);
    })
}

fn fewer_nodes(failure: &Failure) -> Vec<ScenarioFile> {
    variants(failure, 2..failure.file.nodes.min(12), |file, nodes| file.nodes = nodes)
}

/// Removes keys, and kinds of operations.
fn fewer_keys(failure: &Failure) -> Vec<ScenarioFile> {
    let mut all = variants(failure, 1..failure.file.workload.keys.min(3), |file, keys| file.workload.keys = keys);
    all.extend(variants(failure, failure.file.workload.mix.keys(), |file, kind| {
        file.workload.mix.remove(kind);
    }));
    all
}

fn fewer_changed_draws(failure: &Failure) -> Vec<ScenarioFile> {
    let mut all = variants(failure, [()], |file, ()| {
        file.run.redraw.clear();
        file.run.draws.clear();
    });
    all.extend(variants(failure, 0..failure.file.run.draws.len(), |file, draw| {
        file.run.draws.remove(draw);
    }));
    all
}

fn network(failure: &Failure) -> Vec<ScenarioFile> {
    variants(failure, [()], |file, ()| file.network = NetworkConfig::default())
}

fn disk(failure: &Failure) -> Vec<ScenarioFile> {
    let mut all = variants(failure, [()], |file, ()| file.disk = Default::default());
    all.extend(variants(failure, [()], |file, ()| file.disk.sync = Default::default()));
    all
}

/// Removes settings of the protocol, so that their defaults apply, and planted bugs.
fn config(failure: &Failure) -> Vec<ScenarioFile> {
    let settings = failure.file.config.keys().filter(|key| *key != "bugs" && failure.kind().varies_config);
    let mut all = variants(failure, settings, |file, key| {
        file.config.remove(key);
    });
    let bugs = failure.file.config.get("bugs").and_then(serde_json::Value::as_array).map_or(0, Vec::len);
    all.extend(variants(failure, 0..if bugs > 1 { bugs } else { 0 }, |file, bug| {
        if let Some(serde_json::Value::Array(bugs)) = file.config.get_mut("bugs") {
            bugs.remove(bug);
        }
    }));
    all
}

/// Removes the settings of single nodes, and what restarts change.
fn fewer_differences(failure: &Failure) -> Vec<ScenarioFile> {
    let mut all = variants(failure, failure.file.node_config.keys(), |file, node| {
        file.node_config.remove(node);
    });
    for (node, keys) in &failure.file.node_config {
        all.extend(variants(failure, keys.keys().filter(|_| keys.len() > 1), |file, key| {
            file.node_config.entry(*node).or_default().remove(key);
        }));
    }
    let simplifications: [fn(&mut Crash); 2] = [|crash| crash.disk = RestartDisk::Same, |crash| crash.config.clear()];
    for simplify in simplifications {
        all.extend(variants(failure, 0..failure.file.faults.len(), |file, place| {
            if let Kind::Crash(crash) = &mut file.faults[place].kind {
                simplify(crash);
            }
        }));
    }
    all.retain(|file| *file != failure.file);
    all
}
