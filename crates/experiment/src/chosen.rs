//! The nodes that each seed chooses: those of `draw`, and those that crash.

use crate::file::{DrawnNodes, ExperimentFile};
use crate::vary::add_faults;
use serde_json::{Value, json};
use splitbrain_core::node::{NodeId, Purpose, SortedSet, Stream};
use splitbrain_scenario::apply_value;

/// The key of a point's scenario that says how many nodes crash.
pub(crate) const CRASHED: &str = "crashed";

/// Returns the scenario of a point for a seed; `None` if it is the same for all seeds.
pub(crate) fn for_seed(text: &str, file: &ExperimentFile, series: usize, seed: u64) -> Result<Option<String>, String> {
    let draw = file.series[series].draw.as_ref();
    if draw.is_none() && !text.contains(&format!("\"{CRASHED}\":")) {
        return Ok(None);
    }

    let mut scenario: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
    let nodes = scenario["nodes"].as_u64().unwrap_or(0) as u32;
    if let Some(draw) = draw {
        set_drawn(&mut scenario, draw, nodes, seed)?;
    }
    // Fixed nodes could be the best case, because some protocols give n1 a special role.
    if let Some(count) = scenario.as_object_mut().and_then(|keys| keys.remove(CRASHED)?.as_u64()) {
        let crash = |node| json!({ "crash": { "at": file.from, "target": format!("n{node}"), "for": "forever" } });
        let crashes = shuffled(nodes, seed).into_iter().take(count as usize).map(crash);
        add_faults(&mut scenario, crashes).map_err(|problem| problem.message)?;
    }
    Ok(Some(scenario.to_string()))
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
