//! Says what the sender of each message does, for the explanation of a failure.

use crate::raft::Message;
use splitbrain_core::spec::story::some_of;
use splitbrain_families::replicated_log::{Index, Term};

pub(super) fn message_in_words(message: &Message) -> String {
    match message {
        Message::RequestVote { term, last_index, last_term } => {
            format!("asks for votes in term {}; {}", term.0, log(*last_index, *last_term))
        }
        Message::RequestVoteNow { term, last_index, last_term } => {
            format!("asks for votes in term {} as the leader's successor; {}", term.0, log(*last_index, *last_term))
        }
        Message::PreVote { term, last_index, last_term } => {
            format!("asks for pre-votes for term {}; {}", term.0 + 1, log(*last_index, *last_term))
        }
        Message::Vote { term, granted } => format!("{} its vote in term {}", grants(*granted), term.0),
        Message::PreVoteResponse { term, granted } => format!("{} its pre-vote in term {}", grants(*granted), term.0),
        Message::AppendEntries { term, prev_index, prev_term, entries, leader_commit } => {
            let each =
                (prev_index.0 + 1..).zip(entries).map(|(index, entry)| format!("{index} (term {})", entry.term.0));
            let content = match &entries[..] {
                [] => "a heartbeat".to_owned(),
                [_] => format!("entry {}", some_of(each)),
                [_, _, ..] => format!("entries {}", some_of(each)),
            };
            let mut words = format!("leads term {}, and sends {content}", term.0);
            words.extend((prev_index.0 > 0).then(|| format!(" after {} (term {})", prev_index.0, prev_term.0)));
            words.extend((leader_commit.0 > 0).then(|| format!("; its commit index is {}", leader_commit.0)));
            words
        }
        Message::AppendResponse { term, success: true, index } => {
            format!("acknowledges the log up to {} in term {}", index.0, term.0)
        }
        Message::AppendResponse { term, .. } | Message::Conflict { term, .. } => {
            format!("rejects the entries in term {}", term.0)
        }
        Message::InstallSnapshot { term, snapshot } => {
            format!("leads term {}, and sends a snapshot up to {} (term {})", term.0, snapshot.index.0, snapshot.term.0)
        }
        Message::TimeoutNow { term } => format!("asks its successor to take over from term {}", term.0),
        Message::Confirm { term, round } => format!("asks whether it still leads term {} (round {round})", term.0),
        Message::Confirmed { term, round } => format!("answers round {round} in term {}", term.0),
        Message::Heartbeat { term, commit_index, .. } => {
            format!("leads term {}, and sends a heartbeat; its commit index is {}", term.0, commit_index.0)
        }
        Message::HeartbeatResponse { term, lags } => {
            format!("answers a heartbeat in term {}{}", term.0, if *lags { ", and lacks entries" } else { "" })
        }
    }
}

fn grants(granted: bool) -> &'static str {
    if granted { "grants" } else { "refuses" }
}

fn log(last_index: Index, last_term: Term) -> String {
    match last_index.0 {
        0 => "its log is empty".to_owned(),
        index => format!("its log ends at {index} (term {})", last_term.0),
    }
}
