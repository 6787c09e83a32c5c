//! Forged and valid runs for mutual exclusion.

use super::case::{Case, in_turn, judged, names, rejects};
use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use super::mutual_exclusion_decisions;
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::mutual_exclusion::{Fence, Lock, LockFact, MutualExclusion, Op, Owner};
use std::collections::BTreeSet;

pub type LockAct = Act<MutualExclusion>;

pub const LOCK: Lock = Lock(0);

pub fn owner(number: u32) -> Owner {
    Owner { node: n(3), life: 1, number }
}

pub fn grants(to: u32, fence: u64) -> LockAct {
    Act::Write(LockFact::Granted { lock: LOCK, owner: owner(to), fence: Fence(fence), expires: true })
}

pub fn releases(held_by: u32, by: u32) -> LockAct {
    Act::Write(LockFact::Released { lock: LOCK, owner: owner(held_by), by: owner(by) })
}

pub fn expires(held_by: u32) -> LockAct {
    Act::Write(LockFact::Expired { lock: LOCK, owner: owner(held_by) })
}

pub fn enters(by: u32) -> LockAct {
    Act::Write(LockFact::Entered { lock: LOCK, owner: owner(by), fence: Fence(u64::from(by)) })
}

pub fn queued(by: u32) -> LockAct {
    Act::Write(LockFact::Queued { lock: LOCK, owner: owner(by) })
}

pub fn leaves_queue(by: u32) -> LockAct {
    Act::Write(LockFact::Dequeued { lock: LOCK, owner: owner(by) })
}

fn wakes(who: u32, gone: u32) -> LockAct {
    Act::Tell(LockFact::Woken { lock: LOCK, owner: owner(who), gone: owner(gone) })
}

pub fn acquires(by: u32) -> LockAct {
    Act::Tell(LockFact::Acquired { lock: LOCK, owner: owner(by), fence: Fence(u64::from(by)) })
}

fn counts(by: u32, count: u64) -> LockAct {
    counts_for(by, by, count)
}

fn counts_for(client: u32, by: u32, count: u64) -> LockAct {
    Act::Write(LockFact::Counted { lock: LOCK, owner: owner(by), request: request(client, 1), count })
}

/// Plays all forged runs and histories of the family, and returns the checks that they violate.
pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = judged(cases);
    covered.extend(mutual_exclusion_decisions::covered());

    let counts = |second| in_turn::<MutualExclusion>([(1, Op(LOCK), 2), (2, Op(LOCK), second)]);
    covered.insert(rejects::<MutualExclusion>("counts-rise", &counts(1), &counts(3)));
    covered
}

#[test]
fn every_check_of_mutual_exclusion_is_violated_by_its_own_forgery() {
    let mut all = names(MutualExclusion::INVARIANTS);
    all.extend(MutualExclusion::HISTORY_CHECKS.iter().map(|check| check.invariant.name));
    assert_eq!(covered(), all);
}

fn cases() -> Vec<Case<MutualExclusion>> {
    let forever = LockFact::Granted { lock: LOCK, owner: owner(1), fence: Fence(1), expires: false };
    vec![
        Case::new(
            "no-grant-while-held",
            &["o3.1.1", "o3.1.2", "l1", "n1"],
            vec![step(1, [grants(1, 1), grants(2, 2)])],
        ),
        // A crash of the server does not end the lock.
        Case::new(
            "no-grant-while-held",
            &["o3.1.1", "o3.1.2"],
            vec![step(1, [grants(1, 1)]), line("crash n1"), line("restart n1"), step(1, [grants(2, 2)])],
        ),
        Case::new("owner-only-release", &["o3.1.1", "o3.1.2"], vec![step(1, [grants(1, 1), releases(1, 2)])]),
        Case::new("locks-expire", &["o3.1.1", "forever"], vec![step(1, [Act::Write(forever)])]),
        Case::new("fences-increase", &["f2", "f1"], vec![step(1, [grants(1, 2), expires(1), grants(2, 1)])]),
        Case::new(
            "exclusive-sections",
            &["o3.1.1", "o3.1.2"],
            vec![step(2, [enters(1), enters(2), counts(1, 1), counts(2, 2)])],
        ),
        Case::new(
            "no-lost-update",
            &["1", "write number 2"],
            vec![step(2, [enters(1), counts(1, 1), enters(2), counts(2, 1)])],
        ),
        // The client repeats its request in a second critical section.
        Case::new(
            "counted-once",
            &["c1", "executed request 1"],
            vec![step(2, [enters(1), counts(1, 1), enters(2), counts_for(1, 2, 2)])],
        ),
        Case::new("replies-match-counter", &["c1#1 with 1", "nothing"], vec![step(3, [done(request(1, 1), 1)])]),
        Case::new(
            "replies-match-counter",
            &["c1#1 with 2", "stored 1"],
            vec![step(2, [enters(1), counts(1, 1)]), step(3, [done(request(1, 1), 2)])],
        ),
        // The resource increments another counter than the client has asked for.
        Case::new(
            "replies-match-counter",
            &["l1 for c1#1", "no client has asked"],
            vec![line("request n3 c1#1 increment l2"), step(2, [enters(1), counts(1, 1)])],
        ),
        Case::new("granted-before-use", &["o3.1.2 uses l1"], vec![step(1, [grants(1, 1)]), step(3, [acquires(2)])]),
        Case::new(
            "first-come-first-served",
            &["l1 to o3.1.3", "o3.1.2 has waited longer"],
            vec![step(1, [queued(1), grants(1, 1), queued(2), queued(3), releases(1, 1), grants(3, 3)])],
        ),
        Case::new("one-wake-up", &["o3.1.1", "both o3.1.2 and o3.1.3"], vec![step(1, [wakes(2, 1), wakes(3, 1)])]),
    ]
}

/// An expired lock can be given away. A client that enters twice has entered once, and one that never writes disturbs
/// nobody who comes later.
#[test]
fn correct_locks_are_accepted() {
    let moves: Vec<Move<MutualExclusion>> = vec![
        step(1, [grants(1, 1), releases(1, 1), grants(2, 2), expires(2), grants(3, 3), releases(3, 3)]),
        step(2, [enters(1), enters(1), counts(1, 1), enters(2), enters(3), counts(3, 2)]),
        step(3, [acquires(3)]),
        // A client in a queue may give up, and a lost message is repeated.
        step(1, [queued(4), grants(4, 4), queued(5), queued(6), leaves_queue(5), wakes(6, 5), releases(4, 4)]),
        step(1, [wakes(6, 5), grants(6, 6), wakes(6, 4), releases(6, 6)]),
    ];
    assert_eq!(violated(&stage(3, true, moves, &[])), None);
}
