//! At the end of a run, clients read back what they have written. The checks see these reads, and measurements do not.

use serde_json::{Value, json};
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::Scenario;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Finished, RunOptions};
use std::collections::BTreeSet;

fn run(scenario: &Value, overrides: &[&str], seed: u64) -> Finished {
    let overrides: Vec<String> = overrides.iter().map(|change| (*change).to_owned()).collect();
    let scenario = Scenario::parse(&scenario.to_string(), "test.json", &overrides).unwrap();
    find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap().run(seed, RunOptions::recording(true))
}

/// Both servers lose all data in an outage, during which the clients move on to new keys.
fn total_loss() -> Value {
    json!({
        "about": "Clients never return to the keys that were lost",
        "protocol": "redis-cache",
        "nodes": 5,
        "config": { "servers": 2, "persistence": "none" },
        "faults": [
            { "crash": { "at": "2s", "target": "n1", "for": "40s" } },
            { "crash": { "at": "2s", "target": "n2", "for": "40s" } }
        ],
        "workload": { "think": "200ms", "keys": 2, "deadline": "1s", "mix": { "get": 1, "put": 1 } },
        "run": { "for": "45s" },
        "expect": { "holds": ["linearizable"] }
    })
}

#[test]
fn a_loss_that_the_workload_never_reads_is_found() {
    for seed in 0..3 {
        assert_eq!(run(&total_loss(), &["run.read_back=false"], seed).summary.ending, Ending::Completed);

        let summary = run(&total_loss(), &[], seed).summary;
        let Ending::Violated(violation) = &summary.ending else { panic!("seed {seed}: {:?}", summary.ending) };
        assert_eq!((violation.invariant, violation.step), ("linearizable", summary.last_step()));
    }
}

#[test]
fn every_written_key_is_read_after_the_last_write() {
    let workload = json!({ "keys": 40, "operations": 60, "mix": { "put": 1 } });
    let scenario = json!({ "about": "Only writes", "protocol": "raft", "nodes": 3, "workload": workload });
    let finished = run(&scenario, &[], 1);

    let mut unread = BTreeSet::new();
    for line in &finished.history {
        let event: Value = serde_json::from_str(line).unwrap();
        let words: Vec<String> = event["op"].as_str().unwrap().split(' ').map(str::to_owned).collect();
        match (event["type"].as_str().unwrap(), words[0].as_str()) {
            ("ok", "put") => _ = unread.insert(words[1].clone()),
            ("ok", "get") => assert!(unread.remove(&words[1]), "{line}"),
            _ => {}
        }
    }
    assert_eq!(unread, BTreeSet::new());
    assert!(finished.summary.read_back.is_some_and(|read_back| read_back.reads > 20));
}

#[test]
fn the_read_back_changes_no_digest_and_no_measurement() {
    for entry in built_in() {
        let scenario =
            json!({ "about": "Defaults", "protocol": entry.name, "nodes": entry.sizes[0], "run": { "for": "3s" } });
        let (with, without) = (run(&scenario, &[], 1).summary, run(&scenario, &["run.read_back=false"], 1).summary);

        assert_eq!(with.ending, Ending::Completed, "{}", entry.name);
        assert_eq!((&with.digest, with.steps, with.time), (&without.digest, without.steps, without.time));
        assert_eq!((&with.clients, with.traffic, &with.reached), (&without.clients, without.traffic, &without.reached));

        let stores_nothing = ["echo", "hash-ring", "load-balancer"].contains(&entry.name);
        assert!(stores_nothing || with.read_back.is_some_and(|read_back| read_back.reads > 0), "{}", entry.name);
        assert_eq!(without.read_back, None);
    }
}
