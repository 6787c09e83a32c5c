//! Forged and valid runs for the decisions of lock clients and servers: tokens, leases, sessions and failover.

use super::case::{Case, judged};
use super::forger::{Act, Move, line, stage, step, violated};
use super::mutual_exclusion::{
    LOCK, LockAct, acquires, enters, expires, grants, leaves_queue, owner, queued, releases,
};
use serde_json::{Value, json};
use splitbrain::node::Nanos;
use splitbrain::spec::mutual_exclusion::{Fence, LockFact, MutualExclusion};
use splitbrain::spec::replicated_log::{LogFact, Term};
use splitbrain_locks::families::mutual_exclusion::{Lessee, Session};
use std::collections::BTreeSet;

type LockMove = Move<MutualExclusion>;
type LockCase = Case<MutualExclusion>;

pub fn covered() -> BTreeSet<&'static str> {
    [tokens, releases_and_leases, sessions, endings, replicas, failover].into_iter().flat_map(judged).collect()
}

/// Configures leases of 900 ms with a renewal every 300 ms, and these changes.
fn terms(replicated: bool, changes: Value) -> LockMove {
    let mut terms = json!({
        "servers": 2, "independent": false, "fencing": true,
        "length": "900ms", "margin": "0s", "renewal": "300ms", "lock_delay": "0s",
    });
    terms.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    Move::Configured(json!({ "replicated": replicated, "lease_terms": terms }))
}

fn redis() -> LockMove {
    terms(false, json!({ "servers": 1 }))
}

fn redlock() -> LockMove {
    terms(false, json!({ "independent": true }))
}

fn service() -> LockMove {
    terms(true, json!({ "lock_delay": "200ms" }))
}

fn at(millis: u64) -> LockMove {
    Move::At(Nanos::from_millis(millis))
}

fn session() -> Session {
    Session { node: owner(1).node, life: 1, number: 1 }
}

fn attempt() -> Lessee {
    Lessee::Attempt(owner(1))
}

fn begins(by: u32) -> LockAct {
    Act::Tell(LockFact::Began { lock: LOCK, owner: owner(by) })
}

fn accesses(by: u32) -> LockAct {
    Act::Tell(LockFact::Accessed { lock: LOCK, owner: owner(by), writes: true })
}

fn leaves(by: u32) -> LockAct {
    Act::Tell(LockFact::Left { lock: LOCK, owner: owner(by) })
}

fn renewing(lessee: Lessee) -> LockAct {
    Act::Tell(LockFact::Renewing { lessee, number: 1 })
}

fn renews(lessee: Lessee) -> LockAct {
    Act::Tell(LockFact::Renewed { lessee, number: 1 })
}

fn trusts(lessee: Lessee, millis: u64) -> LockAct {
    Act::Tell(LockFact::Trusted { lessee, length: Nanos::from_millis(millis) })
}

fn elected(term: u64) -> LockAct {
    Act::Tell(LockFact::Logged { fact: LogFact::Elected { term: Term(term) } })
}

fn opens() -> LockAct {
    Act::Tell(LockFact::SessionOpened { session: session() })
}

fn ends() -> LockAct {
    Act::Tell(LockFact::SessionEnded { session: session() })
}

/// The first attempt gets the lock from a single server at the time 0. Then `more` follows.
fn holding(more: impl IntoIterator<Item = LockMove>) -> Vec<LockMove> {
    let start = [redis(), step(3, [begins(1)]), step(1, [grants(1, 1)]), step(3, [acquires(1)])];
    start.into_iter().chain(more).collect()
}

/// The first attempt has a session that n1 has renewed at the time 0. Then `more` follows.
fn in_session(more: impl IntoIterator<Item = LockMove>) -> Vec<LockMove> {
    let lessee = Lessee::Session(session());
    let attached = Act::Tell(LockFact::Attached { owner: owner(1), session: session() });
    let start =
        [service(), step(3, [begins(1), attached, renewing(lessee)]), step(1, [elected(1), opens(), renews(lessee)])];
    start.into_iter().chain(more).collect()
}

/// The same attempt also has the lock.
fn holding_in_session(more: impl IntoIterator<Item = LockMove>) -> Vec<LockMove> {
    in_session([step(1, [queued(1), grants(1, 1)]), step(3, [acquires(1)])].into_iter().chain(more))
}

