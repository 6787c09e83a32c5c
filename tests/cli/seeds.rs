//! Tests the default seed of a file, and the command suggested if an expectation is not met.

use crate::{VOTE_NOT_PERSISTED, file, raft, splitbrain};

/// Returns the seed in a printed command.
fn seed(command: &str) -> &str {
    command.split_once("--seed ").expect("a seed").1.split(' ').next().unwrap()
}

#[test]
fn run_trace_and_sweep_agree_on_the_default_seed() {
    let with = |name: &str, more: &str| file(name, raft(&format!(r#"{more}, "run": {{ "for": "1s" }}"#)));
    for (name, more, expected) in
        [("plain", r#""source": "x""#, "0"), ("one", r#""seed": 7"#, "7"), ("many", r#""seeds": "5..9""#, "8")]
    {
        let path = with(name, more);
        let (run, trace) = (splitbrain(&["run", &path]), splitbrain(&["trace", &path]));
        assert_eq!((run.code, trace.code), (0, 0), "{}{}", run.out, run.err);
        assert_eq!(seed(run.value("repeat")), expected);
        let named = splitbrain(&["trace", &path, "--seed", expected]);
        assert_eq!(trace.out, named.out, "{name}: `trace` shows another run");
        let sweep = splitbrain(&["sweep", &path, "--json"]).json();
        let seeds = sweep["sweep"]["seeds"].as_str().unwrap().to_owned();
        assert_eq!(
            seeds,
            if name == "many" {
                "5..9"
            } else if name == "one" {
                "7..1007"
            } else {
                "0..1000"
            }
        );
    }
}

/// For a file with `seeds`, both commands show the first run with the bug.
#[test]
fn trace_shows_the_run_that_run_found() {
    let path = "scenarios/raft/bugs/append-not-synced-loses-committed.json";
    let run = splitbrain(&["run", path]);
    assert_eq!((run.code, run.value("verdict")), (0, "as expected: leader-completeness was violated"), "{}", run.out);
    let (trace, named) =
        (splitbrain(&["trace", path]), splitbrain(&["trace", path, "--seed", seed(run.value("repeat"))]));
    assert_eq!((trace.code, &trace.out), (0, &named.out));
}

#[test]
fn an_expectation_that_is_not_met_suggests_a_sweep() {
    let bug = file("calm", raft(r#""seed": 3, "run": { "for": "1s" }, "expect": { "violates": "log-matching" }"#));
    let ran = splitbrain(&["run", &bug]);
    assert_eq!(ran.code, 1);
    assert_eq!(ran.value("try"), format!("splitbrain sweep {bug} --seeds 0..1000"));
    let swept = splitbrain(&["sweep", &bug, "--seeds", "0..10"]);
    assert_eq!(swept.code, 1);
    assert_eq!(swept.value("try"), format!("splitbrain sweep {bug} --seeds 10..110"));
    // For other failures, more seeds do not help.
    let stalled = file("stalled", raft(r#""run": { "for": "1s" }, "expect": { "done-at-least": 100000 }"#));
    assert!(!splitbrain(&["run", &stalled]).out.contains("try  "));
}

#[test]
fn a_sweep_says_what_its_seeds_showed_and_how_often_bugs_acted() {
    let ran = splitbrain(&["sweep", VOTE_NOT_PERSISTED, "--seeds", "0..20", "-v"]);
    assert_eq!(ran.code, 0, "{}", ran.out);
    assert_eq!(ran.value("expected"), "a violation of durable-before-send, of at least one seed:");
    let line = ran.out.lines().find(|line| line.contains("violated as expected")).expect(&ran.out);
    assert!(line.contains("20 seeds") && line.contains("splitbrain run scenarios/raft/bugs/"), "{line}");
    assert!(ran.value("bugs").contains("vote-not-persisted") && ran.value("bugs").contains("in 20 of 20 seeds"));
    let idle = ["sweep", VOTE_NOT_PERSISTED, "--seeds", "0..5", "--set", "config.bugs=[\"lazy-append-counted\"]"];
    let idle = splitbrain(&[&idle[..], &["--set", "expect={}"]].concat());
    assert_eq!((idle.code, idle.value("verdict")), (5, "vacuous"), "{}", idle.out);
    assert!(idle.out.contains("the planted bug `lazy-append-counted` never took effect in any seed"), "{}", idle.out);
}

/// An error in the name of a bug has a marker and a suggestion, like any other.
#[test]
fn an_unknown_bug_is_marked() {
    let path = file("bug", raft(r#""config": { "bugs": ["stale-vote-counted"] }"#));
    let ran = splitbrain(&["run", &path]);
    assert_eq!(ran.code, 2);
    assert!(
        ran.err.contains("`config.bugs[0]`") && ran.err.contains("did you mean `stale-votes-counted`?"),
        "{}",
        ran.err
    );
}

/// The output contains every default and has the same digest.
#[test]
fn resolved_scenarios_are_whole_and_run_the_same() {
    for (protocol, nodes, keys) in [
        ("raft", "3", &["voters", "membership", "transfer"][..]),
        ("multi-paxos", "3", &["voters", "membership", "alpha"][..]),
        ("hash-table", "3", &["zones", "members", "administrator"][..]),
        ("replicated-commit", "5", &["sites", "raft"][..]),
    ] {
        let text =
            format!(r#"{{ "about": "x", "protocol": "{protocol}", "nodes": {nodes}, "run": {{ "for": "1s" }} }}"#);
        let path = file(&format!("short-{protocol}"), text);
        let resolved = splitbrain(&["validate", "--resolved", &path]);
        assert_eq!(resolved.code, 0, "{}", resolved.err);
        let config = &resolved.json()["config"];
        for key in keys {
            assert!(config.get(key).is_some(), "{protocol} leaves out {key}: {config}");
        }
        let whole = file(&format!("whole-{protocol}"), &resolved.out);
        let digest = |path: &str| {
            let ran = splitbrain(&["run", path, "--seed", "1"]);
            assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
            ran.value("digest").to_owned()
        };
        assert_eq!(digest(&path), digest(&whole), "{protocol}");
    }
}

/// The new scenario passes, and the fact that it expects does not occur at the start.
#[test]
fn a_new_scenario_reaches_something_and_passes() {
    for (protocol, fact) in [
        ("echo", "Noted"),
        ("paxos", "Learned"),
        ("raft", "Applied"),
        ("multi-paxos", "Decided"),
        ("hash-table", "Acknowledged"),
    ] {
        let new = splitbrain(&["new", protocol]);
        assert_eq!(new.json()["expect"]["reaches"], serde_json::json!([fact]), "{protocol}");
        let ran = splitbrain(&["run", &file(&format!("new-{protocol}"), &new.out)]);
        assert_eq!(ran.code, 0, "{protocol}: {}", ran.out);
    }
}

/// Some protocols need more nodes than others.
#[test]
fn every_protocol_has_a_new_scenario_that_passes() {
    for entry in splitbrain::registry::built_in() {
        let new = splitbrain(&["new", entry.name]);
        let ran = splitbrain(&["run", &file(&format!("any-{}", entry.name), &new.out)]);
        assert_eq!((ran.code, ran.value("verdict")), (0, "pass"), "{}: {}{}", entry.name, ran.out, ran.err);
    }
}
