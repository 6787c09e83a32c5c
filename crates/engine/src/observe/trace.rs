//! The trace of a run: a list of events for reports. It is kept only on request.

use crate::cluster::disk::Loss;
use crate::faults::crash_point::CrashPoint;
use crate::faults::declared::Fault;
use crate::observe::message_names::{Link, MessageNames};
use crate::observe::story::Story;
use crate::overrides::Draw;
use serde::{Deserialize, Serialize, Serializer};
use splitbrain_core::node::external::LogKind;
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::family::Leadership;
use splitbrain_core::spec::picture::{Health, Picture};
use std::fmt;

pub use crate::observe::message_names::{MessageName, kind_of, kind_of_value};

/// The fate of a message at the time of sending.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Sent {
    /// The message will arrive.
    OnItsWay,
    /// The message will arrive twice.
    Twice,
    /// The message will arrive, and be delivered again much later.
    Again,
    /// The message will arrive after a much longer delay.
    HeldBack,
    /// The network lost the message.
    Lost,
    /// The network damaged the message.
    Corrupted,
    /// The queue of the link was full.
    Overflowed,
    /// A partition had cut the link.
    Cut,
}

/// An event in a trace. The descriptions say whether it starts a step, happens within one, or is separate from all
/// steps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum TraceEvent {
    /// Start of a step: the node started, for the first time or after a crash.
    Started,
    /// Start of a step: a message arrived.
    Delivered {
        /// The sender.
        from: NodeId,
        /// The name of the message.
        name: MessageName,
        /// The content of the message.
        text: String,
    },
    /// Start of a step: a timer expired.
    Fired {
        /// The name of the timer.
        timer: String,
    },
    /// Start of a step: a client's request arrived.
    Requested {
        /// The ID of the request.
        request: RequestId,
        /// The requested operation.
        op: String,
    },
    /// Start of a step: a sync of the node's disk completed.
    Synced {
        /// The last synced record, numbered from 1 since the node started.
        upto: u64,
        /// Whether the disk falsely reported the sync as complete.
        lie: bool,
    },
    /// Complete step: the node crashed.
    Crashed {
        /// The records that were lost.
        loss: Loss,
        /// The number of unsynced records that reached the disk by chance.
        kept: u64,
        /// Whether the crash was armed before: see [`TraceEvent::CrashArmed`].
        inside_step: bool,
    },
    /// Complete step: a synced record on the node's disk became corrupted.
    RecordCorrupted {
        /// The number of the record, from 1 since the start of the run.
        record: u64,
    },
    /// Start of a step: data on the disk of a running node was silently damaged.
    BitRot {
        /// The random number that selected the data.
        draw: u64,
    },
    /// Separate: the cluster has settled, and clients begin to read back what they have written.
    ReadBack,
    /// Within a step: the node found a corrupted record at its start.
    CorruptionFound {
        /// The number of the record, from 1 since the start of the run.
        record: u64,
        /// Whether the node continues without the lost records. Otherwise it stays down.
        recovered: bool,
    },
    /// Complete step: the node's clock was changed.
    ClockPut {
        /// The new reading.
        reads: Nanos,
        /// The deviation from the true speed in parts per million. Positive values mean that the clock is too fast.
        ppm: i64,
    },
    /// Outside of steps: a fault began or ended.
    Fault {
        /// The description of the fault.
        text: String,
    },
    /// Complete step: an armed crash was disarmed.
    CrashDisarmed,
    /// Complete step: a crash inside a later step was armed.
    CrashArmed {
        /// The point at which the node will crash.
        crash_point: CrashPoint,
    },
    /// Complete step: links were cut or healed.
    Links {
        /// Whether the links were healed.
        healed: bool,
        /// The senders.
        from: Vec<NodeId>,
        /// The receivers.
        to: Vec<NodeId>,
    },
    /// Within a step: the node wrote a record.
    Wrote {
        /// The content of the record.
        record: String,
        /// Whether later effects wait for the record.
        barrier: bool,
    },
    /// Within a step: the node sent a message.
    Sent {
        /// The receiver.
        to: NodeId,
        /// The name of the message.
        name: MessageName,
        /// The content of the message.
        text: String,
        /// The fate of the message.
        fate: Sent,
    },
    /// Within a step: the node replied to a client.
    Replied {
        /// The request.
        request: RequestId,
        /// The outcome of the attempt.
        outcome: String,
        /// Whether the reply ends the operation. A refusal does not.
        done: bool,
    },
    /// Within a step: the node emitted a fact.
    Fact {
        /// The content of the fact.
        fact: String,
    },
    /// Within a step: the node made a random choice.
    Chose {
        /// The number of the choice among all choices of the node, from 1.
        number: u64,
        /// The chosen value.
        answer: u64,
    },
    /// Within a step: the node logged a line.
    Logged {
        /// The line.
        text: String,
    },
    /// Within a step: the node's view changed.
    Changed {
        /// The text of the view before the step.
        before: String,
        /// The text of the view after the step.
        after: String,
    },
    /// Outside of steps: a message could not be delivered, because its link was cut or its receiver was down.
    Undelivered {
        /// The sender.
        from: NodeId,
        /// The name of the message.
        name: MessageName,
        /// The reason.
        why: &'static str,
    },
    /// Outside of steps: a client began an operation.
    Begun {
        /// The ID of the request.
        request: RequestId,
        /// The operation.
        op: String,
    },
    /// Outside of steps: a client received a reply that ended its operation.
    Answered {
        /// The request.
        request: RequestId,
        /// The node that replied.
        from: NodeId,
        /// The number of the reply among all replies from this node to this client, from 1.
        number: u64,
        /// The content of the reply.
        reply: String,
    },
    /// Outside of steps: a client ended an operation for which every attempt was refused.
    Refused {
        /// The request.
        request: RequestId,
    },
    /// Outside of steps: a client gave up on an operation. The outcome is unknown.
    GaveUp {
        /// The request.
        request: RequestId,
        /// The process number under which the client continues.
        process: u32,
    },
    /// Outside of steps: a client's request did not arrive.
    Client {
        /// The description of what happened.
        text: String,
    },
    /// A check failed.
    Violated {
        /// The name of the check.
        invariant: &'static str,
        /// The evidence.
        evidence: String,
    },
    /// Complete step: the disk of a node that is down was replaced by an empty one.
    DiskEmptied,
    /// Complete step: a node got other settings. Unless these are planted bugs, it is down.
    Configured {
        /// The changed keys, as JSON.
        change: String,
    },
}

