//! Interventions and branches through the library.

use splitbrain::faults::{Crash, DiskStall, Plant, Target};
use splitbrain::node::{Nanos, NodeId};
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, ScenarioError, SeedRange, VerdictKind};
use splitbrain::search::branches::{Branches, Intervention, branches};
use splitbrain_engine::overrides::NewFate;

const NOW: Nanos = Nanos::from_secs(1);
const TRUNK: u32 = Branches::TRUNK;

fn open(text: &str) -> Result<Branches, ScenarioError> {
    let scenario = Scenario::parse(text, "scenario", &[]).unwrap();
    branches(find(&built_in(), &scenario).unwrap(), scenario, 0)
}

fn raft() -> Branches {
    open(r#"{ "protocol": "raft", "nodes": 3, "run": { "for": "3s" } }"#).unwrap()
}

#[test]
fn types_and_words_give_the_same_branch() {
    let mut tree = raft();
    let unchanged = tree.run(TRUNK).unwrap().digest;
    let crash = Crash::new().on(Target::Leader).at(NOW).lasting(NOW);
    let loss = Intervention::message(NodeId::new(0), NodeId::new(1), "AppendEntries#9", NewFate::Lost);

    for (typed, words) in [(crash.into(), "crash leader for 1s"), (loss, "drop n1->n2 AppendEntries#9")] {
        let forks = [tree.intervene(TRUNK, typed), tree.intervene_in_words(TRUNK, NOW, words)];
        let [one, other] = forks.map(|fork| tree.run(fork.unwrap().branch).unwrap().digest);
        assert_eq!(one, other, "{words}");
        assert_ne!(one, unchanged, "{words}");
    }
}

#[test]
fn a_failing_future_repeats_from_its_file() {
    let mut tree = raft();
    let plant = Plant::new(["no-up-to-date-check".to_owned()]).on(Target::All).at(NOW);
    let planted = tree.intervene(TRUNK, plant).unwrap().branch;

    let found = tree.hunt(planted, NOW, SeedRange { first: 0, last: 99 }).unwrap().found.unwrap().branch;
    let outcome = tree.run(found).unwrap();
    assert_eq!(outcome.verdict.kind, VerdictKind::Violated);

    let mut saved = open(&tree.to_json(found).unwrap().to_string()).unwrap();
    assert_eq!(saved.run(TRUNK).unwrap().digest, outcome.digest);
}

#[test]
fn nothing_may_change_the_past() {
    let mut tree = raft();
    for (fault, says) in [
        (Crash::new().on(Target::Leader).every(NOW), "does not say when"),
        (DiskStall::new().on(Target::All).at(NOW), "would change the past"),
    ] {
        let why = tree.intervene(TRUNK, fault).unwrap_err();
        assert!(why.contains(says), "{why}");
    }

    let error = open(r#"{ "protocol": "raft", "nodes": 3, "schedule": ["crash n1"] }"#).err().unwrap();
    assert!(error.to_string().contains("are all fixed"), "{error}");
}

#[test]
fn a_new_rate_of_loss_ends_the_former_one() {
    let scenario = Scenario::builder("raft", 3).set("run.for", "4s").build().unwrap();
    let mut all = branches(find(&built_in(), &scenario).unwrap(), scenario.clone(), 0).unwrap();

    let mut branch = Branches::TRUNK;
    for words in ["loss 100% at 1s", "loss 5% at 2s", "loss 0% at 3s"] {
        branch = all.intervene_in_words(branch, Nanos::ZERO, words).unwrap().branch;
    }

    let loss = |at, loss| serde_json::json!({ "degrade": { "at": at, "for": "1s", "network": { "loss": loss } } });
    assert_eq!(all.to_json(branch).unwrap()["faults"], serde_json::json!([loss("1s", 1.0), loss("2s", 0.05)]));
}
