//! Forged and valid runs for atomic commitment.

use super::case::{Case, in_turn, judged, names, rejects};
use super::forger::{Act, Move, done, line, request, stage, step, violated};
use super::{commit_claims, votes};
use splitbrain::node::{Family, RequestId};
use splitbrain::spec::atomic_commit::{
    AtomicCommit, CommitFact, Decision, Element, Op, Part, Reply, Site, Step, Txn, Value,
};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::history::History;
use std::collections::BTreeSet;

type CommitMove = Move<AtomicCommit>;

/// The number of sites. n1 is the coordinator, and n2 and n3 are the sites.
const SITES: u32 = 2;

pub(super) fn txn(number: u32) -> Txn {
    Txn { epoch: 1, number }
}

pub(super) fn op(text: &str) -> Op {
    AtomicCommit::parse_op(text).unwrap()
}

fn steps(text: &str) -> Vec<Step> {
    op(text).steps
}

pub(super) fn list(elements: &[u64]) -> Value {
    Value::List(elements.iter().copied().map(Element).collect())
}

pub(super) fn configured() -> Vec<CommitMove> {
    let is = |node, part| step(node, [Act::Tell(CommitFact::Configured { part, sites: SITES })]);
    vec![is(1, Part::Coordinator), is(2, Part::Site(Site(0))), is(3, Part::Site(Site(1)))]
}

pub(super) fn begins(number: u32, request: RequestId, text: &str) -> CommitMove {
    step(1, [Act::Tell(CommitFact::Began { txn: txn(number), request, op: op(text) })])
}

pub(super) fn prepares(site: u32, number: u32, text: &str, reads: &[Value]) -> CommitMove {
    let fact =
        CommitFact::Prepared { site: Site(site - 1), txn: txn(number), steps: steps(text), reads: reads.to_vec() };
    step(site + 1, [Act::Write(fact)])
}

fn times_out(number: u32) -> CommitMove {
    step(1, [Act::Tell(CommitFact::TimedOut { txn: txn(number) })])
}

pub(super) fn decides(number: u32, decision: Decision) -> CommitMove {
    step(1, [Act::Write(CommitFact::Decided { txn: txn(number), decision })])
}

pub(super) fn finishes(site: u32, number: u32, decision: Decision) -> CommitMove {
    step(site + 1, [Act::Write(CommitFact::Finished { site: Site(site - 1), txn: txn(number), decision })])
}

fn precommits(site: u32, number: u32) -> CommitMove {
    step(site + 1, [Act::Write(CommitFact::Precommitted { site: Site(site - 1), txn: txn(number) })])
}

fn forgets(number: u32) -> CommitMove {
    step(1, [Act::Write(CommitFact::Forgotten { txn: txn(number) })])
}

pub(super) fn told(request: RequestId, reply: Reply) -> CommitMove {
    step(1, [done(request, reply)])
}

fn committed(values: &[Value]) -> Reply {
    Reply::Committed(values.to_vec())
}

/// t1.1 appends 1 to k1 at s1 and reads k2 at s2. Both sites have prepared.
fn prepared() -> Vec<CommitMove> {
    let begun = [begins(1, request(1, 1), "append k1 1; read k2")];
    let both = [prepares(1, 1, "append k1 1", &[]), prepares(2, 1, "read k2", &[list(&[])])];
    configured().into_iter().chain(begun).chain(both).collect()
}

/// A transaction that involves a single site.
fn alone(number: u32, request: RequestId, site: u32, text: &str, reads: &[Value]) -> Vec<CommitMove> {
    vec![
        begins(number, request, text),
        prepares(site, number, text, reads),
        decides(number, Decision::Commit),
        finishes(site, number, Decision::Commit),
    ]
}

pub(super) fn story(parts: impl IntoIterator<Item = Vec<CommitMove>>) -> Vec<CommitMove> {
    configured().into_iter().chain(parts.into_iter().flatten()).collect()
}

pub(super) fn after_prepared(moves: impl IntoIterator<Item = CommitMove>) -> Vec<CommitMove> {
    prepared().into_iter().chain(moves).collect()
}

/// Plays the forged runs and histories, and returns the checks that they violate.
pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = judged(|| {
        let own = [decisions(), third_phase(), isolation(), forgetting(), clients(), workloads()];
        let all = own.into_iter().flatten().chain(votes::cases()).chain(commit_claims::cases());
        let cases = all.map(|case| Case { moves: requested(case.moves), ..case });
        cases.chain(commit_claims::unrequested()).collect()
    });
    let history = appended_then_read::<AtomicCommit>;
    covered.insert(rejects::<AtomicCommit>("strict-serializable", &history(&[]), &history(&[1])));
    covered
}

