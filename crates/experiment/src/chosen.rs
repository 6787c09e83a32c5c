//! The nodes that each seed chooses: those of `draw`, and those that crash.

use crate::file::{DrawnNodes, ExperimentFile};
use crate::interval::at_most;
use crate::vary::{add_faults, chance, crash_independently, nodes_in};
use serde_json::{Value, json};
use splitbrain_core::node::{Chance, NodeId, Purpose, SortedSet, Stream};
use splitbrain_scenario::{SeedRange, apply_value};

/// The key of a point's scenario that says how many nodes crash.
pub(crate) const CRASHED: &str = "crashed";
/// The key that says how likely each node is to crash.
pub(crate) const DOWN: &str = "down";

/// Returns a scenario that stands for all runs of a point, for its checks and its caption.
pub(crate) fn for_point(text: &str, file: &ExperimentFile, series: usize) -> Result<String, String> {
    let mut scenario: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
    if let Some(share) = take(&mut scenario, DOWN) {
        crash_independently(&mut scenario, &share, file.from).map_err(|problem| problem.message)?;
    }

    let text = scenario.to_string();
    Ok(for_seed(&text, file, series, file.seeds.first)?.unwrap_or(text))
}

/// Returns the scenario of a point for a seed; `None` if it is the same for all seeds.
pub(crate) fn for_seed(text: &str, file: &ExperimentFile, series: usize, seed: u64) -> Result<Option<String>, String> {
    let draw = file.series[series].draw.as_ref();
    if draw.is_none() && ![CRASHED, DOWN].iter().any(|key| text.contains(&format!("\"{key}\":"))) {
        return Ok(None);
    }

    let mut scenario: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
    let nodes = nodes_in(&scenario).unwrap_or(0) as u32;
    if let Some(draw) = draw {
        set_drawn(&mut scenario, draw, nodes, seed)?;
    }

    // Fixed nodes could be the best case, because some protocols give n1 a special role.
    let certain = take(&mut scenario, CRASHED).and_then(|count| count.as_u64()).unwrap_or(0) as usize;
    let share = take(&mut scenario, DOWN).and_then(|share| chance(&share)).unwrap_or(Chance::NEVER);
    let count = certain + number_down((nodes as usize).saturating_sub(certain), share, file.seeds, seed);
    if count > 0 {
        let crash = |node| json!({ "crash": { "at": file.from, "target": format!("n{node}"), "for": "forever" } });
        let crashes = shuffled(nodes, seed).into_iter().take(count).map(crash);
        add_faults(&mut scenario, crashes).map_err(|problem| problem.message)?;
    }
    Ok(Some(scenario.to_string()))
}

fn take(scenario: &mut Value, key: &str) -> Option<Value> {
    scenario.as_object_mut()?.remove(key)
}

/// Returns how many nodes a seed crashes, if each is down with this probability.
///
/// The seeds take evenly spaced quantiles of the binomial distribution (stratified sampling), from the top. Independent
/// draws would often miss the rare runs without a quorum, and no interval can allow for runs that it has not seen.
fn number_down(nodes: usize, share: Chance, seeds: SeedRange, seed: u64) -> usize {
    let share = json!(share).as_f64().unwrap_or(0.0);
    if share <= 0.0 || share >= 1.0 {
        return if share <= 0.0 { 0 } else { nodes };
    }

    let stratum = u128::from(seed.wrapping_sub(seeds.first)) % seeds.count();
    let quantile = 1.0 - (stratum as f64 + 0.5) / seeds.count() as f64;
    Vec::from_iter(0..nodes).partition_point(|count| at_most(*count, nodes, share) < quantile)
}

fn set_drawn(scenario: &mut Value, draw: &DrawnNodes, nodes: u32, seed: u64) -> Result<(), String> {
    let listed = draw.path.split('.').fold(&*scenario, |value, key| &value[key]).as_array().map_or(0, Vec::len);
    let count = if draw.nodes == 0 { listed as u32 } else { draw.nodes };
    if count > nodes {
        return Err(format!("found {count}, expected at most {nodes}, the number of nodes"));
    }

    let mut draws = Stream::new(seed, Purpose::Members, 0);
    let mut chosen = SortedSet::new();
    while (chosen.len() as u32) < count {
        chosen.insert(NodeId::new(draws.below(u64::from(nodes)) as u32));
    }
    apply_value(scenario, &draw.path, chosen.into_iter().map(|node| node.to_string()).collect())
}

/// Returns the numbers of all nodes in a random order. A seed thus crashes the same nodes at each level, and one more.
pub(crate) fn shuffled(nodes: u32, seed: u64) -> Vec<u32> {
    let mut draws = Stream::new(seed, Purpose::Members, 0);
    let mut order: Vec<u32> = (1..=nodes).collect();
    for last in (1..order.len()).rev() {
        order.swap(last, draws.below(last as u64 + 1) as usize);
    }
    order
}
