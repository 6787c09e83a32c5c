//! Says what a node does when it emits a fact, for the explanation of a failure.

use super::{Command, Entry, Index, LogFact};
use splitbrain_core::node::NodeId;

/// Returns an empty text for a fact that is routine.
pub(super) fn fact_in_words(node: NodeId, fact: &LogFact) -> Option<String> {
    Some(match fact {
        LogFact::Elected { term } => format!("becomes the leader of term {}", term.0),
        LogFact::TermAdopted { term } => format!("enters term {}", term.0),
        LogFact::Voted { candidate, .. } if *candidate == node => "votes for itself".to_owned(),
        LogFact::Voted { candidate, .. } => format!("votes for {candidate}"),
        LogFact::Appended { index, entry } => format!("appends entry {}", entry.in_words(*index)),
        LogFact::Accepted { index, entry } => format!("accepts slot {}", entry.in_words(*index)),
        LogFact::Decided { index, entry } => format!("learns slot {}", entry.in_words(*index)),
        LogFact::Truncated { last } => format!("deletes its entries from {} on", last.0 + 1),
        LogFact::Committed { index, entry_term, .. } => format!("commits up to {} (term {})", index.0, entry_term.0),
        LogFact::Compacted { index, members: None, .. } => format!("takes a snapshot up to {}", index.0),
        LogFact::Compacted { index, members: Some(members), .. } => {
            format!("takes a snapshot up to {}, with the members {members}", index.0)
        }
        LogFact::Installed { index, entry_term, kept, .. } => {
            let rest = if *kept { "keeps its later entries" } else { "discards its log" };
            format!("installs a snapshot up to {} (term {}), and {rest}", index.0, entry_term.0)
        }
        LogFact::Reconfigured { from } => format!("changes the members from slot {} on", from.0),
        LogFact::HandedOver { .. } => "hands over its leadership".to_owned(),
        LogFact::Applied { .. } | LogFact::Pinged { .. } | LogFact::Heard { .. } | LogFact::Ticked { .. } => {
            String::new()
        }
        LogFact::Suspected { .. } | LogFact::Watched { .. } | LogFact::Replaced { .. } => return None,
    })
}

impl LogFact {
    /// Says what a node does in the log of another protocol. The entries there only stand for that protocol's commands,
    /// and each group numbers its nodes from the first.
    pub fn in_words_of_host(&self, node: NodeId) -> Option<String> {
        let (verb, index, entry) = match self {
            LogFact::Appended { index, entry } => ("appends entry", index, entry),
            LogFact::Accepted { index, entry } => ("accepts slot", index, entry),
            LogFact::Decided { index, entry } => ("learns slot", index, entry),
            LogFact::Voted { term, .. } => return Some(format!("votes in term {}", term.0)),
            other => return fact_in_words(node, other),
        };
        Some(format!("{verb} {} (term {})", index.0, entry.term.0))
    }
}

impl Entry {
    /// Returns a text such as `3 (term 2: c1#4 put k1 5)`.
    pub fn in_words(&self, index: Index) -> String {
        let command = match self.command {
            Command::Noop => "no-op".to_owned(),
            Command::Opaque(_) | Command::Apply(..) | Command::Configure(_) | Command::Reconfigure(..) => {
                self.command.to_string()
            }
        };
        format!("{} (term {}: {command})", index.0, self.term.0)
    }
}
