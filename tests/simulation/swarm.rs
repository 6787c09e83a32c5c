//! Tests the variants of a scenario: what they keep, and that correct protocols survive them under every plan.

use crate::common::usual_scenario;
use splitbrain::node::Nanos;
use splitbrain::registry::{Entry, built_in};
use splitbrain::scenario::Scenario;
use splitbrain_scenario::swarm::Swarm;
use splitbrain_search::hunt::{Candidate, Method, hunt};
use std::collections::BTreeSet;

fn swarm(entry: &Entry, more: &str, overrides: &[&str]) -> Swarm {
    let nodes = entry.sizes[0];
    let text = format!(r#"{{ "about": "x", "protocol": "{}", "nodes": {nodes}{more} }}"#, entry.name);
    let overrides: Vec<String> = overrides.iter().map(|change| (*change).to_owned()).collect();
    entry.swarm(Scenario::parse(&text, entry.name, &overrides).unwrap()).unwrap()
}

fn raft() -> Entry {
    built_in().into_iter().find(|entry| entry.name == "raft").unwrap()
}

#[test]
fn a_variant_depends_only_on_its_seed_and_keeps_what_is_fixed() {
    let swarm = swarm(
        &raft(),
        r#", "faults": [{ "crash": { "at": "1s", "target": "leader", "for": "1s" } }],
            "swarm": { "workload.keys": [7, 9] }, "expect": { "reaches": ["Elected x3"] }"#,
        &["workload.clients=3", "config.pre_vote=true"],
    );
    let (mut keys, mut nodes, mut features) = (Vec::new(), Vec::new(), Vec::new());
    for seed in 0..40 {
        let (one, other) = (swarm.draw(seed), swarm.draw(seed));
        assert_eq!(one.scenario(), other.scenario());
        let scenario = one.scenario();
        let file = &scenario.file;
        assert_eq!((file.workload.clients, one.config()["pre_vote"].as_bool()), (3, Some(true)));
        assert_eq!((file.faults.len(), file.expect.reaches.len(), file.swarm.len()), (1, 0, 0));
        assert!([7, 9].contains(&file.workload.keys) && file.run.length >= Nanos::from_secs(5));
        keys.push(file.workload.keys);
        nodes.push(file.nodes);
        features.extend(scenario.drawn.clone().unwrap());
    }
    for drawn in [&mut keys, &mut nodes] {
        drawn.sort_unstable();
        drawn.dedup();
    }
    features.sort_unstable();
    features.dedup();
    assert!(keys.len() == 2 && nodes.len() >= 4 && features.len() >= 12, "{keys:?} {nodes:?} {features:?}");
}

#[test]
fn a_swarm_rejects_values_that_never_fit() {
    let text = r#"{ "about": "x", "protocol": "raft", "nodes": 3, "swarm": { "config.batches": [1, 64] } }"#;
    let scenario = Scenario::parse(text, "x", &[]).unwrap();
    let error = raft().swarm(scenario).err().unwrap().to_string();
    assert!(error.contains("`swarm.config.batches`: no value fits") && error.contains("batches"), "{error}");
}

/// Every feature must be valid on its own, or it would never be drawn.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn every_feature_can_be_drawn() {
    for entry in built_in() {
        let features = (entry.features)();
        let mut missing: Vec<&str> = features.iter().map(|feature| feature.name).collect();
        let mut plans: BTreeSet<Option<&str>> = features.iter().map(|one| one.only_under.first().copied()).collect();
        // A feature can add faults only to those of a plan.
        if features.iter().any(|feature| feature.scenario.get("faults").is_some()) {
            plans.insert(Some("default"));
        }
        for plan in plans {
            let more = plan.map_or_else(String::new, |plan| format!(r#", "plan": "{plan}""#));
            let swarm = swarm(&entry, &more, &[]);
            for seed in 0..200 {
                let drawn = swarm.draw(seed).scenario().drawn.clone().unwrap();
                missing.retain(|name| !drawn.contains(name));
            }
        }
        assert!(missing.is_empty(), "{}: {missing:?}", entry.name);
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn correct_protocols_survive_every_plan() {
    for entry in built_in() {
        let candidate = |plan: &str| {
            let overrides = ["faults=[]".to_owned(), format!("plan={plan}")];
            let text = usual_scenario(&entry, entry.sizes[0]).to_string();
            let swarm = entry.swarm(Scenario::parse(&text, entry.name, &overrides).unwrap()).ok()?;
            Some(Candidate { plan: plan.to_owned(), swarm })
        };
        let candidates: Vec<Candidate> = entry.plans().iter().map(|plan| plan.name).filter_map(candidate).collect();
        let count = candidates.len() as u64;
        let seeds = format!("5000..{}", 5000 + count).parse().unwrap();
        let hunted = hunt(&candidates, seeds, Method { first: true }, |_| {});
        let found = hunted.found.first().map(|found| (found.seed, &found.evidence, &found.drawn.scenario().overrides));
        assert_eq!(found, None, "{}", entry.name);
        assert_eq!(hunted.count, count, "{}", entry.name);
    }
}

/// A hunt selects each plan with overrides that clear the faults.
#[test]
fn a_feature_adds_its_faults_only_to_those_of_a_plan() {
    let entry = built_in().into_iter().find(|entry| entry.name == "file-system").unwrap();
    let rotting = |overrides: &[&str]| {
        let swarm = swarm(&entry, r#", "faults": [{ "crash": { "at": "1s", "target": "n2" } }]"#, overrides);
        let rots = |seed: &u64| {
            let variant = swarm.draw(*seed);
            let scenario = variant.scenario();
            let rots = scenario.file.faults.iter().any(|fault| fault.headline().starts_with("bit-rot"));
            assert_eq!(rots, scenario.drawn.as_ref().unwrap().contains(&"rotting-blocks"));
            rots
        };
        (0..40).filter(rots).count()
    };
    assert!(rotting(&["faults=[]", "plan=default"]) > 0);
    assert_eq!(rotting(&[]), 0);
}
