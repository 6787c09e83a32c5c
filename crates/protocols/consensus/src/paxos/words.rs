//! Says what the sender of each message does, for the explanation of a failure.

use crate::paxos::Message;

pub(super) fn message_in_words(message: &Message) -> String {
    match message {
        Message::Prepare { decree, ballot } => format!("asks for promises of {ballot} for {decree}"),
        Message::Promise { ballot, accepted: None, .. } => format!("promises {ballot}, and has accepted nothing"),
        Message::Promise { ballot, accepted: Some(vote), .. } => {
            format!("promises {ballot}, and has accepted {} in {}", vote.value, vote.ballot)
        }
        Message::Accept { decree, ballot, value } => format!("proposes {value} in {ballot} for {decree}"),
        Message::Accepted { vote, .. } => format!("has accepted {} in {}", vote.value, vote.ballot),
        Message::Nack { ballot, promised, .. } => format!("rejects {ballot}, and has promised {promised}"),
        Message::Decided { decree, value } => format!("says that {value} is chosen for {decree}"),
        Message::CatchUp { first, .. } => format!("asks for the chosen values from {first} on"),
        Message::Toss => "passes the coin on".to_owned(),
    }
}
