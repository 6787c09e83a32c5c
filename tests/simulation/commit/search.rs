//! Searches every order of events for a transaction that involves two sites.

use crate::engine::{parse, play};
use splitbrain::node::{ClientId, NodeId, RequestId};
use splitbrain::protocols::three_phase_commit::ThreePhaseCommit;
use splitbrain::protocols::two_phase_commit::TwoPhaseCommit;
use splitbrain::spec::atomic_commit::AtomicCommit;
use splitbrain::spec::family::FamilySpec;
use splitbrain_commit::three_phase_commit::{self};
use splitbrain_commit::two_phase_commit::{self, Bug};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::scripted::Script;
use splitbrain_explore::{Ended, Explorable, Report, Search, Violation, explore};

/// Creates a search with a coordinator, two sites, and a client that sends one request.
fn search<N: Explorable<Family = AtomicCommit>>(config: N::Config, op: &str) -> Search<N> {
    let request = RequestId { client: ClientId::new(0), sequence: 1 };
    let op = AtomicCommit::parse_op(op).unwrap();
    Search { requests: vec![(NodeId::new(0), request, op)], ..Search::new(3, config) }
}

fn two_phase(bugs: &[Bug]) -> Search<TwoPhaseCommit> {
    let config = two_phase_commit::Config { bugs: bugs.iter().copied().collect(), ..Default::default() };
    search(config, "append k1 1; append k2 2")
}

fn whole(report: &Report) -> (usize, u32) {
    assert_eq!(report.violation, None);
    assert_eq!(report.ended, Ended::Exhausted);
    (report.distinct, report.depth)
}

/// Replays the violation with the engine, which must find the same one.
fn violation<N: Explorable<Config: Clone, Family = AtomicCommit>>(search: &Search<N>) -> Violation {
    let report = explore(search);
    assert_eq!(report.ended, Ended::Violation);
    let found = report.violation.expect("a search that ends with a violation reports it");
    let lines = found.schedule.iter().map(|line| parse::<AtomicCommit>(line, search.nodes).expect(line)).collect();
    let except = search.except.clone();
    let script = Script { nodes: search.nodes, immediate: true, lines, except, watched: Vec::new(), record: false };
    match play::<N>(&script, search.config.clone()).summary.ending {
        Ending::Violated(played) => assert_eq!(played.invariant, found.invariant),
        other => panic!("the schedule {:#?} ends with {other:?}", found.schedule),
    }
    found
}

/// The search includes lost, repeated and reordered messages, and timers that fire at any time.
#[test]
fn two_phase_commit_is_safe_in_every_interleaving() {
    assert_eq!(whole(&explore(&two_phase(&[]))), (258, 16));
}

/// Also includes a crash of any node at any time.
#[test]
fn two_phase_commit_survives_a_crash_at_any_time() {
    let search = Search { crashes: 1, limit: |_, disk: &two_phase_commit::Disk| disk.epoch() <= 2, ..two_phase(&[]) };
    assert_eq!(whole(&explore(&search)), (2_422, 18));
}

/// Two transactions use the same two keys, so they conflict. One of them must wait or abort.
#[test]
fn two_transactions_in_each_others_way_are_safe_in_every_interleaving() {
    let mut search = two_phase(&[]);
    let request = RequestId { client: ClientId::new(1), sequence: 1 };
    search.requests.push((NodeId::new(0), request, AtomicCommit::parse_op("read k1; append k2 3").unwrap()));
    let report = explore(&search);
    assert_eq!(whole(&report), (179_707, 31));
    let idle: Vec<&str> = report.checked.iter().filter(|(_, times)| *times == 0).map(|(name, _)| *name).collect();
    let of_others = ["vote-durable", "ballot-fence", "votes-safe", "decision-chosen", "group-logs"];
    let idle: Vec<&str> = idle.into_iter().filter(|name| !of_others.contains(name)).collect();
    assert_eq!(idle, ["no-commit-while-uncertain", "bank-total", "one-cycle"], "never asked");
}

/// Finds the shortest schedule for each bug.
#[test]
fn mistakes_of_two_phase_commit_have_short_stories() {
    // Ignore this check, because it finds the abort without a cause even earlier.
    let except = vec!["abort-non-triviality".to_owned()];
    let found = violation(&Search { except, ..two_phase(&[Bug::AbortsInDoubt]) });
    assert_eq!(found.invariant, "agreement");
    println!("{:#?}", found.schedule);
    let found = violation(&two_phase(&[Bug::ForgetsAfterOneAck]));
    assert_eq!(found.invariant, "forget-safe");
    println!("{:#?}", found.schedule);
}

/// In this search timers can fire at any time, as if messages could take forever. Three-phase commit is not designed
/// for that.
#[test]
fn without_a_bound_on_delays_three_phase_commit_decides_both_ways() {
    let config = three_phase_commit::Config::default();
    let mut search = search::<ThreePhaseCommit>(config, "append k1 1; append k2 2");
    assert_eq!(violation(&search).invariant, "no-commit-while-uncertain");
    search.except = vec!["no-commit-while-uncertain".to_owned()];
    let found = violation(&search);
    assert_eq!(found.invariant, "agreement");
    println!("{:#?}", found.schedule);
}
