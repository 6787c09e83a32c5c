//! Former names, for code that was written against an earlier release.

#![expect(deprecated, reason = "former names refer to each other")]

use crate::atomic_commit::strict_serializable::STRICT_SERIALIZABLE;
use crate::replicated_log::ReplicatedLog;
use crate::store::linearizable::linearizable_check;
use crate::store::regular::regular_check;
use crate::{atomic_commit, store};
use splitbrain_core::spec::history::Event;
use splitbrain_core::spec::history_check::{Checked, HistoryCheck};
use splitbrain_core::spec::judged::{CheckedOp, Promise};

impl CheckedOp<store::Reply> for store::Op {
    fn check(promise: Promise, history: &[Event<Self, store::Reply>]) -> Checked {
        let model: HistoryCheck<ReplicatedLog> = match promise {
            Promise::Regular => regular_check(true),
            Promise::Linearizable | Promise::StrictSerializable => linearizable_check(true),
        };
        (model.check)(&history.to_vec())
    }
}

impl CheckedOp<atomic_commit::Reply> for atomic_commit::Op {
    fn check(_: Promise, history: &[Event<Self, atomic_commit::Reply>]) -> Checked {
        (STRICT_SERIALIZABLE.check)(&history.to_vec())
    }
}
