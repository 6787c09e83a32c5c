//! The changes that make the scenario of a run from a seed simpler.

use crate::shrink::settings::Failure;
use splitbrain_core::node::Nanos;
use splitbrain_engine::config::{NetworkConfig, Order, WorkloadConfig};
use splitbrain_engine::faults::declared::{Crash, Kind, RestartDisk};
use splitbrain_scenario::ScenarioFile;

/// Returns simpler variants of the scenario, the simplest first.
pub(super) type Change = fn(&Failure) -> Vec<ScenarioFile>;

pub(super) const CHANGES: [Change; 13] = [
    usual_pace,
    shorter,
    fewer_operations,
    fewer_faults,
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

/// A schedule loses the other parts with its steps.
pub(super) const CHANGES_BEFORE_SCHEDULES: [Change; 7] =
    [shorter, config, lower_numbers, fewer_nodes, fewer_clients, fewer_keys, shorter];

pub(super) fn variants<T>(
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
pub(super) fn fewer_faults(failure: &Failure) -> Vec<ScenarioFile> {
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

/// Gives the clients their default pauses, because a stall takes many of them to show. Their timeouts stay: shorter
/// ones could stall correct code on a slow network.
fn usual_pace(failure: &Failure) -> Vec<ScenarioFile> {
    variants(failure, [WorkloadConfig::default()], |file, usual| {
        (file.workload.think, file.workload.quiet) = (usual.think, usual.quiet);
    })
}

fn fewer_clients(failure: &Failure) -> Vec<ScenarioFile> {
    variants(failure, 1..failure.file.workload.clients, |file, clients| {
        file.workload.clients = clients;
        file.workload.bound = file.workload.bound.min(clients);
    })
}

fn fewer_nodes(failure: &Failure) -> Vec<ScenarioFile> {
    let fewer = (2..failure.file.nodes.min(12)).filter(|_| !failure.is_design);
    variants(failure, fewer, |file, nodes| file.nodes = nodes)
}

/// Removes keys, and kinds of operations.
fn fewer_keys(failure: &Failure) -> Vec<ScenarioFile> {
    let mut all = variants(failure, 1..failure.file.workload.keys.min(3), |file, keys| file.workload.keys = keys);
    // The requests of a design may need each other. Without `release`, even a correct lock stalls.
    let kinds = failure.file.workload.mix.keys().filter(|_| !(failure.is_design && failure.reason.is_stall()));
    all.extend(variants(failure, kinds, |file, kind| {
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
    let mut usual = NetworkConfig::default();
    if failure.assumes.ordered_links {
        usual.order = Order::Fifo;
    }
    let usual = (!failure.assumes.timing).then_some(usual);
    variants(failure, usual, |file, usual| file.network = usual)
}

fn disk(failure: &Failure) -> Vec<ScenarioFile> {
    if failure.assumes.timing {
        return Vec::new();
    }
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

/// Lowers a count, such as the number of entries between snapshots. Fewer steps may then reach it.
fn lower_numbers(failure: &Failure) -> Vec<ScenarioFile> {
    const LOW: u64 = 3;
    let high = failure.file.config.iter().filter(|(_, value)| value.as_u64().is_some_and(|number| number > 2 * LOW));
    variants(failure, high, |file, (key, _)| _ = file.config.insert(key.clone(), LOW.into()))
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