/// Creates a history in which one client appends 1 to k1, and then another one reads these elements.
pub(super) fn appended_then_read<F: Family<Op = Op, Reply = Reply>>(found: &[u64]) -> History<F> {
    in_turn::<F>([
        (1, op("append k1 1"), committed(&[])),
        (2, op("read k1"), committed(&[list(found)])),
        (2, op("read k1"), committed(&[list(&[1])])),
    ])
}

/// Lets a client make the request of each transaction before it begins.
pub(super) fn requested(moves: Vec<CommitMove>) -> Vec<CommitMove> {
    let mut all = Vec::new();
    let mut made = BTreeSet::new();
    for one in moves {
        if let Move::Step(node, acts) = &one
            && let [Act::Tell(CommitFact::Began { request, op, .. })] = acts.as_slice()
            && made.insert(*request)
        {
            all.push(line(format!("request n{node} {request} {op}").leak()));
        }
        all.push(one);
    }
    all
}

#[test]
fn every_invariant_of_atomic_commit_is_violated_by_its_own_forgery() {
    assert!(covered().is_superset(&names(AtomicCommit::INVARIANTS)));
}

fn decisions() -> Vec<Case<AtomicCommit>> {
    use Decision::{Abort, Commit};
    vec![
        Case::new(
            "agreement",
            &["s1", "t1.1", "abort", "the coordinator had decided to commit it"],
            after_prepared([times_out(1), decides(1, Commit), finishes(1, 1, Abort)]),
        ),
        Case::new(
            "agreement",
            &["s2", "t1.1", "commit", "s1 has executed the decision to abort it"],
            after_prepared([times_out(1), finishes(1, 1, Abort), finishes(2, 1, Commit)]),
        ),
        Case::new(
            "agreement",
            &["the coordinator decided to commit", "s1"],
            after_prepared([times_out(1), finishes(1, 1, Abort), decides(1, Commit)]),
        ),
        Case::new(
            "irrevocability",
            &["s1", "abort", "after it had executed the decision to commit it"],
            after_prepared([
                times_out(1),
                finishes(1, 1, Commit),
                line("crash n2"),
                line("restart n2"),
                finishes(1, 1, Abort),
            ]),
        ),
        Case::new(
            "irrevocability",
            &["the coordinator decided to abort t1.1, after it had decided to commit it"],
            after_prepared([times_out(1), decides(1, Commit), decides(1, Abort)]),
        ),
        Case::new(
            "commit-validity",
            &["t1.1", "s2 has not prepared"],
            story([vec![
                begins(1, request(1, 1), "append k1 1; read k2"),
                prepares(1, 1, "append k1 1", &[]),
                decides(1, Commit),
            ]]),
        ),
        Case::new(
            "commit-validity",
            &["t1.1", "s1 has prepared [append k3 1] instead of its part"],
            story([vec![
                begins(1, request(1, 1), "append k1 1"),
                prepares(1, 1, "append k3 1", &[]),
                finishes(1, 1, Commit),
            ]]),
        ),
        Case::new("abort-non-triviality", &["t1.1 aborts"], after_prepared([decides(1, Abort)])),
        // A crash before the start of the transaction is not a valid reason to abort.
        Case::new(
            "abort-non-triviality",
            &["t1.2 aborts"],
            story([vec![
                line("crash n2"),
                line("restart n2"),
                begins(2, request(1, 1), "read k1"),
                finishes(1, 2, Abort),
            ]]),
        ),
    ]
}

fn third_phase() -> Vec<Case<AtomicCommit>> {
    vec![Case::new(
        "no-commit-while-uncertain",
        &["t1.1 commits, but s2 is up"],
        after_prepared([precommits(1, 1), decides(1, Decision::Commit)]),
    )]
}

fn isolation() -> Vec<Case<AtomicCommit>> {
    vec![
        Case::new(
            "in-doubt-holds-locks",
            &["s1 prepared t1.2, but k1 is locked by t1.1"],
            after_prepared([
                line("crash n2"),
                line("restart n2"),
                begins(2, request(2, 1), "read k1"),
                prepares(1, 2, "read k1", &[list(&[])]),
            ]),
        ),
        Case::new(
            "in-doubt-holds-locks",
            &["s2 prepared t1.2, but k2 is locked"],
            after_prepared([begins(2, request(2, 1), "append k2 5"), prepares(2, 2, "append k2 5", &[])]),
        ),
        Case::new(
            "reads-current",
            &["s1 prepared t1.2 and read [[]] instead of [[1]]"],
            story([
                alone(1, request(1, 1), 1, "append k1 1", &[]),
                vec![begins(2, request(2, 1), "read k1"), prepares(1, 2, "read k1", &[list(&[])])],
            ]),
        ),
        Case::new(
            "reads-current",
            &["`add a1 -101` is impossible, because the value is 100"],
            story([vec![begins(1, request(1, 1), "add a1 -101"), prepares(1, 1, "add a1 -101", &[])]]),
        ),
    ]
}

