//! Tests the fault `transfer`.

use crate::{Ran, file, splitbrain};
use serde_json::{Value, json};

const DEAF: &str = "loss 100% from n1 to n5 at 990ms";

/// n1 leads from the start.
fn scenario(protocol: &str, mut faults: Vec<Value>, config: Value) -> String {
    faults.insert(0, json!("timeout n1 at 1ms"));
    let scenario = json!({ "protocol": protocol, "nodes": 5, "duration": "2s", "config": config, "faults": faults });
    file("transfer", scenario.to_string())
}

fn run(faults: &[&str], config: Value) -> Ran {
    splitbrain(&["run", &scenario("raft", faults.iter().map(|fault| json!(fault)).collect(), config), "-v"])
}

#[test]
fn every_spelling_gives_the_same_transfer() {
    let usual = run(&["transfer leadership to n2 at 1s"], json!({}));
    assert!(usual.code == 0 && usual.out.contains("n1 transfers its leadership to n2"), "{}", usual.out);
    assert!(usual.out.contains("n2 leads in term 2 until the run ends"), "{}", usual.out);

    for fault in [
        json!("at 1s transfer the leadership to n2"),
        json!("transfer leader to n2 at 1s"),
        json!("transfer to n2 at 1s"),
        json!({ "transfer": "n2", "at": "1s" }),
        json!({ "transfer": { "target": "n2", "at": "1s" } }),
    ] {
        let ran = splitbrain(&["run", &scenario("raft", vec![fault.clone()], json!({}))]);
        assert_eq!(ran.value("digest"), usual.value("digest"), "{fault}");
    }
}

/// Under load, the successor lags behind the leader when the order comes.
#[test]
fn each_transfer_to_a_follower_succeeds_with_every_kind_of_read() {
    let protected = |reads: &str| json!({ "reads": reads, "pre_vote": true, "check_quorum": true });
    for config in [json!({}), protected("read-index"), protected("lease"), json!({ "max_inflight": 1 })] {
        let ran = run(&["transfer leadership to follower every 600ms"], config.clone());
        assert!(ran.code == 0 && ran.out.contains("the term rose 3 times"), "{config}: {}", ran.out);
        assert!(ran.out.contains("transfers its leadership") && !ran.out.contains("fails"), "{config}: {}", ran.out);
    }
}

#[test]
fn the_story_says_why_a_transfer_fails() {
    let order = "transfer leadership to n5 at 1s";
    for (faults, voters, code, told) in [
        (&["crash n5 at 900ms", order][..], 5, 0, "from n1 to n5 fails: n5 is down"),
        (&["pause n5 at 900ms", order], 5, 0, "fails: n5 is paused"),
        (&["isolate n1 at 990ms", order, "timeout n5 at 1050ms"], 5, 0, "fails: n1 cannot reach n5"),
        (&[DEAF, order, "timeout n2 at 1050ms"], 5, 0, "fails: n2 wins the next election"),
        (&["loss 100% on n1 at 990ms", order, "timeout n5 at 1050ms"], 5, 0, "n5 wins only an election of its own"),
        (&[order, "transfer leadership to n2 at 1s"], 5, 0, "fails: the next transfer replaces it"),
        (&["pause n1 at 990ms for 50ms", order], 5, 5, "to n5 fails: the leader n1 is paused"),
        (&[order], 3, 5, "to n5 fails: it is not a voter"),
        (&["transfer leadership to n1 at 1s"], 5, 5, "n1 already leads"),
    ] {
        let ran = run(faults, json!({ "voters": Vec::from_iter((1..=voters).map(|node| format!("n{node}"))) }));
        assert!(ran.code == code && ran.out.contains(told), "{faults:?}: {}", ran.out);
    }
}

#[test]
fn a_transfer_whose_orders_are_lost_counts_once_and_is_given_up() {
    let lost = json!({ "loss": "100%", "at": "900ms", "messages": ["TimeoutNow"] });
    let file = scenario("raft", vec![lost, json!("transfer leadership to n5 at 1s")], json!({}));
    let ran = splitbrain(&["run", &file, "--set", "expect.unavailable-at-most=200ms", "--verbose"]);
    assert!(ran.code == 0 && ran.out.contains("HandedOver 1"), "{}{}", ran.out, ran.err);
    assert_eq!(splitbrain(&["run", &file, "--set", r#"expect.reaches=["HandedOver x2"]"#]).code, 5);
}

#[test]
fn a_late_transfer_is_no_failure() {
    let faults = vec![json!("crash n5 at 500ms for 1s"), json!("transfer leadership to n5 at 1s")];
    let ran = splitbrain(&["run", &scenario("raft", faults, json!({})), "--bug", "transfer-never-given-up"]);
    assert!(ran.out.contains("n1 transfers its leadership to n5, which leads only from 1."), "{}", ran.out);
}

#[test]
fn a_leader_serves_again_after_a_failed_transfer() {
    let path = scenario("raft", vec![json!("crash n5 at 500ms"), json!("transfer leadership to n5 at 1s")], json!({}));
    let limited =
        |more: &[&str]| splitbrain(&[&["run", &path, "--set", "expect.unavailable-at-most=300ms"], more].concat());
    assert_eq!((limited(&[]).code, limited(&["--bug", "transfer-never-given-up"]).code), (0, 1));
}

#[test]
fn a_transfer_plays_from_its_schedule() {
    let path = scenario("raft", vec![json!("transfer leadership to n2 at 100ms")], json!({}));
    let digest = splitbrain(&["run", &path]).value("digest").to_owned();
    let schedule = splitbrain(&["trace", &path, "--format", "schedule"]).out;
    let played = splitbrain(&["run", &file("schedule", &schedule)]);
    assert_eq!(played.value("digest"), digest);
    assert!(played.out.contains("n1 transfers its leadership to n2"), "{}", played.out);

    let unknown =
        splitbrain(&["run", &file("unknown", schedule.replace("order n1 transfer to n2", "order n1 transfer to n9"))]);
    assert!(unknown.code == 2 && unknown.out.contains("n9"), "{}{}", unknown.out, unknown.err);
}

#[test]
fn an_impossible_transfer_is_an_error_without_a_guess() {
    for (protocol, fault, why) in [
        ("multi-paxos", "transfer leadership to n2 at 1s", "`multi-paxos` cannot transfer its leadership"),
        ("cp-store", "transfer leadership to n2 at 1s", "`cp-store` cannot transfer its leadership"),
        ("raft", "transfer leadership from n1 to n2 at 1s", "found `from`, expected `to`"),
        ("raft", "hand over leadership to n2 at 1s", "unknown fault `hand`"),
        ("raft", "transfer leadership n2 at 1s", "found `n2`, expected `to`"),
        ("raft", "transfer leadership to n2,n3 at 1s", "expected the one node"),
        ("raft", "transfer leadership to leader at 1s", "expected the one node"),
        ("raft", "transfer leadership to n9 at 1s", "unknown node n9"),
        ("raft", "transfer leadership to n2 at 1s for 1s", "leave `for` out"),
    ] {
        let ran = splitbrain(&["run", &scenario(protocol, vec![json!(fault)], json!({}))]);
        assert!(ran.code == 2 && ran.err.contains(why) && !ran.err.contains("write `"), "{fault}: {}", ran.err);
    }
}
