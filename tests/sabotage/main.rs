//! Wraps every protocol in generic saboteurs, and demands that its checks notice each of them.

mod commit;
mod consensus;
mod dynamo;
mod files;
mod limits;
mod locks;
mod objects;
mod placement;
mod replication;
mod saboteur;
mod store;
mod victim;

use rayon::prelude::*;
use saboteur::Sabotage;
use serde_json::json;
use splitbrain::registry::built_in;
use splitbrain::scenario::Scenario;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::RunOptions;
use std::collections::BTreeSet;
use victim::Victim;

fn victims() -> Vec<Victim> {
    let groups = [commit::victims, dynamo::victims, files::victims, locks::victims, objects::victims];
    let more = [consensus::victims, placement::victims, replication::victims];
    groups.into_iter().chain(more).flat_map(|victims| victims()).collect()
}

#[test]
#[cfg_attr(debug_assertions, ignore = "too slow without optimisation")]
fn every_sabotage_is_noticed() {
    let unnoticed: Vec<String> = victims().par_iter().flat_map(Victim::unnoticed).collect();
    assert!(unnoticed.is_empty(), "{unnoticed:#?}");
}

#[test]
fn every_protocol_is_a_victim() {
    let victims: BTreeSet<&str> = victims().iter().map(|victim| victim.entry.name).collect();
    assert_eq!(victims, built_in().iter().map(|entry| entry.name).collect());
}

#[test]
fn saboteurs_violate_the_limits_that_no_planted_bug_does() {
    let raft = consensus::victims().swap_remove(0).entry;
    let sabotages: [Sabotage; limits::SABOTAGED.len()] = [Sabotage::IgnoreTimers, Sabotage::IgnoreWrites];
    for (sabotage, limit) in sabotages.into_iter().zip(limits::SABOTAGED) {
        let text = json!({
            "about": "The leader crashes again and again",
            "protocol": "raft",
            "nodes": 3,
            "config": { "sabotage": sabotage },
            "faults": [{ "crash": { "every": "20s", "target": "leader", "for": "15s" } }],
            "workload": { "deadline": "1s", "operations": 2000, "think": "50ms" },
            "run": { "for": "60s" },
            "expect": { "violates": limit }
        });
        let ready = raft.load(Scenario::parse(&text.to_string(), "limit.json", &[]).unwrap()).unwrap();

        // Such a cluster also stalls in the end, so look at the limits themselves.
        let violates = |seed| {
            let summary = ready.run(seed, RunOptions::default()).summary;
            assert!(!matches!(&summary.ending, Ending::Violated(other) if other.invariant != limit));
            summary.late.iter().any(|late| late.invariant == limit)
        };
        assert!((0..50).any(violates), "{sabotage:?} does not violate {limit}");
    }
}
