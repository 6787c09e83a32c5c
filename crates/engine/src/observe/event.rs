//! The kinds of events in a trace.

use crate::cluster::disk::Loss;
use crate::faults::crash_point::CrashPoint;
use crate::observe::message_names::MessageName;
use serde::{Serialize, Serializer};
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Nanos, NodeId, RequestId};
use splitbrain_core::programs::external::LogLine;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::family::Leadership;
use std::fmt::{self, Display};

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
    /// Start of a step: a fault asked something of the node's machine. The JSON of a trace lists this among the timers.
    #[serde(rename = "fired")]
    Ordered {
        /// What it asked for.
        #[serde(rename = "timer", serialize_with = "as_timer")]
        order: Order,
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
    /// Outside of steps: a fault began, ended or struck.
    Fault {
        /// What happened.
        #[serde(rename = "text", serialize_with = "as_text")]
        note: FaultNote,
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
        /// What it says about the leadership of the cluster.
        #[serde(skip)]
        leads: Option<Leadership>,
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
        #[serde(rename = "text", serialize_with = "as_text")]
        line: LogLine,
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
        evidence: Evidence,
    },
    /// Complete step: the disk of a node that is down was replaced by an empty one.
    DiskEmptied,
    /// Complete step: a node got other settings. Unless these are planted bugs, it is down.
    Configured {
        /// The changed keys, as JSON.
        change: String,
    },
}

/// What the trace says about a fault that is no step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaultNote {
    /// The fault with this headline begins.
    Begins(String),
    /// The fault with this headline ends.
    Ends(String),
    /// Something without a duration happens.
    Remark(String),
}

impl Display for FaultNote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            FaultNote::Begins(fault) => write!(f, "{fault} begins"),
            FaultNote::Ends(fault) => write!(f, "{fault} ends"),
            FaultNote::Remark(text) => f.write_str(text),
        }
    }
}

fn as_text<S: Serializer>(value: &dyn Display, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(value)
}

fn as_timer<S: Serializer>(order: &Order, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&format_args!("Order({order})"))
}
