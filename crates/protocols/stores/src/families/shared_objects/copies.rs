//! Stores in which each node has its own copy. The oracle knows every update, and computes what each copy must contain.

use super::checks::{
    ACKNOWLEDGED_IS_STORED, EXECUTED_ONCE, LATEST_WRITE_WINS, NO_LOST_UPDATE, NOTHING_OVERDUE, READS_MATCH_STATE,
    STRONG_CONVERGENCE,
};
use super::requests::Answer;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Digest, NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::sessions::{Action, Reply};
use splitbrain_families::store::{Element, Key};
use splitbrain_families::version_vector::{Dot, VersionVector};
use std::ops::RangeToInclusive;

/// An update that a node has accepted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Update {
    action: Action,
    /// The updates that the node had at that time.
    seen: VersionVector,
    /// The sum of this node's increments up to this one.
    total: u64,
    is_acknowledged: bool,
}

/// An object on the disk of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Replica {
    updates: VersionVector,
    value: Vec<Element>,
    /// The write that a register shows.
    shown: Option<Dot>,
}

/// What has happened to one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Object {
    is_counter: bool,
    is_set: bool,
    /// The elements that were ever added, if the object is a set.
    elements: SortedSet<Element>,
    updates: Lookup<Dot, Update>,
    /// The counters of each node's updates, each with its element and whether it adds that to a set.
    counters: SortedMap<NodeId, SortedMap<u64, (Option<Element>, bool)>>,
    replicas: SortedMap<NodeId, Replica>,
    /// For the hash of each set of updates, the first node that had it, and the value there.
    values: Lookup<u128, (NodeId, Vec<Element>)>,
}

impl Object {
    /// Returns the value that these updates give a counter or set. A register can have several.
    fn specified(&self, updates: &VersionVector) -> Option<Vec<Element>> {
        if self.is_counter {
            let sum = updates.dots().filter_map(|dot| self.updates.get(&dot)).map(|update| update.total).sum();
            return Some(vec![Element(sum)]);
        }

        let stays = |element: &Element| {
            let is_removed =
                |added: Dot| self.last_ones(updates, *element, false).any(|(_, removal)| removal.seen.contains(added));
            self.last_ones(updates, *element, true).any(|(added, _)| !is_removed(added))
        };
        self.is_set.then(|| self.elements.iter().copied().filter(stays).collect())
    }

    /// Iterates over each node's last addition of an element among these updates, or over its last removal.
    fn last_ones(&self, updates: &VersionVector, element: Element, adds: bool) -> impl Iterator<Item = (Dot, &Update)> {
        updates.dots().filter_map(move |last| {
            let mut earlier = self.counters.get(&last.node)?.range(..=last.counter);
            let (&counter, _) = earlier.rfind(|(_, change)| **change == (Some(element), adds))?;
            let dot = Dot { counter, ..last };
            Some((dot, &self.updates[&dot]))
        })
    }

    /// Iterates over the updates of a node with these counters, starting with the last one.
    fn earlier(&self, node: NodeId, range: RangeToInclusive<u64>) -> impl Iterator<Item = (Dot, &Update)> {
        let counters = self.counters.get(&node).into_iter().flat_map(move |counters| counters.range(range));
        counters.rev().map(move |(&counter, _)| (Dot { node, counter }, &self.updates[&Dot { node, counter }]))
    }

    fn has_seen(&self, later: Dot, earlier: Dot) -> bool {
        self.updates.get(&later).is_some_and(|update| update.seen.contains(earlier))
    }

    fn has_value(&self, write: Dot, value: &[Element]) -> bool {
        self.updates.get(&write).is_some_and(|put| put.action.element().as_slice() == value)
    }

    /// Returns a write that gives a register this value and may win. Only the last write of each node can.
    fn winner(&self, updates: &VersionVector, value: &[Element], rule: Rule) -> Option<Dot> {
        let may_win = |dot: &Dot| match rule {
            Rule::Unknown | Rule::Latest => !updates.dots().any(|other| self.has_seen(other, *dot)),
            Rule::Arrived(last) => *dot == last,
        };
        updates.dots().filter(|dot| self.has_value(*dot, value)).find(may_win)
    }

