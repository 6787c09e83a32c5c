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

        let mut copies = 0;
        fate.for_each_arrival(|at| {
            self.queue.push(at, Event::Deliver(Envelope { from, to, number: fate.number, message: id }));
            copies += 1;
        });
        Sending { fate: sent, number: fate.number, copies }
    }
}
