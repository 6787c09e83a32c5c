//! Says what the sender of each message does, for the explanation of a failure.

use crate::hash_table::{Message, Value};
use crate::parts::register::Register;
use splitbrain_core::spec::story::some_of;
use splitbrain_families::store::Key;

pub(super) fn message_in_words(message: &Message) -> String {
    match message {
        Message::Gossip { ring, .. } => format!("gossips, and has ring {ring}"),
        Message::Behind { ring } => format!("asks for a ring after {ring}"),
        Message::Ring(view) => format!("sends ring {}", view.ring),
        Message::Read { request, ring, key } => format!("asks for {key} for {request}, under ring {ring}"),
        Message::ReadReply { request, key, copy, .. } => format!("answers {request} with {}", of_key(*key, copy)),
        Message::Write { request, ring, key, copy } => {
            format!("writes {} for {request}, under ring {ring}", of_key(*key, copy))
        }
        Message::Written { request, ring, .. } => format!("acknowledges {request}, under ring {ring}"),
        Message::Repair { key, copy, .. } => format!("repairs with {}", of_key(*key, copy)),
        Message::Pull { ring, partitions } => format!("asks for the data of {} for ring {ring}", some_of(partitions)),
        Message::Transfer { ring, partitions, copies } => {
            format!("transfers {} for ring {ring}, with {}", some_of(partitions), of_keys(copies))
        }
        Message::Complete { ring } => format!("has all its data for ring {ring}"),
        Message::Digest { .. } => "compares its copies".to_owned(),
        Message::Sync { copies, .. } => format!("answers the comparison with {}", of_keys(copies)),
    }
}

fn of_key(key: Key, copy: &Register<Value>) -> String {
    match copy.value() {
        Some(Some(value)) => format!("{key} = {value} (version {})", copy.next_version() - 1),
        Some(None) => format!("{key} deleted (version {})", copy.next_version() - 1),
        None => format!("no copy of {key}"),
    }
}

fn of_keys(copies: &[(Key, Register<Value>)]) -> String {
    if copies.is_empty() { "no keys".to_owned() } else { some_of(copies.iter().map(|(key, copy)| of_key(*key, copy))) }
}