fn tokens() -> Vec<LockCase> {
    let fenced = Act::Tell(LockFact::Fenced { lock: LOCK, owner: owner(2), fence: Fence(2) });
    let forged_token = Act::Write(LockFact::Entered { lock: LOCK, owner: owner(1), fence: Fence(7) });
    let asked = |by| [redlock(), step(3, [begins(by)])];
    vec![
        Case::new("tokens-enforced", &["admitted o3.1.1", "f2"], vec![redis(), step(2, [enters(2), enters(1)])]),
        Case::new("tokens-enforced", &["rejected the token f2"], vec![redis(), step(2, [enters(1), fenced])]),
        Case::new("token-granted", &["entered l1 with the token f7"], holding([step(2, [forged_token])])),
        Case::new(
            "token-granted",
            &["token f2", "[f1 at n1]"],
            vec![redis(), step(3, [begins(2)]), step(1, [grants(2, 1)]), step(3, [acquires(2)])],
        ),
        // The token is the lower one of the quorum.
        Case::new(
            "token-granted",
            &["token f1", "[f1 at n1, f5 at n2]"],
            asked(1)
                .into_iter()
                .chain([step(1, [grants(1, 1)]), step(2, [grants(1, 5)]), step(3, [acquires(1)])])
                .collect(),
        ),
        // The client has not stored the highest token at a quorum.
        Case::new(
            "holder-tokens-rise",
            &["f5", "only 1 of 2"],
            asked(5)
                .into_iter()
                .chain([step(1, [grants(5, 1)]), step(2, [grants(5, 5)]), step(3, [acquires(5)])])
                .collect(),
        ),
        Case::new(
            "holder-tokens-rise",
            &["token f1", "had used f2"],
            vec![
                terms(false, json!({})),
                step(3, [begins(2)]),
                step(1, [grants(2, 2)]),
                step(3, [acquires(2), begins(1)]),
                step(2, [grants(1, 1)]),
                step(3, [acquires(1)]),
            ],
        ),
    ]
}

fn releases_and_leases() -> Vec<LockCase> {
    vec![
        Case::new("release-after-answer", &["still in its critical section"], holding([step(1, [releases(1, 1)])])),
        Case::new(
            "release-after-answer",
            &["has not reached the resource"],
            holding([step(3, [accesses(1), leaves(1)]), step(1, [releases(1, 1)])]),
        ),
        Case::new("lease-kept", &["at 899ms", "until 900ms"], holding([at(899), step(1, [expires(1)])])),
        // The server confirms a renewal and keeps its old timer.
        Case::new(
            "lease-kept",
            &["until 1200ms"],
            holding([
                at(300),
                step(3, [renewing(attempt())]),
                step(1, [renews(attempt())]),
                at(900),
                step(1, [expires(1)]),
            ]),
        ),
        // The client counts from the answer, or from a renewal that no server has seen.
        Case::new("lease-not-overrun", &["until 910ms"], holding([at(10), step(3, [trusts(attempt(), 900)])])),
        Case::new(
            "lease-not-overrun",
            &["until 1200ms"],
            holding([at(600), step(3, [renewing(attempt()), trusts(attempt(), 600)])]),
        ),
        Case::new(
            "renewal-authorized",
            &["does not hold it"],
            holding([at(900), step(1, [expires(1), renews(attempt())])]),
        ),
    ]
}

fn sessions() -> Vec<LockCase> {
    let lessee = Lessee::Session(session());
    let lapses = Act::Tell(LockFact::Lapsed { session: session() });
    vec![
        Case::new("lease-kept", &["s3.1.1", "until 900ms"], in_session([at(800), step(1, [ends()])])),
        // The service skips the lock delay.
        Case::new("lease-kept", &["until 1100ms"], holding_in_session([at(900), step(1, [ends(), expires(1)])])),
        Case::new("lease-not-overrun", &["has run out"], holding_in_session([step(3, [lapses, accesses(1)])])),
        Case::new("renewal-authorized", &["not open"], in_session([at(900), step(1, [ends(), renews(lessee)])])),
        Case::new(
            "renewal-authorized",
            &["leader of t1", "t2"],
            in_session([step(2, [elected(2)]), step(3, [renewing(lessee)]), step(1, [renews(lessee)])]),
        ),
        Case::new("session-bound", &["opened", "second time"], in_session([at(900), step(1, [ends(), opens()])])),
        Case::new("session-bound", &["not open"], in_session([at(900), step(1, [ends(), queued(1)])])),
        Case::new(
            "session-bound",
            &["queued", "second time"],
            in_session([step(1, [queued(1), leaves_queue(1), queued(1)])]),
        ),
        Case::new("session-bound", &["has not ended"], holding_in_session([at(2000), step(1, [expires(1)])])),
    ]
}

/// The lease of the session runs out at its client, which has a grace period of 2 s. It acts `millis` later.
fn in_jeopardy(millis: u64, act: LockAct) -> Vec<LockMove> {
    let lapses = Act::Tell(LockFact::Lapsed { session: session() });
    let mut moves = holding_in_session([at(600), step(3, [lapses]), at(600 + millis), step(3, [act])]);
    moves[0] = terms(true, json!({ "grace": "2s" }));
    moves
}

