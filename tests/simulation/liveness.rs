//! Tests liveness. A node that is catching up must not count as stalled, but a node without progress must. In stable
//! periods, clients must be served in time.

use crate::common::{load, scenario_files};
use splitbrain::node::Nanos;
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, VerdictKind};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_scenario::{Finished, RunOptions};
use std::path::Path;
use std::process::Command;

fn run_text(text: &str, seed: u64) -> Finished {
    let entries = built_in();
    let scenario = Scenario::parse(text, "liveness", &[]).unwrap_or_else(|error| panic!("{error}"));
    find(&entries, &scenario)
        .unwrap()
        .load(scenario.clone())
        .unwrap_or_else(|error| panic!("{error}"))
        .run(seed, RunOptions::default())
}

/// Runs a scenario of the repository with changes.
fn run_changed(id: &str, changes: &[&str], seed: u64) -> Finished {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios").join(id);
    let changes: Vec<String> = changes.iter().map(|change| (*change).to_owned()).collect();
    let scenario = Scenario::read(&path, &changes).unwrap_or_else(|error| panic!("{error}"));
    find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap().run(seed, RunOptions::default())
}

fn checked(summary: &Summary, name: &str) -> u64 {
    summary.checked.iter().find(|(checked, _)| *checked == name).map_or(0, |(_, times)| *times)
}

/// Returns a scenario in which a node is isolated while the others continue, so it is far behind when it returns.
fn lagging(protocol: &str, config: &str, isolated_for: &str) -> String {
    format!(
        r#"{{ "about": "a node lags", "protocol": "{protocol}", "nodes": 3, "config": {config},
            "network": {{ "latency": {{ "uniform": ["1ms", "10ms"] }} }},
            "faults": [{{ "partition": {{ "at": "300ms", "shape": {{ "isolate": "n1" }}, "for": "{isolated_for}" }} }}],
            "workload": {{ "clients": 8, "operations": 20000, "keys": 8 }}, "run": {{ "for": "30s" }} }}"#
    )
}

