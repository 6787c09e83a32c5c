//! A cluster without a quorum must stall. A fault that blocks all operations must be observed until it ends.

use crate::silent::{cluster, ready};
use splitbrain::scenario::VerdictKind;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::RunOptions;

/// Returns faults that crash these nodes for good.
fn gone(nodes: &[u32]) -> String {
    let gone = |node: &u32| format!(r#"{{ "crash": {{ "at": "1s", "target": "n{node}", "for": "forever" }} }}"#);
    format!(r#""faults": [ {} ]"#, nodes.iter().map(gone).collect::<Vec<_>>().join(", "))
}

const SHORT: &str = r#""workload": { "clients": 3, "operations": 200 }, "run": { "for": "3s" }"#;

fn assert_all_stall(text: &str) {
    let ready = ready(text).unwrap();
    for seed in 0..20 {
        let finished = ready.run(seed, RunOptions::default());
        assert_eq!(
            finished.verdict.kind,
            VerdictKind::Stalled,
            "seed {seed} of {text}: {:?}",
            finished.verdict.reasons
        );
    }
}

/// Reading an earlier decision proves nothing.
#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn consensus_without_a_quorum_stalls() {
    assert_all_stall(&cluster("paxos", 3, &format!("{}, {SHORT}", gone(&[2, 3]))));
    let learns = r#""workload": { "clients": 3, "operations": 200, "mix": { "learn": 1 } }, "run": { "for": "3s" }"#;
    assert_all_stall(&cluster("paxos", 3, &format!("{}, {learns}", gone(&[2, 3]))));
    // Four of five nodes are a majority, but not a quorum for phase 2.
    let all_vote = r#""config": { "phase1_quorum": 1, "phase2_quorum": 5 }"#;
    assert_all_stall(&cluster("paxos", 5, &format!("{all_vote}, {}, {SHORT}", gone(&[5]))));
}

/// A read that uses a lease or a single copy proves nothing.
#[test]
fn a_log_or_a_store_without_a_quorum_stalls() {
    let reads = r#""workload": { "clients": 3, "operations": 200, "mix": { "get": 1 } }, "run": { "for": "3s" }"#;
    for protocol in ["raft", "multi-paxos"] {
        assert_all_stall(&cluster(protocol, 3, &format!("{}, {SHORT}", gone(&[2, 3]))));
        assert_all_stall(&cluster(protocol, 3, &format!("{}, {reads}", gone(&[2, 3]))));
    }
    let one = r#""config": { "copies": 3, "reads": 1, "writes": 3 }"#;
    assert_all_stall(&cluster("hash-table", 3, &format!("{one}, {}, {reads}", gone(&[3]))));
}

/// A coordinator can abort without its sites, so an abort proves nothing.
#[test]
fn commit_without_its_sites_stalls() {
    for protocol in ["two-phase-commit", "three-phase-commit"] {
        assert_all_stall(&cluster(protocol, 3, &format!("{}, {SHORT}", gone(&[2, 3]))));
    }
    // Two of three acceptors are down.
    assert_all_stall(&cluster("replicated-commit", 5, &format!("{}, {SHORT}", gone(&[1, 2]))));
    let groups = r#""config": { "via": "raft" }"#;
    assert_all_stall(&cluster("replicated-commit", 3, &format!("{groups}, {}, {SHORT}", gone(&[2, 3]))));
}

/// With as many nodes as the configuration requires, all of these clusters recover.
#[test]
fn a_quorum_that_is_left_serves() {
    let cases = [
        ("paxos", 3, "{}", vec![3]),
        ("paxos", 5, r#"{ "phase1_quorum": 4, "phase2_quorum": 2 }"#, vec![5]),
        ("raft", 3, "{}", vec![1]),
        ("multi-paxos", 5, "{}", vec![1, 2]),
        ("replicated-commit", 5, "{}", vec![1]),
        ("replicated-commit", 3, r#"{ "via": "raft" }"#, vec![2]),
        ("hash-table", 4, r#"{ "copies": 3, "reads": 2, "writes": 2 }"#, vec![4]),
    ];
    for (protocol, nodes, config, lost) in cases {
        let text = cluster(protocol, nodes, &format!(r#""config": {config}, {}, {SHORT}"#, gone(&lost)));
        let ready = ready(&text).unwrap();
        for seed in 0..10 {
            let verdict = ready.run(seed, RunOptions::default()).verdict;
            assert_eq!(verdict.kind, VerdictKind::Pass, "{protocol} seed {seed}: {:?}", verdict.reasons);
        }
    }
}

/// The randomly chosen survivors must satisfy the quorums of the configuration.
#[test]
fn a_drawn_core_meets_the_quorums() {
    let churn = r#""faults": [ { "crash": { "every": ["200ms", "600ms"], "target": "random", "for": "1s" } } ]"#;
    for config in [r#"{ "phase1_quorum": 1, "phase2_quorum": 5 }"#, r#"{ "phase1_quorum": 4, "phase2_quorum": 2 }"#] {
        let needed = if config.contains('5') { 5 } else { 4 };
        let text = cluster("paxos", 5, &format!(r#""config": {config}, {churn}, {SHORT}"#));
        let ready = ready(&text).unwrap();
        for seed in 0..30 {
            let finished = ready.run(seed, RunOptions::default());
            let healed = 5 - finished.summary.outside.len();
            assert!(healed >= needed, "seed {seed}: {healed} of {needed}");
            assert_eq!(finished.summary.ending, Ending::Completed, "seed {seed}: {:?}", finished.verdict.reasons);
        }
    }
}

/// If the listed survivors cannot serve clients, the error says which nodes are missing.
#[test]
fn a_listed_core_that_cannot_serve_is_refused() {
    let cases = [
        ("paxos", 3, "{}", r#"["n1"]"#, "at least 2 of the acceptors n1, n2, n3"),
        ("paxos", 5, r#"{ "phase1_quorum": 1, "phase2_quorum": 5 }"#, r#"["n1", "n2", "n3", "n4"]"#, "all of the"),
        (
            "paxos",
            5,
            r#"{ "roles": { "apart": { "proposers": 1, "acceptors": 3, "learners": 1 } } }"#,
            r#"["n2", "n3", "n4"]"#,
            "of the proposers n1",
        ),
        ("raft", 5, "{}", r#"["n1", "n2"]"#, "at least 3 of the voters"),
        (
            "raft",
            5,
            r#"{ "voters": ["n1", "n2", "n3"] }"#,
            r#"["n1", "n4", "n5"]"#,
            "at least 2 of the voters n1, n2, n3",
        ),
        ("multi-paxos", 3, "{}", r#"["n3"]"#, "at least 2 of the voters"),
        ("two-phase-commit", 3, "{}", r#"["n1", "n2"]"#, "all of the nodes"),
        ("three-phase-commit", 3, "{}", r#"["n2", "n3"]"#, "all of the nodes"),
        ("replicated-commit", 5, "{}", r#"["n1", "n4", "n5"]"#, "at least 2 of the acceptors"),
        ("replicated-commit", 5, "{}", r#"["n1", "n2", "n4"]"#, "all of the sites n4, n5"),
        ("replicated-commit", 3, r#"{ "via": "raft" }"#, r#"["n1"]"#, "at least 2 of the nodes of each group"),
        ("hash-table", 3, r#"{ "copies": 3, "reads": 1, "writes": 3 }"#, r#"["n1", "n2"]"#, "all of the nodes"),
        ("echo", 3, "{}", r#"["n1"]"#, "all of the nodes n1, n2, n3"),
    ];
    for (protocol, nodes, config, core, needs) in cases {
        let text = cluster(protocol, nodes, &format!(r#""config": {config}, "run": {{ "survivors": {core} }}"#));
        let error = ready(&text).err().unwrap_or_else(|| panic!("{protocol} with {core} is accepted"));
        let found: Vec<&str> = error.problems.iter().map(|problem| problem.key.as_str()).collect();
        assert_eq!(found, ["run.survivors"], "{protocol}: {error}");
        assert!(error.problems[0].message.contains(needs), "{protocol}: {}", error.problems[0].message);
    }
    // If members change, the required nodes are not known before the run.
    let changes = r#""config": { "membership": { "every": "1s", "sets": [["n1"], ["n1", "n2"]] } },"#;
    let text = cluster("raft", 3, &format!(r#"{changes} "run": {{ "survivors": ["n1"] }}"#));
    assert!(ready(&text).is_ok(), "{:?}", ready(&text).err().map(|error| error.to_string()));
}

/// Reads of earlier decisions must not shorten the time without progress.
#[test]
fn reads_that_need_nobody_are_no_progress() {
    let half = r#""faults": [ { "crash": { "at": "1s", "target": "n2", "for": "3s" } },
        { "crash": { "at": "1s", "target": "n3", "for": "3s" } } ]"#;
    let load = r#""workload": { "clients": 4, "operations": 20000, "mix": { "learn": 3, "propose": 1 } }"#;
    let text = cluster("paxos", 3, &format!(r#"{half}, {load}, "run": {{ "for": "6s", "survivors": "all" }}"#));
    let ready = ready(&text).unwrap();
    for seed in 0..10 {
        let (gap, from) = ready.run(seed, RunOptions::default()).summary.clients.longest_gap;
        // A proposal for a decided decree is answered immediately, and may count once more.
        assert!(gap.0 >= 1_800_000_000, "seed {seed}: {gap} from {from}");
    }
}

/// The fault must stay active when another node restarts, or when an earlier occurrence ends.
#[test]
fn what_blocks_is_in_force_to_its_end() {
    let load = r#""workload": { "clients": 1, "operations": 100000, "timeout": "50ms", "deadline": "100ms" }"#;
    let begun = |faults: &str| {
        let run = r#""run": { "for": "8s" }, "expect": { "blocks": { "while": "down" } }"#;
        let ready = ready(&cluster("echo", 3, &format!(r#""faults": [ {faults} ], {load}, {run}"#))).unwrap();
        let finished = ready.run(1, RunOptions::default());
        assert_eq!(finished.verdict.kind, VerdictKind::Pass, "{:?}", finished.verdict.reasons);
        finished.summary.blocked.unwrap().begun
    };
    let alone = begun(r#"{ "crash": { "name": "down", "at": "1s", "target": "n2", "for": "4s" } }"#);
    assert!(alone > 20, "{alone}");
    let beside = begun(
        r#"{ "crash": { "name": "down", "at": "1s", "target": "n2", "for": "4s" } },
           { "crash": { "at": "1500ms", "target": "n3", "for": "200ms" } }"#,
    );
    assert!(beside * 10 >= alone * 9, "{beside} with another crash, {alone} without");
    let cut = |timing: &str| {
        begun(&format!(
            r#"{{ "partition": {{ "name": "down", {timing}, "shape": {{ "groups": [["n1", "n3"], ["n2"]] }} }} }}"#
        ))
    };
    // With overlapping occurrences, the fault is active from 1 s to the end.
    let (one, overlapping) = (cut(r#""at": "1s", "for": "7s""#), cut(r#""every": "1s", "for": "1500ms""#));
    assert!(overlapping * 10 >= one * 9, "{overlapping} in occurrences that overlap, {one} in one");
}
