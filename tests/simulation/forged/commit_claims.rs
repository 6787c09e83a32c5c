//! Forged runs in which the nodes of atomic commitment make false claims: about requests, votes and logs.

use super::atomic_commit::{begins, list, op, prepares, requested, story, told, txn};
use super::case::Case;
use super::forger::{Act, Move, line, request, stage, step, violated};
use serde_json::json;
use splitbrain::spec::atomic_commit::{AtomicCommit, CommitFact, Decision, IMPOSSIBLE, Part, Reply, Site};
use splitbrain::spec::replicated_log::{LogFact, Term};

type CommitMove = Move<AtomicCommit>;

const S1: Site = Site(0);

fn refuses_as_impossible(number: u32) -> CommitMove {
    let vote = CommitFact::VotedNo { site: S1, txn: txn(number), why: IMPOSSIBLE };
    let abort = CommitFact::Finished { site: S1, txn: txn(number), decision: Decision::Abort };
    step(2, [Act::Write(vote), Act::Write(abort)])
}

fn elected(node: u32, part: Part) -> CommitMove {
    step(node, [Act::Tell(CommitFact::Logged { part, fact: LogFact::Elected { term: Term(1) } })])
}

fn retries_conflicts() -> CommitMove {
    Move::Configured(json!({ "retries_conflicts": true }))
}

pub fn cases() -> Vec<Case<AtomicCommit>> {
    let other_replica =
        CommitFact::Prepared { site: S1, txn: txn(1), steps: op("read k1").steps, reads: vec![list(&[7])] };
    vec![
        Case::new(
            "abort-non-triviality",
            &["s1 refuses t1.1 as impossible, but it can execute [add a1 -100]"],
            story([vec![begins(1, request(1, 1), "add a1 -100"), refuses_as_impossible(1)]]),
        ),
        Case::new(
            "faithful-reply",
            &["n1 answered c1#1 with `aborted`, but no site has found its part impossible"],
            story([vec![
                retries_conflicts(),
                begins(1, request(1, 1), "read k1"),
                told(request(1, 1), Reply::Aborted),
            ]]),
        ),
        Case::new(
            "reads-current",
            &["the replicas of s1 have read both [[]] and [[7]] for t1.1"],
            story([vec![
                step(1, [Act::Tell(CommitFact::Configured { part: Part::Site(S1), sites: 2 })]),
                begins(1, request(1, 1), "read k1"),
                prepares(1, 1, "read k1", &[list(&[])]),
                step(1, [Act::Tell(other_replica)]),
            ]]),
        ),
        Case::new(
            "group-logs",
            &["the log of s1 violates election-safety", "n1", "n3"],
            story([vec![elected(1, Part::Site(S1)), elected(2, Part::CoordinatorGroup), elected(3, Part::Site(S1))]]),
        ),
    ]
}

/// The cases whose mistake is that no client has made such a request.
pub fn unrequested() -> Vec<Case<AtomicCommit>> {
    vec![
        Case::new(
            "as-requested",
            &["t1.1 begins for c1#1, but no client has made this request"],
            story([vec![begins(1, request(1, 1), "read k1")]]),
        ),
        Case::new(
            "as-requested",
            &["t1.1 consists of `read k1`, but c1#1 has asked for `read k1; append k2 5`"],
            story([vec![line("request n1 c1#1 read k1; append k2 5"), begins(1, request(1, 1), "read k1")]]),
        ),
    ]
}

#[test]
fn an_impossible_request_may_abort_for_good() {
    let moves = story([vec![
        retries_conflicts(),
        begins(1, request(1, 1), "add a1 -101"),
        refuses_as_impossible(1),
        told(request(1, 1), Reply::Aborted),
    ]]);
    assert_eq!(violated(&stage(3, true, requested(moves), &[])), None);
}
