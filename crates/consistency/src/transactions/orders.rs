//! The known order of each key's versions.

use super::finding::CheckResults;
use super::history::Shape;
use super::index::{Index, Source};
use super::{lists, registers};

/// Assumptions that the caller makes about registers. By default there are none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Assume {
    /// Each process sees the versions of a register in their order (Elle: `sequential-keys`).
    pub sequential_keys: bool,
    /// Transactions that follow each other in real time see the versions of a register in their order (Elle:
    /// `linearizable-keys`).
    pub linearizable_keys: bool,
}

/// The reason why a key's versions have no usable order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Doubt {
    /// Two transactions wrote the same value.
    Ambiguous,
    /// The reads of the key contradict each other.
    Broken,
}

/// A group of anti-dependencies: each of these readers missed each of these writes.
#[derive(Clone, Debug)]
pub(super) struct Fan {
    /// The version that was read, identified by its writer.
    pub version: u32,
    pub readers: Vec<u32>,
    pub writers: Vec<u32>,
}

/// The versions of one key. Transactions are identified by their numbers.
#[derive(Clone, Debug, Default)]
pub(super) struct Order {
    pub key: u32,
    pub register: bool,
    /// The writers of versions 1, 2, …, or `NONE` if the transaction was aborted. Version 0 is the initial one.
    pub chain: Vec<u32>,
    /// Readers of the versions from 0 to the last one in the chain, as (version, reader).
    pub readers: Vec<(u32, u32)>,
    /// The list that shows the chain, and the transaction that read it.
    pub values: Vec<u32>,
    pub witness: Option<u32>,
    /// The writers of versions after the chain, whose order is unknown.
    pub tail: Vec<u32>,
    /// Further known pairs of versions, with the readers of the first version and the writers of the second.
    pub fans: Vec<Fan>,
    /// Further known pairs of versions, with the writer of the first version and the writer of the second.
    pub links: Vec<(u32, u32)>,
    /// For a register, each reader with the writer of the version that it read. The writer is `NONE` for the initial
    /// version.
    pub read: Vec<(u32, u32)>,
    pub doubt: Option<Doubt>,
    /// Whether a read contradicts its own transaction and matches no version of the list. If so, nothing can be proved.
    pub is_contradicted: bool,
}

impl Order {
    /// Returns whether all reads agree with what is known about the order.
    pub fn is_sound(&self) -> bool {
        self.doubt.is_none() && !self.is_contradicted
    }

    /// Returns whether the versions can have only one order.
    pub fn is_total(&self) -> bool {
        self.is_sound() && self.tail.len() < 2
    }
}

/// A read that shows a write of another transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Shown {
    pub writer: u32,
    pub reader: u32,
}

/// Returns the orders of all keys, and records contradictions.
pub(super) fn orders(index: &Index, assume: Assume, findings: &mut CheckResults) -> Vec<Order> {
    let order = |key| match index.shape(key) {
        Shape::List => lists::order(index, key, findings),
        Shape::Register => registers::order(index, key, assume, findings),
    };
    (0..index.keys()).map(order).collect()
}

/// Returns which transaction read whose writes. Reads that contradict an earlier one are included.
pub(super) fn shown(index: &Index) -> Vec<Shown> {
    let shown = index.reads.iter().filter_map(|read| match index.source(read.key, read.seen) {
        Source::Write(write) => {
            let writer = index.writes[write as usize].transaction;
            Some(Shown { writer, reader: read.transaction }).filter(|_| index.committed[writer as usize])
        }
        Source::Initial | Source::Unknown => None,
    });
    shown.filter(|shown| shown.writer != shown.reader).collect()
}