    fn is_at(&self, node: NodeId, dot: Dot) -> bool {
        self.replicas.get(&node).is_some_and(|replica| replica.updates.contains(dot))
    }
}

/// The rule that says which write a register shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Rule {
    /// Any write: the oracle does not know the algorithm, or a disk has lost data and names may be ambiguous.
    Unknown,
    /// A write that no other write in the copy has seen.
    Latest,
    /// This write, because it has arrived last.
    Arrived(Dot),
}

/// A new version of a copy, as the fact `Stored` describes it.
#[derive(Clone, Copy)]
pub(super) struct Stored<'a> {
    pub node: NodeId,
    pub key: Key,
    pub updates: &'a VersionVector,
    pub value: &'a [Element],
}

impl Stored<'_> {
    fn describe(&self) -> Evidence {
        phrase!("after the updates {}, {} is {:?} at {}", self.updates, self.key, self.value, self.node)
    }
}

/// The updates and copies of all keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Copies {
    objects: SortedMap<Key, Object>,
    /// The last update that each node has made for each request.
    made: Lookup<(RequestId, NodeId), Dot>,
    /// The copies that resumed reads have found, until their answers leave.
    resumed: SortedMap<(NodeId, RequestId), Replica>,
    /// The acknowledged updates that no disk had when another update got their name.
    forgotten: u64,
    /// The writes that a concurrent write has replaced at their own node.
    pub discarded: u64,
}

impl Copies {
    pub fn is_counter(&self, key: Key) -> bool {
        self.objects.get(&key).is_some_and(|object| object.is_counter)
    }

    /// Returns the write that a read of a register has found.
    pub fn shown(&self, answer: &Answer, key: Key) -> Option<Dot> {
        self.read_by(answer, key)?.shown
    }

    fn current(&self, node: NodeId, key: Key) -> Option<&Replica> {
        self.objects.get(&key)?.replicas.get(&node)
    }

    /// Returns the copy that a read has found.
    fn read_by(&self, answer: &Answer, key: Key) -> Option<&Replica> {
        self.resumed.get(&(answer.node, answer.request)).or_else(|| self.current(answer.node, key))
    }

    /// Remembers the copy for a read that has waited. The same step can serve writes before the answer leaves.
    pub fn resumed(&mut self, node: NodeId, request: RequestId, key: Key) {
        let found = self.current(node, key).cloned().unwrap_or_default();
        self.resumed.insert((node, request), found);
    }

    /// Forgets that copy, after all checks of the answer.
    pub fn ended(&mut self, node: NodeId, request: RequestId) {
        self.resumed.remove(&(node, request));
    }

    /// Forgets the reads whose answers a crash has dropped.
    pub fn crashed(&mut self, node: NodeId) {
        self.resumed.retain(|(other, _), _| *other != node);
    }

    /// Returns the last update that a node has made for a request.
    pub fn made(&self, node: NodeId, request: RequestId) -> Option<Dot> {
        self.made.get(&(request, node)).copied()
    }

    pub fn accepted(&mut self, node: NodeId, request: RequestId, dot: Dot, action: Action) {
        let Some(key) = action.key() else { return };
        let object = self.objects.entry(key).or_default();
        let last = self.made.entry((request, dot.node)).or_insert(dot);
        *last = dot.max(*last);

        let before = object.earlier(dot.node, ..=dot.counter).find(|(other, _)| *other != dot);
        let mut total = before.map_or(0, |(_, update)| update.total);
        match action {
            Action::Increment(_, by) => {
                object.is_counter = true;
                total += by.0;
            }
            Action::Add(_, element) => {
                object.is_set = true;
                object.elements.insert(element);
            }
            Action::Remove(..) => object.is_set = true,
            Action::Store(_) | Action::TestAndSet(..) | Action::FinalRead => {}
        }

        // A node whose disk has lost an update gives the same name to its next one.
        let seen = object.replicas.get(&node).map(|replica| replica.updates.clone()).unwrap_or_default();
        let change = (action.element(), matches!(action, Action::Add(..)));
        object.counters.entry(dot.node).or_default().insert(dot.counter, change);
        let replaced = object.updates.insert(dot, Update { action, seen, total, is_acknowledged: false });
        if replaced.is_some_and(|old| old.is_acknowledged) && !object.replicas.keys().any(|at| object.is_at(*at, dot)) {
            self.forgotten += 1;
        }
    }

