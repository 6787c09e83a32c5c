//! Plays the forged runs of a replicated log in one group of the sharded store.

use super::case::Case;
use super::forger::{Act, Move};
use super::sharded_store::{G1, ShardMove, story};
use super::{application, beyond, commitment, completeness, elections, logs, slots};
use splitbrain::spec::replicated_log::ReplicatedLog;
use splitbrain::spec::sharded_store::{ShardFact, ShardedStore};

/// Returns the cases that need no clients. The log of a group has none: its replies never leave the node.
pub fn cases() -> Vec<Case<ShardedStore>> {
    let all = [elections(), logs(), completeness(), commitment(), application(), beyond::cases(), slots::members()];
    let lifted = |case: Case<ReplicatedLog>| {
        let moves: Vec<ShardMove> = case.moves.into_iter().map(in_group).collect::<Option<_>>()?;
        Some(Case::new(case.invariant, case.says, story(moves)))
    };
    all.into_iter().flatten().filter_map(lifted).collect()
}

fn in_group(one: Move<ReplicatedLog>) -> Option<ShardMove> {
    let act = |act| match act {
        Act::Write(fact) => Some(Act::Write(ShardFact::of_log(G1, fact))),
        Act::Tell(fact) => Some(Act::Tell(ShardFact::of_log(G1, fact))),
        _ => None,
    };
    match one {
        Move::Step(node, acts) => Some(Move::Step(node, acts.into_iter().map(act).collect::<Option<_>>()?)),
        Move::Line(line) if !line.starts_with("request") => Some(Move::Line(line)),
        _ => None,
    }
}
