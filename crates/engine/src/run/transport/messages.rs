//! Messages between nodes, on links that can do more than lose them.

use crate::cluster::nodes::{AnyMessage, Envelope, MessageId};
use crate::cluster::transport::Sending;
use crate::network::links::Arrival;
use crate::observe::trace::Sent;
use crate::run::{Event, TimedTransport};
use splitbrain_core::node::{Nanos, NodeId};

impl TimedTransport {
    #[inline(never)]
    pub(super) fn send_under_faults(
        &mut self,
        now: Nanos,
        from: NodeId,
        to: NodeId,
        id: MessageId,
        message: &dyn AnyMessage,
    ) -> Sending {
        let Some(Arrival { number, at }) = self.network.send_usually(now, from, to) else {
            return self.send_slow(now, from, to, id, message);
        };
        if self.network.is_changed() {
            self.note_late_arrival(at);
        }
        self.queue.push_inline(at, Event::Deliver(Envelope { from, to, number, message: id }));
        Sending { fate: Sent::OnItsWay, number, copies: 1 }
    }

    /// Sends a message with any possible fate.
    #[inline(never)]
    fn send_slow(&mut self, now: Nanos, from: NodeId, to: NodeId, id: MessageId, message: &dyn AnyMessage) -> Sending {
        if self.network.carries_packets && from != to {
            return self.send_in_stream(now, from, to, id, message);
        }
        let size = if self.network.sizes_count { message.size() } else { 0 };
        self.network.select(message);
        let (fate, sent) = self.network.send(now, from, to, size);
        let envelope = Envelope { from, to, number: fate.number, message: id };
        self.note_queue_of_link(now, &fate);

        if self.network.is_changed() {
            fate.for_each_arrival(|at| self.note_late_arrival(at));
        }

        let term = self.highest;
        if let Some(walk) = self.walk.as_mut().filter(|_| self.network.is_walked() && from != to) {
            let arrival = walk.keep(envelope, message, term);
            fate.for_each_arrival(|at| _ = self.queue.push(at, arrival));
            // A walk can deliver a message any number of times.
            return Sending { fate: sent, number: fate.number, copies: u32::MAX };
        }

        let mut copies = 0;
        fate.for_each_arrival(|at| {
            self.queue.push(at, Event::Deliver(envelope));
            copies += 1;
        });
        Sending { fate: sent, number: fate.number, copies }
    }
}