fn forgetting() -> Vec<Case<AtomicCommit>> {
    vec![Case::new(
        "forget-safe",
        &["the coordinator forgets t1.1, but s2", "s2"],
        after_prepared([decides(1, Decision::Commit), finishes(1, 1, Decision::Commit), forgets(1)]),
    )]
}

fn clients() -> Vec<Case<AtomicCommit>> {
    let first = || alone(1, request(1, 1), 1, "append k1 1", &[]);
    vec![
        Case::new(
            "exactly-once",
            &["both t1.1 and t1.2 commit for c1#1"],
            story([first(), alone(2, request(1, 1), 1, "append k1 1", &[])]),
        ),
        Case::new(
            "exactly-once",
            &["t1.1 commits for c1#1, but the client was told"],
            story([vec![told(request(1, 1), Reply::Aborted)], first()]),
        ),
        Case::new(
            "faithful-reply",
            &["n1 answered c1#1 with `committed`, but"],
            story([vec![told(request(1, 1), committed(&[]))]]),
        ),
        Case::new(
            "faithful-reply",
            &["c1#1", "aborted", "t1.1 has committed"],
            story([first(), vec![told(request(1, 1), Reply::Aborted)]]),
        ),
        Case::new(
            "faithful-reply",
            &["the reads [[5]], but t1.1 has read [[]]"],
            story([
                alone(1, request(1, 1), 1, "read k1", &[list(&[])]),
                vec![told(request(1, 1), committed(&[list(&[5])]))],
            ]),
        ),
    ]
}

fn workloads() -> Vec<Case<AtomicCommit>> {
    let numbers = |numbers: &[i64]| numbers.iter().copied().map(Value::Number).collect::<Vec<_>>();
    let half_a_transfer = story([vec![
        begins(1, request(1, 1), "add a1 -5; add a2 5"),
        begins(2, request(2, 1), "read a1; read a2"),
        prepares(1, 2, "read a1", &numbers(&[95])),
        prepares(2, 2, "read a2", &numbers(&[100])),
        decides(2, Decision::Commit),
        told(request(2, 1), committed(&numbers(&[95, 100]))),
    ]]);
    let half_a_swap = story([vec![
        begins(1, request(1, 1), "relink r1/3 2 3; relink r2/3 3 1; relink r3/3 1 2"),
        begins(2, request(2, 1), "read r1/3; read r2/3; read r3/3"),
        prepares(1, 2, "read r1/3; read r3/3", &numbers(&[3, 2])),
        prepares(2, 2, "read r2/3", &numbers(&[3])),
        decides(2, Decision::Commit),
        told(request(2, 1), committed(&numbers(&[3, 3, 2]))),
    ]]);

    let cases = [
        Case::new("bank-total", &["the balances of all 2 accounts add up to 195 instead of 200"], half_a_transfer),
        Case::new("one-cycle", &["do not form a single circle", "[3, 3, 2]"], half_a_swap),
    ];
    cases.map(|case| Case { except: &["reads-current"], ..case }).into()
}

/// Facts may be repeated, late, or come from another node of the same site. None of that is a violation.
#[test]
fn a_story_with_crashes_and_repetitions_accuses_nobody() {
    use Decision::{Abort, Commit};
    let again = |site: u32, node: u32, number, text: &str| {
        let fact = CommitFact::Prepared { site: Site(site - 1), txn: txn(number), steps: steps(text), reads: vec![] };
        step(node, [Act::<AtomicCommit>::Write(fact)])
    };
    let moves = after_prepared([
        line("crash n1"),
        line("restart n1"),
        decides(1, Commit),
        decides(1, Commit),
        told(request(1, 1), committed(&[list(&[])])),
        finishes(2, 1, Commit),
        finishes(1, 1, Commit),
        finishes(1, 1, Commit),
        again(1, 3, 1, "append k1 1"),
        forgets(1),
        forgets(1),
        // The transaction starts after one crash. After another crash, its abort is presumed.
        begins(2, request(2, 1), "append k1 2; append k2 2"),
        prepares(1, 2, "append k1 2", &[]),
        line("crash n1"),
        finishes(1, 2, Abort),
        again(1, 2, 2, "append k1 2"),
        line("restart n1"),
        begins(3, request(3, 1), "read k1; read k2"),
        prepares(1, 3, "read k1", &[list(&[1])]),
        prepares(2, 3, "read k2", &[list(&[])]),
        precommits(1, 3),
        line("crash n3"),
        // A crashed node does not have to know the decision.
        decides(3, Commit),
        told(request(3, 1), committed(&[list(&[1]), list(&[])])),
    ]);
    let summary = stage(3, true, requested(moves), &[]);
    assert_eq!(violated(&summary), None);
    assert!(summary.checked.iter().filter(|(_, times)| *times > 0).count() >= 9, "{:?}", summary.checked);
}
