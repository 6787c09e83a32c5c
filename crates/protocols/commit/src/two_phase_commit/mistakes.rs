//! Code that only planted bugs use.

use crate::parts::participant::Vote;
use crate::two_phase_commit::{Message, TwoPhaseCommit};

impl TwoPhaseCommit {
    /// Takes a yes vote for one on the transaction that now runs for its request.
    pub(super) fn for_latest_attempt(&self, mut message: Message) -> Message {
        if let Message::Vote { txn, request, vote: Vote::Yes { .. } } = &mut message {
            *txn = self.requests.running(*request).unwrap_or(*txn);
        }
        message
    }
}
