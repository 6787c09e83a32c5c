//! Tests the fault `walk`, and the guided walk of a hunt.

use crate::{Ran, expect_in, file, folder, splitbrain};
use serde_json::{Value, json};

/// Returns the traffic of a walk with these further keys.
fn traffic(keys: Value) -> Value {
    let mut walk = json!({ "at": "0s", "pace": "150ms" });
    walk.as_object_mut().unwrap().extend(keys.as_object().unwrap().clone());
    let scenario = json!({ "protocol": "raft", "nodes": 3, "duration": "5s", "faults": [{ "walk": walk }] });
    let path = file("walk", scenario.to_string());

    let traces = (0..8).map(|seed| splitbrain(&["trace", &path, "--seed", &seed.to_string(), "--format", "schedule"]));
    let (mut repeats, mut crashes) = (0, 0);
    for schedule in traces.map(|ran| ran.json()["schedule"].take()) {
        let lines = Vec::from_iter(schedule.as_array().unwrap().iter().map(|line| line.as_str().unwrap()));
        let deliveries = Vec::from_iter(lines.iter().filter_map(|line| Some(line.split_once("deliver ")?.1)));
        repeats += deliveries.len() - std::collections::BTreeSet::from_iter(&deliveries).len();
        crashes += lines.iter().filter(|line| line.contains("crash ")).count();
    }
    json!({ "repeats": repeats > 0, "crashes": crashes > 0 })
}

#[test]
fn a_walk_obeys_its_rules() {
    assert_eq!(traffic(json!({})), json!({ "repeats": true, "crashes": true }));
    assert_eq!(traffic(json!({ "no_duplicates": true }))["repeats"], false);
    assert_eq!(traffic(json!({ "no_crashes": true }))["crashes"], false);
}

fn hunt(options: &str) -> Ran {
    let fixed = "hunt raft --only-plan walk --bug stale-votes-counted --no-shrink --json";
    splitbrain(&Vec::from_iter(fixed.split(' ').chain(options.split(' '))))
}

#[test]
fn walks_give_the_same_result_for_any_number_of_workers() {
    let [one, many] = ["-j1", "-j5"].map(|jobs| hunt(&format!("--all --seeds 0..6 {jobs}")));
    assert!(one.code == 1 && one.out == many.out, "{}{}", one.out, many.out);
}

#[test]
fn the_failure_of_a_walk_shrinks_and_repeats() {
    let here = folder("walk");
    expect_in(&here, "hunt raft --only-plan walk --bug stale-votes-counted -j1 --out found.json", 1, "election-safety");
    expect_in(&here, "run found.json", 0, "as expected: election-safety");
    expect_in(&here, "replay found.json", 1, "election-safety");
}
