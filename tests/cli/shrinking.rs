//! Tests `shrink`: its result is small, repeats the failure, and does not depend on the number of threads.

use crate::{HAPPY_PATH, TWO_LEADERS, file, splitbrain};

fn out(name: &str) -> String {
    crate::scratch::of_test().join(name).to_str().unwrap().to_owned()
}

#[test]
fn a_shrunk_run_is_a_schedule_that_fails_in_the_same_way() {
    let (path, other) = (out("shrunk.json"), out("shrunk-again.json"));
    let ran = splitbrain(&["shrink", TWO_LEADERS, "--out", &path, "-v"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{}", ran.out);
    assert!(ran.out.contains("The run violated election-safety: two leaders in term 1"), "{}", ran.out);
    assert_eq!(ran.value("now"), "3 nodes, 8 steps");
    let again = splitbrain(&["run", &path]);
    assert_eq!((again.code, again.value("verdict")), (0, "as expected: election-safety was violated"));
    // Each step is needed.
    let text = std::fs::read_to_string(&path).unwrap();
    let scenario: serde_json::Value = serde_json::from_str(&text).unwrap();
    let steps = scenario["schedule"].as_array().unwrap();
    assert_eq!(steps.len(), 8, "{text}");
    for (place, step) in steps.iter().enumerate() {
        let mut shorter = scenario.clone();
        shorter["schedule"].as_array_mut().unwrap().remove(place);
        let shorter = file("shrunk-shorter", shorter.to_string());
        assert_ne!(splitbrain(&["run", &shorter, "--lenient"]).code, 0, "{step} is not needed");
    }
    for jobs in ["1", "3"] {
        let same = splitbrain(&["shrink", TWO_LEADERS, "--out", &other, "--jobs", jobs]);
        assert_eq!((same.code, std::fs::read_to_string(&other).unwrap() == text), (0, true), "{jobs} threads");
    }
    // A schedule can be shrunk too, and there is nothing left to remove.
    let small = splitbrain(&["shrink", &path, "--out", &other, "-v"]);
    assert_eq!((small.code, small.value("now")), (0, "3 nodes, 8 steps"), "{}", small.out);
}

#[test]
fn a_scenario_is_simplified_and_keeps_its_time() {
    let path = out("simpler.json");
    let ran = splitbrain(&["shrink", TWO_LEADERS, "--no-schedule", "--out", &path]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{}", ran.out);
    let scenario: serde_json::Value = serde_json::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
    assert!(scenario.get("schedule").is_none() && scenario.get("seed").is_some(), "{scenario}");
    assert_eq!(splitbrain(&["run", &path]).code, 0);
}

/// A cluster that stalls, or breaks a limit on time, has no schedule that shows it.
#[test]
fn a_stall_and_a_broken_limit_remain_scenarios() {
    let stall = r#"{ "about": "x", "protocol": "raft", "nodes": 5, "network": { "loss": 0.01 },
        "faults": [
            { "crash": { "at": "1s", "target": "all", "for": "forever" } },
            { "pause": { "at": "2s", "target": "n1" } }
        ],
        "run": { "for": "3s" } }"#;
    let late = r#"{ "about": "x", "protocol": "raft", "nodes": 5, "run": { "for": "5s" },
        "faults": [{ "crash": { "at": "1s", "target": "leader", "for": "1s" } }],
        "expect": { "leader-within": "1ms" } }"#;
    for (name, text, verdict) in [("stall", stall, "the cluster never recovered: "), ("late", late, "without a leader")]
    {
        let path = out(&format!("shrunk-{name}.json"));
        let ran = splitbrain(&["shrink", &file(name, text), "--out", &path]);
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{name}: {}", ran.out);
        assert!(ran.out.lines().nth(1).unwrap().contains(verdict), "{name}: {}", ran.out);
        let again = splitbrain(&["run", &path]);
        assert_eq!(again.code, 0, "{name}: {}{}", again.out, again.err);
    }
}

#[test]
fn a_run_that_does_not_fail_is_an_error() {
    let ran = splitbrain(&["shrink", HAPPY_PATH, "--seed", "3"]);
    assert_eq!(ran.code, 2);
    assert!(ran.err.contains("seed 3 does not fail, so there is nothing to shrink"), "{}", ran.err);
}

/// A stall cannot become a schedule. The fault that reacted to an election becomes one with a fixed time and node.
#[test]
fn a_shrunk_stall_declares_what_has_happened() {
    let scenario = r#"{
        "about": "The first leader crashes for good", "protocol": "raft", "nodes": 2,
        "faults": [
            { "crash": { "when": "Elected", "after": ["20ms", "50ms"], "target": "emitter", "for": "forever" } }
        ],
        "workload": { "clients": 2, "operations": 100 }, "run": { "for": "3s" },
        "expect": { "stalls": "too few nodes are left" }
    }"#;
    let path = out("shrunk-stall.json");
    let ran = splitbrain(&["shrink", &file("stalls", scenario), "--out", &path]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    let text = std::fs::read_to_string(&path).unwrap();
    let shrunk: serde_json::Value = serde_json::from_str(&text).unwrap();
    let crash = &shrunk["faults"][0]["crash"];
    assert!(crash["at"].is_string() && crash["when"].is_null(), "{text}");
    assert!(["n1", "n2"].contains(&crash["target"].as_str().unwrap()), "{text}");
    assert_eq!(splitbrain(&["run", &path]).code, 0, "{text}");
}

/// Only five of the first 3,000 seeds fail, so no other seed helps the shrinker.
#[test]
fn a_rare_failure_shrinks_from_its_own_seed() {
    let scenario = r#"{
        "about": "A rare crash", "protocol": "raft", "nodes": 2,
        "faults": [{ "crash": { "at": "1s", "chance": 0.001, "target": "n1", "for": "forever" } }]
    }"#;
    let path = out("shrunk-rare.json");
    let ran = splitbrain(&["shrink", &file("rare", scenario), "--seed", "1771", "--out", &path, "-v"]);
    assert!(ran.value("now").contains(" 1 client,"), "{}{}", ran.out, ran.err);
    assert_eq!(splitbrain(&["run", &path]).code, 0, "{}", ran.out);
}

