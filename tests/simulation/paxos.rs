//! Tests Paxos with exhaustive search of small clusters, and with a duel of proposers that never ends.

use crate::engine::{parse, play};
use splitbrain::node::{ClientId, NodeId, RequestId};
use splitbrain::protocols::paxos::Paxos;
use splitbrain::spec::consensus::{Consensus, Decree, Op, Value};
use splitbrain_consensus::paxos::{Apart, Bug, Config, Disk, Roles};
use splitbrain_engine::erased::AnyOp;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::scripted::Script;
use splitbrain_explore::{Ended, Report, Search, Violation, explore};

const D: Decree = Decree(0);

fn apart(proposers: u32, acceptors: u32) -> Config {
    let roles = Roles::Apart(Apart { proposers, acceptors, learners: 0 });
    Config { roles, catch_up: None, backoff: None, ..Config::default() }
}

/// Each of the first nodes proposes a value of its own. The search is limited to the first round, so there are as many
/// ballots as proposers.
fn duel(proposers: u32, acceptors: u32, bugs: &[Bug]) -> Search<Paxos> {
    let ask = |node: u32| {
        let request = RequestId { client: ClientId::new(node), sequence: 1 };
        (NodeId::new(node), request, Op::Propose(D, Value(u64::from(node) + 1)))
    };
    Search {
        requests: (0..proposers).map(ask).collect(),
        limit: |_, disk| disk.highest_round() <= 1,
        ..Search::new(
            proposers + acceptors,
            Config { bugs: bugs.iter().copied().collect(), ..apart(proposers, acceptors) },
        )
    }
}

fn except(search: Search<Paxos>, names: &[&str]) -> Search<Paxos> {
    Search { except: names.iter().map(|name| (*name).to_owned()).collect(), ..search }
}

fn script(nodes: u32, lines: &[String], except: &[String]) -> Script<AnyOp> {
    let lines = lines.iter().map(|line| parse::<Consensus>(line, nodes).expect(line)).collect();
    Script { nodes, immediate: true, lines, except: except.to_vec(), watched: Vec::new(), record: false }
}

/// Replays the violation with the engine, which must find the same one.
fn violation(search: &Search<Paxos>) -> Violation {
    let report = explore(search);
    assert_eq!(report.ended, Ended::Violation);
    let found = report.violation.expect("a search that ends with a violation reports it");
    let script = script(search.nodes, &found.schedule, &search.except);
    match play::<Paxos>(&script, search.config.clone()).summary.ending {
        Ending::Violated(played) => assert_eq!(played.invariant, found.invariant),
        other => panic!("the schedule {:#?} ends with {other:?}", found.schedule),
    }
    found
}

fn whole(report: &Report) -> (usize, u32) {
    assert_eq!(report.violation, None);
    assert_eq!(report.ended, Ended::Exhausted);
    (report.distinct, report.depth)
}

/// Limits a search to proposers and acceptors, and ignores learning.
fn votes_only(search: Search<Paxos>) -> Search<Paxos> {
    let limit =
        |node: &Paxos, disk: &Disk| disk.highest_round() <= 1 && !node.counts_votes() && disk.learnt(D).is_none();
    Search { limit, ..search }
}

/// Two acceptors, two ballots and two values, including learning. The search covers every order of events, with lost,
/// repeated and reordered messages.
#[test]
fn two_acceptors_are_safe_in_every_interleaving() {
    let report = explore(&duel(2, 2, &[]));
    assert_eq!(whole(&report), (45_380, 26));
    let idle: Vec<_> = report.checked.iter().filter(|(_, times)| *times == 0).collect();
    assert!(idle.is_empty(), "never asked: {idle:?}");
}

/// Two of three acceptors are a quorum. The search covers every way in which two ballots can interact.
#[test]
fn three_acceptors_are_safe_in_every_interleaving_of_two_ballots() {
    assert_eq!(whole(&explore(&votes_only(duel(2, 3, &[])))), (1_206_329, 29));
}

