//! Says what the sender of each message does, for the explanation of a failure.

use crate::multi_paxos::Message;
use splitbrain_core::spec::story::some_of;
use splitbrain_families::replicated_log::{Entry, Index};

pub(super) fn message_in_words(message: &Message) -> String {
    match message {
        Message::Prepare { term, first } => format!("asks for promises of term {} from slot {} on", term.0, first.0),
        Message::Promise { term, accepted, compacted } => {
            let mut words = format!("promises term {}, and has accepted {}", term.0, slots_of(accepted));
            words.extend((compacted.0 > 0).then(|| format!("; it has compacted the slots up to {}", compacted.0)));
            words
        }
        Message::Accept { term, slots, commit } => {
            let each = slots.iter().map(|(index, command)| format!("{command} in slot {}", index.0));
            let content = if slots.is_empty() { "nothing new".to_owned() } else { some_of(each) };
            let mut words = format!("leads term {}, and proposes {content}", term.0);
            words.extend((commit.0 > 0).then(|| format!("; its commit index is {}", commit.0)));
            words
        }
        Message::Accepted { term, slots } => {
            format!("has accepted slot {} in term {}", some_of(slots.iter().map(|index| index.0)), term.0)
        }
        Message::Preempted { term } => format!("refuses, and has promised term {}", term.0),
        Message::CatchUp { first } => format!("asks for the chosen slots from {} on", first.0),
        Message::Decision { slots, .. } => format!("knows that {} is chosen", slots_of(slots)),
        Message::Snapshot { snapshot } => format!("sends a snapshot up to {}", snapshot.index.0),
        Message::Confirm { term, round } => format!("asks whether it still leads term {} (round {round})", term.0),
        Message::Confirmed { term, round } => format!("confirms round {round} of term {}", term.0),
    }
}

fn slots_of(slots: &[(Index, Entry)]) -> String {
    let each = slots.iter().map(|(index, entry)| format!("slot {}", entry.in_words(*index)));
    if slots.is_empty() { "nothing".to_owned() } else { some_of(each) }
}