/// Returns the steps in the report of `shrink`, each with its number.
fn numbered(report: &str) -> Vec<(u64, String)> {
    let step = |line: &str| {
        let (number, text) = line.trim_start().split_once("  ")?;
        let is_time = |word: &&str| word.strip_suffix('s').is_some_and(|seconds| seconds.parse::<f64>().is_ok());
        Some((number.parse().ok()?, text.split_whitespace().skip_while(is_time).collect::<Vec<_>>().join(" ")))
    };
    report.lines().filter_map(step).collect()
}

#[test]
fn steps_count_from_one_and_nodes_have_one_name_as_in_the_trace() {
    let path = out("numbered.json");
    let shrunk = splitbrain(&["shrink", "two-phase-commit/bugs/forgets-after-one-ack", "--out", &path]).out;
    let trace = splitbrain(&["trace", &path, "--why"]).out;

    let steps = numbered(&shrunk);
    assert!(steps.len() > 5 && steps.iter().zip(1..).all(|((number, _), next)| *number == next), "{shrunk}");
    assert_eq!(steps, numbered(&trace));
    for text in [shrunk, trace] {
        assert!(!text.split(|it: char| !it.is_alphanumeric()).any(|word| ["s1", "s2"].contains(&word)), "{text}");
    }
}

#[test]
fn a_stall_shrinks_to_a_prefix_and_a_cycle() {
    let shrunk = splitbrain(&["shrink", "hash-table/bugs/evicted-keeps-copies", "--json"]).json();
    let [steps, prefix, cycle] = ["steps", "prefix", "cycle"].map(|key| shrunk[key].as_u64().unwrap());
    assert!(steps > 10_000 && prefix <= 70 && (1..=40).contains(&cycle), "{steps}, {prefix}, {cycle}");

    let why = splitbrain(&["trace", "raft/bugs/identical-timeouts", "--why"]);
    let (_, cycle) = why.out.split_once("then steps like these repeat without progress").unwrap();
    assert!(
        cycle.contains("the election timer of n1 fires") && cycle.contains("MISTAKE n1 computes `timeout`"),
        "{cycle}"
    );
}

