//! What a site remembers about the last request of each client, so that a repeated request is executed only once.
//! Clients may repeat a request at another node.

use splitbrain_core::node::{ClientId, RequestId, SortedMap};
use splitbrain_families::atomic_commit::Txn;
/// What a site did for a client's last request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Attempt {
    /// The number of the request in the client's session.
    pub sequence: u32,
    /// The transaction for the request that is prepared or committed here.
    pub txn: Option<Txn>,
    /// Whether the request was given up, so that no transaction for it will ever commit.
    pub given_up: bool,
}

/// The last request of each client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Attempts(SortedMap<ClientId, Attempt>);

impl Attempts {
    /// Returns what is known about the last request of the same client.
    pub fn last(&self, request: RequestId) -> Option<&Attempt> {
        self.0.get(&request.client)
    }

    /// Returns the entry of this request, to change it. A newer request of the client replaces the previous one. If the
    /// request is older than the last one, the entry of the last one is returned.
    pub fn of(&mut self, request: RequestId) -> &mut Attempt {
        let fresh = Attempt { sequence: request.sequence, txn: None, given_up: false };
        let attempt = self.0.entry(request.client).or_insert(fresh);
        if attempt.sequence < request.sequence {
            *attempt = fresh;
        }
        attempt
    }

    /// Allows another transaction for the same request, because this one has aborted.
    pub fn aborted(&mut self, txn: Txn) {
        for attempt in self.0.values_mut().filter(|attempt| attempt.txn == Some(txn)) {
            attempt.txn = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_request_takes_the_place_of_an_earlier_one() {
        let request = |sequence| RequestId { client: ClientId::new(0), sequence };
        let (mut attempts, txn) = (Attempts::default(), Txn { epoch: 1, number: 1 });
        attempts.of(request(2)).txn = Some(txn);
        assert_eq!(attempts.of(request(1)).sequence, 2, "what is late changes nothing");
        assert_eq!(attempts.last(request(2)).and_then(|attempt| attempt.txn), Some(txn));
        attempts.aborted(txn);
        assert_eq!(attempts.last(request(2)).and_then(|attempt| attempt.txn), None);
        attempts.of(request(2)).given_up = true;
        assert!(!attempts.of(request(3)).given_up);
    }
}