#[test]
fn a_client_may_give_up_after_its_grace_period() {
    let moves = in_jeopardy(2000, Act::Tell(LockFact::GaveUp { owner: owner(1) }));
    assert_eq!(violated(&stage(3, true, moves, &[])), None);
}

fn endings() -> Vec<LockCase> {
    let refuses = |to, renews| Act::Tell(LockFact::Refused { lock: LOCK, owner: owner(to), renews });
    let gives_up = |by| Act::Tell(LockFact::GaveUp { owner: owner(by) });
    let withdraws = || Act::Tell(LockFact::Withdrawn { owner: owner(1) });
    let unlocks = Act::Tell(LockFact::Unlocked { owner: owner(1) });
    let case = |says, moves| Case::new("attempts-end-cleanly", says, moves);
    vec![
        case(&["refused l1", "no other client"], vec![redis(), step(1, [refuses(1, false)])]),
        case(&["refused l1", "no other client"], holding([step(1, [refuses(1, true)])])),
        // The other two servers are still a majority.
        case(
            &["gave up", "only 1 of 3"],
            vec![
                terms(false, json!({ "independent": true, "servers": 3 })),
                step(3, [begins(2)]),
                step(1, [grants(1, 1), refuses(2, false)]),
                step(3, [gives_up(2)]),
            ],
        ),
        case(&["gave up", "nothing has expired"], holding_in_session([step(3, [gives_up(1)])])),
        case(&["gave up", "nothing has expired"], in_jeopardy(1999, gives_up(1))),
        // The request that sets the key may arrive after the first one that deletes it.
        case(
            &["without asking the servers to delete"],
            vec![
                redlock(),
                step(3, [begins(1), unlocks]),
                at(50),
                step(3, [Act::Tell(LockFact::Ended { owner: owner(1) })]),
            ],
        ),
        case(&["still has its lock"], holding([step(3, [leaves(1), withdraws()])])),
        // The request was still on its way.
        case(&["has withdrawn"], vec![service(), step(3, [begins(1), withdraws()]), step(1, [grants(1, 1)])]),
    ]
}

fn replicas() -> Vec<LockCase> {
    let swaps = |expected| Act::Tell(LockFact::Swapped { lock: LOCK, by: owner(1), expected, holder: None });
    vec![
        Case::new("versions-compared", &["version 0", "version 1"], vec![service(), step(1, [swaps(0), swaps(0)])]),
        Case::new("replicas-agree", &["event 1 of n2"], vec![service(), step(1, [queued(1)]), step(2, [queued(2)])]),
        Case::new("log-is-safe", &["election-safety"], vec![service(), step(1, [elected(1)]), step(2, [elected(1)])]),
    ]
}

fn failover() -> Vec<LockCase> {
    let pair = || terms(false, json!({ "failover": "400ms" }));
    let promoted = |epoch| Act::Write(LockFact::Promoted { epoch });
    let follows = |epoch| Act::Write(LockFact::Followed { epoch });
    let inherits = || Act::Write(LockFact::Inherited { lock: LOCK, owner: owner(1) });
    vec![
        Case::new("orderly-failover", &["not the master"], vec![pair(), step(2, [grants(1, 1)])]),
        Case::new("orderly-failover", &["not a new one"], vec![pair(), step(2, [promoted(1)]), step(1, [promoted(1)])]),
        Case::new("orderly-failover", &["already in epoch 2"], vec![pair(), step(2, [follows(2), follows(0)])]),
        Case::new(
            "orderly-failover",
            &["f1 in epoch 1", "epoch 0 has used f2"],
            vec![pair(), step(1, [grants(2, 2)]), step(2, [promoted(1), grants(1, 1)])],
        ),
        Case::new(
            "orderly-failover",
            &["took over at 399ms"],
            vec![pair(), step(3, [begins(1)]), step(2, [inherits()]), at(399), step(2, [promoted(1)])],
        ),
        Case::new(
            "no-grant-while-held",
            &["while o3.1.1"],
            vec![pair(), step(2, [inherits(), promoted(1), grants(2, 2)])],
        ),
    ]
}

/// A client that was paused cannot know the age of an answer, and a replica repeats its history after a restart.
#[test]
fn delays_and_restarts_are_accepted() {
    let paused = holding([
        step(3, [renewing(attempt())]),
        step(1, [renews(attempt())]),
        at(900),
        step(1, [expires(1)]),
        step(3, [trusts(attempt(), 600), accesses(1)]),
    ]);
    let restarted = holding_in_session([
        at(1100),
        step(1, [ends(), expires(1)]),
        line("crash n1"),
        line("restart n1"),
        step(1, [opens(), queued(1), grants(1, 1), ends(), expires(1)]),
    ]);
    for moves in [paused, restarted] {
        assert_eq!(violated(&stage(3, true, moves, &[])), None);
    }
}
