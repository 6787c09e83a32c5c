//! Says what the sender of each message does, for the explanation of a failure.

use crate::parts::participant::Vote;
use crate::two_phase_commit::Message;
use splitbrain_core::spec::story::some_of;

pub(super) fn message_in_words(message: &Message) -> String {
    match message {
        Message::Prepare { txn, sites, .. } => format!("asks {} to prepare {txn}", some_of(sites)),
        Message::Vote { txn, vote: Vote::Yes { .. }, .. } => format!("votes yes on {txn}"),
        Message::Vote { txn, vote: Vote::No { why }, .. } => format!("votes no on {txn} ({})", why.words()),
        Message::Decision { txn, decision } => format!("says that the decision on {txn} is to {decision}"),
        Message::Ack { txn } => format!("acknowledges the commit of {txn}"),
        Message::Inquire { txn } => format!("asks for the decision on {txn}"),
    }
}
