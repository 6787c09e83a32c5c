//! The oracle: it knows every update, and computes from them what each copy must contain.

use super::{ObjectFact, SharedObjects};
use splitbrain_core::node::{Digest, NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, ensure};
use splitbrain_families::store::sessions::Action;
use splitbrain_families::store::{Element, Key};
use splitbrain_families::version_vector::{Dot, VersionVector};
use std::collections::{BTreeMap, BTreeSet};

const VALIDITY: usize = 0;
const STRONG_CONVERGENCE: usize = 1;
const NO_LOST_UPDATE: usize = 2;

/// An update that a node has accepted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Update {
    action: Action,
    /// The updates that the node had at that time.
    seen: VersionVector,
    /// The sum of this node's increments up to this one.
    total: u64,
}

/// What has happened to one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Object {
    is_counter: bool,
    /// The elements that were ever added, if the object is a set.
    elements: SortedSet<Element>,
    updates: BTreeMap<Dot, Update>,
    /// The updates on each node's disk.
    copies: SortedMap<NodeId, VersionVector>,
    /// For the hash of each set of updates, the first node that had it, and the value there.
    values: BTreeMap<u128, (NodeId, Vec<Element>)>,
}

impl Object {
    /// Returns the value that these updates give a counter or set. Registers can order them in any way.
    fn specified(&self, updates: &VersionVector) -> Option<Vec<Element>> {
        if self.is_counter {
            let sum = updates.dots().filter_map(|dot| self.updates.get(&dot)).map(|update| update.total).sum();
            return Some(vec![Element(sum)]);
        }
        let last_ones = |element: Element, adds: bool| {
            let fits =
                move |action: Action| action.element() == Some(element) && matches!(action, Action::Add(..)) == adds;
            updates.dots().filter_map(move |last| {
                self.updates.range(Dot { counter: 0, ..last }..=last).rfind(|(_, update)| fits(update.action))
            })
        };
        let stays = |element: &Element| {
            last_ones(*element, true)
                .any(|(added, _)| last_ones(*element, false).all(|(_, removal)| !removal.seen.contains(*added)))
        };
        (!self.elements.is_empty()).then(|| self.elements.iter().copied().filter(stays).collect())
    }
}

/// The memory of the checks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ObjectOracle {
    asked: BTreeMap<RequestId, Action>,
    written: BTreeSet<(Key, Element)>,
    objects: SortedMap<Key, Object>,
}

impl ObjectOracle {
    fn accepted(&mut self, node: NodeId, request: RequestId, dot: Dot) {
        let Some((action, Some(key))) = self.asked.get(&request).map(|action| (*action, action.key())) else { return };
        let object = self.objects.entry(key).or_default();
        let before = object.updates.range(Dot { counter: 0, ..dot }..dot).next_back();
        let mut total = before.map_or(0, |(_, update)| update.total);
        match action {
            Action::Increment(_, by) => (object.is_counter, total) = (true, total + by.0),
            Action::Add(_, element) => drop(object.elements.insert(element)),
            _ => {}
        }
        let seen = object.copies.get(&node).cloned().unwrap_or_default();
        object.updates.insert(dot, Update { action, seen, total });
    }

    fn stored(
        &mut self,
        node: NodeId,
        key: Key,
        updates: &VersionVector,
        value: &[Element],
        results: &mut CheckResults,
    ) {
        let object = self.objects.entry(key).or_default();
        let before = object.copies.insert(node, updates.clone()).unwrap_or_default();
        let forgot = || format!("{node} had the updates {before} of {key}, and now has {updates}");
        results.check(NO_LOST_UPDATE, ensure(updates.includes(&before), forgot));
        let found = || format!("after the updates {updates}, {key} is {value:?} at {node}");
        if let Some(expected) = object.specified(updates) {
            results.check(NO_LOST_UPDATE, ensure(value == expected, || format!("{}, expected {expected:?}", found())));
        }
        let (other, there) = object.values.entry(Digest::of(updates)).or_insert_with(|| (node, value.to_vec()));
        results.check(STRONG_CONVERGENCE, ensure(value == there, || format!("{}, but {there:?} at {other}", found())));
    }

    /// Iterates over the copies of survivors that lack updates of other survivors, with the number of these updates.
    fn lagging(&self, survivors: &[bool]) -> impl Iterator<Item = (NodeId, Key, u64)> {
        let nodes = NodeId::all(survivors.len() as u32).filter(|node| survivors[node.index()]);
        let copies = self.objects.iter().flat_map(move |(key, object)| {
            let all: VersionVector =
                nodes.clone().filter_map(|node| object.copies.get(&node)).flat_map(VersionVector::dots).collect();
            nodes
                .clone()
                .map(move |node| (node, *key, all.count() - object.copies.get(&node).map_or(0, VersionVector::count)))
        });
        copies.filter(|(.., missing)| *missing > 0)
    }
}

impl Oracle<SharedObjects> for ObjectOracle {
    fn new(_: u32) -> Self {
        Self::default()
    }

    fn observe(&mut self, seen: &Observed<SharedObjects>, results: &mut CheckResults) {
        match *seen {
            Observed::Asked(request, op) => {
                self.asked.insert(request, op.action);
                self.written.extend(op.action.key().zip(op.action.element()));
            }
            Observed::Answered(node, request, Outcome::Done(reply)) => {
                let key = self.asked.get(&request).and_then(|action| action.key());
                let Some(key) = key.filter(|key| !self.objects.get(key).is_some_and(|object| object.is_counter)) else {
                    return;
                };
                for value in reply.values() {
                    let invented = || format!("{node} returned {value} for {request}, but nobody wrote it to {key}");
                    results.check(VALIDITY, ensure(self.written.contains(&(key, *value)), invented));
                }
            }
            Observed::Fact(node, ObjectFact::Accepted { request, dot }) => self.accepted(node, *request, *dot),
            Observed::Fact(node, ObjectFact::Stored { key, updates, value }) if updates.count() > 0 => {
                self.stored(node, *key, updates, value, results);
            }
            Observed::Lost(node) => self.objects.values_mut().for_each(|object| drop(object.copies.remove(&node))),
            Observed::Holds(node, ObjectFact::Stored { key, updates, .. }) => {
                self.objects.entry(*key).or_default().copies.insert(node, updates.clone());
            }
            _ => {}
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        self.lagging(survivors).try_for_each(|(node, key, _)| Err(format!("{node} lacks updates of {key}")))
    }

    fn backlog(&self, survivors: &[bool]) -> Backlog {
        Backlog { missing: self.lagging(survivors).map(|(.., missing)| missing).sum(), unseen: 0 }
    }
}
