//! The operations of weakly consistent stores. A client receives a token with each result, and sends it back with its
//! next operation.

use crate::store;
use crate::store::{Element, Key};
use crate::version_vector::VersionVector;
use serde::Serialize;
use serde_json::{Map, Value, json};
use splitbrain_core::node::{NodeId, SortedMap, debug_is_display};
use splitbrain_core::spec::history::{Event, Stage};
use std::fmt;

/// What a client has seen. Each protocol uses only some of the fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Token {
    /// The writes that the client has read. Dynamo calls them the context.
    pub read: VersionVector,
    /// The client's own writes.
    pub wrote: VersionVector,
    /// The latest logical time or position in a log.
    pub time: u64,
    /// The node that the client must stay with.
    pub home: Option<NodeId>,
}

/// What a client wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    /// An operation on a register. `get` also reads counters and sets.
    Store(store::Op),
    /// Adds a number to a counter.
    Increment(Key, Element),
    /// Adds an element to a set.
    Add(Key, Element),
    /// Removes an element from a set.
    Remove(Key, Element),
    /// Writes a register and returns its old value, in one step.
    TestAndSet(Key, Element),
    /// Reads all keys of one node, at the end of a run.
    FinalRead,
}

/// A request, printed as `put k1 5 read=n1:3,n2:5`.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Op {
    /// What the client wants.
    pub action: Action,
    /// What the client has seen.
    pub token: Token,
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Reply {
    /// The result for one key, with the client's next token.
    #[serde(serialize_with = "without_token")]
    One(store::Reply, Token),
    /// The values of all keys.
    All(SortedMap<Key, Vec<Element>>),
}

fn without_token<S: serde::Serializer>(reply: &store::Reply, _: &Token, serializer: S) -> Result<S::Ok, S::Error> {
    reply.serialize(serializer)
}

impl Reply {
    /// Returns whether a read has found no value.
    pub fn is_empty_value(&self) -> bool {
        matches!(self, Reply::One(store::Reply::Value(value), _) if value.is_empty())
    }

    /// Creates the result of a read, without a token.
    pub fn read(values: impl IntoIterator<Item = Element>) -> Self {
        Reply::One(store::Reply::Value(values.into_iter().collect()), Token::default())
    }

    /// Creates the result of a write, without a token.
    pub fn written() -> Self {
        Reply::One(store::Reply::Written, Token::default())
    }

    /// Returns the values that were read from one key.
    pub fn values(&self) -> &[Element] {
        if let Reply::One(store::Reply::Value(values), _) = self { values } else { &[] }
    }
}

impl Action {
    /// Returns the name, the key and the arguments.
    fn parts(self) -> (&'static str, Option<Key>, [Option<Element>; 2]) {
        let with = |name, key, element| (name, Some(key), [Some(element), None]);
        match self {
            Action::Store(store::Op::Get(key)) => ("get", Some(key), [None; 2]),
            Action::Store(store::Op::Delete(key)) => ("delete", Some(key), [None; 2]),
            Action::Store(store::Op::Cas(key, old, new)) => ("cas", Some(key), [Some(old), Some(new)]),
            Action::Store(store::Op::Put(key, element)) => with("put", key, element),
            Action::Store(store::Op::Append(key, element)) => with("append", key, element),
            Action::Increment(key, element) => with("inc", key, element),
            Action::Add(key, element) => with("add", key, element),
            Action::Remove(key, element) => with("remove", key, element),
            Action::TestAndSet(key, element) => with("test-and-set", key, element),
            Action::FinalRead => ("final-read", None, [None; 2]),
        }
    }

    /// Returns the key, unless the action reads all of them.
    pub fn key(self) -> Option<Key> {
        self.parts().1
    }

    /// Returns the last argument, such as the value that is written.
    pub fn element(self) -> Option<Element> {
        self.parts().2.into_iter().flatten().last()
    }

    /// Returns the key of a `get`, or the key and the value of a `put`.
    pub fn on_register(self) -> Option<(Key, Option<Element>)> {
        let is_plain = matches!(self, Action::Store(store::Op::Get(_) | store::Op::Put(..)));
        self.key().filter(|_| is_plain).map(|key| (key, self.element()))
    }

    /// Returns whether the action changes nothing.
    pub fn reads_only(self) -> bool {
        matches!(self, Action::Store(store::Op::Get(_)) | Action::FinalRead)
    }

