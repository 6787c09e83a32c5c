//! Sessions: for each client, the last request and its reply. They ensure that each request is executed only once.
//!
//! See Ongaro's thesis (2014), section 6.3. The table belongs to the replicated state, because all replicas must make
//! the same decision about a repeated request. A client has only one request in progress, so one reply per session is
//! enough. If a request is older than the last one, its client has given it up.

use splitbrain_core::node::{ClientId, Entry, RequestId, SortedMap};

/// The last request of each session, with its reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Sessions<R> {
    last: SortedMap<ClientId, (u32, R)>,
}

/// What the table knows about a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Standing<'a, R> {
    /// The request has not been executed yet.
    Fresh,
    /// The request has been executed, with this reply.
    Executed(&'a R),
    /// The client has moved on to a later request. This one must not be executed, and nobody waits for its reply.
    Stale,
}

impl<R> Default for Sessions<R> {
    fn default() -> Self {
        Sessions { last: SortedMap::new() }
    }
}

impl<R> Sessions<R> {
    /// Returns whether the request has been executed.
    pub fn standing(&self, request: RequestId) -> Standing<'_, R> {
        match self.last.get_dense(&request.client, request.client.index()) {
            Some((sequence, _)) if *sequence > request.sequence => Standing::Stale,
            Some((sequence, reply)) if *sequence == request.sequence => Standing::Executed(reply),
            Some(_) | None => Standing::Fresh,
        }
    }

    /// Iterates over the last request of each session, with its reply.
    pub fn iter(&self) -> impl Iterator<Item = (RequestId, &R)> {
        self.last.iter().map(|(client, (sequence, reply))| (RequestId { client: *client, sequence: *sequence }, reply))
    }

    /// Records the reply to a new request. Returns the previous request of the session and its reply.
    ///
    /// # Panics
    /// Panics if the request is not newer than the last one of its session.
    #[inline]
    pub fn executed(&mut self, request: RequestId, reply: R) -> Option<(u32, R)> {
        match self.last.entry_dense(request.client, request.client.index()) {
            Entry::Occupied(last) => {
                assert!(last.0 < request.sequence, "{request} was executed after request {} of its session", last.0);
                Some(std::mem::replace(last, (request.sequence, reply)))
            }
            Entry::Vacant(place) => {
                place.insert((request.sequence, reply));
                None
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_fresh_then_executed_then_stale() {
        let request = |sequence| RequestId { client: ClientId::new(0), sequence };
        let mut sessions = Sessions::default();
        assert_eq!(sessions.standing(request(1)), Standing::Fresh);
        assert_eq!(sessions.executed(request(1), "one"), None);
        assert_eq!(sessions.standing(request(1)), Standing::Executed(&"one"));
        assert_eq!(sessions.executed(request(3), "three"), Some((1, "one")));
        assert_eq!(sessions.standing(request(1)), Standing::Stale);
        assert_eq!(sessions.standing(request(2)), Standing::Stale);
        assert_eq!(sessions.standing(request(4)), Standing::Fresh);
    }
}
