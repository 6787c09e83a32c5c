//! Timeouts of client requests.
//!
//! Each client has at most one timeout event in the event queue. If the client has moved on to a later attempt when
//! this event is due, the event is queued again for the new time. Operations that finish in time therefore add no
//! events.

use splitbrain_core::node::{Nanos, RequestId};

/// The timeout of one client. All attempts have the same timeout, so a new expiry time is never earlier than the
/// previous one.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RequestTimeout {
    /// The request, its attempt, the expiry time, and the sequence number of the expiry in the event queue.
    set: Option<(RequestId, u32, Nanos, u64)>,
    queued: bool,
}

/// The meaning of a timeout event that is due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Expiry {
    /// This attempt has timed out.
    For(RequestId, u32),
    /// The timeout was set again in the meantime. The event must be queued for this time and sequence number.
    Later(Nanos, u64),
}

impl RequestTimeout {
    /// Sets the timeout for an attempt. Returns whether the caller must queue an event for the time `at`.
    pub fn set(&mut self, request: RequestId, attempt: u32, at: Nanos, sequence: u64) -> bool {
        assert!(self.set.is_none_or(|(_, _, before, _)| before <= at), "an alarm was set for earlier");
        self.set = Some((request, attempt, at, sequence));
        !std::mem::replace(&mut self.queued, true)
    }

    /// Handles the queued event, which was due at this time and sequence number.
    pub fn due(&mut self, at: Nanos, sequence: u64) -> Expiry {
        let (request, attempt, due, place) = self.set.expect("an alarm that is queued was set");
        if (due, place) != (at, sequence) {
            return Expiry::Later(due, place);
        }
        self.queued = false;
        Expiry::For(request, attempt)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::ClientId;

    #[test]
    fn an_alarm_that_was_set_again_moves_its_event() {
        let request = |sequence| RequestId { client: ClientId::new(0), sequence };
        let mut timeout = RequestTimeout::default();
        assert!(timeout.set(request(1), 1, Nanos(10), 5));
        assert!(!timeout.set(request(2), 1, Nanos(20), 9), "one event is enough");
        assert_eq!(timeout.due(Nanos(10), 5), Expiry::Later(Nanos(20), 9));
        assert_eq!(timeout.due(Nanos(20), 9), Expiry::For(request(2), 1));
        assert!(timeout.set(request(2), 2, Nanos(30), 11), "the event is gone");
    }
}
