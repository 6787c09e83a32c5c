//! The family's part of a story: programs that end, what they recover, and the story of their log.

use super::{Fact, Maelstrom};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::story::{Moment, Narrator, Remark, Remarks, Sentence, Setting, by_number};
use splitbrain_families::replicated_log::ReplicatedLog;

pub(super) fn narrator<const LOG: bool>(setting: &Setting) -> Box<dyn Narrator<Maelstrom<LOG>>> {
    Box::new(ProgramStory { events: Remarks::narrator(remark_on), log: LOG.then(|| ReplicatedLog::narrator(setting)) })
}

struct ProgramStory<const LOG: bool> {
    events: Box<dyn Narrator<Maelstrom<LOG>>>,
    log: Option<Box<dyn Narrator<ReplicatedLog>>>,
}

impl<const LOG: bool> Narrator<Maelstrom<LOG>> for ProgramStory<LOG> {
    fn observe(&mut self, now: Moment, seen: &Observed<Maelstrom<LOG>>) {
        match (seen, &mut self.log) {
            (Observed::Fact(node, Fact::Log(fact)), Some(log)) => log.observe(now, &Observed::Fact(*node, fact)),
            _ => self.events.observe(now, seen),
        }
    }

    fn sentences(&mut self) -> Vec<Sentence> {
        self.log.iter_mut().flat_map(|log| log.sentences()).chain(self.events.sentences()).collect()
    }
}

fn remark_on(node: NodeId, fact: &Fact) -> Option<Remark> {
    Some(match fact {
        Fact::Ended { how, .. } => {
            Remark::once(format!("the program on {node} {}", how.lines().next().unwrap_or_default()))
        }
        Fact::Asserted { name, is_true: true, must_occur: true, .. } => {
            Remark::once(format!("`{name}` holds for the first time"))
        }
        Fact::Recovered { term, entries, .. } if !entries.is_empty() => {
            let noun = by_number(entries.len(), "entry", "entries");
            Remark::about(node, format!("{node} recovers {term} and {} {noun}", entries.len()))
        }
        Fact::Acknowledged { .. } => Remark::Count("successful answers"),
        _ => return None,
    })
}
