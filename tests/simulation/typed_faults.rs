//! Faults as types.

use serde_json::{Value, json};
use splitbrain::faults::*;
use splitbrain::node::{Chance, Nanos, NodeId};
use splitbrain::protocols::raft::Raft;
use splitbrain::scenario::{Scenario, Simulation};
use splitbrain_engine::faults::declared::KindInfo;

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
    assert_eq!(all_kinds().len(), KINDS.len());

    for ((fault, mut keys), KindInfo { word, keys: own_keys, .. }) in all_kinds().into_iter().zip(KINDS) {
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
fn a_change_to_a_scenario_reaches_the_run() {
    let mut scenario = raft_with(Request::new("get k1").on(NodeId::new(0)).at(SECOND));
    let request = &mut scenario.file.faults[0];
    request.target = Some(NodeId::new(1).into());
    request.timing.at = Some((SECOND * 2).into());

    let digest = |scenario| Simulation::<Raft>::of(scenario).unwrap().run().summary.digest;
    assert_eq!(digest(scenario), digest(raft_with(Request::new("get k1").on(NodeId::new(1)).at(SECOND * 2))));
}
