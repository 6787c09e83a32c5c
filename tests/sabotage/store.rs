//! The operations of key-value stores, which several families share.

use super::saboteur::Vocabulary;
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::store::{Op, Reply};

pub struct Store;

impl<F: FamilySpec<Op = Op, Reply = Reply>> Vocabulary<F> for Store {
    fn acknowledgement(op: &Op) -> Option<Reply> {
        match op {
            Op::Get(_) => None,
            Op::Put(..) | Op::Delete(_) | Op::Append(..) => Some(Reply::Written),
            Op::Cas(..) => Some(Reply::Swapped(true)),
        }
    }

    fn nothing(op: &Op, _: &Reply) -> Option<Reply> {
        matches!(op, Op::Get(_)).then(|| Reply::Value(Vec::new()))
    }
}
