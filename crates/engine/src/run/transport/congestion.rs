//! Queues that are longer than the time limits allow for. Like a fault, such a queue suspends the limits until it has
//! drained.

use super::TimedTransport;
use crate::network::links::{Fate, Gone};
use splitbrain_core::node::Nanos;

impl TimedTransport {
    /// Notes a message or a packet that the queue of its link has dropped, or has delayed for longer than usual.
    pub(super) fn note_queue_of_link(&mut self, now: Nanos, fate: &Fate) {
        // A fault that changes links has suspended the limits already.
        if !self.network.sizes_count || self.network.is_changed() {
            return;
        }
        match fate.arrives {
            Ok(at) if at > now + self.timely_max && !fate.straggles => self.note_congestion(at),
            Err(Gone::Overflowed) => self.note_congestion(now),
            Ok(_) | Err(Gone::Lost | Gone::Corrupted) => {}
        }
    }

    /// Notes a queue that lasts until then.
    #[cold]
    pub fn note_congestion(&mut self, until: Nanos) {
        if self.liveness.is_on() {
            self.note_late_arrival(until);
            (self.disturbed, self.was_congested) = (true, true);
        }
    }
}
