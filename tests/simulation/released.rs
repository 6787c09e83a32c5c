//! Typed faults, and the conversions between the released types and those of the inside.

use serde_json::{Value, json};
use splitbrain::engine::faults::declared::Fault as ReleasedFault;
use splitbrain::engine::observe::trace::TraceEvent;
use splitbrain::faults::*;
use splitbrain::node::{Chance, Nanos, NodeId};
use splitbrain::protocols::raft::Raft;
use splitbrain::registry::entry;
use splitbrain::report::checker::{CheckOptions, check_file};
use splitbrain::report::{selection::Selection, shrunk, trace::begins_step};
use splitbrain::scenario::{Expect, Finished, Parting, Scenario, SeedRange, Seeded, Simulation, VerdictKind};
use splitbrain::search::swarm::{Choices, Swarm};
use splitbrain::search::sweep::{Repeat, sweep};
use std::sync::atomic::AtomicBool;

const SECOND: Nanos = Nanos::from_secs(1);

/// Returns a fault of each kind, with the keys that a scenario has for it besides `at` and `target`.
fn all_kinds() -> Vec<(Fault, Value)> {
    let node = NodeId::new(0);
    let lossy = LinkChange { loss: Some(Chance::ALWAYS), ..LinkChange::default() };
    let failpoint = Failpoint::new(FailpointAction::Kill).call(CallKind::Sync).side(Side::After);
    vec![
        (Crash::new().disk(RestartDisk::Empty).on(node), json!({ "disk": "empty" })),
        (Pause::new().on(node).lasting(SECOND), json!({ "for": "1s" })),
        (Slow::new(SECOND).on(node), json!({ "takes": "1s" })),
        (Partition::new(Shape::Split).into(), json!({ "shape": "split" })),
        (Hold::new(Shape::Bridge).into(), json!({ "shape": "bridge" })),
        (Degrade::new(lossy).into(), json!({ "network": { "loss": 1 } })),
        (DiskStall::new().on(node).every(SECOND), json!({ "every": "1s" })),
        (DiskSlow::new(SECOND).on(node), json!({ "sync": "1s" })),
        (DiskFull::new().on(node), json!({})),
        (DiskLie::new().on(node), json!({})),
        (DiskCorrupt::new().on(node), json!({})),
        (Clock::new(ClockChange::Freeze).on(node), json!({ "change": "freeze" })),
        (BitRot::new().on(node), json!({})),
        (Kill::new().on(node), json!({})),
        (Stop::new().on(node), json!({})),
        (Action::new("compact").on(node), json!({ "run": "compact" })),
        (Damage::new("*.log").how(Harm::Delete).on(node), json!({ "files": "*.log", "how": "delete" })),
        (failpoint.on(node), json!({ "does": "kill", "call": "sync", "side": "after" })),
        (Restart::new().on(node), json!({})),
        (Resume::new().on(node), json!({})),
        (Heal::new().peer(NodeId::new(1)).on(node), json!({ "peer": "n2" })),
        (Request::new("get k1").on(node), json!({ "op": "get k1" })),
        (Plant::new(["forget-vote".to_owned()]).on(node), json!({ "bugs": ["forget-vote"] })),
        (Timeout::new().on(node), json!({})),
        (Members::new().on(node), json!({})),
        (splitbrain::faults::Join::new().on(node), json!({})),
        (splitbrain::faults::Leave::new().on(node), json!({})),
        (splitbrain::faults::Transfer::new().on(node), json!({})),
        (splitbrain::faults::Walk::new(SECOND).into(), json!({ "pace": "1s" })),
    ]
}

fn raft_with(fault: impl serde::Serialize) -> Scenario {
    Scenario::builder("raft", 3).set("run.for", "3s").fault(fault).build().unwrap()
}

#[test]
fn types_build_every_kind_of_fault() {
    assert_eq!(all_kinds().len(), ReleasedFault::KINDS.len());

    for ((fault, mut keys), (word, _, own_keys)) in all_kinds().into_iter().zip(ReleasedFault::KINDS) {
        keys["at"] = json!("1s");
        if own_keys.contains(&"target") {
            keys["target"] = json!("n1");
        }
        assert_eq!(fault.at(SECOND), serde_json::from_value(json!({ *word: keys })).unwrap());
    }
}

#[test]
fn a_target_must_fit_its_kind() {
    for (mut fault, _) in all_kinds() {
        fault.target = fault.target.xor(Some(Target::All));
        let error = Scenario::builder("raft", 3).fault(fault.at(SECOND)).build().unwrap_err();
        assert!(error.problems[0].message.ends_with("a target"), "{error}");
    }
}

