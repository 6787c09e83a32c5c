//! Checks that the words of a violation decide nothing, with one broken protocol and three wordings of its check.

mod tickets;

use crate::explanation::{BUDGET, Explanation};
use crate::happened_before::story;
use crate::smallest::Failing;
use splitbrain_registry::{Entry, entry};
use splitbrain_scenario::{RunOptions, Scenario, ScenarioFile};
use splitbrain_search::hunt::FailureKind;
use splitbrain_search::shrink::Reason;
use tickets::{Dispenser, ONE_SENTENCE, PLAIN, REWORDED};

const SCENARIO: &str = r#"{
    "about": "Nodes crash and forget their tickets", "protocol": "tickets", "nodes": 3,
    "network": { "latency": { "uniform": ["1ms", "10ms"] } }, "workload": { "clients": 3 },
    "faults": [ { "crash": { "every": ["20ms", "60ms"], "target": "random", "for": "5ms" } } ],
    "run": { "for": "2s" }
}"#;

/// All that is decided about the failure of one seed.
#[derive(Debug, PartialEq)]
struct Decisions {
    reason: Reason,
    shrunk: ScenarioFile,
    story: Vec<usize>,
    explanation: Explanation,
}

fn scenario() -> Scenario {
    Scenario::parse(SCENARIO, "tickets", &[]).unwrap()
}

/// Returns the decisions and the sentence.
fn analyse(entry: &Entry, seed: u64) -> (Decisions, String) {
    let ready = entry.load(scenario()).unwrap();
    let finished = ready.run(seed, RunOptions::recording(true));
    let shrunk = Failing::of(entry, &scenario(), seed).unwrap().shrink(true, &mut |_| {});
    assert!(shrunk.steps() < shrunk.original.steps, "seed {seed} does not shrink");
    assert_eq!(shrunk.failure.reason, shrunk.original.reason);

    let decisions = Decisions {
        reason: shrunk.original.reason.clone(),
        shrunk: shrunk.file().clone(),
        story: story(finished.recording.as_ref().unwrap()),
        explanation: Explanation::of(&ready, (seed, &finished), BUDGET, &mut |_| {}).unwrap(),
    };
    (decisions, shrunk.original.evidence.to_string())
}

fn failure_kind(entry: &Entry, seed: u64) -> FailureKind {
    let ready = entry.load(scenario()).unwrap();
    let (reason, evidence) =
        Reason::of(&ready.run(seed, RunOptions::default()).summary, &scenario().file.expect).unwrap();
    FailureKind { reason, cause: None, sentence: evidence.to_string() }
}

/// Returns the first three seeds whose failure is of this kind.
fn seeds_of(entry: &Entry, kind: &str) -> [u64; 3] {
    let seeds = (0..200).filter(|seed| failure_kind(entry, *seed).reason.kind == kind);
    Vec::from_iter(seeds.take(3)).try_into().expect("both kinds are common")
}

fn first_of(entry: &Entry, kind: &str) -> FailureKind {
    failure_kind(entry, seeds_of(entry, kind)[0])
}

#[test]
fn another_wording_changes_no_decision() {
    let plain = entry::<Dispenser<PLAIN>>("tickets");
    let reworded = entry::<Dispenser<REWORDED>>("tickets");

    for seed in [seeds_of(&plain, "same-client"), seeds_of(&plain, "other-client")].concat() {
        let (decisions, sentence) = analyse(&plain, seed);
        let (other_decisions, other_sentence) = analyse(&reworded, seed);
        assert_ne!(sentence, other_sentence);
        assert_eq!(decisions, other_decisions, "seed {seed}");
        assert!(failure_kind(&plain, seed).covers(&failure_kind(&reworded, seed)));
    }
}

#[test]
fn two_kinds_with_one_sentence_are_different_failures() {
    let entry = entry::<Dispenser<ONE_SENTENCE>>("tickets");
    let same_client = first_of(&entry, "same-client");
    let other_client = first_of(&entry, "other-client");

    assert_eq!(same_client.sentence, other_client.sentence);
    assert!(!same_client.covers(&other_client) && !other_client.covers(&same_client));
}

#[test]
fn a_file_without_a_kind_is_recognised_by_its_sentence() {
    let entry = entry::<Dispenser<PLAIN>>("tickets");
    let sentence = "n7 gives ticket 70 to c7#9 again, after c7#2";
    let stored = FailureKind::stored("unique-tickets", None, sentence, None);

    assert!(stored.covers(&first_of(&entry, "same-client")));
    assert!(!stored.covers(&first_of(&entry, "other-client")));
}