/// The election that deposes the leader looks like the first one. Only the times show that it comes too early.
#[test]
fn a_lost_leadership_is_told_with_its_times() {
    let command = "shrink raft --seed 8 --swarm --only-plan lag-one --bug heartbeat-resets-no-timer";
    let shrunk = crate::charting::in_folder(&crate::folder("lost"), command).out;
    assert!(shrunk.contains("n2 led only from 453ms to 660ms"), "{shrunk}");

    assert!(shrunk.contains("MISTAKE n1 leaves something out: a correct node also restarts its election timer"));
    let last = [
        "0.607s  n1 hears that n2 leads term 2",
        "0.657s  the election timer of n1 fires",
        "0.660s  n2 hears that n1 asks for votes",
    ];
    assert!(last.map(|step| shrunk.rfind(step).expect(&shrunk)).is_sorted(), "{shrunk}");
}

/// Without the answers of the backends, a correct balancer also sends everything to one of them.
#[test]
fn a_shrunk_failure_needs_its_bug() {
    for bug in ["load-balancer/bugs/ties-go-to-first", "compare-and-swap-lock/bugs/outdated-kept"] {
        let path = out("needs-bug.json");
        let shrunk = splitbrain(&["shrink", bug, "--out", &path, "--json"]).json();
        let lenient = if shrunk["file"].get("schedule").is_some() { "lenient=true" } else { "lenient=false" };
        let fixed = splitbrain(&["run", &path, "--set", "config.bugs=[]", "--set", "expect={}", "--set", lenient]);
        assert!(!fixed.value("verdict").starts_with("violated"), "{bug}: {}", fixed.out);
    }
}

/// Leases depend on the times, although no node has read its clock before the impossible line.
#[test]
fn a_lenient_schedule_keeps_its_times() {
    let text = r#"{ "protocol": "raft", "nodes": 3, "lenient": true,
        "config": { "reads": "lease", "check_quorum": true },
        "schedule": ["deliver n1->n2 Vote#9", "@2s fire n1 election"] }"#;
    let ran = splitbrain(&["trace", &file("lenient-times", text)]);
    assert!(
        ran.out.lines().any(|line| line.starts_with("2.000") && line.contains("election")),
        "{}{}",
        ran.out,
        ran.err
    );
}

#[test]
fn a_hunt_shrinks_a_shorter_run_in_place_of_a_long_one() {
    let hunt = "hunt raft --bug commit-past-new-entries --only-plan returning-leaders --seeds 1000238..1000337 --json";
    let shrunk = |jobs| splitbrain(&Vec::from_iter(hunt.split(' ').chain(["--jobs", jobs]))).json()["shrunk"].take();
    let (one, three) = (shrunk("1"), shrunk("3"));

    assert!(one["steps_before"].as_u64() > Some(6_000) && one["steps"].as_u64() < Some(25), "{one}");
    assert_eq!(one["file"]["schedule"], three["file"]["schedule"]);
    assert_eq!(splitbrain(&["run", &file("shorter-run", one["file"].to_string())]).code, 0);
}

#[test]
fn a_stall_loses_the_pauses_of_its_clients_but_not_their_patience() {
    let slow = ["--set", r#"workload.think=["0s","30s"]"#, "--set", "workload.deadline=100s"];
    let shrunk = splitbrain(&[&["shrink", "two-phase-commit", "--bug", "never-forgets", "--json"], &slow[..]].concat());
    let workload = &shrunk.json()["file"]["workload"];
    assert!(workload["deadline"] == "100s" && workload.get("think").is_none(), "{workload}");
}
