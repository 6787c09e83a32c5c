//! A run that ends well but proves nothing must be vacuous. An expectation that every run meets must be rejected.

use crate::silent::{cluster, ready};
use splitbrain::registry::built_in;
use splitbrain::scenario::VerdictKind;
use splitbrain_scenario::{Prepared, RunOptions};

const ALL: [(&str, u32); 9] = [
    ("echo", 3),
    ("hash-ring", 3),
    ("hash-table", 3),
    ("multi-paxos", 3),
    ("paxos", 3),
    ("raft", 3),
    ("replicated-commit", 5),
    ("three-phase-commit", 3),
    ("two-phase-commit", 3),
];

/// Returns the verdict on a run and its reasons.
fn ended(ready: &Prepared, seed: u64) -> (VerdictKind, String) {
    let verdict = ready.run(seed, RunOptions::default()).verdict;
    (verdict.kind, verdict.reasons.join("; "))
}

fn verdict(protocol: &str, nodes: u32, more: &str) -> (VerdictKind, String) {
    let text = cluster(protocol, nodes, more);
    ended(ready(&text).unwrap_or_else(|error| panic!("{protocol}: {error}")).as_ref(), 1)
}

const SERVED_NOBODY: &str = "no operation that needs the cluster before the faults ended";

/// Every cluster recovers after the faults, but that alone proves nothing about the time before.
#[test]
fn a_run_that_serves_nobody_before_the_faults_end_is_vacuous() {
    let down = r#""faults": [ { "crash": { "at": "0s", "target": "all" } } ], "run": { "for": "2s" }"#;
    let short = r#""run": { "for": "1ns" }"#;
    for (protocol, nodes) in ALL {
        for more in [down, short] {
            let (kind, why) = verdict(protocol, nodes, more);
            assert!(kind == VerdictKind::Vacuous && why.contains(SERVED_NOBODY), "{protocol} {more}: {kind}: {why}");
        }
        assert_eq!(verdict(protocol, nodes, r#""run": { "for": "2s" }"#), (VerdictKind::Pass, String::new()));
    }
    // Clients that continue after the faults prove nothing about the time before, and do not count for a lower limit.
    let later =
        r#""faults": [ { "crash": { "at": "0s", "target": "all" } } ], "run": { "for": "2s", "after_faults": "3s" }"#;
    let (kind, why) = verdict("raft", 3, later);
    assert!(kind == VerdictKind::Vacuous && why.contains(SERVED_NOBODY), "{kind}: {why}");
    let (kind, why) = verdict("raft", 3, &format!(r#"{later}, "expect": {{ "done-at-least": 20 }}"#));
    assert!(kind == VerdictKind::Unmet && why.contains("at least 20"), "{kind}: {why}");
    let lost = r#"{ "about": "x", "protocol": "raft", "nodes": 3, "network": { "loss": 1 }, "run": { "for": "2s" } }"#;
    assert_eq!(ended(ready(lost).unwrap().as_ref(), 1).0, VerdictKind::Vacuous);
}

/// Without writes no read can be wrong, and without proposals there cannot be two decisions.
#[test]
fn a_workload_that_only_reads_is_vacuous() {
    let only =
        |read| format!(r#""run": {{ "for": "2s" }}, "workload": {{ "operations": 200, "mix": {{ "{read}": 1 }} }}"#);
    let learns = r#""run": { "for": "2s" }, "workload": { "clients": 1, "script": ["1s c1 n1 learn d1"] }"#;
    let gets = ["raft", "multi-paxos", "hash-table"].map(|protocol| (protocol, only("get")));
    for (protocol, more) in gets.into_iter().chain([("paxos", learns.to_owned())]) {
        let (kind, why) = verdict(protocol, 3, &more);
        assert!(kind == VerdictKind::Vacuous && why.contains(SERVED_NOBODY), "{protocol}: {kind}: {why}");
    }

    // Without a script, these clients propose until there is something to learn.
    assert_eq!(verdict("paxos", 3, &only("learn")), (VerdictKind::Pass, String::new()));
}

/// A single run reports faults without effect too, like a sweep.
#[test]
fn a_fault_that_changes_nothing_is_vacuous() {
    for fault in [
        r#"{ "crash": { "when": "HandedOver", "target": "n1", "for": "1s" } }"#,
        r#"{ "crash": { "every": "10s", "target": "n1", "for": "1s" } }"#,
        r#"{ "crash": { "every": ["10s", "20s"], "target": "n1", "for": "1s" } }"#,
        r#"{ "pause": { "at": "1s", "target": "n1", "for": "1ns" } }"#,
    ] {
        // The run is vacuous even if another fault has an effect.
        let crash = r#"{ "crash": { "at": "1s", "target": "n3", "for": "500ms" } }"#;
        let more = format!(r#""run": {{ "for": "3s" }}, "faults": [ {crash}, {fault} ]"#);
        let (kind, why) = verdict("raft", 3, &more);
        assert!(kind == VerdictKind::Vacuous && why.contains("had no effect in this run"), "{fault}: {kind}: {why}");
    }
    // If a fault may randomly be missing, it is enough that any fault has an effect.
    let late = r#"{ "crash": { "every": ["1s", "900s"], "target": "n1", "for": "1s" } }"#;
    let (kind, why) = verdict("raft", 3, &format!(r#""faults": [ {late} ], "run": {{ "for": "3s" }}"#));
    assert_eq!((kind, why.as_str()), (VerdictKind::Vacuous, "no fault had an effect in this run"));
    // A seed that excludes the fault is not vacuous.
    let rare = r#"{ "crash": { "at": "1s", "target": "n3", "for": "1s", "seeds": 0.5 } }"#;
    let ready = ready(&cluster("raft", 3, &format!(r#""run": {{ "for": "3s" }}, "faults": [ {rare} ]"#))).unwrap();
    assert!((0..10).all(|seed| ready.run(seed, RunOptions::default()).verdict.kind == VerdictKind::Pass));
}

#[test]
fn a_named_check_that_is_never_made_is_vacuous() {
    let run = r#""run": { "for": "2s" }, "expect""#;
    for (holds, missing) in [
        (r#"["snapshot-is-committed"]"#, "snapshot-is-committed"),
        (r#"["all", "newcomers-caught-up"]"#, "newcomers-caught-up"),
        (r#"["election-safety", "one-change-at-a-time"]"#, "one-change-at-a-time"),
    ] {
        let (kind, why) = verdict("raft", 3, &format!(r#"{run}: {{ "holds": {holds} }}"#));
        assert_eq!((kind, why), (VerdictKind::Vacuous, format!("`{missing}` was never checked")));
    }
    let checked = format!(r#"{run}: {{ "holds": ["election-safety", "linearizable"] }}"#);
    assert_eq!(verdict("raft", 3, &checked).0, VerdictKind::Pass);
}

/// A crash of 5 ms blocks nothing, although no operation starts and completes within it.
#[test]
fn what_blocks_must_last_as_long_as_an_operation() {
    let crash = |length: &str| {
        let fault =
            format!(r#"{{ "crash": {{ "name": "down", "every": "300ms", "target": "n2", "for": "{length}" }} }}"#);
        verdict(
            "raft",
            3,
            &format!(
                r#""run": {{ "for": "4s" }}, "faults": [ {fault} ], "expect": {{ "blocks": {{ "while": "down" }} }}"#
            ),
        )
    };
    let (kind, why) = crash("5ms");
    assert!(kind == VerdictKind::Vacuous && why.contains("none waited longer than"), "{kind}: {why}");
    // Three nodes continue to work without one of them.
    let (kind, why) = crash("250ms");
    assert!(kind == VerdictKind::Unmet && why.contains("operations completed, although"), "{kind}: {why}");
}

/// Expectations that every run meets or that no run can meet: the key, the section, and a part of the error.
const REFUSED: &[(&str, &str, &str)] = &[
    ("stalls", r#""stalls": """#, "a part of every reason"),
    ("stalls", r#""stalls": "  ""#, "a part of every reason"),
    ("leader-within", r#""leader-within": "11s""#, "cannot be exceeded, because the faults last 10"),
    ("unavailable-at-most", r#""unavailable-at-most": "1m""#, "cannot be exceeded"),
    ("unavailable-at-most", r#""unavailable-at-most": "0s", "violates": "unavailable-at-most""#, "by every run"),
    ("leader-within", r#""leader-within": "0s", "violates": "leader-within""#, "by every run"),
    ("settles-within", r#""settles-within": "60m""#, "cannot be exceeded, because a run stalls after"),
    ("done-at-least", r#""done-at-least": 0"#, "is met by every run"),
    ("done-at-least", r#""done-at-least": 4"#, "each of the 4 clients completes one"),
    (
        "done-at-least",
        r#""done-at-least": 105, "violates": "done-at-least" }, "workload": { "operations": 100"#,
        "is met by no run",
    ),
];

#[test]
fn an_expectation_that_no_run_can_miss_is_refused() {
    for (key, expect, why) in REFUSED {
        let error = ready(&cluster("raft", 3, &format!(r#""expect": {{ {expect} }}"#)));
        let error = error.err().unwrap_or_else(|| panic!("{expect} is accepted"));
        assert_eq!(error.problems[0].key, format!("expect.{key}"), "{error}");
        assert!(error.problems[0].message.contains(why), "{error}");
    }
    for (key, expect) in
        [("in-doubt-at-least", r#""in-doubt-at-least": "0s""#), ("in-doubt-at-most", r#""in-doubt-at-most": "60m""#)]
    {
        let error = ready(&cluster("two-phase-commit", 3, &format!(r#""expect": {{ {expect} }}"#))).err();
        let error = error.unwrap_or_else(|| panic!("{expect} is accepted"));
        assert_eq!(error.problems[0].key, format!("expect.{key}"), "{error}");
    }
}

/// Checks that are always on do not count as checks of the protocol.
#[test]
fn expectations_that_check_nothing_are_refused() {
    let every: Vec<String> = built_in().iter().find(|entry| entry.name == "raft").map_or_else(Vec::new, |raft| {
        let checks = raft.family.checks().map(|check| check.name);
        let others =
            ["durable-before-send", "unannounced", "unrequested", "progress", "every-kind-served", "throughput"];
        let others = others.into_iter().chain(["leader-elected", "leader-kept", "in-due-time", "writes-survive"]);
        checks.chain(others).map(|name| format!("{name:?}")).collect()
    });
    for expect in [
        format!(r#""except": [{}]"#, every.join(", ")),
        r#""holds": ["log-matching"], "except": ["log-matching"]"#.to_owned(),
    ] {
        let error = ready(&cluster("raft", 3, &format!(r#""expect": {{ {expect} }}"#))).err().expect("nothing counts");
        assert_eq!(error.problems[0].key, "expect", "{error}");
        assert!(error.problems[0].message.contains("`except` removes every check"), "{error}");
    }
}

/// A schedule describes everything that happens, so other settings would have no effect.
#[test]
fn what_has_no_effect_on_a_schedule_is_refused() {
    for (key, value) in [
        ("network", r#"{ "loss": 0.5 }"#),
        ("workload", r#"{ "clients": 9 }"#),
        ("run", r#"{ "for": "20s" }"#),
        ("seed", "5"),
        ("seeds", r#""0..5""#),
    ] {
        let text = format!(
            r#"{{ "about": "x", "protocol": "raft", "nodes": 3, "schedule": ["fire n1 election"], "{key}": {value} }}"#
        );
        let error = ready(&text).err().unwrap_or_else(|| panic!("{key} is accepted"));
        assert_eq!(error.problems.len(), 1, "{error}");
        assert!(error.problems[0].key == key && error.problems[0].message.contains("has no effect"), "{error}");
    }
}