/// Finds the shortest schedules for bugs that need only two ballots, and checks their lengths.
#[test]
fn bugs_of_two_ballots_are_found_by_a_shortest_path() {
    let all = [
        (Bug::ThirdIsQuorum, "votes-safe", &["learned-is-chosen"][..]),
        (Bug::PromiseIgnored, "promise-monotone", &[]),
        (Bug::OwnValueKept, "votes-safe", &[]),
        (Bug::BallotWithoutNode, "one-value-per-ballot", &[]),
        (Bug::BallotsMixed, "learned-is-chosen", &[]),
        (Bug::PromiseNotPersisted, "durable-before-send", &[]),
        (Bug::VoteNotPersisted, "durable-before-send", &[]),
        (Bug::VotePromisesNothing, "promise-monotone", &[]),
        (Bug::PromisedBallotReported, "durable-before-send", &[]),
    ];
    let lengths = all.map(|(bug, invariant, names)| {
        let found = violation(&except(duel(2, 3, &[bug]), names));
        assert_eq!(found.invariant, invariant, "{bug:?}: {}", found.evidence);
        found.schedule.len()
    });
    assert_eq!(lengths, [4, 8, 12, 10, 14, 2, 6, 6, 9]);
}

/// Two ballots may look exhaustive but do not reveal these bugs. They need a third one, as in the golden files with the
/// same names.
#[test]
fn two_ballots_are_not_enough_for_three_bugs() {
    let all = [
        (Bug::LowestVoteTaken, &[][..]),
        (Bug::VotePromisesNothing, &["promise-monotone"]),
        (Bug::PromisedBallotReported, &["durable-before-send"]),
    ];
    for (bug, names) in all {
        let report = explore(&except(votes_only(duel(2, 3, &[bug])), names));
        assert_eq!((report.violation, report.ended), (None, Ended::Exhausted), "{bug:?} shows with two ballots");
    }
}

/// n1 and n2 are proposers, and n3 and n4 are the acceptors that they need. Each proposer starts a ballot between the
/// two phases of the other.
fn duelling(ballots: usize) -> Vec<String> {
    let mut lines = vec!["request n1 c1#1 propose d1 10".to_owned(), "request n2 c2#1 propose d1 20".to_owned()];
    let mut say = |line: String| lines.push(line);
    for acceptor in ["n3", "n4"] {
        say(format!("deliver n1->{acceptor} Prepare#1"));
        say(format!("deliver {acceptor}->n1 Promise#1"));
    }
    for ballot in 0..ballots {
        let (this, other) = if ballot % 2 == 0 { ("n1", "n2") } else { ("n2", "n1") };
        let (mine, others) = (ballot / 2 + 1, ballot.div_ceil(2) + 1);
        for acceptor in ["n3", "n4"] {
            say(format!("deliver {other}->{acceptor} Prepare#{others}"));
            say(format!("deliver {this}->{acceptor} Accept#{mine}"));
        }
        // The rejected proposer starts its next ballot immediately.
        say(format!("deliver n3->{this} Nack#{mine}"));
        for acceptor in ["n3", "n4"] {
            say(format!("deliver {acceptor}->{other} Promise#{others}"));
        }
    }
    lines
}

fn times(summary: &Summary, fact: &str) -> u64 {
    summary.reached.iter().find(|(name, _)| *name == fact).map_or(0, |(_, times)| *times)
}

#[test]
fn a_duel_of_a_thousand_ballots_chooses_nothing() {
    let summary = play::<Paxos>(&script(5, &duelling(1000), &[]), apart(2, 3)).summary;
    assert_eq!(summary.ending, Ending::Completed);
    assert_eq!((times(&summary, "Began"), times(&summary, "Issued")), (1002, 1001));
    assert_eq!((times(&summary, "Accepted"), times(&summary, "Learned"), summary.clients.done), (0, 0, 0));
}

/// Without the last Prepare, the duel ends. So only the schedule prevented a decision.
#[test]
fn a_duel_ends_when_one_proposer_pauses() {
    let mut lines = duelling(1000);
    lines.extend(["n3", "n4"].map(|acceptor| format!("deliver n1->{acceptor} Accept#501")));
    lines.extend(["n3", "n4"].map(|acceptor| format!("deliver {acceptor}->n1 Accepted#1")));
    let summary = play::<Paxos>(&script(5, &lines, &[]), apart(2, 3)).summary;
    assert_eq!(summary.ending, Ending::Completed);
    assert_eq!((times(&summary, "Accepted"), times(&summary, "Learned"), summary.clients.done), (2, 1, 1));
}

/// With a backoff, a rejected proposer waits for its timer before the next ballot. So the same schedule cannot
/// continue.
#[test]
fn a_proposer_that_backs_off_does_not_preempt_at_once() {
    let config = Config { backoff: Config::default().backoff, ..apart(2, 3) };
    let summary = play::<Paxos>(&script(5, &duelling(2), &[]), config).summary;
    assert!(
        matches!(&summary.ending, Ending::Unplayable(line) if line.why.contains("Prepare#2")),
        "{:?}",
        summary.ending
    );
}
