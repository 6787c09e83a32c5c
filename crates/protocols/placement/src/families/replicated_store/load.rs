//! The workload: reads, writes and deletions. Append and compare-and-set are missing, because they read and write in
//! one step, and quorums of copies cannot decide that.

use crate::families::replicated_store::ReplicatedStore;
use splitbrain_core::node::{ClientId, SortedSet, Stream};
use splitbrain_core::spec::family::{Generator, ReadBack};
use splitbrain_families::store::{self, Element, Key, Op, Reply, UNKNOWN_WRITES_MAX};

/// The names of the operations. [`Requests`] receives an index into this list.
pub(super) const OPERATIONS: &[&str] = &["get", "put", "delete"];

/// Draws operations on a fixed number of keys. After many writes with unknown results, a new key replaces the old one.
/// Otherwise, checking the history would take too long.
#[derive(Clone, Debug)]
pub struct Requests {
    /// The keys in use, with the number of writes to each whose results are unknown.
    keys: Vec<(Key, u32)>,
    /// The next element. It is unique across all keys and clients.
    element: u64,
    /// The next new key.
    next: u32,
    /// The keys that clients have written and not read back, including those that are no longer in use.
    written: SortedSet<Key>,
}

impl Generator<ReplicatedStore> for Requests {
    fn new(keys: u32) -> Self {
        Requests {
            keys: (0..keys).map(|key| (Key(key), 0)).collect(),
            element: 1,
            next: keys,
            written: SortedSet::new(),
        }
    }

    fn draw(&mut self, kind: usize, _client: ClientId, draws: &mut Stream) -> Op {
        let (key, _) = self.keys[draws.below(self.keys.len() as u64) as usize];
        let element = Element(self.element);
        self.element += 1;
        match OPERATIONS[kind] {
            "get" => Op::Get(key),
            "put" => Op::Put(key, element),
            "delete" => Op::Delete(key),
            other => unreachable!("the store has no operation {other}"),
        }
    }

    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Op>> {
        std::mem::take(&mut self.written).iter().map(|key| ReadBack::anywhere(Op::Get(*key))).collect()
    }

    fn learn(&mut self, op: &Op, reply: Option<&Reply>) {
        if matches!(op, Op::Get(_)) {
            return;
        }
        self.written.insert(op.key());
        if reply.is_some() {
            return;
        }

        let fresh = Key(self.next);
        let Some(slot) = self.keys.iter_mut().find(|(key, _)| *key == op.key()) else { return };
        slot.1 += 1;
        if slot.1 == UNKNOWN_WRITES_MAX {
            *slot = (fresh, 0);
            self.next += 1;
        }
    }
}

/// Parses an operation from its `Display` text.
///
/// # Errors
/// Returns a sentence that names the text found and the values allowed.
pub(super) fn parse_op(text: &str) -> Result<Op, String> {
    let wrong = || format!("`{text}` is not an operation: expected `get k1`, `put k1 5` or `delete k1`");
    match store::parse_op(text).map_err(|_| wrong())? {
        op @ (Op::Get(_) | Op::Put(..) | Op::Delete(_)) => Ok(op),
        Op::Append(..) | Op::Cas(..) => Err(wrong()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Purpose;

    #[test]
    fn a_key_with_many_unknown_writes_is_retired() {
        let mut draws = Stream::new(1, Purpose::Client, 0);
        let mut load = Requests::new(1);
        for _ in 0..UNKNOWN_WRITES_MAX {
            assert_eq!(load.draw(0, ClientId::new(0), &mut draws), Op::Get(Key(0)));
            load.learn(&Op::Put(Key(0), Element(1)), None);
        }
        assert_eq!(load.draw(2, ClientId::new(0), &mut draws), Op::Delete(Key(1)));
        assert_eq!(load.read_back(&[]), [ReadBack::anywhere(Op::Get(Key(0)))]);
        assert_eq!(load.read_back(&[]), []);
    }

    #[test]
    fn an_operation_is_read_as_it_is_written() {
        for text in ["get k1", "put k2 7", "delete k3"] {
            assert_eq!(parse_op(text).map(|op| op.to_string()), Ok(text.to_owned()));
        }
        for wrong in ["", "get", "append k1 5", "cas k1 1 2", "put k0 1"] {
            assert!(parse_op(wrong).is_err(), "{wrong}");
        }
    }
}
