//! The operations of a store, their results, the reference model, and the workload.
//!
//! A value is a list of elements. `put` replaces it with a single element, `append` adds one, and `delete` removes all.
//! Compare-and-set replaces the value if it consists of exactly the expected element. Every element in a run is unique,
//! so the history shows which write a read has returned.
//!
//! The reference model is as simple as possible. The replicas are compared with it, so it shares no code with them.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use splitbrain_core::node::{
    ClientId, Family, RequestId, SortedMap, SortedSet, Stream, debug_is_display, deserialised_from_text,
    serialised_as_text,
};
use splitbrain_core::spec::family::{Generator, ReadBack};
use splitbrain_core::spec::field::field_values;
use std::fmt;

/// A key, printed as `k1`, `k2`, …
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(pub u32);

/// A part of a value. Each element is written only once in a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Element(pub u64);

/// An operation that a client can request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Op {
    /// Returns the value.
    Get(Key),
    /// Replaces the value with one element.
    Put(Key, Element),
    /// Removes the value.
    Delete(Key),
    /// Appends an element to the value.
    Append(Key, Element),
    /// Replaces the value with the second element if it consists of exactly the first one.
    Cas(Key, Element, Element),
}

/// The result that a client receives.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Reply {
    /// The value that was read. Empty if there is none.
    Value(Vec<Element>),
    /// The write is complete.
    Written,
    /// Whether compare-and-set found the expected value.
    Swapped(bool),
}

impl Op {
    /// Returns the key that the operation uses.
    #[inline]
    pub fn key(&self) -> Key {
        match self {
            Op::Get(key) | Op::Put(key, _) | Op::Delete(key) | Op::Append(key, _) | Op::Cas(key, ..) => *key,
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "k{}", u64::from(self.0) + 1)
    }
}

impl fmt::Display for Element {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Get(key) => write!(f, "get {key}"),
            Op::Put(key, element) => write!(f, "put {key} {element}"),
            Op::Delete(key) => write!(f, "delete {key}"),
            Op::Append(key, element) => write!(f, "append {key} {element}"),
            Op::Cas(key, expected, new) => write!(f, "cas {key} {expected} {new}"),
        }
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Reply::Value(elements) => write!(f, "{elements:?}"),
            Reply::Written => f.write_str("written"),
            Reply::Swapped(true) => f.write_str("swapped"),
            Reply::Swapped(false) => f.write_str("not swapped"),
        }
    }
}

debug_is_display!(Key, Element, Op);
serialised_as_text!(Op, Key);
deserialised_from_text!(Op, Key);
field_values! {
    Key: ["k1"];
}

impl Serialize for Reply {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Reply::Value(elements) => elements.serialize(serializer),
            Reply::Written => serializer.serialize_unit(),
            Reply::Swapped(swapped) => serializer.serialize_bool(*swapped),
        }
    }
}

impl<'de> Deserialize<'de> for Reply {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(untagged)]
        enum Plain {
            Value(Vec<Element>),
            Swapped(bool),
            Written(()),
        }
        Ok(match Plain::deserialize(deserializer)? {
            Plain::Value(elements) => Reply::Value(elements),
            Plain::Swapped(swapped) => Reply::Swapped(swapped),
            Plain::Written(()) => Reply::Written,
        })
    }
}

impl std::str::FromStr for Key {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let number = text.strip_prefix('k').and_then(|k| k.parse::<u32>().ok()).and_then(|k| k.checked_sub(1));
        number.map(Key).ok_or_else(|| format!("`{text}` is not a key: expected `k` and a number from 1, such as `k3`"))
    }
}

impl std::str::FromStr for Op {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        parse_op(text)
    }
}

/// Parses an operation from its `Display` text.
///
/// # Errors
/// Returns a sentence that names the text found and the values allowed.
pub fn parse_op(text: &str) -> Result<Op, String> {
    let wrong = || {
        format!(
            "`{text}` is not an operation: expected `get k1`, `put k1 5`, `delete k1`, `append k1 5` or `cas k1 5 6`"
        )
    };
    let mut words = text.split_whitespace();
    let (verb, key) = (words.next().ok_or_else(wrong)?, words.next().ok_or_else(wrong)?);
    let key: Key = key.parse().map_err(|_| wrong())?;
    let elements: Option<Vec<Element>> = words.map(|w| w.parse().ok().map(Element)).collect();
    match (verb, elements.ok_or_else(wrong)?.as_slice()) {
        ("get", []) => Ok(Op::Get(key)),
        ("put", [element]) => Ok(Op::Put(key, *element)),
        ("delete", []) => Ok(Op::Delete(key)),
        ("append", [element]) => Ok(Op::Append(key, *element)),
        ("cas", [expected, new]) => Ok(Op::Cas(key, *expected, *new)),
        _ => Err(wrong()),
    }
}

/// The store as a sequential object with sessions. Each request of a session is executed once. A repeated request gets
/// the same reply, and requests older than the last one are ignored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Model {
    values: SortedMap<Key, Vec<Element>>,
    sessions: SortedMap<ClientId, (u32, Reply)>,
}

