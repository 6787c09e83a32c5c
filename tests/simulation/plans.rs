//! Named plans are scaled to a protocol, or say why they do not fit it.

use splitbrain::node::{Nanos, Protocol};
use splitbrain::protocols::{echo::Echo, raft::Raft};
use splitbrain::scenario::Simulation;
use splitbrain::spec::family::FamilySpec;
use splitbrain_engine::faults::declared::Fault;
use splitbrain_scenario::plans;

fn faults_of<N: Protocol<Family: FamilySpec>>(plan: &str, nodes: u32) -> Result<Vec<Fault>, String> {
    let run = serde_json::json!({ "for": "100s" });
    let scenario =
        serde_json::json!({ "about": "a plan", "protocol": "any", "nodes": nodes, "plan": plan, "run": run });
    let simulation = Simulation::<N>::from_text(&scenario.to_string()).map_err(|error| error.to_string())?;
    Ok(simulation.scenario().file.faults.clone())
}

#[test]
fn every_plan_fits_raft() {
    for plan in plans() {
        let faults = faults_of::<Raft>(plan.name, 5).unwrap();
        assert!((plan.name == "calm") == faults.is_empty(), "{}", plan.name);
        assert!(!plan.about.is_empty() && !plan.source.is_empty(), "{}", plan.name);
        assert!(plan.name.chars().all(|c| c.is_ascii_lowercase() || c == '-'), "{}", plan.name);
    }
    assert_eq!(plans().len(), 49, "three general plans, 44 with a single pattern, the grammar and the walk");
}

/// The shortest election timeout is 150 ms, so `1.5T` is 225 ms.
#[test]
fn durations_are_multiples_of_the_pace() {
    let faults = faults_of::<Raft>("split-then-swap", 3).unwrap();
    assert_eq!(faults[0].timing.every, Some(Nanos::from_millis(225).into()));
}

#[test]
fn a_plan_that_does_not_fit_says_why() {
    let echo = |name, nodes| faults_of::<Echo>(name, nodes);
    for (name, nodes, why) in [
        ("defualt", 3, "did you mean `default`?"),
        ("holder-pause", 3, "this family has no leaders"),
        ("double-failover", 3, "this family has no leaders"),
        ("split-then-swap", 2, "at least 3 nodes are needed"),
        ("skew-two", 3, "did you mean `skew-one`?"),
    ] {
        let found = echo(name, nodes).unwrap_err();
        assert!(found.contains(why), "{name}: {found}");
    }
    for name in ["calm", "default", "swarm", "churn", "duplicate-everything"] {
        assert_eq!(echo(name, 2).map(|faults| faults.is_empty()), Ok(name == "calm"), "{name}");
    }
}
