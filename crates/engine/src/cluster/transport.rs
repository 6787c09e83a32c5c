//! The receiver of everything that leaves a node. There are two: one with simulated time, and one for schedules.

use crate::clients::operations::ReplyId;
use crate::cluster::disk::Loss;
use crate::cluster::nodes::{AnyMessage, MessageId, Timer, TimerId};
use crate::observe::trace::Sent;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, Span};
use splitbrain_core::spec::family::{Doubt, Leadership, Obligation};
use std::fmt::Debug;

/// Receives the effects that leave the nodes.
pub(crate) trait Transport {
    /// Sends a message, which the nodes keep under the number `id`.
    fn send(&mut self, now: Nanos, from: NodeId, to: NodeId, id: MessageId, message: &dyn AnyMessage) -> Sending;
    /// Returns whether a client has made this request.
    fn was_made(&self, request: RequestId) -> bool;
    /// Sends a reply to a client.
    fn reply(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<ReplyId>);
    /// Receives the meaning of a fact, unless it is empty.
    fn fact(&mut self, now: Nanos, node: NodeId, meaning: &Meaning);
    /// Registers that a node has stopped leading, whether or not a fact says so.
    fn on_resigned(&mut self, _now: Nanos, _node: NodeId) {}
    /// Registers a timer that the node sets for the first time. It has the next [`TimerId`] of this node.
    fn add_timer(&mut self, node: NodeId, timer: &dyn Debug);
    /// Sets a timer, or replaces it if it is already set.
    fn set_timer(&mut self, now: Nanos, timer: Timer, after: Span);
    /// Cancels a timer.
    fn cancel_timer(&mut self, node: NodeId, timer: TimerId);
    /// Returns when a timer expires. In a schedule, no timer expires on its own.
    fn due(&self, _node: NodeId, _timer: TimerId) -> Option<Nanos> {
        None
    }
    /// Handles the crash of a node, which also cancels its timers.
    fn on_crashed(&mut self, now: Nanos, node: NodeId, boot: u32, loss: Loss);
    /// Starts a sync that covers all records up to `upto`.
    fn start_sync(&mut self, now: Nanos, node: NodeId, upto: u64, boot: u32);
    /// Asks for a time without faults. A schedule has its result in its lines.
    fn stop_faults(&mut self, _now: Nanos, _length: Nanos) {}
    /// Registers that a program has reached a failpoint. A schedule has none.
    fn on_failpoint(&mut self, _now: Nanos) {}

    /// Registers that the node has read its clock.
    fn on_clock_read(&mut self, node: NodeId);
}

/// The result of sending a message.
#[derive(Clone, Copy)]
pub(crate) struct Sending {
    pub fate: Sent,
    /// The number of the message on its link, from 1.
    pub number: u64,
    /// How often the message will be delivered or discarded. The nodes keep it until then.
    pub copies: u32,
}

/// What a fact means for faults, measurements and time limits, according to its family.
pub(crate) struct Meaning {
    pub doubt: Option<Doubt>,
    pub obligation: Option<Obligation>,
    pub leads_group: Option<(u32, Leadership)>,
    pub leads: Option<Leadership>,
}

impl Meaning {
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.doubt.is_none() && self.obligation.is_none() && self.leads_group.is_none() && self.leads.is_none()
    }
}
