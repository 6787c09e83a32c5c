//! The events of a trace, in which faults, facts and log lines are only text.

use super::convert::{Released, convert_enum, convert_struct};
use serde::{Serialize, Serializer};
use splitbrain_core::node::external::{LogKind, LogLine};
use splitbrain_core::node::{Nanos, NodeId, RequestId};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_engine::cluster::disk::Loss;
use splitbrain_engine::faults::crash_point::CrashPoint;
use splitbrain_engine::observe::trace::{self as inner, FaultNote, MessageName, Sent};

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

convert_enum!(TraceEvent = inner::TraceEvent {
    Started, Delivered { from, name, text }, Fired { timer }, Requested { request, op }, Synced { upto, lie },
    Crashed { loss, kept, inside_step }, RecordCorrupted { record }, BitRot { draw }, ReadBack,
    CorruptionFound { record, recovered }, ClockPut { reads, ppm }, CrashDisarmed, CrashArmed { crash_point },
    Links { healed, from, to }, Wrote { record, barrier }, Sent { to, name, text, fate },
    Replied { request, outcome, done }, Chose { number, answer }, Changed { before, after },
    Undelivered { from, name, why }, Begun { request, op }, Answered { request, from, number, reply },
    Refused { request }, GaveUp { request, process }, Client { text }, Violated { invariant, evidence },
    DiskEmptied, Configured { change },
} from_inner {
    Inner::Fault { note } => Self::Fault { text: note.to_string() },
    Inner::Fact { fact, .. } => Self::Fact { fact },
    Inner::Logged { line } => Self::Logged { text: line.to_string() },
    Inner::Ordered { order } => Self::Fired { timer: format!("Order({order})") },
} to_inner {
    Self::Fault { text } => Inner::Fault { note: FaultNote::Remark(text) },
    Self::Fact { fact } => Inner::Fact { fact, leads: None },
    Self::Logged { text } => Inner::Logged { line: LogLine { kind: LogKind::Remark, text } },
});

impl TraceEvent {
    #[deprecated = "use `CrashDisarmed`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Spared: Self = Self::CrashDisarmed;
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

convert_struct!(Line = inner::Line { time, step, node; what });

fn nanos<S: Serializer>(time: &Nanos, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(time.0)
}
