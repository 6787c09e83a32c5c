//! Tests what commands say about the parts of a scenario that had no effect: options, checks, features and limits.

use crate::{HAPPY_PATH, file, raft, splitbrain};

#[test]
fn an_option_without_effect_causes_one_warning() {
    let path = file("unused-option", raft(r#""config": { "clock_drift": 100 }, "run": { "for": "1s" }"#));
    let warning = format!("warning: {path}:3:30: `config.clock_drift` has no effect, because `reads` is not `lease`\n");
    for args in [&["validate", &path][..], &["run", &path], &["sweep", &path, &path, "--seeds", "0..2", "--quiet"]] {
        let ran = splitbrain(args);
        assert_eq!((ran.code, &ran.err), (0, &warning), "{args:?}");
    }
}

#[test]
fn an_option_that_is_used_or_has_its_default_causes_no_warning() {
    let used = r#"config={ "clock_drift": 100, "reads": "lease", "check_quorum": true }"#;
    for change in [used, "config.clock_drift=0"] {
        let ran = splitbrain(&["validate", "raft", "--set", change]);
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{change}");
    }
}

#[test]
fn no_shipped_scenario_causes_a_warning() {
    let ran = splitbrain(&["validate", "scenarios"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
}

#[test]
fn a_hunt_names_the_checks_and_features_that_it_did_not_test() {
    let off = ["config.snapshot_every=null", "config.sometimes={}", "config.pre_vote=false"];
    let mut args = vec!["hunt", "raft", "--seeds", "0..60"];
    args.extend(off.iter().flat_map(|change| ["--set", change]));
    let ran = splitbrain(&args);
    assert_eq!((ran.code, ran.value("verdict")), (0, "pass"), "{}", ran.out);

    let untested: Vec<&str> = ran.out.lines().filter_map(|line| line.strip_prefix("untested   ")).collect();
    let has = |start: &str| untested.iter().any(|line| line.starts_with(start));
    assert!(has("the check snapshot"), "{untested:#?}");
    assert!(has("the feature snapshots never acted: no Compacted and no Installed in "), "{untested:#?}");
    assert!(has("the feature pre-vote never acted: runs are the same without it"), "{untested:#?}");
    assert!(!has("the check election-safety") && !has("the feature lazy-append"), "{untested:#?}");
}

#[test]
fn a_check_that_the_family_does_not_guarantee_can_be_expected_to_fail() {
    let cut_off = r#"faults=[{ "partition": { "at": "2s", "shape": { "isolate": "leader" }, "for": "3s" } }]"#;
    let changes = [cut_off, "workload.operations=100000", "workload.think=20ms", "expect.violates=linearizable"];
    let mut args = vec!["run", "redis-cache"];
    args.extend(changes.iter().flat_map(|change| ["--set", change]));
    let ran = splitbrain(&args);
    assert_eq!((ran.code, ran.value("verdict")), (0, "as expected: linearizable was violated"), "{}", ran.err);
}

#[test]
fn a_limit_for_the_scenario_as_written_ends_with_an_override() {
    let path = file("as-written", raft(r#""expect": { "done-at-least": 100000, "as-written": true }"#));
    assert_eq!(splitbrain(&["run", &path]).code, 1);
    assert_eq!(splitbrain(&["run", &path, "--set", "nodes=5"]).code, 0);
    assert_eq!(splitbrain(&["run", &path, "--set", "nodes=5", "--set", "expect.as-written=false"]).code, 1);
    assert_eq!(splitbrain(&["run", HAPPY_PATH, "--set", "expect.done-at-least=100000"]).code, 1);
}

#[test]
fn a_sweep_that_passes_counts_the_writes_that_it_has_lost() {
    let outage = r#"faults=[{ "crash": { "at": "2s", "target": "n1", "for": "2s" } }]"#;
    let settings =
        ["--set", r#"config={ "servers": 1, "persistence": "none" }"#, "--set", outage, "--set", "run.for=5s"];
    let lost = |seed: &str| {
        let ran = splitbrain(&[&["run", "redis-cache", "--json", "--seed", seed], &settings[..]].concat());
        let report: serde_json::Value = serde_json::from_str(&ran.out).unwrap();
        report["counted"]["acknowledged writes lost"].as_u64().unwrap()
    };
    let most = lost("0").max(lost("1"));

    let swept = splitbrain(&[&["sweep", "redis-cache", "--seeds", "0..2", "-v"], &settings[..]].concat());
    assert_eq!(swept.code, 0);
    assert!(swept.out.contains(&format!("acknowledged writes lost: up to {most}, in 2 of 2 seeds")), "{}", swept.out);
    assert!(swept.out.lines().nth(1).unwrap().contains("but 2 of them lost acknowledged writes"), "{}", swept.out);
}

#[test]
fn a_planted_bug_of_the_raft_inside_another_protocol_is_found() {
    let bug = r#"config.raft.bugs=["no-up-to-date-check"]"#;
    for protocol in ["compare-and-swap-lock", "cp-store", "lock-service"] {
        let ran = splitbrain(&["hunt", protocol, "--seeds", "0..100", "--no-shrink", "--set", bug]);
        assert_eq!(ran.code, 1, "{protocol}: {}{}", ran.out, ran.err);
        assert!(ran.out.contains("was committed"), "{protocol}: {}", ran.out);
    }
}

#[test]
fn an_unused_option_of_an_inner_raft_causes_a_warning() {
    let hosts = ["chain-replication", "compare-and-swap-lock", "cp-store", "file-system", "lock-service"];
    for protocol in hosts.into_iter().chain(["primary-backup", "sharded-log"]) {
        let ran = splitbrain(&["validate", protocol, "--set", "config.raft.clock_drift=100"]);
        assert_eq!(ran.code, 0, "{protocol}: {}", ran.err);
        assert!(ran.err.contains("`config.raft.clock_drift` has no effect"), "{protocol}: {}", ran.err);
    }
}

#[test]
fn a_hunt_says_how_to_repeat_a_run_without_a_result() {
    let ran = splitbrain(&["hunt", "raft", "--seeds", "0..2", "--set", "run.events=50"]);
    assert_eq!(ran.code, 4, "{}", ran.out);
    assert!(ran.out.contains("undecided: 2 seeds"), "{}", ran.out);

    let command = ran.out.lines().find_map(|line| line.strip_prefix("  repeat   ")).expect("a command");
    assert_eq!(splitbrain(&command.split(' ').skip(1).collect::<Vec<_>>()).code, 4, "{command}");
}

#[test]
fn a_node_stays_dead_unless_the_protocol_needs_it() {
    for seed in 0..10 {
        let seed = seed.to_string();
        let ran = splitbrain(&["run", "raft", "--only-plan", "dead-node", "--set", "run.for=11s", "--seed", &seed]);
        assert!(ran.code == 0 && ran.out.contains("(down)"), "{}", ran.out);
    }

    let says_so = |scenario: &[&str]| {
        let ran = splitbrain(&[&["hunt", "--only-plan", "dead-node", "--seeds", "0..8"], scenario].concat());
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
        ran.out.contains("untested   no node stayed dead")
    };
    assert!(says_so(&["two-phase-commit"]) && says_so(&["raft", "--set", "nodes=2"]));
    for protocol in ["raft", "cp-store", "dynamo", "lock-service", "redis-cache", "map-reduce"] {
        assert!(!says_so(&[protocol]), "{protocol}");
    }
}

#[test]
fn a_hunt_says_that_its_plan_breaks_an_assumption() {
    let warns = |plan| {
        let ran = splitbrain(&["hunt", "chain-replication", "--only-plan", plan, "--seeds", "0..2", "--no-shrink"]);
        ran.err.contains("breaks an assumption of `chain-replication`")
    };
    assert!(warns("dead-link") && !warns("dead-node"));
}
