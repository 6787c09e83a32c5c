//! Registers in a replicated log.
//!
//! The oracle of replicated logs checks the log itself, and the replies to the requests that went through it. This file
//! adds what the store builds on top: the positions in tokens, and reads from a node's own copy.

use super::checks::{ACKNOWLEDGED_IS_STORED, DEPENDENCIES_FIRST, NOTHING_OVERDUE, READS_MATCH_STATE, SESSION_TOKENS};
use super::requests::{Answer, Requests};
use super::settings::{Design, Model};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_families::replicated_log::{Command, Entry, Index, LogFact, LogOracle, Term};
use splitbrain_families::store::sessions::{Action, Op, Reply};
use splitbrain_families::store::{self, Element, Key};
use std::collections::BTreeMap;

/// The log, and the values that it gives the registers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Log {
    pub oracle: LogOracle,
    /// Whether clients rely on the positions in their tokens.
    is_sequential: bool,
    snapshot_every: Option<u64>,
    /// The last entry in the snapshot of each node.
    snapshots: SortedMap<NodeId, Index>,
    /// The entries on each disk.
    entries: SortedMap<NodeId, BTreeMap<Index, Entry>>,
    /// The last committed entry.
    committed: Index,
    /// The reference model after that entry.
    model: store::Model,
    /// All values of each key, with the index from which each is current.
    versions: SortedMap<Key, Vec<(Index, Vec<Element>)>>,
    /// The first committed entry of each request.
    positions: Lookup<RequestId, Index>,
    /// The last entry that each node has applied since its start.
    applied: SortedMap<NodeId, Index>,
}

impl Log {
    pub fn new(nodes: u32, design: &Design) -> Self {
        Log {
            oracle: LogOracle::new(nodes),
            is_sequential: design.model == Model::Sequential,
            snapshot_every: design.snapshot_every,
            snapshots: SortedMap::new(),
            entries: SortedMap::new(),
            committed: Index(0),
            model: store::Model::default(),
            versions: SortedMap::new(),
            positions: Lookup::new(),
            applied: SortedMap::new(),
        }
    }

    pub fn asked(&mut self, request: RequestId, op: &Op, results: &mut CheckResults) {
        if let Action::Store(op) = &op.action {
            self.oracle.observe(&Observed::Asked(request, op), results);
        }
    }

    pub fn crashed(&mut self, node: NodeId, results: &mut CheckResults) {
        self.oracle.observe(&Observed::Crashed(node), results);
        self.applied.remove(&node);
    }

    /// Returns whether a node has no reason to make a local read wait.
    pub fn must_serve(&self, node: NodeId, op: &Op) -> bool {
        self.applied.get(&node).is_some_and(|applied| applied.0 >= op.token.time)
    }

    pub fn fact(&mut self, node: NodeId, fact: &LogFact, requests: &mut Requests, results: &mut CheckResults) {
        self.oracle.observe(&Observed::Fact(node, fact), results);

        match *fact {
            LogFact::Appended { index, entry } => {
                if let Command::Apply(request, op) = entry.command {
                    requests.logged(node, request, Action::Store(op), results);
                }

                // The later entries belong to another history, which a truncation or a damaged disk has removed.
                let entries = self.entries.entry(node).or_default();
                while entries.last_key_value().is_some_and(|(last, _)| *last > index) {
                    entries.pop_last();
                }
                entries.insert(index, entry);
            }
            LogFact::Committed { index, entry_term, .. } => {
                self.check_compacted(node, results);
                self.commit(index, entry_term);
            }
            LogFact::Compacted { index, .. } | LogFact::Installed { index, .. } => {
                _ = self.snapshots.insert(node, index)
            }
            LogFact::Applied { index, .. } => _ = self.applied.insert(node, index),
            _ => {}
        }
    }

    /// Checks that a node has taken the snapshot that was due after its previous commit.
    fn check_compacted(&self, node: NodeId, results: &mut CheckResults) {
        let (Some(every), Some(applied)) = (self.snapshot_every, self.applied.get(&node)) else { return };
        let snapshot = self.snapshots.get(&node).copied().unwrap_or_default();
        results.require(NOTHING_OVERDUE, applied.0.saturating_sub(snapshot.0) < every, || {
            evidence!(
                "wrong-snapshot",
                "{node} has applied {applied} and its snapshot ends at {snapshot}, but `snapshot_every` is {every}"
            )
        });
    }

    /// Executes the entries up to a newly committed one. A leader may commit before its own disk has them, so they come
    /// from any log with the last entry.
    fn commit(&mut self, index: Index, term: Term) {
        if index <= self.committed {
            return;
        }
        let has_last = |entries: &&BTreeMap<Index, Entry>| entries.get(&index).is_some_and(|entry| entry.term == term);
        let Some(entries) = self.entries.values().find(has_last) else { return };

        for (index, entry) in entries.range(self.committed.next()..=index) {
            let Command::Apply(request, op) = entry.command else { continue };
            if self.model.execute(request, &op).is_some() {
                self.positions.entry(request).or_insert(*index);
                self.versions.entry(op.key()).or_default().push((*index, self.model.value(op.key()).to_vec()));
            }
        }
        self.committed = index;
    }

    /// Returns the value of a key after the entry at `index`.
    fn value_at(&self, key: Key, index: Index) -> &[Element] {
        let versions = self.versions.get(&key).map_or(&[][..], Vec::as_slice);
        let until_then = &versions[..versions.partition_point(|(since, _)| *since <= index)];
        until_then.last().map_or(&[], |(_, value)| value)
    }

    pub fn answered(&mut self, answer: &Answer, results: &mut CheckResults) {
        let (Reply::One(reply, token), Some(key)) = (answer.reply, answer.action().key()) else { return };
        let position = Index(token.time);
        let entry = self.positions.get(&answer.request).copied();

        if !answer.action().reads_only() {
            results.require(ACKNOWLEDGED_IS_STORED, entry.is_some(), || {
                evidence!("not-committed", "{}, but the write is not in the committed log", answer.describe())
            });
        }

        let least = entry.unwrap_or_default();
        results.require(SESSION_TOKENS, (least..=self.committed).contains(&position), || {
            evidence!(
                "wrong-position",
                "{}, but the position must be from {least} to {}",
                answer.describe(),
                self.committed
            )
        });

        if answer.asked.forwards > 0 {
            let outcome = Outcome::Done(reply.clone());
            self.oracle.observe(&Observed::Answered(answer.node, answer.request, &outcome), results);
        } else if answer.action().reads_only() {
            self.check_local_read(answer, key, position, results);
        }
    }

    fn check_local_read(&self, answer: &Answer, key: Key, position: Index, results: &mut CheckResults) {
        let expected = self.value_at(key, position);
        results.require(READS_MATCH_STATE, answer.reply.values() == expected, || {
            evidence!("wrong-read", "{}, but {key} is {expected:?} after {position}", answer.describe())
        });

        if self.is_sequential {
            let seen = Index(answer.asked.op.token.time);
            results.require(DEPENDENCIES_FIRST, position >= seen, || {
                evidence!("wrong-read", "{}, but the client has seen the log up to {seen}", answer.describe())
            });
        }
    }
}