#[test]
fn the_released_enum_keeps_every_kind() {
    for (fault, _) in all_kinds() {
        let mut fault = fault.at(SECOND);
        fault.name = Some("it".to_owned());

        let released = ReleasedFault::from(fault.clone());
        assert_eq!(released.kind(), fault.kind.word());
        assert_eq!(json!(released), json!(fault));
        assert_eq!(Fault::from(released), fault);
    }
}

#[test]
fn a_change_to_a_released_scenario_reaches_the_run() {
    let mut scenario = raft_with(Request::new("get k1").on(NodeId::new(0)).at(SECOND));
    let ReleasedFault::Crash(request) = &mut scenario.file.faults[0] else { panic!("it was released as a crash") };
    request.target = NodeId::new(1).into();
    request.at = Some((SECOND * 2).into());

    let digest = |scenario| Simulation::<Raft>::of(scenario).unwrap().run().summary.digest;
    assert_eq!(digest(scenario), digest(raft_with(Request::new("get k1").on(NodeId::new(1)).at(SECOND * 2))));
}

#[test]
fn no_setting_turns_a_crash_into_another_fault() {
    for disguise in [json!({ "Heal": {} }), json!({ "heal": { "at": "1s" } })] {
        let scenario =
            raft_with(json!({ "crash": { "at": "1s", "target": "n1", "config": { "\0machine": disguise } } }));
        assert_eq!(scenario.file.faults[0].kind(), "crash");

        let error = Simulation::<Raft>::of(scenario).unwrap_err();
        assert!(error.problems[0].key.starts_with("faults[0].crash.config"), "{error}");
    }
}

#[test]
fn a_released_recording_keeps_what_its_events_mean() {
    let scenario = raft_with(Pause::new().on(NodeId::new(0)).at(SECOND));
    let recording = Simulation::<Raft>::of(scenario).unwrap().record().run().recording.unwrap();
    assert!(recording.lines.iter().any(|line| line.what == TraceEvent::Fault { text: "pause n1 begins".to_owned() }));

    // Of all facts, a timeline shows only those with which a node begins to lead.
    let timeline = shrunk::timeline(&recording).join("\n");
    assert!(timeline.contains("Elected") && !timeline.contains("Voted"), "{timeline}");

    // A selection also has the first line of each step.
    let mut selected = Selection { facts: true, ..Selection::default() }.of(&recording);
    selected.retain(|line| !begins_step(&line.what));
    let facts = recording.lines.iter().filter(|line| matches!(line.what, TraceEvent::Fact { .. }));
    assert_eq!(selected, Vec::from_iter(facts));
}

/// The variants depend on a method that only the inner trait has.
#[test]
fn a_swarm_with_the_loader_of_a_user_draws_the_same_variants() {
    let raft = entry::<Raft>("raft");
    let scenario = Scenario::builder("raft", 3).build().unwrap();
    let built_in = raft.swarm(scenario.clone()).unwrap();

    let choices = Choices {
        sizes: raft.sizes,
        features: (raft.features)(),
        operations: raft.family.operations,
        any_network: true,
    };
    let own = Swarm::new(scenario, choices, Box::new(move |scenario| raft.load(scenario))).unwrap();
    for seed in 0..100 {
        assert_eq!(own.draw(seed).scenario().file, built_in.draw(seed).scenario().file, "seed {seed}");
    }
}

/// Calls the run of seed 2 undecided.
struct Doubting(Simulation<Raft>);

impl Seeded for Doubting {
    fn run(&self, seed: u64, record: bool) -> Finished {
        let mut finished = Seeded::run(&self.0, seed, record);
        if seed == 2 {
            finished.verdict.kind = VerdictKind::Undecided;
        }
        finished
    }

    fn run_twice(&self, seed: u64, record: bool) -> Finished {
        self.run(seed, record)
    }

    fn lint(&self, seed: u64) -> Finished {
        self.run(seed, false)
    }

    fn find_parting(&self, _: u64) -> Option<Parting> {
        None
    }
}

#[test]
fn a_sweep_calls_a_trait_that_the_user_implements() {
    let own = Doubting(Simulation::of(raft_with(Crash::new().on(Target::Leader).at(SECOND))).unwrap());
    let seeds = SeedRange { first: 1, last: 3 };
    let report = sweep(&own, &Expect::default(), seeds, Repeat::Some, 1, &AtomicBool::new(false), |_| true).unwrap();
    assert_eq!((report.count, report.passed), (3, 2));
}

#[test]
fn the_library_chooses_the_checker_of_a_file() {
    let file = std::path::Path::new("tests/compatibility/1638fea/files/histories/write-skew.jsonl");
    let verdict = |model: &str| {
        let mut options = CheckOptions::default();
        options.consistency = Some(model.parse().unwrap());
        check_file(file, &options).unwrap().report.kind
    };
    assert_eq!(verdict("serializable"), VerdictKind::Violated);
    assert_eq!(verdict("snapshot-isolation"), VerdictKind::Pass);
}
