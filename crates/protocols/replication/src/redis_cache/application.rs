//! An application that reads a database through the cache ("cache-aside").
//!
//! To read a key, the application asks the cache. If the key is missing, it asks the database, and then fills the
//! cache. To change a key, it first writes to the database, and then deletes the key from the cache.

use crate::redis_cache::node::Cx;
use crate::redis_cache::{Configuration, Lease, Message, Timer};
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap};
use splitbrain_families::store::{Element, Op, Reply};
use std::fmt;

/// What an application does next for the request of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Next {
    /// Reads the cache.
    Lookup,
    /// Waits for a while, because another request is already reading the database.
    Wait,
    /// Reads the cache for the second time. If the key is still missing, it asks the database itself.
    LookAgain,
    /// Reads the database, with the permission to fill the cache.
    Load(Option<Lease>),
    /// Writes to the database.
    Store,
    /// Deletes the key from the cache. Contains the answer of the database, and its number of writes.
    Invalidate(Reply, u64),
}

/// An application.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Application {
    pub(super) open: SortedMap<RequestId, (Op, Next)>,
    /// The master of the cache, as far as the application knows.
    cache: Configuration,
}

impl Application {
    pub(super) fn start() -> Self {
        Application { open: SortedMap::new(), cache: Configuration::default() }
    }

    /// Begins a request, unless it is already in progress. Its client has given up all earlier ones.
    pub(super) fn on_request(&mut self, request: RequestId, op: Op, cx: Cx<'_, '_>) {
        let is_old = |other: &&RequestId| other.client == request.client && other.sequence < request.sequence;
        let old: Vec<RequestId> = self.open.keys().filter(is_old).copied().collect();
        old.into_iter().for_each(|request| self.end(request, cx));
        if !self.open.contains_key(&request) {
            let next = if matches!(op, Op::Get(_)) { Next::Lookup } else { Next::Store };
            self.go_on(request, op, next, cx);
        }
    }

    fn end(&mut self, request: RequestId, cx: Cx<'_, '_>) {
        self.open.remove(&request);
        cx.cancel_timer(Timer::Retry(request));
    }

    /// Sends the next message, and repeats it if there is no answer.
    fn go_on(&mut self, request: RequestId, op: Op, next: Next, cx: Cx<'_, '_>) {
        let (key, database) = (op.key(), cx.config().database(cx.nodes()));
        match &next {
            Next::Lookup | Next::LookAgain => cx.send(self.cache.master, Message::Lookup { request, key }),
            Next::Wait => {}
            Next::Load(lease) => cx.send(database, Message::Load { request, key, lease: *lease }),
            Next::Store => cx.send(database, Message::Store { request, op }),
            Next::Invalidate(_, version) => {
                cx.send(self.cache.master, Message::Invalidate { request, key, version: *version });
            }
        }
        self.open.insert(request, (op, next));
        cx.set_timer(Timer::Retry(request), cx.config().retry);
    }

    /// Tries again. If the cache does not answer, there may be a new master. Reads do not wait for it.
    pub(super) fn on_retry(&mut self, request: RequestId, cx: Cx<'_, '_>) {
        let Some((op, next)) = self.open.get(&request).cloned() else { return };
        if matches!(next, Next::Lookup | Next::LookAgain | Next::Invalidate(..)) {
            for sentinel in cx.config().sentinels(cx.nodes()) {
                cx.send(sentinel, Message::FindMaster);
            }
        }
        let next = match next {
            Next::Lookup | Next::LookAgain => Next::Load(None),
            Next::Wait => Next::LookAgain,
            Next::Load(_) | Next::Store | Next::Invalidate(..) => next,
        };
        self.go_on(request, op, next, cx);
    }

    fn on_known(&mut self, configuration: Configuration) {
        if configuration.epoch > self.cache.epoch {
            self.cache = configuration;
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_>) {
        let (request, answer) = match message {
            Message::Known(configuration) => return self.on_known(configuration),
            Message::Found { request, value } => (request, Answer::Found(value)),
            Message::Missed { request, lease } => (request, Answer::Missed(lease)),
            Message::Loaded { request, value, version, lease } => (request, Answer::Loaded(value, version, lease)),
            Message::Stored { request, reply, version } => (request, Answer::Stored(reply, version)),
            Message::Invalidated { request } => (request, Answer::Invalidated),
            Message::Outdated { request } => return self.end(request, cx),
            message => panic!("{message:?} from {from} is not for an application"),
        };
        self.on_answer(request, answer, cx);
    }

    /// Handles an answer of the cache or of the database.
    fn on_answer(&mut self, request: RequestId, answer: Answer, cx: Cx<'_, '_>) {
        let Some((op, next)) = self.open.get(&request).cloned() else { return };
        match (next, answer) {
            (Next::Lookup | Next::Wait | Next::LookAgain, Answer::Found(value)) => {
                self.end(request, cx);
                cx.reply(request, Outcome::Done(Reply::Value(value)));
            }
            (Next::Lookup | Next::Wait | Next::LookAgain, Answer::Missed(Some(lease))) => {
                self.go_on(request, op, Next::Load(Some(lease)), cx);
            }
            (Next::Lookup, Answer::Missed(None)) => self.go_on(request, op, Next::Wait, cx),
            (Next::LookAgain, Answer::Missed(None)) => self.go_on(request, op, Next::Load(None), cx),
            (Next::Load(lease), Answer::Loaded(value, version, loaded_with)) if loaded_with == lease => {
                if let Some(lease) = lease {
                    let (key, value) = (op.key(), value.clone());
                    cx.send(self.cache.master, Message::Fill { key, value, version, lease });
                }
                self.end(request, cx);
                cx.reply(request, Outcome::Done(Reply::Value(value)));
            }
            (Next::Store, Answer::Stored(reply, version)) => {
                self.go_on(request, op, Next::Invalidate(reply, version), cx);
            }
            (Next::Invalidate(reply, _), Answer::Invalidated) => {
                self.end(request, cx);
                cx.reply(request, Outcome::Done(reply));
            }
            // The answer to an earlier attempt.
            (
                Next::Lookup | Next::Wait | Next::LookAgain | Next::Load(_) | Next::Store | Next::Invalidate(..),
                Answer::Found(_) | Answer::Missed(_) | Answer::Loaded(..) | Answer::Stored(..) | Answer::Invalidated,
            ) => {}
        }
    }
}

/// An answer that an application waits for.
enum Answer {
    Found(Vec<Element>),
    Missed(Option<Lease>),
    Loaded(Vec<Element>, u64, Option<Lease>),
    Stored(Reply, u64),
    Invalidated,
}

impl fmt::Display for Next {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Next::Lookup => "read the cache",
            Next::Wait => "wait for another request",
            Next::LookAgain => "read the cache again",
            Next::Load(_) => "read the database",
            Next::Store => "write to the database",
            Next::Invalidate(..) => "delete the key from the cache",
        })
    }
}
