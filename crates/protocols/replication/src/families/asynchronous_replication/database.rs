//! The database behind a cache, as a simple model.

use crate::families::asynchronous_replication::Write;
use splitbrain_core::node::{Digest, NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_families::store::{Key, Model, Op, Reply};

/// What the database contains, and what it has contained.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Database {
    model: Model,
    /// For each key, the version of its last change.
    changed: SortedMap<Key, u64>,
    /// Hashes of all keys with a value that they have had.
    had: SortedSet<u64>,
}

impl Database {
    /// Executes the write of a client.
    pub(super) fn execute(&mut self, write: &Write, version: u64) {
        let Write::Execute { request, op, .. } = write else { return };
        self.model.execute(*request, op);
        self.changed.insert(op.key(), version);
        self.had.insert(Digest::fingerprint(&(op.key(), self.model.value(op.key()))));
    }

    /// Returns whether a value with this version is older than the one in the database.
    pub(super) fn is_newer(&self, key: Key, version: u64) -> bool {
        self.changed.get(&key).is_some_and(|last| *last > version)
    }

    /// Checks the answer of an application: a value may be old, but the database must have had it.
    pub(super) fn check(&self, node: NodeId, request: RequestId, op: &Op, reply: &Reply) -> Result<(), String> {
        let is_right = match (op, reply) {
            (Op::Get(key), Reply::Value(value)) => {
                value.is_empty() || self.had.contains(&Digest::fingerprint(&(*key, value.as_slice())))
            }
            _ => self.model.answer(request) == Some(reply),
        };
        let wrong = || format!("{node} answered {request} with {reply}, but the database never did");
        is_right.then_some(()).ok_or_else(wrong)
    }
}
