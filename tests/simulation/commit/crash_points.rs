//! The coordinator crashes at each point of a transaction that involves all sites. The tests check whether sites are
//! blocked, and for how long.
//!
//! In two-phase commit, sites wait for the coordinator exactly if all of them have voted yes and none has learned the
//! decision (Bernstein, Hadzilacos & Goodman 1987, section 7.4). In three-phase commit they never wait (section 7.5).
//! In Paxos Commit, no crash of a single node makes others wait. Unlike three-phase commit, it also never decides both
//! ways during a partition (Gray & Lamport 2006, section 4).

use splitbrain::node::Nanos;
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::Scenario;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::RunOptions;

/// How long the coordinator is down.
const DOWN: Nanos = Nanos::from_secs(2);
/// The latency of every message. Syncs take no time.
const DELAY: Nanos = Nanos::from_millis(5);

/// The result for one crash point.
struct Row {
    /// The point at which the coordinator crashes, such as `after send 3`.
    point: String,
    /// The longest time that a site was in doubt. `None` if no site was.
    longest: Option<Nanos>,
}

impl Row {
    /// Returns whether a site waited until the coordinator was back.
    fn blocked(&self) -> bool {
        self.longest.is_some_and(|longest| longest + DELAY * 10 > DOWN)
    }
}

/// Crashes `coordinator` after each of its first messages and records, counted from the start of the transaction. The
/// cluster has `nodes` nodes, and the transaction involves `sites` sites.
fn crash_points(protocol: &str, nodes: u32, sites: u32, coordinator: &str, sends: u32, writes: u32) -> Vec<Row> {
    let points = (1..=writes).map(|n| ("write", n)).chain((1..=sends).map(|n| ("send", n)));
    let row = |(kind, number): (&str, u32)| {
        let text = format!(
            r#"{{
            "about": "the coordinator crashes within one transaction", "protocol": "{protocol}", "nodes": {nodes},
            "network": {{ "latency": {{ "constant": "{DELAY}" }} }},
            "faults": [ {{ "crash": {{ "at": "0s", "target": "{coordinator}", "inside": {{ "after-{kind}s": {number} }},
                "for": "{DOWN}" }} }} ],
            "workload": {{ "clients": 1, "operations": 1, "keys": {sites}, "mix": {{ "audit": 1 }} }},
            "run": {{ "for": "5s" }} }}"#
        );
        let scenario = Scenario::parse(&text, "crash-points", &[]).unwrap_or_else(|error| panic!("{error}"));
        let ready = find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap_or_else(|e| panic!("{e}"));
        let summary = ready.run(1, RunOptions::default()).summary;
        assert_eq!(summary.ending, Ending::Completed, "{protocol}, after {kind} {number}");
        assert_eq!(summary.faults[0].effective, 1, "{protocol} never comes to {kind} {number}");
        let longest = summary.doubts.and_then(|doubts| doubts.longest());
        Row { point: format!("after {kind} {number}"), longest }
    };
    points.map(row).collect()
}

/// With `--nocapture`, prints each crash point, whether it blocks sites, and for how long.
fn show(protocol: &str, rows: &[Row]) {
    for Row { point, longest } in rows {
        let longest = longest.map_or("nobody in doubt".to_owned(), Nanos::rounded);
        let blocked = rows.iter().find(|row| row.point == *point).is_some_and(Row::blocked);
        println!("| {protocol} | {point} | {} | {longest} |", if blocked { "blocked" } else { "decided" });
    }
}

/// With three sites, the coordinator sends `Prepare` three times. Then it writes the decision, which is its first
/// record, and sends it three times.
#[test]
fn two_phase_commit_blocks_exactly_while_all_are_in_doubt() {
    let rows = crash_points("two-phase-commit", 4, 3, "n1", 6, 1);
    show("two-phase-commit", &rows);
    let blocked: Vec<&str> = rows.iter().filter(|row| row.blocked()).map(|row| row.point.as_str()).collect();
    assert_eq!(blocked, ["after write 1", "after send 3"]);
    let config_timeout = Nanos::from_millis(150);
    for row in &rows {
        let longest = row.longest.expect("every site that is asked prepares");
        // A blocked site asks repeatedly, so it learns the decision soon after the coordinator is back: after at most
        // one timeout and one exchange of messages.
        let bound = if row.blocked() { DOWN + config_timeout } else { config_timeout } + DELAY * 4;
        assert!(longest <= bound, "{}: {longest}", row.point);
    }
}

/// The coordinator sends `Prepare`, `PreCommit` and the decision to three sites. It writes a record before the second
/// round and one before the third.
#[test]
fn three_phase_commit_never_blocks() {
    let rows = crash_points("three-phase-commit", 4, 3, "n1", 9, 2);
    show("three-phase-commit", &rows);
    assert!(rows.iter().all(|row| !row.blocked()));
    // The sites wait for votes and for an answer, then they need one round of messages. Only the coordinator has
    // failed, so all others answer immediately.
    let (vote_timeout, timeout) = (Nanos::from_millis(100), Nanos::from_millis(150));
    for row in &rows {
        let longest = row.longest.expect("every site that is asked prepares");
        assert!(longest <= vote_timeout + timeout * 2 + DELAY * 10, "{}: {longest}", row.point);
    }
}

/// The node to which the client sends its transaction with seed 1.
const LEADER: &str = "n1";

