//! The requests of an actor's clients: those of a key-value store, and its own.

use serde::{Serialize, Serializer};
use serde_json::Value;
use splitbrain_core::compact::interned::intern;
use splitbrain_core::node::{ClientId, Family, Stream, debug_is_display};
use splitbrain_core::spec::family::{Generator, ReadBack};
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure};
use splitbrain_core::spec::oracle::read_setting;
use splitbrain_families::store::linearizable::{OnStore, linearizable};
use splitbrain_families::store::{self, Load, Op, Reply};
use std::fmt;
use std::sync::Arc;

/// The operations of key-value clients.
pub(crate) const OF_STORE: &[&str] = store::OPERATIONS.split_at(2).0;

/// The key of the family's configuration with the names of all operations.
pub(crate) const OPERATIONS_KEY: &str = "operations";

/// What a client asks for.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Request {
    /// A get or a put.
    Store(Op),
    /// One of the actor's own requests.
    Own {
        /// Its kind.
        name: &'static str,
        /// No other request of the run has this number.
        number: u64,
    },
}

/// What a client gets.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Store(Reply),
    Own(Arc<str>),
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Store(op) => op.fmt(f),
            Request::Own { name, number } => write!(f, "{name} {number}"),
        }
    }
}

debug_is_display!(Request);

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Store(reply) => reply.fmt(f),
            Answer::Own(text) => f.write_str(text),
        }
    }
}

impl Serialize for Answer {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Answer::Store(reply) => reply.serialize(serializer),
            Answer::Own(text) => serializer.serialize_str(text),
        }
    }
}

impl Request {
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let mut words = text.split_whitespace();
        let name = words.next().unwrap_or_default();
        if OF_STORE.contains(&name) {
            return store::parse_op(text).map(Request::Store);
        }

        match (words.next().map(str::parse), words.next()) {
            (Some(Ok(number)), None) => Ok(Request::Own { name: intern(name), number }),
            _ => Err(format!("`{text}` is not a request: expected a name and a number, such as `{name} 1`")),
        }
    }
}

/// Checks that the gets and puts of a history are linearizable.
pub(crate) fn check_store(history: &[Event<Request, Answer>]) -> Checked {
    let (mut events, mut places) = (Vec::new(), Vec::new());
    for (place, &Event { time, process, request, op, ref stage, rank }) in history.iter().enumerate() {
        let Request::Store(op) = op else { continue };
        let stage = match stage {
            Stage::Invoke => Stage::Invoke,
            Stage::Ok(Answer::Store(reply)) => Stage::Ok(reply.clone()),
            // This is a violation if it answers a get.
            Stage::Ok(Answer::Own(_)) => Stage::Ok(Reply::Written),
            Stage::Fail => Stage::Fail,
            Stage::Info => Stage::Info,
        };
        events.push(Event { time, process, request, op, stage, rank });
        places.push(place);
    }

    let OnStore { verdict, keys, .. } = linearizable(&events);
    let verdict = verdict.map_err(|failure| match failure.into_violation() {
        Ok((evidence, last)) => Failure::Refuted(evidence, places[last]),
        Err(why) => Failure::Undecided(why),
    });
    Checked { count: keys, verdict }
}

/// Draws the requests.
pub struct Workload {
    names: Vec<&'static str>,
    store: Load,
    /// The number of the latest request that is not for the store.
    number: u64,
}

impl<F: Family<Op = Request, Reply = Answer>> Generator<F> for Workload {
    fn new(keys: u32) -> Self {
        Workload { names: OF_STORE.to_vec(), store: Load::on(keys), number: 0 }
    }

    fn configured(&mut self, config: &Value) {
        self.names = read_setting::<Vec<String>>(config, OPERATIONS_KEY).iter().map(|name| intern(name)).collect();
    }

    fn draw(&mut self, kind: usize, _: ClientId, draws: &mut Stream) -> Request {
        let name = self.names[kind];
        if OF_STORE.contains(&name) {
            return Request::Store(self.store.next(name, draws));
        }
        self.number += 1;
        Request::Own { name, number: self.number }
    }

    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Request>> {
        self.store.take_written().into_iter().map(|key| ReadBack::anywhere(Request::Store(Op::Get(key)))).collect()
    }

    fn learn(&mut self, request: &Request, answer: Option<&Answer>) {
        match (request, answer) {
            (Request::Store(op), Some(Answer::Store(reply))) => self.store.ended(op, Some(reply)),
            (Request::Store(op), Some(Answer::Own(_)) | None) => self.store.ended(op, None),
            (Request::Own { .. }, _) => {}
        }
    }
}
