//! Repeats the forged runs for logs at high indices. No check may stop at a certain index.

use super::forger::{Act, Move, stage, step, violated};
use super::words::{LogAct, LogMove, appends, commits, noop, replicate};
use super::{application, beyond, commitment, completeness, elections, logs, slots};
use splitbrain::spec::replicated_log::{Index, LogFact};

/// The number of entries of t0 at the start. It is higher than the size of any fixed table is likely to be.
pub const DEPTH: u64 = 300;

/// Puts a prefix in front that all nodes have committed, and shifts all indices of the run behind it.
fn deepened(moves: Vec<LogMove>) -> Vec<LogMove> {
    let prefix: Vec<_> = (0..DEPTH).map(|_| noop(0)).collect();
    let mut deep = replicate(&[1, 2, 3], 0, &prefix);
    deep.extend([1, 2, 3].map(|node| step(node, [commits(DEPTH, 0, 0)])));
    deep.extend(moves.into_iter().map(|one| match one {
        Move::Step(node, acts) => Move::Step(node, acts.into_iter().map(deeper).collect()),
        other => other,
    }));
    deep
}

fn deeper(act: LogAct) -> LogAct {
    match act {
        Act::Write(fact) => Act::Write(shifted(fact)),
        Act::WriteLazily(fact) => Act::WriteLazily(shifted(fact)),
        Act::WriteForEver(fact) => Act::WriteForEver(shifted(fact)),
        Act::Tell(fact) => Act::Tell(shifted(fact)),
        Act::Send(..) | Act::Answer(..) | Act::Panic => act,
    }
}

fn shifted(mut fact: LogFact) -> LogFact {
    match &mut fact {
        // There is no entry before the first one, however long the log is.
        LogFact::Appended { index, .. } if index.0 == 0 => {}
        LogFact::Appended { index, .. }
        | LogFact::Truncated { last: index }
        | LogFact::Committed { index, .. }
        | LogFact::Applied { index, .. }
        | LogFact::Accepted { index, .. }
        | LogFact::Decided { index, .. }
        | LogFact::Compacted { index, .. }
        | LogFact::Installed { index, .. }
        | LogFact::Pinged { index, .. }
        | LogFact::Reconfigured { from: index } => *index = Index(index.0.saturating_add(DEPTH)),
        LogFact::Elected { .. } | LogFact::TermAdopted { .. } | LogFact::Voted { .. } | LogFact::HandedOver { .. } => {}
        LogFact::Heard { .. }
        | LogFact::Ticked { .. }
        | LogFact::Suspected { .. }
        | LogFact::Watched { .. }
        | LogFact::Replaced { .. } => {}
    }
    fact
}

#[test]
fn every_check_of_logs_works_far_into_a_log() {
    let all = || [elections(), logs(), completeness(), commitment(), application(), beyond::cases()];
    for (number, case) in all().into_iter().flatten().enumerate() {
        let summary = stage(3, true, deepened(case.moves), &[]);
        let Some((invariant, evidence)) = violated(&summary) else {
            panic!("{} (case {number}) was not violated", case.invariant)
        };
        assert_eq!(invariant, case.invariant, "case {number}: {evidence}");
        let again = all().into_iter().flatten().nth(number).expect("the same case").moves;
        assert_eq!(violated(&stage(3, true, deepened(again), &[invariant])), None, "case {number}");
    }
}

/// Shifts the runs of protocols with independent slots behind a prefix of slots that all nodes have chosen.
#[test]
fn every_check_of_slots_works_far_into_a_log() {
    for (number, case) in slots::cases().into_iter().enumerate() {
        let filled = |index| Act::Write(LogFact::Accepted { index: Index(index), entry: noop(0) });
        let mut moves: Vec<LogMove> = [1, 2, 3].map(|node| step(node, (1..=DEPTH).map(filled))).into();
        moves.extend([1, 2, 3].map(|node| step(node, [commits(DEPTH, 0, 0)])));
        moves.extend(deepened(case.moves).split_off(6));
        let summary = stage(3, true, moves, &[]);
        let found = violated(&summary);
        assert_eq!(found.map(|(invariant, _)| invariant), Some(case.invariant), "case {number}: {found:?}");
    }
}

/// The prefix itself must not cause a violation.
#[test]
fn a_long_log_accuses_nobody() {
    let more = vec![step(1, [appends(1, noop(1))])];
    assert_eq!(violated(&stage(3, true, deepened(more), &[])), None);
}