#[test]
fn a_node_that_catches_up_is_not_stalled_however_far_it_lags() {
    for protocol in ["raft", "multi-paxos"] {
        let mut lagged = 0;
        for seed in 0..3 {
            let finished = run_text(&lagging(protocol, r#"{ "batch": 1 }"#, "29s"), seed);
            let verdict = &finished.verdict;
            assert_eq!(verdict.kind, VerdictKind::Pass, "{protocol} seed {seed}: {:?}", verdict.reasons);
            let (took, granted) = finished.summary.settled.unwrap();
            lagged += u32::from(took > Nanos::from_secs(11));
            assert!(took <= granted, "{protocol} seed {seed}: {took} of {granted}");
        }
        // With some seeds the isolation has little effect, or the other nodes have few new entries.
        assert!(lagged >= 2, "{protocol}: {lagged} of 3 nodes lag");
    }
}

/// If nothing is left to arrive, the time limit is not extended.
#[test]
fn a_cluster_that_gets_nowhere_stalls_after_one_bound() {
    let stalls = [
        ("raft/two-nodes-one-crash.json", 15),
        ("raft/bugs/identical-timeouts.json", 15),
        ("multi-paxos/two-nodes-one-crash.json", 15),
    ];
    for (id, most) in stalls {
        let finished = run_changed(id, &[], 0);
        assert!(matches!(finished.summary.ending, Ending::Stalled(_)), "{id}: {:?}", finished.summary.ending);
        let ran_for = find_run_for(id);
        let waited = finished.summary.time.saturating_sub(ran_for);
        assert!(waited < Nanos::from_secs(most), "{id} waited for {waited}");
    }
}

fn find_run_for(id: &str) -> Nanos {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios").join(id);
    Scenario::read(&path, &[]).unwrap().file.run.length
}

/// These bugs violate no safety property. Ordinary scenarios must still detect them.
#[test]
fn mistakes_that_make_a_cluster_slow_are_caught_by_default() {
    let caught = [
        ("replicated-commit/via-raft-happy-path.json", "aborted-never-cleared", "progress", 40),
        ("raft/transfer-undisturbed.json", "transfer-ignored", "in-due-time", 2),
        ("raft/membership-change.json", "newcomers-not-awaited", "newcomers-caught-up", 20),
        ("raft/deaf-leader.json", "answers-never-cleared", "unavailable-at-most", 5),
        ("two-phase-commit/happy-path.json", "never-forgets", "stalled", 2),
    ];
    for (id, bug, check, seeds) in caught {
        let bug = format!("config.bugs=[\"{bug}\"]");
        let changes = [bug.as_str(), "workload.operations=100000"];
        let found = (0..seeds).find(|seed| {
            let finished = run_changed(id, &changes, *seed);
            match &finished.summary.ending {
                Ending::Violated(violation) => violation.invariant == check,
                Ending::Stalled(_) => check == "stalled",
                _ => finished.verdict.unmet == Some(check),
            }
        });
        assert!(found.is_some(), "{id} with {bug}: not caught by {check} in {seeds} seeds");
    }
}

#[test]
fn a_check_of_liveness_can_be_left_out() {
    let bug = "config.bugs=[\"transfer-ignored\"]";
    let found = run_changed("raft/transfer-undisturbed.json", &[bug], 0);
    let Ending::Violated(violation) = &found.summary.ending else { panic!("{:?}", found.summary.ending) };
    assert!(violation.evidence.contains("handed its leadership over at"), "{}", violation.evidence);
    assert!(violation.evidence.contains("up and connected since"), "{}", violation.evidence);
    let left_out = run_changed("raft/transfer-undisturbed.json", &[bug, "expect.except=[\"in-due-time\"]"], 0);
    assert_eq!(left_out.summary.ending, Ending::Completed);
    assert_eq!(checked(&left_out.summary, "in-due-time"), 0, "what is left out is not listed");
}

/// Some clients query only a follower, which redirects them to the leader in vain. Even a correct cluster does not
/// serve them.
#[test]
fn a_client_that_never_asks_the_leader_is_promised_nothing() {
    for protocol in ["raft", "multi-paxos"] {
        let finished = run_changed(&format!("{protocol}/happy-path.json"), &["workload.bound=4"], 0);
        assert_eq!(finished.verdict.kind, VerdictKind::Pass, "{protocol}: {:?}", finished.verdict.reasons);
        assert!(finished.summary.clients.unknown + finished.summary.clients.refused > 0, "{protocol}: all were served");
    }
}

/// The time limits must apply to every protocol, and also to the stable periods of runs with faults.
#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn runs_are_held_to_the_bounds() {
    let entries = built_in();
    let mut by_protocol = std::collections::BTreeMap::new();
    for path in scenario_files() {
        let (scenario, ready) = load(&entries, &path);
        if scenario.id.contains("/bugs/") || scenario.file.schedule.is_some() {
            continue;
        }
        let summary = ready.run(3, RunOptions::default()).summary;
        *by_protocol.entry(scenario.file.protocol.clone()).or_insert(0) += checked(&summary, "progress");
        if let Some((wait, bound)) = summary.longest_wait_when_stable {
            let expects = &scenario.file.expect;
            let correct = expects.violates.is_none() && expects.stalls.is_none();
            assert!(!correct || wait <= bound, "{}: {wait} of {bound}", scenario.id);
        }
    }
    for entry in entries {
        assert!(by_protocol[entry.name] > 100, "{}: {by_protocol:?}", entry.name);
    }
}

fn stalls_because(text: &str, seed: u64) -> String {
    let finished = run_text(text, seed);
    let Ending::Stalled(reasons) = &finished.summary.ending else { panic!("{:?}", finished.summary.ending) };
    reasons[0].to_string()
}

/// A client that never leaves a node that only redirects it is never served. No protocol guarantees more.
#[test]
fn bound_clients_are_held_to_no_bound() {
    for protocol in ["raft", "two-phase-commit"] {
        let text = format!(
            r#"{{ "about": "clients never leave their nodes", "protocol": "{protocol}", "nodes": 3,
                "workload": {{ "clients": 4, "bound": 3, "think": "100ms" }}, "run": {{ "for": "20s" }} }}"#
        );
        let finished = run_text(&text, 1);
        assert_eq!(finished.verdict.kind, VerdictKind::Pass, "{protocol}: {:?}", finished.verdict.reasons);
        assert!(checked(&finished.summary, "progress") > 0, "{protocol}: the fourth client is held to it");
    }
}

/// Leaders change faster than heartbeats are sent, so there is always a node that lacks the last entry.
#[test]
fn a_cluster_that_never_rests_but_keeps_up_is_not_stalled() {
    let text = r#"{ "about": "leadership moves all the time", "protocol": "raft", "nodes": 6,
        "config": { "election_timeout": ["150ms", "165ms"], "heartbeat": "115ms", "transfer": "83ms" },
        "workload": { "clients": 3, "operations": 20 }, "run": { "for": "1500ms", "survivors": "all" } }"#;
    for seed in 0..5 {
        let finished = run_text(text, seed);
        assert_eq!(finished.verdict.kind, VerdictKind::Pass, "seed {seed}: {:?}", finished.verdict.reasons);
    }
}

