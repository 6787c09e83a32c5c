//! Forged histories for the families whose clients use a store.

use super::case::{in_turn, rejects};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::store::{Element, Key, Op, Reply};

/// Demands that `linearizable` rejects a read that misses an acknowledged write. Returns the name of the check.
pub fn lost_write<F: FamilySpec<Op = Op, Reply = Reply>>() -> &'static str {
    let reads = |value| {
        in_turn::<F>([(1, Op::Put(Key(0), Element(5)), Reply::Written), (2, Op::Get(Key(0)), Reply::Value(value))])
    };
    rejects::<F>("linearizable", &reads(Vec::new()), &reads(vec![Element(5)]))
}
