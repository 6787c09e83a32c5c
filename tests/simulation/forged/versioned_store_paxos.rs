//! Forged runs of the lightweight transactions in stores with versions.

use super::case::{Case, in_turn, judged, rejects};
use super::forger::{Act, done, line, request, stage, step, violated};
use super::versioned_store::{K1, VersionAct, VersionCase, VersionMove, with};
use serde_json::json;
use splitbrain::node::Outcome;
use splitbrain::spec::store::Element;
use splitbrain::spec::versioned_store::{VersionFact, VersionedStore};
use splitbrain_families::store::sessions::{Reply, parse_op};
use splitbrain_stores::families::versioned_store::Ballot;
use std::collections::BTreeSet;

/// Plays all cases, and returns the checks that they violate.
pub fn covered() -> BTreeSet<&'static str> {
    let reading = |reply| {
        let op = |text| parse_op(text).unwrap();
        in_turn::<VersionedStore>([(1, op("put k1 5"), Reply::written()), (2, op("get k1"), reply)])
    };

    let mut covered = judged(cases);
    covered.insert(rejects::<VersionedStore>("linearizable", &reading(Reply::read([])), &reading(five())));
    covered
}

fn five() -> Reply {
    Reply::read([Element(5)])
}

/// c1 writes in round 1, and c2 reads in round 2.
fn ballot(client: u32) -> Ballot {
    Ballot { round: client.into(), request: request(client, 1) }
}

fn promises(client: u32) -> VersionAct {
    Act::Write(VersionFact::Promised { key: K1, ballot: ballot(client) })
}

fn proposes(client: u32, base: Option<u32>) -> VersionAct {
    Act::Tell(VersionFact::Proposed { key: K1, ballot: ballot(client), base: base.map(ballot) })
}

fn votes(client: u32, value: u64) -> VersionAct {
    Act::Write(VersionFact::Voted { key: K1, ballot: ballot(client), value: vec![Element(value)] })
}

/// Both requests have arrived at n1.
fn asked(moves: impl IntoIterator<Item = VersionMove>) -> Vec<VersionMove> {
    let first = [line("request n1 c1#1 put k1 5"), line("request n1 c2#1 get k1")];
    with(json!({ "versioning": "paxos" }), first.into_iter().chain(moves))
}

/// n1 has proposed the write, and only n1 has accepted it.
fn proposed(moves: impl IntoIterator<Item = VersionMove>) -> Vec<VersionMove> {
    let first = [step(2, [promises(1)]), step(1, [promises(1), proposes(1, None), votes(1, 5)])];
    asked(first.into_iter().chain(moves))
}

/// The read finds that write, and both replicas accept the read's proposal.
fn read_returns(reply: Reply) -> Vec<VersionMove> {
    proposed([
        step(2, [promises(2)]),
        step(1, [promises(2), proposes(2, Some(1)), votes(2, 5)]),
        step(2, [votes(2, 5)]),
        step(1, [done(request(2, 1), reply)]),
    ])
}

fn cases() -> Vec<VersionCase> {
    let ignores_vote = [step(2, [promises(2)]), step(1, [promises(2), proposes(2, None)])];
    let answers = |client, outcome| proposed([step(1, [Act::Answer(request(client, 1), outcome)])]);
    let prepares = |client| Act::Tell(VersionFact::Prepared { ballot: ballot(client) });
    let rejected = Act::Tell(VersionFact::Rejected { promised: ballot(2) });
    vec![
        Case::new("ballots-increase", &["b1.c1#1", "round 1"], asked([step(1, [prepares(1), prepares(1)])])),
        Case::new("ballots-increase", &["b1.c1#1", "round 2"], asked([step(1, [rejected, prepares(1)])])),
        Case::new("promises-kept", &["n2 promised b1.c1#1"], asked([step(2, [promises(2), promises(1)])])),
        Case::new("promises-kept", &["n2 accepted b1.c1#1"], proposed([step(2, [promises(2), votes(1, 5)])])),
        Case::new("one-preference-list", &["n3 promised"], asked([step(3, [promises(1)])])),
        Case::new("safe-proposals", &["had promised"], asked([step(1, [promises(1), proposes(1, None)])])),
        Case::new("safe-proposals", &["builds on the empty state"], proposed(ignores_vote)),
        Case::new("safe-proposals", &["n2 accepted [6]", "expected [5]"], proposed([step(2, [votes(1, 6)])])),
        Case::new("answer-is-chosen", &["had accepted b1.c1#1"], answers(1, Outcome::Done(Reply::written()))),
        Case::new("answer-is-chosen", &["may still be chosen"], answers(1, Outcome::Refused("no"))),
        Case::new("answer-is-chosen", &["proposed nothing"], answers(2, Outcome::Done(five()))),
        Case::new("answer-is-chosen", &["the result of b2.c2#1"], read_returns(Reply::read([]))),
    ]
}

#[test]
fn a_read_that_completes_an_open_proposal_passes() {
    assert_eq!(violated(&stage(3, true, read_returns(five()), &[])), None);
}
