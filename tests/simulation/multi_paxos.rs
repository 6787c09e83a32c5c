//! Tests Multi-Paxos with exhaustive search: three correct nodes, and the shortest schedules for planted bugs.
//!
//! Some bugs need more than a few seconds of search, so their schedules in `golden/multi-paxos/` are written by hand.
//! `first-report-taken` and `stale-acceptances-counted` need three terms and a request, which means millions of states.
//! `change-at-once` and `new-members-not-asked` need complete changes of members. Two slots with one leader have
//! 4,061,228 states. All of them are safe, but they are too many for a test.

use crate::engine::{parse, play};
use splitbrain::node::{ClientId, NodeId, Protocol, RequestId};
use splitbrain::parts::membership::Membership;
use splitbrain::protocols::multi_paxos::MultiPaxos;
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::Scenario;
use splitbrain::spec::replicated_log::ReplicatedLog;
use splitbrain::spec::store::{Element, Key, Op};
use splitbrain_consensus::multi_paxos::{Bug, Config, Disk, Reads};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::scripted::Script;
use splitbrain_explore::{Ended, Report, Search, Violation, explore};
use splitbrain_scenario::RunOptions;

const K: Key = Key(0);

/// Creates a request to a node. Each client sends only one.
fn ask(node: u32, client: u32, op: Op) -> (NodeId, RequestId, Op) {
    (NodeId::new(node - 1), RequestId { client: ClientId::new(client - 1), sequence: 1 }, op)
}

/// Creates a put with a unique value.
fn put(node: u32, client: u32) -> (NodeId, RequestId, Op) {
    ask(node, client, Op::Put(K, Element(u64::from(client))))
}

fn with(bugs: &[Bug]) -> Config {
    Config { bugs: bugs.iter().copied().collect(), ..Config::default() }
}

fn search(config: Config, requests: Vec<(NodeId, RequestId, Op)>) -> Search<MultiPaxos> {
    Search { requests, limit: |_, disk| within(disk, 2, 1), ..Search::new(3, config) }
}

/// Returns whether a node is within these numbers of terms and slots. n1 owns t1, n2 owns t2, and n3 owns t3.
fn within(disk: &Disk, terms: u64, slots: u64) -> bool {
    disk.promised.0 <= terms && disk.last_index().0 <= slots
}

fn whole(report: &Report) -> (usize, u32) {
    assert_eq!(report.violation, None);
    assert_eq!(report.ended, Ended::Exhausted);
    (report.distinct, report.depth)
}

/// Replays the violation with the engine, which must find the same one.
fn violation(search: &Search<MultiPaxos>) -> Violation {
    let report = explore(search);
    assert_eq!(report.ended, Ended::Violation, "{} worlds", report.distinct);
    let found = report.violation.expect("a search that ends with a violation reports it");
    let lines = found.schedule.iter().map(|line| parse::<ReplicatedLog>(line, search.nodes).expect(line));
    let script = Script {
        nodes: search.nodes,
        immediate: true,
        lines: lines.collect(),
        except: search.except.clone(),
        watched: Vec::new(),
        record: false,
    };
    match play::<MultiPaxos>(&script, search.config.clone()).summary.ending {
        Ending::Violated(played) => assert_eq!(played.invariant, found.invariant),
        other => panic!("the schedule {:#?} ends with {other:?}", found.schedule),
    }
    found
}

/// Without requests but with one crash, this covers every way in which two candidates can interact, including lost,
/// repeated and reordered messages.
#[test]
fn two_candidates_are_safe_in_every_interleaving() {
    let report = explore(&Search { crashes: 1, ..search(with(&[]), vec![]) });
    assert_eq!(whole(&report), (10_564, 17));
}

/// The second of two leaders has a value to propose for the only slot.
#[test]
fn two_leaders_of_one_slot_survive_a_crash() {
    let report = explore(&Search { crashes: 1, ..search(with(&[]), vec![put(2, 2)]) });
    assert_eq!(whole(&report), (515_913, 26));
}

