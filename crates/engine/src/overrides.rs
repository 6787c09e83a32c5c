//! The random draws of a run, and changes of single draws to find out what they cause.
//!
//! Every draw has an address: what is drawn, for whom, and a number. A run stays the same up to the first changed draw.
//! After that, it has the same random numbers as before, as far as the same things happen. All changes are data in the
//! scenario, so the changed run can be repeated.

use crate::network::links::{Fate, Gone};
use crate::run::schedule::timer_name;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{
    ClientId, Nanos, NodeId, RequestId, Span, deserialised_from_text, mix, serialised_as_text,
};
use splitbrain_core::spec::story::{Moment, Sentence};
use std::fmt;

/// Draws everything anew from some time on: delays, losses, timers, choices and operations. Planned faults stay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Redraw {
    /// The time from which the draws differ.
    pub from: Nanos,
    /// A number that determines the new draws.
    pub seed: u64,
}

impl Redraw {
    /// Returns a number that changes the keys of all random streams.
    pub(crate) fn salt(self) -> u64 {
        mix(self.seed.wrapping_add(1))
    }
}

/// A random draw with its result. `trace --format draws` lists all draws of a run.
///
/// Faults are drawn before the run. To change one, declare it with a time and a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Draw {
    /// What happens to a message between two nodes, to a client's request, or to the reply.
    Message {
        /// The sender.
        from: End,
        /// The receiver.
        to: End,
        /// The number of the message on this link, from 1 in the order of sending.
        number: u64,
        /// What happens to the message. On a link that is cut, it is lost all the same.
        fate: NewFate,
    },
    /// How long a timer runs.
    Timer {
        /// The node.
        node: NodeId,
        /// The name of the timer.
        timer: String,
        /// How often the node has set this timer, this time included.
        number: u64,
        /// The length. It must be within the interval that the node has asked for.
        lasts: Nanos,
    },
    /// The result of a node's random choice.
    Choice {
        /// The node.
        node: NodeId,
        /// The number of the choice, from 1.
        number: u64,
        /// The result. It must be below the number of possible results.
        result: u64,
    },
    /// How long a sync of a disk takes.
    Sync {
        /// The node.
        node: NodeId,
        /// The number of the sync, from 1.
        number: u64,
        /// The duration.
        lasts: Nanos,
    },
    /// How long a client waits before it tries an operation again, or begins the next one.
    Pause {
        /// The operation before the pause.
        request: RequestId,
        /// The number of attempts at this operation so far, or 0 if it has ended.
        attempt: u32,
        /// The length of the pause.
        lasts: Nanos,
    },
    /// What a client does.
    Operation {
        /// The number of the operation.
        request: RequestId,
        /// The client does what it would otherwise do in its operation with this number.
        like: u32,
    },
}

impl Draw {
    /// Returns the nodes and clients that the draw names, with the keys that name them.
    pub fn names(&self) -> Vec<(&'static str, End)> {
        match self {
            Draw::Message { from, to, .. } => vec![("message.from", *from), ("message.to", *to)],
            Draw::Timer { node, .. } => vec![("timer.node", End::Node(*node))],
            Draw::Choice { node, .. } => vec![("choice.node", End::Node(*node))],
            Draw::Sync { node, .. } => vec![("sync.node", End::Node(*node))],
            Draw::Pause { request, .. } => vec![("pause.request", End::Client(request.client))],
            Draw::Operation { request, .. } => vec![("operation.request", End::Client(request.client))],
        }
    }

    /// Returns whether the network between the nodes makes the draw.
    pub(crate) fn is_of_network(&self) -> bool {
        matches!(self, Draw::Message { from: End::Node(_), to: End::Node(_), .. })
    }

    /// Returns whether the clients make the draw.
    pub(crate) fn is_of_clients(&self) -> bool {
        matches!(self, Draw::Pause { .. } | Draw::Operation { .. })
    }

    /// Returns whether the draw is about a request, a reply, a timer or a disk.
    pub(crate) fn is_of_transport(&self) -> bool {
        !(self.is_of_network() || self.is_of_clients() || matches!(self, Draw::Choice { .. }))
    }
}

/// An end of a link: a node or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum End {
    /// A node.
    Node(NodeId),
    /// A client.
    Client(ClientId),
}

impl fmt::Display for End {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            End::Node(node) => node.fmt(f),
            End::Client(client) => client.fmt(f),
        }
    }
}

impl std::str::FromStr for End {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let either = text.parse().map(End::Node).or_else(|_| text.parse().map(End::Client));
        either.map_err(|_: String| format!("`{text}` is neither a node such as `n3` nor a client such as `c1`"))
    }
}

serialised_as_text!(End);
deserialised_from_text!(End);

/// What happens to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NewFate {
    /// It is lost.
    Lost,
    /// It arrives once, this long after it was sent.
    Arrives(Nanos),
    /// It arrives another time, this long after it was sent.
    Repeated(Nanos),
}

impl NewFate {
    /// Changes the fate of a message that was sent at `now`.
    fn apply(self, fate: &mut Fate, now: Nanos) {
        let once = |arrives| Fate { arrives, copy_arrives: None, replayed: None, straggles: false, ..*fate };
        match self {
            NewFate::Lost => *fate = once(Err(Gone::Lost)),
            NewFate::Arrives(after) => *fate = once(Ok(now + after)),
            NewFate::Repeated(after) if fate.copy_arrives.is_none() => fate.copy_arrives = Some(now + after),
            NewFate::Repeated(after) => fate.replayed = Some(now + after),
        }
    }