    /// Returns the fields of an event in an exported history, which has no tokens.
    pub fn exported(self, reply: Option<&Reply>) -> Map<String, Value> {
        let mut fields = Map::from_iter([("op".to_owned(), json!(self.to_string()))]);
        if reply.is_some() && matches!(self, Action::Store(store::Op::Put(..) | store::Op::Delete(_))) {
            fields.insert("value".to_owned(), Value::Null);
        }
        fields
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (name, key, arguments) = self.parts();
        f.write_str(name)?;
        key.iter().try_for_each(|key| write!(f, " {key}"))?;
        arguments.iter().flatten().try_for_each(|argument| write!(f, " {argument}"))
    }
}

impl fmt::Display for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (name, vector) in [("read", &self.read), ("wrote", &self.wrote)] {
            if vector.count() > 0 {
                write!(f, " {name}={vector}")?;
            }
        }
        if self.time > 0 {
            write!(f, " time={}", self.time)?;
        }
        self.home.iter().try_for_each(|home| write!(f, " home={home}"))
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.action, self.token)
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Reply::One(reply, token) => write!(f, "{reply}{token}"),
            Reply::All(values) => write!(f, "{values:?}"),
        }
    }
}

debug_is_display!(Op);

/// Parses an operation from its `Display` text.
///
/// # Errors
/// Returns a sentence that names the text found and the values allowed.
pub fn parse_op(text: &str) -> Result<Op, String> {
    const EXPECTED: &str = "`get k1`, `put k1 5`, `inc k1 2` or `add k1 3`, and perhaps a token such as `read=n1:3`";
    parse(text).ok_or_else(|| format!("`{text}` is not an operation: expected one such as {EXPECTED}"))
}

/// See [`FamilySpec::check_request`](splitbrain_core::spec::family::FamilySpec::check_request).
pub fn check_request(op: &Op) -> Result<(), String> {
    if op.action == Action::FinalRead {
        return Err("`final-read` is only for the end of a run: expected a read such as `get k1`".to_owned());
    }
    // An invented token can cover writes that are still to come, and so delete them.
    if op.token != Token::default() {
        return Err(format!("`{op}` has a token, but a new client has not received one: expected `{}`", op.action));
    }
    Ok(())
}

fn parse(text: &str) -> Option<Op> {
    let (mut words, mut token) = (Vec::new(), Token::default());
    for word in text.split_whitespace() {
        match word.split_once('=') {
            None => words.push(word),
            Some(("read", value)) => token.read = value.parse().ok()?,
            Some(("wrote", value)) => token.wrote = value.parse().ok()?,
            Some(("time", value)) => token.time = value.parse::<u32>().ok()?.into(),
            Some(("home", value)) => token.home = Some(value.parse().ok()?),
            Some(_) => return None,
        }
    }
    let with = |action: fn(Key, Element) -> Action| {
        Some(action(words[1].parse().ok()?, Element(words[2].parse::<u32>().ok()?.into())))
    };
    let action = match words[..] {
        ["final-read"] => Action::FinalRead,
        ["inc", _, _] => with(Action::Increment)?,
        ["add", _, _] => with(Action::Add)?,
        ["remove", _, _] => with(Action::Remove)?,
        ["test-and-set", _, _] => with(Action::TestAndSet)?,
        _ => Action::Store(store::parse_op(&words.join(" ")).ok()?),
    };
    Some(Op { action, token })
}

/// Returns the events about registers, without their tokens.
pub fn plain_history(history: &[Event<Op, Reply>]) -> Vec<Event<store::Op, store::Reply>> {
    let plain = |event: &Event<Op, Reply>| {
        let Action::Store(op) = event.op.action else { return None };
        let stage = match &event.stage {
            Stage::Ok(_) if matches!(op, store::Op::Put(..) | store::Op::Delete(_)) => Stage::Ok(store::Reply::Written),
            Stage::Ok(Reply::One(reply, _)) => Stage::Ok(reply.clone()),
            Stage::Ok(Reply::All(_)) | Stage::Info => Stage::Info,
            Stage::Invoke => Stage::Invoke,
            Stage::Fail => Stage::Fail,
        };
        Some(Event { time: event.time, process: event.process, request: event.request, op, stage, rank: event.rank })
    };
    history.iter().filter_map(plain).collect()
}