/// With three sites and three acceptors, the leader sends `Prepare` and the decision three times each. It also writes a
/// record for each vote.
#[test]
fn paxos_commit_blocks_nowhere() {
    let rows = crash_points("replicated-commit", 6, 3, LEADER, 6, 3);
    show("replicated-commit", &rows);
    assert!(rows.iter().all(|row| !row.blocked()));
    // The site first asks the failed leader, then another acceptor, which needs two phases.
    let decision_timeout = Nanos::from_millis(150);
    for row in &rows {
        let longest = row.longest.expect("every site that is asked prepares");
        assert!(longest <= decision_timeout * 2 + DELAY * 8, "{}: {longest}", row.point);
    }
}

/// A different acceptor writes each vote and sends the leader one message. A site prepares, sends its vote to three
/// acceptors and carries out the decision. Each of them crashes at each of these points, and the transaction still
/// completes.
#[test]
fn a_crash_of_any_role_of_paxos_commit_is_survived() {
    let acceptor = crash_points("replicated-commit", 6, 3, "n3", 1, 3);
    assert!(acceptor.iter().all(|row| row.longest.is_some_and(|longest| longest <= DELAY * 3)), "nobody needs it");
    let site = crash_points("replicated-commit", 6, 3, "n5", 3, 2);
    show("a site of replicated-commit", &site);
    // A crashed site is in doubt until it restarts. Then it asks immediately.
    assert!(site.iter().all(|row| row.longest.is_some_and(|longest| longest <= DOWN + DELAY * 10)));
}

/// A crash of any node at any point must leave no transaction undecided, and no money may be lost.
#[test]
fn a_crash_after_any_effect_of_any_node_is_survived() {
    let victims = [
        ("two-phase-commit", 3, ["n1", "n2", "n3"], 20),
        ("three-phase-commit", 3, ["n1", "n2", "n3"], 20),
        // Two of three acceptors and one of two sites.
        ("replicated-commit", 5, ["n1", "n2", "n4"], 20),
    ];
    for (protocol, nodes, victims, least) in victims {
        for node in victims {
            let survived = (1..).take_while(|number| {
                let text = format!(
                    r#"{{ "about": "{node} crashes after effect {number}", "protocol": "{protocol}", "nodes": {nodes},
                    "network": {{ "latency": {{ "uniform": ["1ms", "9ms"] }} }}, "disk": {{ "sync": "2ms" }},
                    "faults": [ {{ "crash": {{ "at": "0s", "target": "{node}", "for": "300ms",
                        "inside": {{ "after-effects": {number} }} }} }} ],
                    "workload": {{ "clients": 2, "operations": 6, "keys": 2, "mix": {{ "transfer": 2, "audit": 1 }} }},
                    "run": {{ "for": "3s" }} }}"#
                );
                let scenario = Scenario::parse(&text, "effects", &[]).unwrap();
                let ready = find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap();
                let summary = ready.run(*number, RunOptions::default()).summary;
                assert_eq!(summary.ending, Ending::Completed, "{protocol}: {node} after effect {number}");
                summary.faults[0].effective > 0
            });
            let survived = survived.count();
            assert!(survived >= least, "{protocol}: {node} crashed at {survived} points only");
        }
    }
}

/// Without cooperation, a site in doubt always waits for the coordinator.
#[test]
fn without_cooperation_more_points_block() {
    let text = |cooperative: bool| {
        format!(
            r#"{{
            "about": "one of three sites has heard of the commit", "protocol": "two-phase-commit", "nodes": 4,
            "config": {{ "cooperative": {cooperative} }}, "network": {{ "latency": {{ "constant": "{DELAY}" }} }},
            "faults": [ {{ "crash": {{ "at": "0s", "target": "n1", "for": "{DOWN}",
                "inside": {{ "after-sends": 4 }} }} }} ],
            "workload": {{ "clients": 1, "operations": 1, "keys": 3, "mix": {{ "audit": 1 }} }} }}"#
        )
    };
    let longest = |cooperative| {
        let scenario = Scenario::parse(&text(cooperative), "cooperation", &[]).unwrap();
        let ready = find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap();
        ready.run(1, RunOptions::default()).summary.doubts.and_then(|doubts| doubts.longest()).unwrap()
    };
    assert!(longest(true) < Nanos::from_millis(200) && longest(false) > Nanos::from_millis(1900));
}

/// Without losses, reordering, crashes and conflicts, every transaction commits. An abort must have a cause.
#[test]
fn nothing_aborts_without_a_cause() {
    for protocol in ["two-phase-commit", "three-phase-commit", "replicated-commit"] {
        let text = format!(
            r#"{{ "about": "one client after another", "protocol": "{protocol}", "nodes": 5,
            "network": {{ "order": "fifo" }},
            "workload": {{ "clients": 1, "operations": 200,
                "mix": {{ "update": 1, "read": 1, "audit": 1, "walk": 1 }} }},
            "run": {{ "for": "30s" }} }}"#
        );
        let scenario = Scenario::parse(&text, "calm", &[]).unwrap();
        let ready = find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap();
        for seed in 0..3 {
            let summary = ready.run(seed, RunOptions::default()).summary;
            let seen = |name: &str| summary.reached.iter().find(|(fact, _)| *fact == name).unwrap().1;
            assert_eq!(summary.ending, Ending::Completed);
            assert!(summary.clients.done >= 200, "{}", summary.clients.done);
            assert_eq!((seen("TimedOut"), seen("VotedNo"), seen("InDoubt")), (0, 0, 0), "{protocol} seed {seed}");
            assert_eq!(seen("Decided"), seen("Began"));
        }
    }
}
