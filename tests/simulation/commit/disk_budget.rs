//! Tests that the budget of disk faults counts in each group of nodes that hold the same data.

use serde_json::{Value, json};
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::Scenario;
use splitbrain_scenario::RunOptions;

/// Makes the disks of all nodes lie, one after the other. Returns the numbers of the nodes that the budget permits.
fn lying_disks(protocol: &str, nodes: u32, config: &Value, budget: Option<u32>) -> Vec<u32> {
    let excess: Vec<u64> = (0..=nodes).map(|liars| beyond_budget(protocol, nodes, config, budget, liars)).collect();
    (1..=nodes).filter(|node| excess[*node as usize] == excess[*node as usize - 1]).collect()
}

/// Lets the first disks lie. The budget of a scenario skips those beyond it, and the default budget only counts them.
fn beyond_budget(protocol: &str, nodes: u32, config: &Value, budget: Option<u32>, liars: u32) -> u64 {
    let lie = |node| json!({ "disk-lie": { "at": format!("{node}ms"), "target": format!("n{node}") } });
    let text = json!({
        "about": "All disks try to lie",
        "protocol": protocol,
        "nodes": nodes,
        "config": config,
        "disk": { "budget": budget },
        "faults": (1..=liars).map(lie).collect::<Vec<_>>(),
        "workload": { "clients": 1, "operations": 1 },
        "run": { "for": "100ms" }
    });
    let scenario = Scenario::parse(&text.to_string(), "budget", &[]).unwrap_or_else(|error| panic!("{error}"));
    let ready = find(&built_in(), &scenario).unwrap().load(scenario).unwrap_or_else(|error| panic!("{error}"));

    let summary = ready.run(1, RunOptions::default()).summary;
    let skipped: u64 = summary.faults.iter().map(|fault| fault.withheld).sum();
    let counted = summary.counted.iter().find(|(name, _)| name.starts_with("disks damaged beyond"));
    let damaged = counted.map_or(0, |(_, count)| *count);
    assert_eq!(if budget.is_some() { damaged } else { skipped }, 0);
    skipped + damaged
}

/// A minority of all twelve nodes would include a whole group.
#[test]
fn each_group_of_a_sharded_log_keeps_a_majority() {
    let config = json!({ "groups": 3, "replicas": 3 });
    assert_eq!(lying_disks("sharded-log", 12, &config, None), [1, 4, 7, 10]);
}

#[test]
fn the_budget_of_a_scenario_applies_to_each_group() {
    let config = json!({ "groups": 3, "replicas": 3 });
    assert_eq!(lying_disks("sharded-log", 12, &config, Some(2)), [1, 2, 4, 5, 7, 8, 10, 11]);
    assert!(lying_disks("sharded-log", 12, &config, Some(0)).is_empty());
}

/// The sites have the only copies of their keys.
#[test]
fn only_a_minority_of_the_acceptors_loses_data() {
    assert_eq!(lying_disks("replicated-commit", 7, &json!({ "acceptors": 3 }), None), [1]);
}

#[test]
fn masters_and_chunk_servers_have_separate_budgets() {
    assert_eq!(lying_disks("file-system", 7, &json!({ "masters": 3 }), None), [1, 4]);
}