#[test]
fn a_stall_names_the_nodes_that_no_protocol_could_do_without() {
    let text = |protocol: &str, nodes: u32, target: &str| {
        format!(
            r#"{{ "about": "nodes never come back", "protocol": "{protocol}", "nodes": {nodes},
                "faults": [{{ "crash": {{ "at": "500ms", "target": "n1", "for": "forever" }} }},
                           {{ "pause": {{ "at": "700ms", "target": "{target}", "for": "forever" }} }}],
                "run": {{ "for": "1s" }} }}"#
        )
    };
    assert_eq!(
        stalls_because(&text("raft", 3, "n3"), 0),
        "too few nodes are left: the protocol needs at least 2 of the voters n1, n2, n3, and n1 (down), n3 (it is \
         paused, cut off) will not recover"
    );
    let reason = stalls_because(&text("two-phase-commit", 3, "n1"), 0);
    assert!(reason.starts_with("too few nodes are left: the protocol needs all of the nodes"), "{reason}");
    assert!(reason.ends_with(", and n1 (down) will not recover"), "{reason}");
}

/// No timeout suits every network. If a run stalls because of a timeout, the report must name it. No time limit applies
/// to such a run.
#[test]
fn a_stall_names_the_timeout_that_is_too_short() {
    let text = |protocol: &str, config: &str, latency: &str| {
        format!(
            r#"{{ "about": "a slow network", "protocol": "{protocol}", "nodes": 4, "config": {config},
                "network": {{ "latency": {{ "constant": "{latency}" }} }},
                "workload": {{ "operations": 20 }}, "run": {{ "for": "5s" }} }}"#
        )
    };
    for (protocol, config, latency, key) in [
        ("raft", "{}", "200ms", "config.election_timeout` may be too short: it is 150ms"),
        ("multi-paxos", "{}", "200ms", "config.election_timeout` may be too short: it is 150ms"),
        ("two-phase-commit", "{}", "60ms", "config.vote_timeout` may be too short: it is 100ms"),
        ("three-phase-commit", "{}", "60ms", "config.vote_timeout` may be too short: it is 100ms"),
        ("replicated-commit", r#"{ "via": "raft" }"#, "200ms", "config.raft.election_timeout` may be too short"),
        ("hash-table", "{}", "60ms", "config.patience` may be too short: it is 100ms"),
    ] {
        let reason = stalls_because(&text(protocol, config, latency), 0);
        assert!(reason.contains(key), "{protocol}: {reason}");
    }
    let slow = text("two-phase-commit", r#"{ "vote_timeout": "20s" }"#, "2s");
    let reason = stalls_because(&slow, 0);
    assert!(reason.starts_with("`workload.deadline` may be too short: it is 5s, but"), "{reason}");
}

#[test]
fn three_phase_commit_blames_the_timeout_that_makes_it_unsafe() {
    let text = r#"{ "about": "silence is treated as a crash", "protocol": "three-phase-commit", "nodes": 3,
        "network": { "latency": { "uniform": ["20ms", "200ms"] } },
        "faults": [{ "crash": { "every": ["300ms", "900ms"], "target": "next", "for": "100ms" } }],
        "workload": { "operations": 20 }, "run": { "for": "5s" } }"#;
    let violated = (0..40).find_map(|seed| match run_text(text, seed).summary.ending {
        Ending::Violated(violation) => Some(violation),
        Ending::Completed | Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_) => None,
    });
    let evidence = violated.expect("a violation in 40 seeds").evidence;
    assert!(evidence.contains("; `config.timeout` may be too short: it is 150ms"), "{evidence}");
}

/// After the faults of a plan, clients must continue long enough to detect a cluster that has become slow.
#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn runs_are_held_to_the_bounds_after_every_plan() {
    let entries = built_in();
    let mut by_protocol = std::collections::BTreeMap::new();
    for path in scenario_files() {
        let (scenario, ready) = load(&entries, &path);
        if !scenario.id.contains("/plans/") {
            continue;
        }
        assert!(ready.scenario().file.run.after_faults.is_some_and(|calm| calm > Nanos::ZERO), "{}", scenario.id);
        // In some seeds the plan puts clocks back so far that their timers delay the recovery until the end.
        for seed in 0..6 {
            let summary = ready.run(seed, RunOptions::default()).summary;
            *by_protocol.entry(scenario.file.protocol.clone()).or_insert(0) += checked(&summary, "progress");
        }
    }
    for entry in entries {
        assert!(by_protocol[entry.name] > 20, "{}: {by_protocol:?}", entry.name);
    }
}

