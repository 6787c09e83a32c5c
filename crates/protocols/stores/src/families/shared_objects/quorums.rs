//! Registers that majorities hold (Attiya, Bar-Noy & Dolev 1995).
//!
//! The oracle knows the tag on every disk. A register is *stable* up to the highest tag that a majority has reached,
//! because every later query finds at least this tag. An operation is linearizable if its tag is at least what was
//! stable when it began, and is stable when it ends. The oracle checks both at the reply, so a mistake shows even if no
//! later read happens to expose it.

use super::checks::{ACKNOWLEDGED_IS_STORED, EXECUTED_ONCE, READS_MATCH_STATE, TAGS_INCREASE};
use super::requests::{Answer, Requests};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::{Element, Key};
use std::collections::BTreeMap;

/// A number, and the request that breaks ties. `None` is the tag of the initial value.
pub(super) type Tag = Option<(u64, RequestId)>;

fn text(tag: Tag) -> String {
    tag.map_or_else(|| "no tag".to_owned(), |(number, request)| format!("the tag ({number}, {request})"))
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Register {
    /// The tag on each disk.
    held: SortedMap<NodeId, Tag>,
    /// The value of every tag that a disk has had.
    values: BTreeMap<Tag, Element>,
}

/// The tags that matter for a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Operation {
    /// The tag that was stable when the request arrived.
    floor: Tag,
    /// The tag of a write, once a disk has it.
    own: Tag,
}

/// The registers and operations of the store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Quorums {
    nodes: u32,
    registers: SortedMap<Key, Register>,
    operations: Lookup<RequestId, Operation>,
    /// Whether a disk has lost records. Majorities then need not overlap, and only the history can be judged.
    is_damaged: bool,
}

impl Quorums {
    pub fn new(nodes: u32) -> Self {
        Quorums { nodes, ..Quorums::default() }
    }

    /// Returns the highest tag that a majority has reached.
    fn stable(&self, key: Key) -> Tag {
        let mut tags: Vec<Tag> = self.registers.get(&key)?.held.values().copied().collect();
        tags.sort_unstable();
        tags.into_iter().nth_back(self.nodes as usize / 2).flatten()
    }

    pub fn asked(&mut self, request: RequestId, key: Key) {
        let floor = self.stable(key);
        self.operations.entry(request).or_insert(Operation { floor, own: None });
    }

    pub fn lost(&mut self) {
        self.is_damaged = true;
    }

    /// Checks a value that a node has stored.
    pub fn tagged(
        &mut self,
        node: NodeId,
        key: Key,
        (tag, value): ((u64, RequestId), Element),
        requests: &mut Requests,
        results: &mut CheckResults,
    ) {
        let (_, request) = tag;
        let register = self.registers.entry(key).or_default();
        let before = register.held.insert(node, Some(tag)).flatten();
        results.require(TAGS_INCREASE, self.is_damaged || Some(tag) > before, || {
            evidence!("lower-tag", "{node} replaced {} of {key} with {}", text(before), text(Some(tag)))
        });

        // Later copies of a write must equal the first one.
        if let Some(first) = register.values.insert(Some(tag), value) {
            return results.require(EXECUTED_ONCE, first == value, || {
                evidence!(
                    "tag-reused",
                    "{node} has {value} under {} of {key}, which belongs to {first}",
                    text(Some(tag))
                )
            });
        }

        requests.wrote(node, request, key, value, results);
        let Some(operation) = self.operations.get_mut(&request) else { return };
        operation.own = Some(tag);
        results.require(TAGS_INCREASE, self.is_damaged || operation.own > operation.floor, || {
            evidence!(
                "low-tag",
                "{request} has {}, but a majority had {} when it began",
                text(Some(tag)),
                text(operation.floor)
            )
        });
    }

    pub fn answered(&self, answer: &Answer, results: &mut CheckResults) {
        let (Some(key), Some(operation)) = (answer.action().key(), self.operations.get(&answer.request)) else {
            return;
        };

        // The algorithm cannot tell the rounds of two attempts apart, so its clients must not repeat a request.
        if self.is_damaged || answer.asked.arrivals > 1 {
            return;
        }

        let Operation { floor, own } = *operation;
        let stable = self.stable(key);
        if answer.action().reads_only() {
            return results.require(
                READS_MATCH_STATE,
                self.was_stable(key, answer.reply.values(), floor, stable),
                || {
                    let range = format!("{} when the read began, and has {} now", text(floor), text(stable));
                    evidence!(
                        "wrong-reply",
                        "{}, but that value lies outside of what a majority had: {range}",
                        answer.describe()
                    )
                },
            );
        }

        // No disk stores a write if a concurrent one with a higher tag has arrived first.
        results.require(ACKNOWLEDGED_IS_STORED, stable > floor && stable >= own, || {
            evidence!("wrong-reply", "{}, but a majority has only {}", answer.describe(), text(stable))
        });
    }

    /// Returns whether a value has a tag from `floor` to `stable`.
    fn was_stable(&self, key: Key, value: &[Element], floor: Tag, stable: Tag) -> bool {
        if value.is_empty() {
            return floor.is_none();
        }
        let Some(register) = self.registers.get(&key) else { return false };
        register.values.range(floor..).take_while(|(tag, _)| **tag <= stable).any(|(_, other)| [*other] == value)
    }
}