/// One line of a trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Line {
    /// The simulated time.
    #[serde(rename = "time_ns", serialize_with = "nanos")]
    pub time: Nanos,
    /// The number of the step, from 1. It is 0 before the first step.
    pub step: u64,
    /// The node, or `None` if the event concerns no single node.
    pub node: Option<NodeId>,
    /// The event.
    #[serde(flatten)]
    pub what: TraceEvent,
}

fn nanos<S: Serializer>(time: &Nanos, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(time.0)
}

/// The state of a node after a step that changed it.
#[derive(Clone, Debug, PartialEq)]
pub struct Viewed {
    /// The number of events before it.
    pub line: usize,
    /// The node.
    pub node: NodeId,
    /// Its view as JSON, with the fields in their order: see [`Node::View`](splitbrain_core::node::Node::View).
    pub view: String,
}

impl Viewed {
    /// Returns the role of the node, if its view has a field with this name.
    pub fn role(&self) -> Option<String> {
        #[derive(Deserialize)]
        struct Part {
            role: Option<String>,
        }
        serde_json::from_str::<Part>(&self.view).ok()?.role
    }
}

/// What an event means whose released type has only text.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mark {
    /// The fault with this description begins.
    FaultBegins(String),
    FaultEnds(String),
    /// A fact changes the leadership of the cluster.
    Leads(Leadership),
    Logged(LogKind),
}

/// Takes the events of a long run from time to time, so that its recording need not keep them.
#[doc(hidden)]
pub type LineSink = Box<dyn FnMut(&[Line])>;

