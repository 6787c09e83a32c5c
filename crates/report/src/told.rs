//! Tells the steps of a failure in the words of the paper, and marks those in which a planted bug takes effect.
//!
//! A protocol without such words gets the text of its trace, without braces and hashes.

use crate::causes::lines_of;
use crate::correction::Correction;
use crate::trace;
use splitbrain_core::node::external::LogKind;
use splitbrain_core::node::{NodeId, PlantedBug, SortedMap, SortedSet};
use splitbrain_engine::observe::fields;
use splitbrain_engine::observe::plain::without_braces;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent, kind_of};

/// The maximum number of characters in the text of an operation or a reply.
const LETTERS_MAX: usize = 100;

/// A step, or an event between two steps.
pub struct ToldStep {
    /// The index of its first line in the trace.
    pub line: usize,
    /// What reaches the node, such as `<- n1 asks for votes in term 2`.
    pub event: String,
    /// What changes.
    pub changes: Vec<String>,
    /// What the node logs.
    pub logs: Vec<String>,
    /// The planted bugs that take effect.
    pub mistakes: Vec<String>,
    /// How a correct node differs, if this is the first step in which it does.
    pub correction: Option<String>,
}

/// Something that a node does in a step.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Action {
    pub text: String,
    pub is_message: bool,
}

/// Tells the steps of a recorded run.
pub struct Teller<'r> {
    recording: &'r Recording,
    /// Whether the protocol has words for its messages.
    has_words: bool,
    /// The new roles of nodes, by the number of the step.
    roles: SortedMap<u64, String>,
    correction: Option<&'r Correction>,
}

impl<'r> Teller<'r> {
    /// Prepares the story of a run.
    pub fn of(recording: &'r Recording, correction: Option<&'r Correction>) -> Self {
        let is_message = |line: &Line| matches!(line.what, TraceEvent::Sent { .. });
        let has_words =
            recording.lines.iter().position(is_message).is_none_or(|line| recording.words_of(line).is_some());

        let (mut roles, mut latest) = (SortedMap::new(), SortedMap::<NodeId, String>::new());
        for view in recording.views.iter().filter(|_| has_words) {
            let (Some(role), Some(line)) = (view.role(), recording.lines[..view.line].last()) else { continue };
            if latest.insert(view.node, role.clone()).is_some_and(|before| before != role) {
                roles.insert(line.step, role);
            }
        }

        Teller { recording, has_words, roles, correction }
    }

    /// Returns whether the protocol has words for its messages.
    pub fn has_words(&self) -> bool {
        self.has_words
    }