    pub fn stored(&mut self, stored: Stored, rule: Rule, results: &mut CheckResults) {
        let Stored { node, key, updates, value } = stored;
        let object = self.objects.entry(key).or_default();
        let before = object.replicas.remove(&node).unwrap_or_default();

        results.require(NO_LOST_UPDATE, updates.includes(&before.updates), || {
            evidence!("updates-lost", "{node} had the updates {} of {key}, and now has {updates}", before.updates)
        });
        let specified = object.specified(updates);
        if let Some(expected) = &specified {
            results.require(NO_LOST_UPDATE, value == expected, || {
                evidence!("wrong-state", "{}, expected {expected:?}", stored.describe())
            });
        }

        let (other, there) = object.values.entry(Digest::of(updates)).or_insert_with(|| (node, value.to_vec()));
        results.require(STRONG_CONVERGENCE, value == there, || {
            evidence!("wrong-state", "{}, but {there:?} at {other}", stored.describe())
        });

        let mut shown = None;
        if rule != Rule::Unknown {
            let invented = updates.dots().find(|dot| !object.updates.contains_key(dot));
            results.require(EXECUTED_ONCE, invented.is_none(), || {
                evidence!("wrong-state", "{}, but no node has accepted one of them for this key", stored.describe())
            });

            if specified.is_none() && invented.is_none() {
                shown = Self::check_register(object, stored, rule, results);
                if rule == Rule::Latest && shown.is_some() {
                    Self::check_loser_stays_hidden(object, stored, &before, results);
                }
            }
        }

        // Each write is first shown at its own node, so this counts it once.
        if let (Some(old), Some(new)) = (before.shown, shown)
            && old.node == node
            && old != new
            && !object.has_seen(new, old)
        {
            self.discarded += 1;
        }
        object.replicas.insert(node, Replica { updates: updates.clone(), value: value.to_vec(), shown });
    }

    /// Checks the value of a register, and returns its write.
    fn check_register(object: &Object, stored: Stored, rule: Rule, results: &mut CheckResults) -> Option<Dot> {
        let winner = object.winner(stored.updates, stored.value, rule);
        results.require(LATEST_WRITE_WINS, winner.is_some(), || match rule {
            Rule::Arrived(last) => {
                evidence!("wrong-state", "{}, which is not the value of {last}, the last to arrive", stored.describe())
            }
            Rule::Unknown | Rule::Latest => {
                evidence!(
                    "wrong-state",
                    "{}, which is not the value of a write that no other write has seen",
                    stored.describe()
                )
            }
        });
        winner
    }

    /// Checks that only a write that has just arrived changes a register. All writes have one order, so a write that
    /// has lost against another one also loses against the successors of that one.
    fn check_loser_stays_hidden(object: &Object, stored: Stored, before: &Replica, results: &mut CheckResults) {
        let is_new = |dot: Dot| !before.updates.contains(dot) && object.has_value(dot, stored.value);
        results.require(LATEST_WRITE_WINS, stored.value == before.value || stored.updates.dots().any(is_new), || {
            evidence!(
                "wrong-state",
                "{}, although this write had already lost against {:?}",
                stored.describe(),
                before.value
            )
        });
    }

    /// Compares a reply with the node's copy. It leaves after all records of its step and before all later ones.
    pub fn answered(&mut self, answer: &Answer, results: &mut CheckResults) {
        match (answer.action().key(), answer.reply) {
            (None, Reply::All(all)) => {
                for key in self.objects.keys().chain(all.keys().filter(|key| !self.objects.contains_key(*key))) {
                    self.check_read(answer, *key, all.get(key).map_or(&[], Vec::as_slice), results);
                }
            }
            (Some(key), Reply::One(..)) if answer.action().reads_only() => {
                self.check_read(answer, key, answer.reply.values(), results);
            }
            (Some(key), Reply::One(..)) => self.acknowledged(answer, key, results),
            (None, Reply::One(..)) | (Some(_), Reply::All(_)) => {}
        }
    }

