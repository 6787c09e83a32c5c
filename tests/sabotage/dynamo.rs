//! Dynamo as a victim.

use super::saboteur::Vocabulary;
use super::victim::Victim;
use splitbrain::protocols::dynamo::Dynamo;
use splitbrain::spec::store;
use splitbrain::spec::versioned_store::VersionedStore;
use splitbrain_families::store::sessions::{Action, Op, Reply};

struct Versions;

/// A falsified reply has the context that fits its values, so that the saboteur is not noticed merely for a wrong one.
impl Vocabulary<VersionedStore> for Versions {
    fn acknowledgement(op: &Op) -> Option<Reply> {
        match op.action {
            _ if op.action.reads_only() => None,
            Action::Store(store::Op::Cas(..)) => Some(Reply::One(store::Reply::Swapped(true), Default::default())),
            _ => Some(Reply::written()),
        }
    }

    fn nothing(op: &Op, _: &Reply) -> Option<Reply> {
        op.action.reads_only().then(|| Reply::read([]))
    }
}

pub fn victims() -> Vec<Victim> {
    vec![Victim::of::<Dynamo, Versions>("dynamo")]
}