impl Model {
    /// Executes a request, or returns the earlier reply if it is a repetition. Returns `None` if the session has
    /// already moved on to a later request.
    pub fn execute(&mut self, request: RequestId, op: &Op) -> Option<Reply> {
        if let Some((sequence, reply)) = self.sessions.get(&request.client)
            && *sequence >= request.sequence
        {
            return (*sequence == request.sequence).then(|| reply.clone());
        }
        let reply = self.step(op);
        self.sessions.insert(request.client, (request.sequence, reply.clone()));
        Some(reply)
    }

    /// Returns the reply to the last request of a session. `None` if this is another request.
    pub fn answer(&self, request: RequestId) -> Option<&Reply> {
        let last = self.sessions.get(&request.client).filter(|(sequence, _)| *sequence == request.sequence);
        last.map(|(_, reply)| reply)
    }

    /// Returns the value of a key.
    pub fn value(&self, key: Key) -> &[Element] {
        self.values.get(&key).map_or(&[], Vec::as_slice)
    }

    /// Executes an operation without a session.
    pub fn step(&mut self, op: &Op) -> Reply {
        let value = self.values.entry(op.key()).or_default();
        match op {
            Op::Get(_) => return Reply::Value(value.clone()),
            Op::Put(_, element) => {
                value.clear();
                value.push(*element);
            }
            Op::Delete(_) => value.clear(),
            Op::Append(_, element) => value.push(*element),
            Op::Cas(_, expected, new) => {
                let found = value.as_slice() == [*expected];
                if found {
                    value[0] = *new;
                }
                return Reply::Swapped(found);
            }
        }
        Reply::Written
    }
}

/// The names of the operations. [`Load`] receives an index into this list.
pub const OPERATIONS: &[&str] = &["get", "put", "delete", "append", "cas"];

/// The number of writes with unknown results after which a new key replaces the old one. Such a write may take effect
/// at any later time, and too many of them make a history impossible to check.
pub const UNKNOWN_WRITES_MAX: u32 = 8;

/// Draws operations on a fixed number of keys.
#[derive(Clone, Debug)]
pub struct Load {
    slots: Vec<Slot>,
    /// The next element. It is unique across all keys and clients.
    next_element: u64,
    /// The next new key.
    next_key: u32,
    /// The keys that clients have tried to write and have not read back.
    written: SortedSet<Key>,
}

#[derive(Clone, Debug)]
struct Slot {
    key: Key,
    unknown_writes: u32,
    /// The last single element that was seen as the value. Compare-and-set expects it.
    last_seen: Element,
}

impl<F: Family<Op = Op, Reply = Reply>> Generator<F> for Load {
    fn new(keys: u32) -> Self {
        Load::on(keys)
    }

    fn draw(&mut self, kind: usize, _: ClientId, draws: &mut Stream) -> Op {
        self.next(OPERATIONS[kind], draws)
    }

    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Op>> {
        self.take_written().into_iter().map(|key| ReadBack::anywhere(Op::Get(key))).collect()
    }

    fn learn(&mut self, op: &Op, reply: Option<&Reply>) {
        self.ended(op, reply);
    }
}

impl Load {
    fn slot_of(&mut self, key: Key) -> Option<&mut Slot> {
        self.slots.iter_mut().find(|slot| slot.key == key)
    }

    /// Creates a workload on this number of keys.
    pub fn on(keys: u32) -> Self {
        let slots = (0..keys).map(|k| Slot { key: Key(k), unknown_writes: 0, last_seen: Element(0) }).collect();
        Load { slots, next_element: 1, next_key: keys, written: SortedSet::new() }
    }

    /// Draws an operation.
    ///
    /// # Panics
    /// Panics if the name is not one of [`OPERATIONS`].
    pub fn next(&mut self, name: &str, draws: &mut Stream) -> Op {
        let slot = &self.slots[draws.below(self.slots.len() as u64) as usize];
        let (key, expected, element) = (slot.key, slot.last_seen, Element(self.next_element));
        self.next_element += 1;
        match name {
            "get" => Op::Get(key),
            "put" => Op::Put(key, element),
            "delete" => Op::Delete(key),
            "append" => Op::Append(key, element),
            "cas" => Op::Cas(key, expected, element),
            other => unreachable!("the store has no operation {other}"),
        }
    }

    /// Returns the keys that may have been written since the last call, including those that new keys have replaced.
    pub fn take_written(&mut self) -> Vec<Key> {
        std::mem::take(&mut self.written).iter().copied().collect()
    }

    /// Receives the result of an operation, or `None` if it is unknown.
    pub fn ended(&mut self, op: &Op, reply: Option<&Reply>) {
        if !matches!(op, Op::Get(_)) {
            self.written.insert(op.key());
        }

        let fresh = Key(self.next_key);
        let Some(slot) = self.slot_of(op.key()) else { return };
        match (op, reply) {
            (Op::Get(_), None) => {}
            (Op::Get(_), Some(Reply::Value(value))) if value.len() == 1 => slot.last_seen = value[0],
            (Op::Put(_, element), Some(_)) => slot.last_seen = *element,
            (Op::Cas(_, _, new), Some(Reply::Swapped(true))) => slot.last_seen = *new,
            (_, Some(_)) => {}
            (_, None) => {
                slot.unknown_writes += 1;
                if slot.unknown_writes == UNKNOWN_WRITES_MAX {
                    *slot = Slot { key: fresh, unknown_writes: 0, last_seen: Element(0) };
                    self.next_key += 1;
                }
            }
        }
    }
}
