//! The family's part of a story: dropped entries, snapshots, members, and elections that nobody wins.

use super::{Command, Index, LogFact, ReplicatedLog, Term};
use splitbrain_core::node::{NodeId, SortedSet};
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::story::{Moment, Narrator, Remark, Remarks, Sentence, by_number, grouped};

pub(super) fn narrator() -> Box<dyn Narrator<ReplicatedLog>> {
    let (entered, won) = Default::default();
    Box::new(LogStory { events: Remarks::narrator(remark_on), committed: Index(0), entered, won })
}

struct LogStory {
    events: Box<dyn Narrator<ReplicatedLog>>,
    committed: Index,
    /// The terms that any node has entered, and those with a leader.
    entered: SortedSet<Term>,
    won: SortedSet<Term>,
}

impl Narrator<ReplicatedLog> for LogStory {
    fn observe(&mut self, now: Moment, seen: &Observed<ReplicatedLog>) {
        match seen {
            Observed::Fact(_, LogFact::Committed { index, .. }) => self.committed = self.committed.max(*index),
            Observed::Fact(_, LogFact::TermAdopted { term }) => _ = self.entered.insert(*term),
            Observed::Fact(_, LogFact::Elected { term }) => _ = self.won.insert(*term),
            _ => self.events.observe(now, seen),
        }
    }

    fn sentences(&mut self) -> Vec<Sentence> {
        let entries = by_number(self.committed.0 as usize, "entry is", "entries are");
        let mut summary = format!("{} {entries} committed", grouped(self.committed.0));

        let failed = self.entered.iter().filter(|term| !self.won.contains(term)).count();
        if failed > 0 {
            summary += &format!("; {failed} {} no leader", by_number(failed, "term gets", "terms get"));
        }
        self.events.sentences().into_iter().chain([Sentence::summary(summary)]).collect()
    }
}

fn remark_on(node: NodeId, fact: &LogFact) -> Option<Remark> {
    Some(match fact {
        LogFact::Truncated { last } => Remark::once(format!("{node} drops its entries after {last}")),
        LogFact::Installed { index, .. } => Remark::once(format!("{node} catches up to {index} with a snapshot")),
        LogFact::HandedOver { term } => Remark::about(term, format!("{node} hands its leadership over")),
        LogFact::Replaced { term, old, new, .. } => {
            Remark::about(term, format!("the view service proposes {new} instead of {old}"))
        }
        // Every log begins with the first members, in term 0.
        LogFact::Appended { entry, .. } | LogFact::Accepted { entry, .. } if entry.term == Term(0) => return None,
        LogFact::Appended { index, entry } | LogFact::Accepted { index, entry } => match entry.command {
            Command::Configure(members) | Command::Reconfigure(members, _) => {
                Remark::once(format!("entry {} proposes the members {members}", index.0))
            }
            Command::Noop | Command::Apply(..) | Command::Opaque(_) => return None,
        },
        _ => return None,
    })
}