/// The trace of a run so far.
#[derive(Clone, Debug, Default)]
pub struct Recording {
    /// All events in order.
    pub lines: Vec<Line>,
    /// The states of the nodes, in order.
    pub views: Vec<Viewed>,
    /// All random draws during the run, with their times. Empty for schedules.
    pub draws: Vec<(Nanos, Draw)>,
    /// The faults that have occurred, each declared with its time, its nodes and its duration.
    pub faults: Vec<Fault>,
    /// The run in a few lines.
    pub story: Story,
    /// For each handler in which a planted bug has acted, the number of events before its end, and the count so far.
    /// Tests compare explanations with it, so no explanation may use it.
    #[doc(hidden)]
    pub bugs_acted: Vec<(usize, u64)>,
    #[doc(hidden)]
    pub picture: Picture,
    /// The health of the nodes as in the picture.
    pub(crate) health: SortedMap<NodeId, Health>,
    /// The marks of some events, by their index.
    marks: SortedMap<usize, Mark>,
    /// For each node, the place of its latest state in `views`.
    latest: SortedMap<NodeId, usize>,
    /// The number of events that have gone to a [`LineSink`]. They precede `lines`.
    handed_over: usize,
    names: MessageNames,
    buffer: String,
}

impl Recording {
    /// Adds an event.
    pub fn add(&mut self, time: Nanos, step: u64, node: impl Into<Option<NodeId>>, what: TraceEvent) {
        let node = node.into();
        if let (Some(node), TraceEvent::Crashed { .. }) = (node, &what) {
            // Its next state is new, even if it equals the last one.
            self.latest.remove(&node);
        }
        self.lines.push(Line { time, step, node, what });
    }

    /// Returns the number of all events so far.
    pub(crate) fn line_count(&self) -> usize {
        self.handed_over + self.lines.len()
    }

    pub(crate) fn hand_over(&mut self, sink: &mut LineSink) {
        sink(&self.lines);
        self.handed_over += self.lines.len();
        self.lines.clear();
    }

    /// Returns whether `lines` has all events.
    #[doc(hidden)]
    pub fn is_whole(&self) -> bool {
        self.handed_over == 0
    }

    /// Formats a value. Unlike `format!`, this allocates only once, and no more than the text needs.
    pub(crate) fn text_of(&mut self, value: &dyn fmt::Debug) -> String {
        self.buffer.clear();
        fmt::write(&mut self.buffer, format_args!("{value:?}")).expect("formatting does not fail");
        self.buffer.clone()
    }

    pub(crate) fn picture_now(&mut self) -> &mut Picture {
        self.picture.after_lines(self.line_count())
    }

    /// Adds a mark to the latest event.
    pub(crate) fn mark(&mut self, mark: Mark) {
        let index = self.line_count().checked_sub(1).expect("a mark follows its event");
        self.marks.insert(index, mark);
    }

    /// Returns all events with their marks.
    #[doc(hidden)]
    pub fn marked(&self) -> impl Iterator<Item = (&Line, Option<&Mark>)> {
        (self.handed_over..).zip(&self.lines).map(|(index, line)| (line, self.marks.get(&index)))
    }

    /// Adds the state of a node after a step, if it has changed.
    pub fn add_view(&mut self, node: NodeId, view: String) {
        if self.latest.get(&node).is_none_or(|latest| self.views[*latest].view != view) {
            self.latest.insert(node, self.views.len());
            self.views.push(Viewed { line: self.line_count(), node, view });
        }
    }

    /// Assigns a name to message number `number` on a link. `text` is its debug text.
    pub fn name(&mut self, from: NodeId, to: NodeId, number: u64, text: &str) -> MessageName {
        self.names.assign(Link { from, to }, number, kind_of(text))
    }

    /// Returns the name of a message that was sent earlier.
    pub fn named(&self, from: NodeId, to: NodeId, number: u64) -> MessageName {
        let unknown = || MessageName { kind: "?".to_owned(), number };
        self.names.get(Link { from, to }, number).unwrap_or_else(unknown)
    }
}