/// Finds the shortest schedules for bugs that need only two terms and one slot.
#[test]
fn bugs_of_two_terms_are_found_by_a_shortest_path() {
    let snapshots = |bug| Config { snapshot_every: Some(1), ..with(&[bug]) };
    let quorum = |bug| Config { reads: Reads::Quorum, ..with(&[bug]) };
    let writes = || vec![put(1, 1), put(2, 2)];
    let all = [
        ("leader-completeness", search(with(&[Bug::NothingProposedAgain]), writes())),
        ("leader-completeness", search(snapshots(Bug::CompactedTakenForEmpty), writes())),
        ("replies-match-model", search(quorum(Bug::ReadsLocally), vec![ask(1, 1, Op::Get(K)), put(2, 2)])),
        ("log-matching", Search { crashes: 1, ..search(with(&[Bug::TermUsedAgain]), vec![put(1, 1), put(1, 2)]) }),
    ];
    let lengths = all.map(|(invariant, search)| {
        let found = violation(&search);
        assert_eq!(found.invariant, invariant, "{}", found.evidence);
        found.schedule.len()
    });
    assert_eq!(lengths, [9, 10, 10, 7]);
}

/// Slot 2 overtakes slot 1, and the next leader learns only of slot 2.
#[test]
fn a_skipped_gap_takes_two_slots() {
    let within = |_: &MultiPaxos, disk: &Disk| within(disk, 2, 2);
    let search = Search { limit: within, ..search(with(&[Bug::GapsSkipped]), vec![put(1, 1), put(1, 2)]) };
    let found = violation(&search);
    assert_eq!((found.invariant.as_str(), found.schedule.len()), ("commit-within-log", 9));
}

/// At first n1 and n2 decide. Then n3 tries to change the configuration so that it decides alone.
fn changing(bugs: &[Bug], alpha: u32) -> Config {
    let (voters, sets) = (vec![NodeId::new(0), NodeId::new(1)], vec![vec![NodeId::new(2)]]);
    let membership = Some(Membership { every: Config::default().election_timeout, sets, single: false });
    Config { voters: Some(voters), membership, alpha: Some(alpha), ..with(bugs) }
}

/// After its election, the leader receives two requests.
#[test]
fn a_leader_that_ignores_the_window_is_found_at_once() {
    let within = |_: &MultiPaxos, disk: &Disk| within(disk, 1, 4);
    let requests = vec![put(1, 1), put(1, 2)];
    let found = violation(&Search { limit: within, ..search(changing(&[Bug::WindowIgnored], 1), requests) });
    assert_eq!((found.invariant.as_str(), found.schedule.len()), ("settled-configuration", 5));
}

#[test]
fn what_makes_no_sense_is_refused() {
    let refused = |config: Config| MultiPaxos::check_config(&config, 3).expect_err("it makes no sense");
    assert_eq!(refused(Config { alpha: Some(0), ..Config::default() }).0, "alpha");
    assert_eq!(refused(Config { reads: Reads::Quorum, ..changing(&[], 2) }).0, "reads");
    let alone = Config { voters: Some(vec![NodeId::new(0)]), ..Config::default() };
    assert_eq!(refused(Config { reads: Reads::Lease, ..alone }).0, "reads");
    let (key, why) = refused(Config { voters: Some(vec![NodeId::new(3)]), ..Config::default() });
    assert_eq!((key, why.as_str()), ("voters", "unknown node n4, expected n1 to n3"));
    assert_eq!(MultiPaxos::check_config(&changing(&[], 2), 3), Ok(()));
}

/// If n2 learned these slots, its next heartbeat would make n3 commit the proposals of n2.
#[test]
fn a_leader_does_not_learn_what_its_successor_has_chosen() {
    let scenario = Scenario::parse(include_str!("late_decision.json"), "late-decision", &[]).unwrap();
    let finished = find(&built_in(), &scenario).unwrap().load(scenario).unwrap().run(0, RunOptions::default());
    assert!(finished.shows_no_violation(), "{:?}", finished.verdict.reasons);
    assert!(finished.summary.reached.contains(&("Decided", 0)), "{:?}", finished.summary.reached);
}