    /// Returns the run.
    pub fn recording(&self) -> &'r Recording {
        self.recording
    }

    /// Tells the step that begins with this line.
    pub fn step(&self, line: usize) -> ToldStep {
        let first = &self.recording.lines[line];
        let mut told = ToldStep {
            line,
            event: self.event(line),
            changes: Vec::new(),
            logs: Vec::new(),
            mistakes: Vec::new(),
            correction: None,
        };

        let mut is_elected = false;
        for index in self.effects(line) {
            match &self.recording.lines[index].what {
                TraceEvent::Logged { line } if line.kind == LogKind::Mistake => told.mistakes.push(line.text.clone()),
                TraceEvent::Logged { line } => told.logs.push(line.to_string()),
                TraceEvent::Changed { before, after } => {
                    let whole = || Vec::from_iter((!self.has_words).then(|| after.clone()));
                    told.changes.extend(fields::changes(before, after).unwrap_or_else(whole));
                }
                TraceEvent::Fact { leads, .. } => {
                    is_elected |= leads.is_some();
                    told.changes.extend(self.effect(index));
                }
                TraceEvent::Replied { done, .. } if *done || self.has_words => told.changes.extend(self.effect(index)),
                _ => {}
            }
        }

        let mut said = SortedSet::new();
        told.changes.retain(|change| said.insert(change.clone()));

        if is_step(&first.what) && !matches!(first.what, TraceEvent::Started) {
            let role = self.roles.get(&first.step).filter(|_| !is_elected);
            told.changes.splice(..0, role.map(|role| format!("becomes a {role}")));
        }
        let correction = self.correction.filter(|correction| correction.line == line);
        told.correction = correction.map(|correction| correction.text.clone());
        told
    }

    /// Returns the indexes of the lines that follow from this one.
    fn effects(&self, line: usize) -> impl Iterator<Item = usize> {
        line + 1..line + lines_of(self.recording, &[line]).len()
    }

    fn event(&self, line: usize) -> String {
        match (&self.recording.lines[line].what, self.recording.words_of(line)) {
            (TraceEvent::Delivered { from, .. }, Some(words)) => format!("<- {from} {words}"),
            (what @ TraceEvent::Delivered { .. }, None) => without_braces(&trace::words(what)),
            (TraceEvent::Synced { lie: false, .. }, _) if self.has_words => "disk has synced".to_owned(),
            (what @ (TraceEvent::Answered { .. } | TraceEvent::Requested { .. }), _) => {
                shortened(trace::words(what), LETTERS_MAX)
            }
            (what, _) => trace::words(what),
        }
    }

    /// Describes what a node does in a line, unless that is routine.
    fn effect(&self, line: usize) -> Option<String> {
        let text = match (&self.recording.lines[line].what, self.recording.words_of(line)) {
            (TraceEvent::Fact { .. } | TraceEvent::Sent { .. }, Some(words)) => words.to_owned(),
            (TraceEvent::Fact { fact, .. }, None) => without_braces(fact),
            (TraceEvent::Sent { text, .. }, None) => format!("sends {}", without_braces(text)),
            (TraceEvent::Wrote { record, barrier: true }, _) => format!("syncs the record `{}`", kind_of(record)),
            (TraceEvent::Wrote { record, .. }, _) => format!("goes on without a sync of `{}`", kind_of(record)),
            (what @ TraceEvent::Replied { .. }, _) => shortened(trace::words(what), LETTERS_MAX),
            _ => String::new(),
        };
        Some(text).filter(|text| !text.is_empty())
    }

    /// Iterates over the steps, each with the index of its first line and with all that its node does.
    pub(crate) fn actions(&self) -> impl Iterator<Item = (usize, Vec<Action>)> {
        let firsts = (0..self.recording.lines.len()).filter(|line| is_step(&self.recording.lines[*line].what));
        firsts.map(|line| (line, self.actions_in(line)))
    }

    /// Returns all that a node does in the step that begins with this line.
    pub(crate) fn actions_in(&self, line: usize) -> Vec<Action> {
        let action = |line: usize| {
            let is_message = matches!(self.recording.lines[line].what, TraceEvent::Sent { .. });
            Some(Action { text: self.effect(line)?, is_message })
        };
        self.effects(line).filter_map(action).collect()
    }
}

/// Returns the name of a planted bug, with its description if it is one of `known`.
pub fn described(bug: &str, known: &[PlantedBug]) -> String {
    known
        .iter()
        .find(|known| known.name == bug)
        .map_or_else(|| bug.to_owned(), |known| format!("{bug}: {}", known.about))
}

/// Returns whether an event is a step. The other events with a line of their own happen between steps.
pub(crate) fn is_step(what: &TraceEvent) -> bool {
    let is_between = matches!(
        what,
        TraceEvent::Begun { .. }
            | TraceEvent::Answered { .. }
            | TraceEvent::Refused { .. }
            | TraceEvent::GaveUp { .. }
            | TraceEvent::Client { .. }
            | TraceEvent::Undelivered { .. }
            | TraceEvent::Fault { .. }
            | TraceEvent::ReadBack
            | TraceEvent::Violated { .. }
    );
    trace::begins_step(what) && !is_between
}

pub(crate) fn shortened(text: String, letters_max: usize) -> String {
    text.char_indices().nth(letters_max).map(|(end, _)| format!("{}…", &text[..end])).unwrap_or(text)
}
