//! The events of a timed run.

use crate::clients::operations::{OpId, ReplyId};
use crate::cluster::nodes::{Envelope, TimerId};
use crate::faults::crash_point::CrashPoint;
use crate::faults::plan::{Remains, Window};
use splitbrain_core::node::{ClientId, Nanos, NodeId, Outcome, RequestId};

/// An event in the queue.
#[derive(Clone, Copy, Default)]
#[repr(u32)]
pub(crate) enum Event {
    Deliver(Envelope),
    Timer {
        node: NodeId,
        timer: TimerId,
    },
    Synced {
        node: NodeId,
        upto: u64,
        boot: u32,
    },
    /// A client's request arrives at a node.
    Request {
        node: NodeId,
        request: RequestId,
        op: OpId,
    },
    /// A reply arrives at its client.
    Answer {
        from: NodeId,
        request: RequestId,
        /// The number of the reply among all replies from this node to this client, from 1.
        number: u64,
        outcome: Outcome<ReplyId>,
    },
    /// A request arrives from the node that its client has asked.
    Forwarded {
        node: NodeId,
        request: RequestId,
        op: OpId,
    },
    /// The reply to it arrives at that node. The fields are those of the [`Event::Answer`].
    Relayed {
        from: NodeId,
        request: RequestId,
        number: u64,
        outcome: Outcome<ReplyId>,
    },
    /// A packet of TCP arrives. `index` refers to the list of packets.
    Packet {
        index: u32,
    },
    /// A timer of a TCP connection may have expired.
    StreamTimer {
        stream: u32,
    },
    /// A client's request times out, unless the timeout was set again in the meantime.
    RequestTimeout {
        client: ClientId,
    },
    /// A client retries its operation after a pause.
    Wake {
        request: RequestId,
        attempt: u32,
    },
    /// A client begins its next operation.
    Begin {
        client: ClientId,
    },
    /// An operation of an open workload arrives.
    #[default]
    Arrival,
    /// A node that was paused, or is slow, handles the next event in its inbox.
    PollInbox {
        node: NodeId,
    },
    /// A step of a walk. A message with this number in the walk may arrive in it.
    Walk {
        message: Option<u32>,
    },
    Fault(FaultEvent),
}

/// An event that starts, changes or ends a fault. `planned` is the index of an occurrence in the agenda.
#[derive(Clone, Copy)]
pub(crate) enum FaultEvent {
    /// The next fault that was planned before the run starts.
    Ahead { planned: usize },
    /// A planned fault starts.
    Begin { planned: usize },
    /// A node of a swizzle is isolated or reconnected.
    Swizzle { planned: usize, node: NodeId, gone: bool },
    /// A clock that jumps back and forth makes its next jump.
    Strobe { planned: usize },
    /// A program has asked for a time without faults.
    Quiet { until: Nanos },
    /// A program has reached a failpoint.
    Struck,
    /// A fault ends.
    End { planned: usize },
    /// A crash of a node ends.
    Restart { node: NodeId, boot: u32 },
}

/// A crash that a node will suffer or has suffered.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingCrash {
    /// The index of the occurrence.
    pub by: usize,
    pub length: Window,
    pub inside: Option<CrashPoint>,
    /// The point after the restart at which the node crashes again.
    pub again: Option<CrashPoint>,
    pub remains: Remains,
}
