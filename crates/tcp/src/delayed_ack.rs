//! When a receiver acknowledges (RFC 1122, section 4.2.3.2). Linux waits only if data may soon go the other way.

use crate::{Arrival, MSS, Receiver};
use splitbrain_core::node::Nanos;

/// The time for which an acknowledgement waits at most.
pub const ACK_DELAY: Nanos = Nanos::from_millis(40);

/// What one end of a connection has learned about its program.
#[derive(Clone, Copy, Debug, Default)]
pub struct DelayedAck {
    /// Whether the program answers what it reads (`pingpong` in Linux).
    is_interactive: bool,
    data_heard_at: Option<Nanos>,
}

impl DelayedAck {
    /// Notes a segment that the receiver has taken. Returns whether its acknowledgement may wait for [`ACK_DELAY`].
    #[inline]
    pub fn on_data(&mut self, arrival: Arrival, receiver: &Receiver, now: Nanos) -> bool {
        self.data_heard_at = Some(now);
        self.is_interactive && arrival == Arrival::InOrder && receiver.unacknowledged() < 2 * MSS
    }

    /// Notes that this end sends data.
    #[inline]
    pub fn on_data_sent(&mut self, now: Nanos) {
        self.is_interactive |= self.data_heard_at.is_some_and(|heard| now < heard + ACK_DELAY);
    }

    /// The program has not answered in time, so the next acknowledgements need not wait for it.
    pub fn on_expired(&mut self) {
        self.is_interactive = false;
    }
}
