//! The story of a run: its faults, its leaders and what its family adds, in a few lines.

use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::measure::Sample;
use splitbrain_core::spec::story::{Sentence, by_number};

const LINES_MAX: usize = 12;
const SUMMARIES_MAX: usize = 4;

/// What has happened in a run. Unless a step violates a check, the story ends before the read-back.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Story {
    pub(crate) faults: Vec<Sentence>,
    pub(crate) leaders: Vec<Sentence>,
    pub(crate) of_family: Vec<Sentence>,
    /// The time at which the last fault ended, and at which the story does.
    pub(crate) faults_end: Option<Nanos>,
    pub(crate) end: Nanos,
    /// The narrator's samples, in the order of the family's measures.
    pub(crate) samples: Vec<Sample>,
    pub(crate) ends_in_violation: bool,
    pub(crate) disruption: Option<Disruption>,
}

/// A node that keeps raising the term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Disruption {
    /// The node.
    pub node: NodeId,
    /// The number of terms after the first election that it has entered first, and has not won.
    pub terms: u64,
}

/// The events of one kind that a story has not told yet, with the most important one last.
struct Topic<'s> {
    untold: Vec<&'s Sentence>,
    one: &'static str,
    several: &'static str,
}

impl Story {
    /// Returns at most a dozen lines: events in their order, and then summaries. If there are too many events, it keeps
    /// the first ones of each kind, or the last ones before a violation.
    pub fn lines(&self) -> Vec<Sentence> {
        self.lines_within(LINES_MAX)
    }

    /// Returns at most `lines_max` lines: events in their order, and then summaries.
    pub fn lines_within(&self, lines_max: usize) -> Vec<Sentence> {
        // The network may lose messages all the time, which is no event.
        let calm = self.faults.is_empty().then(|| Sentence::summary("no fault begins or ends"));
        let summaries: Vec<Sentence> = calm.into_iter().chain(self.summaries().cloned()).collect();

        let mut topics = [
            self.topic(&self.faults, "fault", "faults"),
            self.topic(&self.leaders, "election", "elections"),
            self.topic(&self.of_family, "other event", "other events"),
        ];
        let events: usize = topics.iter().map(|topic| topic.untold.len()).sum();
        let room = lines_max.max(LINES_MAX) - summaries.len();
        let shown = if events > room { room - 1 } else { events };

        let mut lines = Vec::new();
        for turn in (0..topics.len()).cycle() {
            if lines.len() == shown {
                break;
            }
            lines.extend(topics[turn].untold.pop().cloned());
        }
        // The violation is the family's last sentence. Other events of its step precede it.
        let violation = self.of_family.last().filter(|_| self.ends_in_violation);
        lines.sort_by_key(|line| (line.at, Some(line) == violation));

        lines.extend(Self::left_out(&topics));
        lines.extend(summaries);
        lines
    }

    /// Iterates over the summaries of the family, with which the lines end.
    pub fn summaries(&self) -> impl Iterator<Item = &Sentence> {
        self.of_family.iter().filter(|sentence| sentence.at.is_none()).take(SUMMARIES_MAX)
    }

    /// Returns the end of the period that the summaries are about, unless no time has passed.
    pub fn period(&self) -> Option<Nanos> {
        Some(self.end).filter(|end| *end > Nanos::ZERO)
    }

    /// Returns the node that has raised the term in vain most often, if it has done so often.
    pub fn disruption(&self) -> Option<Disruption> {
        self.disruption
    }

    /// Returns the narrator's sample of the measure at this index of the family's measures.
    pub fn sample(&self, place: usize) -> Sample {
        self.samples.get(place).copied().unwrap_or(Sample::Nothing)
    }

    /// Takes the events of a later story of the same run, but none that the family sees in the recovery. Keeps the
    /// summaries and the samples.
    pub(crate) fn continued_by(self, later: Story) -> Story {
        let events = later.of_family.into_iter().filter(|sentence| sentence.at.is_some_and(|at| at.time <= self.end));
        let summaries = self.of_family.into_iter().filter(|sentence| sentence.at.is_none());
        Story { faults: later.faults, leaders: later.leaders, of_family: events.chain(summaries).collect(), ..self }
    }

    fn topic<'s>(&self, sentences: &'s [Sentence], one: &'static str, several: &'static str) -> Topic<'s> {
        let mut untold: Vec<&Sentence> = sentences.iter().filter(|sentence| sentence.at.is_some()).collect();
        untold.sort_by_key(|sentence| sentence.at);
        if !self.ends_in_violation {
            untold.reverse();
        }
        Topic { untold, one, several }
    }

    fn left_out(topics: &[Topic]) -> Option<Sentence> {
        let count = |Topic { untold, one, several }: &Topic| {
            (!untold.is_empty()).then(|| format!("{} {}", untold.len(), by_number(untold.len(), one, several)))
        };
        let counts: Vec<String> = topics.iter().filter_map(count).collect();
        (!counts.is_empty()).then(|| Sentence::summary(format!("not shown: {}", counts.join(", "))))
    }
}
