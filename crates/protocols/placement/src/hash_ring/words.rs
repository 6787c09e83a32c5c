//! Says what the sender of each message does, for the explanation of a failure.

use crate::hash_ring::Message;

pub(super) fn message_in_words(message: &Message) -> String {
    match message {
        Message::Push { view, .. } => format!("gossips {view}"),
        Message::Pull { view, .. } => format!("answers with {view}"),
    }
}