    fn check_read(&self, answer: &Answer, key: Key, found: &[Element], results: &mut CheckResults) {
        let expected = self.read_by(answer, key).map_or(&[][..], |replica| &replica.value);
        results.require(READS_MATCH_STATE, found == expected, || {
            evidence!("wrong-read", "{}, but its copy of {key} is {expected:?}", answer.describe())
        });
    }

    fn acknowledged(&mut self, answer: &Answer, key: Key, results: &mut CheckResults) {
        let dot = self.made(answer.node, answer.request);
        let object = self.objects.entry(key).or_default();
        let dot = dot.filter(|dot| object.is_at(answer.node, *dot));
        results.require(ACKNOWLEDGED_IS_STORED, dot.is_some(), || {
            evidence!("not-on-disk", "{}, but the update is not on its disk", answer.describe())
        });

        if let Some(update) = dot.and_then(|dot| object.updates.get_mut(&dot)) {
            update.is_acknowledged = true;
        }
    }

    /// Checks that an answer to gossip covers all keys in which the other node is behind. That node can only have
    /// gained updates since it asked.
    pub fn supplied(&self, node: NodeId, peer: NodeId, keys: u32, results: &mut CheckResults) {
        let is_behind = |object: &&Object| {
            object.replicas.get(&node).is_some_and(|own| own.updates.dots().any(|dot| !object.is_at(peer, dot)))
        };
        let behind = self.objects.values().filter(is_behind).count();
        results.require(NOTHING_OVERDUE, keys as usize >= behind, || {
            evidence!(
                "incomplete-gossip",
                "{node} answered the gossip of {peer} with {keys} keys, but {peer} lacks its updates of {behind}"
            )
        });
    }

    /// Forgets the copies of a node whose disk has lost records.
    pub fn lost(&mut self, node: NodeId) {
        for object in self.objects.values_mut() {
            object.replicas.remove(&node);
        }
    }

    /// Restores a copy that such a disk still holds.
    pub fn holds(&mut self, Stored { node, key, updates, value }: Stored) {
        let replica = Replica { updates: updates.clone(), value: value.to_vec(), shown: None };
        self.objects.entry(key).or_default().replicas.insert(node, replica);
    }

    /// Returns the number of acknowledged updates that no survivor has.
    pub fn lost_updates(&self, survivors: &[bool]) -> u64 {
        let mut lost = self.forgotten;
        for object in self.objects.values() {
            let kept = Self::kept(object, survivors);
            let is_lost = |dot: &Dot, update: &Update| update.is_acknowledged && !kept.contains(*dot);
            lost += object.updates.sorted_where(is_lost).len() as u64;
        }
        lost
    }

    /// Returns the updates of an object that some survivor has.
    fn kept(object: &Object, survivors: &[bool]) -> VersionVector {
        let replicas = object.replicas.iter().filter(|(node, _)| survivors[node.index()]);
        replicas.flat_map(|(_, replica)| replica.updates.dots()).collect()
    }

    /// Iterates over the copies of survivors that lack updates of other survivors, with the number of these updates.
    pub fn lagging(&self, survivors: &[bool]) -> impl Iterator<Item = (NodeId, Key, u64)> {
        let nodes = NodeId::all(survivors.len() as u32).filter(|node| survivors[node.index()]);
        let copies = self.objects.iter().flat_map(move |(key, object)| {
            let all = Self::kept(object, survivors).count();
            let has = |node: NodeId| object.replicas.get(&node).map_or(0, |replica| replica.updates.count());
            nodes.clone().map(move |node| (node, *key, all - has(node)))
        });
        copies.filter(|(.., missing)| *missing > 0)
    }
}
