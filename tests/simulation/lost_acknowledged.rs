//! Compares the number of lost writes in a report with what the clients have seen.

use serde_json::{Value, json};
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::Scenario;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::RunOptions;
use std::collections::BTreeSet;

/// Counts the acknowledged appends that the last read of their key has missed. Nothing overwrites an append.
fn missing(history: &[String]) -> u64 {
    let mut lost = BTreeSet::new();
    let mut acknowledged = BTreeSet::new();
    for line in history {
        let event: Value = serde_json::from_str(line).unwrap();
        let words: Vec<&str> = event["op"].as_str().unwrap().split(' ').collect();
        match (event["type"].as_str().unwrap(), &words[..]) {
            ("ok", ["append", key, element]) => {
                acknowledged.insert(((*key).to_owned(), element.parse::<u64>().unwrap()));
            }
            ("ok", ["get", key]) => {
                let value = event["value"].as_array().unwrap();
                let of_key = acknowledged.iter().filter(|(other, _)| other == key);
                lost.extend(of_key.filter(|(_, element)| !value.contains(&json!(element))).cloned());
            }
            _ => {}
        }
    }
    lost.len() as u64
}

/// Runs a workload of appends, whose only reads are those at the end.
fn assert_counted(protocol: &str, config: &Value, faults: &Value) {
    let text = json!({
        "about": "Acknowledged appends are lost",
        "protocol": protocol,
        "nodes": 6,
        "config": config,
        "faults": faults,
        "workload": { "think": "50ms", "keys": 3, "deadline": "1s", "mix": { "append": 1 } },
        "run": { "for": "6s" },
        "expect": { "holds": ["linearizable"] }
    });
    let scenario = Scenario::parse(&text.to_string(), "test.json", &[]).unwrap();
    let ready = find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap();

    let mut total = 0;
    for seed in 0..5 {
        let finished = ready.run(seed, RunOptions::recording(true));
        let lost = missing(&finished.history);
        let summary = finished.summary;
        assert!(summary.counted.contains(&("acknowledged writes lost", lost)), "{lost}: {:?}", summary.counted);

        let is_reported = matches!(&summary.ending, Ending::Violated(found) if found.invariant == "linearizable");
        assert_eq!(is_reported, lost > 0, "{protocol}, seed {seed}: {:?}", summary.ending);
        total += lost;
    }
    assert!(total > 0, "{protocol} has lost nothing with {config}");
}

fn crash(target: &str, at: &str) -> Value {
    json!({ "crash": { "at": at, "target": target, "for": "3s" } })
}

fn isolate(target: &str) -> Value {
    json!({ "partition": { "at": "1s", "shape": { "isolate": target }, "for": "3s" } })
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn redis_counts_the_writes_that_it_loses() {
    let outage = json!([crash("n1", "1s"), crash("n2", "1s"), crash("n3", "1s")]);
    assert_counted("redis-cache", &json!({ "persistence": "none" }), &outage);
    assert_counted("redis-cache", &json!({}), &json!([isolate("n1")]));
}

#[test]
fn a_primary_that_answers_early_counts_the_writes_that_it_loses() {
    assert_counted("primary-backup", &json!({ "replication": "async" }), &json!([isolate("n4")]));

    // The primary and the only backup with the latest writes fail before the other backup has left the in-sync set.
    let cut = json!({ "partition": { "at": "1s", "shape": { "isolate": "n6" }, "for": "150ms" } });
    let faults = json!([cut, crash("n4", "1140ms"), crash("n5", "1140ms")]);
    assert_counted("primary-backup", &json!({ "replication": { "semi-sync": 1 } }), &faults);
}
