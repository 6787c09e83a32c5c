//! The default hunt of each protocol raises no alarm, and tests every check and every feature.

use crate::common::usual_scenario;
use serde_json::json;
use splitbrain::registry::{Entry, built_in};
use splitbrain::scenario::{Scenario, SeedRange};
use splitbrain_search::hunt::{Candidate, Method, hunt};

fn scenario(entry: &Entry, nodes: u32, plan: &str) -> Scenario {
    let mut text = usual_scenario(entry, nodes);
    text["plan"] = json!(plan);
    Scenario::parse(&text.to_string(), entry.name, &[]).unwrap()
}

/// Returns the swarms of `splitbrain hunt PROTOCOL`.
fn candidates(entry: &Entry) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    let features = (entry.features)();
    let is_asked_for = |plan: &&str| features.iter().any(|feature| feature.tested_by.contains(plan));
    let is_wanted =
        |plan: &&str| !entry.not_under.contains(plan) && (!entry.not_under.contains(&"default") || is_asked_for(plan));
    let added = ["dead-node", "dead-link", "episodes", "walk"].into_iter().filter(is_wanted);
    for plan in entry.plans().iter().map(|plan| plan.name).chain(added) {
        let swarm = entry.sizes.iter().find_map(|nodes| entry.swarm(scenario(entry, *nodes, plan)).ok());
        candidates.extend(swarm.map(|swarm| Candidate { plan: plan.to_owned(), swarm }));
    }
    candidates
}

#[test]
fn a_program_can_hunt_with_candidates_of_its_own() {
    let entry = built_in().into_iter().find(|entry| entry.name == "echo").unwrap();
    let hunted = hunt(&candidates(&entry), "0..4".parse().unwrap(), Method::default(), |_| {});
    assert!(hunted.count == 4 && hunted.found.is_empty());
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn the_default_hunt_passes_and_leaves_nothing_untested() {
    // `SPLITBRAIN_HUNT_ONLY` selects the protocols whose name contains a text.
    let only = std::env::var("SPLITBRAIN_HUNT_ONLY").unwrap_or_default();
    let entries: Vec<_> = built_in().into_iter().filter(|entry| entry.name.contains(&only)).collect();
    assert!(!entries.is_empty(), "no protocol's name contains `{only}`");

    let mut problems = Vec::new();
    for entry in entries {
        let seeds: SeedRange = "0..1000".parse().unwrap();
        let hunted = hunt(&candidates(&entry), seeds, Method::default(), |_| {});
        let mut report = |problem: String| problems.push(format!("{}: {problem}", entry.name));

        if let Some(found) = hunted.found.first() {
            report(format!("seed {} fails: {}", found.seed, found.evidence));
            continue;
        }
        if hunted.tallies.iter().any(|tally| tally.undecided > 0) {
            report("a run is undecided".to_owned());
        }
        for check in entry.untested_checks(&scenario(&entry, entry.sizes[0], "default"), &hunted.exercised) {
            report(format!("{check} had nothing to check"));
        }
        for feature in hunted.exercised.idle_features() {
            report(format!("{feature:?} never acted"));
        }
        for check in entry.inapplicable_checks.iter().filter(|check| hunted.exercised.has_checked(check)) {
            report(format!("{check} is listed as inapplicable, but it was checked"));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// A misspelled name would silently replace the signs of a feature with a weaker test.
#[test]
fn signs_and_inapplicable_checks_name_things_that_exist() {
    for entry in built_in() {
        let features = (entry.features)();
        for (name, _) in entry.feature_signs {
            assert!(features.iter().any(|feature| feature.name == *name), "{}: unknown feature {name}", entry.name);
        }
        for name in entry.inapplicable_checks {
            assert!(entry.invariants().any(|check| check.name == *name), "{}: unknown check {name}", entry.name);
        }
    }
}