    fn in_words(self) -> String {
        match self {
            NewFate::Lost => "is dropped".to_owned(),
            NewFate::Arrives(after) => format!("takes {}", after.rounded()),
            NewFate::Repeated(after) => format!("is repeated after {}", after.rounded()),
        }
    }

    /// Describes the fate of a message that was sent at `now`. There is one element for each arrival.
    fn of(fate: &Fate, now: Nanos) -> Vec<NewFate> {
        let Ok(arrives) = fate.arrives else { return vec![NewFate::Lost] };
        let again = [fate.copy_arrives, fate.replayed].into_iter().flatten().map(|at| NewFate::Repeated(at - now));
        [NewFate::Arrives(arrives - now)].into_iter().chain(again).collect()
    }
}

/// The draws of one part of the engine: those to change, and those made so far if the run is recorded.
#[derive(Debug, Default)]
pub(crate) struct Draws {
    changes: Vec<Draw>,
    made: Option<Vec<(Nanos, Draw)>>,
    /// The changes of messages that the story does not have yet.
    pub untold: Vec<Sentence>,
}

impl Draws {
    /// Creates the list for the draws that `are_own` selects.
    pub fn new(changes: &[Draw], record: bool, are_own: impl Fn(&Draw) -> bool) -> Self {
        let changes = changes.iter().filter(|draw| are_own(draw)).cloned().collect();
        Draws { changes, made: record.then(Vec::new), untold: Vec::new() }
    }

    /// Returns whether no draw has to be changed or recorded. This is the usual case.
    #[inline]
    pub fn are_plain(&self) -> bool {
        self.changes.is_empty() && self.made.is_none()
    }

    /// Returns whether the run is recorded.
    pub fn are_recorded(&self) -> bool {
        self.made.is_some()
    }

    /// Returns the new result of a draw, and removes the change. Returns `None` if the draw stays as it is.
    pub fn change<T>(&mut self, result: impl Fn(&Draw) -> Option<T>) -> Option<T> {
        let (place, result) = self.changes.iter().enumerate().find_map(|(place, draw)| Some((place, result(draw)?)))?;
        self.changes.remove(place);
        Some(result)
    }

    /// Records a draw, if the run is recorded.
    pub fn note(&mut self, now: Nanos, draw: impl FnOnce() -> Draw) {
        if let Some(made) = &mut self.made {
            made.push((now, draw()));
        }
    }

    /// Changes and records the fate of a message.
    #[cold]
    pub fn fate(&mut self, now: Nanos, from: End, to: End, fate: &mut Fate) {
        let number = fate.number;
        let of_this = |draw: &Draw| match draw {
            Draw::Message { from: sender, to: receiver, number: place, fate }
                if (*sender, *receiver, *place) == (from, to, number) =>
            {
                Some(*fate)
            }
            _ => None,
        };
        while let Some(new) = self.change(of_this) {
            new.apply(fate, now);
            let text = format!("a message from {from} to {to} {}", new.in_words());
            self.untold.push(Sentence::event(Moment::new(now, 0), text));
        }
        for fate in NewFate::of(fate, now) {
            self.note(now, || Draw::Message { from, to, number, fate });
        }
    }

    /// Returns the interval from which the length of a timer is drawn: the one that the node asks for, or only the new
    /// length. `number` says how often the node has set the timer with this name.
    pub fn timer(&mut self, now: Nanos, node: NodeId, name: &str, number: u64, after: Span, drawn: Nanos) -> Span {
        let name = timer_name(name);
        let new = self.change(|draw| match draw {
            Draw::Timer { node: of, timer, number: place, lasts }
                if (*of, *place) == (node, number) && timer_name(timer) == name && after.contains(*lasts) =>
            {
                Some(*lasts)
            }
            _ => None,
        });
        if after.min < after.max {
            self.note(now, || Draw::Timer { node, timer: name, number, lasts: new.unwrap_or(drawn) });
        }
        new.map_or(after, Span::from)
    }

    /// Returns the duration of a sync, which would be `lasts` without a change.
    pub fn sync(&mut self, now: Nanos, node: NodeId, number: u64, lasts: Nanos) -> Nanos {
        let new = self.change(|draw| match draw {
            Draw::Sync { node: of, number: place, lasts } if (*of, *place) == (node, number) => Some(*lasts),
            _ => None,
        });
        let lasts = new.unwrap_or(lasts);
        self.note(now, || Draw::Sync { node, number, lasts });
        lasts
    }

    /// Returns the length of a client's pause, which would be `lasts` without a change.
    #[cold]
    pub fn pause(&mut self, now: Nanos, request: RequestId, attempt: u32, lasts: Nanos) -> Nanos {
        let new = self.change(|draw| match draw {
            Draw::Pause { request: of, attempt: after, lasts } if (*of, *after) == (request, attempt) => Some(*lasts),
            _ => None,
        });
        let lasts = new.unwrap_or(lasts);
        self.note(now, || Draw::Pause { request, attempt, lasts });
        lasts
    }

    /// Returns the number of the operation that the client performs under this number.
    pub fn operation(&mut self, now: Nanos, request: RequestId) -> u32 {
        let new = self.change(|draw| match draw {
            Draw::Operation { request: of, like } if *of == request => Some(*like),
            _ => None,
        });
        let like = new.unwrap_or(request.sequence);
        self.note(now, || Draw::Operation { request, like });
        like
    }

    /// Returns the changes that were not made, and the recorded draws.
    pub fn take(&mut self) -> (Vec<Draw>, Vec<(Nanos, Draw)>) {
        let Draws { changes, made, .. } = std::mem::take(self);
        (changes, made.unwrap_or_default())
    }
}