/// The limits begin when the last late message has arrived, so the time after a plan must include its delay.
#[test]
fn clients_outlast_the_late_messages_of_a_plan() {
    for protocol in ["raft", "hash-ring", "two-phase-commit"] {
        for plan in ["default", "duplicate-everything"] {
            let text = format!(r#"{{"protocol": "{protocol}", "nodes": 5, "plan": "{plan}", "run": {{"for": "3s"}}}}"#);
            assert!(checked(&run_text(&text, 0).summary, "progress") > 0, "{protocol} under {plan}");
        }
    }
}

/// After the faults, clients perform more operations than the workload contains, for as long as the scenario says.
#[test]
fn clients_go_on_for_as_long_as_the_scenario_says() {
    let short = ["workload.operations=20", "run.for=2s"];
    let without = run_changed("raft/happy-path.json", &short, 1).summary;
    let with = run_changed("raft/happy-path.json", &[short[0], short[1], "run.after_faults=3s"], 1).summary;
    assert!(without.clients.done < 30 && with.clients.done > 300, "{} {}", without.clients.done, with.clients.done);
    assert!(without.time < Nanos::from_secs(3) && with.time > Nanos::from_secs(5), "{} {}", without.time, with.time);
    assert!(without.overtime.is_some() && with.overtime.is_none() && checked(&with, "progress") > 100);
    assert!(checked(&with, "throughput") > 100);
}

#[test]
fn a_run_is_compared_with_the_same_seed_without_faults() {
    let splitbrain = |args: &[&str]| {
        let program = Command::new(env!("CARGO_BIN_EXE_splitbrain"))
            .current_dir(env!("CARGO_MANIFEST_DIR"))
            .args(args)
            .output()
            .expect("the program starts");
        (program.status.code(), String::from_utf8(program.stdout).unwrap())
    };
    let file = "scenarios/raft/leader-crash.json";
    let (code, text) = splitbrain(&["run", "-q", file, "--seed", "3", "--compare-without-faults"]);
    assert_eq!(code, Some(0), "{text}");
    for line in ["with faults", "operations done", "latency p99", "longest time without a leader"] {
        assert!(text.contains(line), "{line}: {text}");
    }
    let (_, json) = splitbrain(&["run", "-q", file, "--seed", "3", "--compare-without-faults", "--json"]);
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    let (with, without) = (&json["clients"]["longest_gap_ns"], &json["without_faults"]["longest_gap_ns"]);
    assert!(with.as_u64() > without.as_u64(), "a crash of the leader costs time: {with} and {without}");
    let (_, text) = splitbrain(&["sweep", "-q", file, "--seeds", "0..4", "--compare-without-faults"]);
    assert!(text.contains("mean latency") && text.contains("compared"), "{text}");
    let (code, _) = splitbrain(&["run", "-q", file, "--seed", "3"]);
    assert_eq!(code, Some(0));
    // Without a fault both runs are identical, so there is nothing to compare.
    for command in ["run", "sweep"] {
        let (code, text) = splitbrain(&[command, "-q", "scenarios/raft/happy-path.json", "--compare-without-faults"]);
        assert_eq!((code, text.as_str()), (Some(2), ""), "{command}");
    }
}

/// Returns the first check that fails if a deaf node campaigns ever faster after a first failover.
fn behind_a_deaf_candidate(bugs: &[&str], second_failover: serde_json::Value) -> Option<&'static str> {
    let scenario = serde_json::json!({
        "protocol": "raft", "nodes": 5, "config": { "check_quorum": true, "bugs": bugs }, "run": { "for": "11s" },
        "faults": [
            { "partition": { "at": "600ms", "shape": { "one-way-in": "n1" } } },
            { "crash": { "at": "1200ms", "target": "leader", "for": "0s" } },
            { "clock": { "at": "2400ms", "target": "n1", "change": { "drift": "1500000ppm" } } },
            { "crash": second_failover },
        ],
    });
    let failed = |seed| run_text(&scenario.to_string(), seed).summary.late.first().map(|found| found.invariant);
    (0..8).find_map(failed)
}

#[test]
fn an_election_counts_as_missed_before_the_clock_of_a_deaf_node_speeds_up() {
    let once = serde_json::json!({ "at": "3s", "target": "leader", "for": "0s" });
    assert_eq!(behind_a_deaf_candidate(&["timer-reset-on-denied-vote"], once.clone()), Some("leader-elected"));
    assert_eq!(behind_a_deaf_candidate(&[], once), None);
}

#[test]
fn a_fault_that_waits_for_a_leader_does_not_excuse_that_none_is_elected() {
    let repeated = serde_json::json!({ "at": "3s", "every": "2s", "target": "leader", "for": "0s" });
    assert_eq!(behind_a_deaf_candidate(&["timer-reset-on-denied-vote"], repeated.clone()), Some("leader-elected"));
    assert_eq!(behind_a_deaf_candidate(&[], repeated), None);
}
