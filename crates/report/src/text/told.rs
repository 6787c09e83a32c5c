//! Tells single steps in sentences, with the words of the paper.
//!
//! A protocol without such words gets the text of its trace, without braces and hashes.

use crate::text::table::count;
use crate::text::trace;
use crate::text::vocabulary::{Vocabulary, listed, request_in_words};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::programs::external::LogKind;
use splitbrain_core::spec::story::by_number;
use splitbrain_engine::faults::crash_point::CrashPoint;
use splitbrain_engine::observe::fields;
use splitbrain_engine::observe::plain::without_braces;
use splitbrain_engine::observe::trace::{Line, Recording, Sent, TraceEvent, kind_of};
use splitbrain_engine::run::schedule::timer_name;
use splitbrain_explain::happened_before::lines_of;

/// The maximum number of characters in the text of an operation or a reply.
const LETTERS_MAX: usize = 100;

/// A step, or an event between two steps.
pub(crate) struct ToldStep {
    pub event: Event,
    /// What changes.
    pub changes: Vec<String>,
    /// The messages of this step that the network drops.
    pub losses: Vec<String>,
    /// What the node logs.
    pub logs: Vec<String>,
    /// The planted bugs that take effect.
    pub mistakes: Vec<String>,
}

/// What begins a step.
#[derive(PartialEq, Eq)]
pub(crate) enum Event {
    /// A message, as a sentence about its sender.
    Hears(String),
    /// A message without words, with its sender.
    Receives(String),
    Timer(String),
    /// A whole sentence.
    Other(String),
}

impl Event {
    /// Says that it happens to these nodes.
    pub fn sentence(&self, nodes: &[NodeId]) -> String {
        let (names, count) = (listed(nodes), nodes.len());
        match self {
            Event::Hears(news) => format!("{names} {} that {news}", by_number(count, "hears", "hear")),
            Event::Receives(message) => format!("{names} {} {message}", by_number(count, "receives", "receive")),
            Event::Timer(timer) => {
                let (name, purpose) = parts_of_timer(timer);
                let (noun, verb) = (by_number(count, "timer", "timers"), by_number(count, "fires", "fire"));
                format!("the {name} {noun} of {names}{purpose} {verb}")
            }
            Event::Other(sentence) => sentence.clone(),
        }
    }
}

/// Splits `retry(decree 4)` into `retry` and ` for decree 4`.
fn parts_of_timer(timer: &str) -> (&str, String) {
    match timer.strip_suffix(')').and_then(|timer| timer.split_once('(')) {
        Some((name, purpose)) if !name.is_empty() => (name, format!(" for {purpose}")),
        _ => (timer, String::new()),
    }
}

/// Something that a node does in a step.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Action {
    pub text: String,
    pub kind: ActionKind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ActionKind {
    Change,
    Sync,
    Message,
    Timer,
}

/// Tells the steps of a recorded run.
pub(crate) struct Teller<'r> {
    pub recording: &'r Recording,
    pub vocabulary: &'r Vocabulary,
    /// Whether the protocol has words for its messages.
    pub has_words: bool,
    /// The new roles of nodes, by the number of the step.
    roles: SortedMap<u64, String>,
}

impl<'r> Teller<'r> {
    pub fn of(recording: &'r Recording, vocabulary: &'r Vocabulary) -> Self {
        let is_message = |line: &Line| matches!(line.what, TraceEvent::Sent { .. });
        let has_words = match recording.lines.iter().position(is_message) {
            Some(line) => recording.words_of(line).is_some(),
            None => (0..recording.lines.len()).any(|line| recording.words_of(line).is_some()),
        };

        let (mut roles, mut latest) = (SortedMap::new(), SortedMap::<NodeId, String>::new());
        for view in recording.views.iter().filter(|_| has_words) {
            let (Some(role), Some(line)) = (view.role(), recording.lines[..view.line].last()) else { continue };
            if latest.insert(view.node, role.clone()).is_some_and(|before| before != role) {
                roles.insert(line.step, role);
            }
        }

        Teller { recording, vocabulary, has_words, roles }
    }

    /// Tells the step that begins with this line.
    pub fn step(&self, line: usize) -> ToldStep {
        let first = &self.recording.lines[line];
        let (mut changes, mut logs, mut mistakes, mut is_elected) = (Vec::new(), Vec::new(), Vec::new(), false);
        for index in self.effects(line) {
            match &self.recording.lines[index].what {
                TraceEvent::Logged { line } if line.kind == LogKind::Mistake => mistakes.push(line.text.clone()),
                TraceEvent::Logged { line } => logs.push(line.to_string()),
                TraceEvent::Changed { before, after } => {
                    let whole = || Vec::from_iter((!self.has_words).then(|| after.clone()));
                    changes.extend(fields::changes(before, after).unwrap_or_else(whole));
                }
                TraceEvent::Fact { leads, .. } => {
                    is_elected |= leads.is_some();
                    changes.extend(self.effect(index));
                }
                TraceEvent::Replied { done, .. } if *done || self.has_words => changes.extend(self.effect(index)),
                _ => {}
            }
        }

        let mut said = SortedSet::new();
        changes.retain(|change| said.insert(change.clone()));

        if is_step(&first.what) && !matches!(first.what, TraceEvent::Started) {
            let role = self.roles.get(&first.step).filter(|_| !is_elected);
            changes.splice(..0, role.map(|role| format!("becomes a {role}")));
        }
        ToldStep { event: self.event(line), changes, losses: self.losses(line), logs, mistakes }
    }

    /// Returns the indexes of the lines that follow from this one.
    pub fn effects(&self, line: usize) -> std::ops::Range<usize> {
        line + 1..line + lines_of(self.recording, &[line]).len()
    }

    fn event(&self, line: usize) -> Event {
        let Line { node, what, .. } = &self.recording.lines[line];
        let (node, spell) = (listed(node), |text: &str| self.vocabulary.spell(&shortened(text, LETTERS_MAX)));
        Event::Other(match what {
            TraceEvent::Delivered { from, text, .. } => {
                return match self.recording.words_of(line) {
                    Some(words) => Event::Hears(format!("{from} {}", self.vocabulary.spell(words))),
                    None => Event::Receives(format!("{} from {from}", self.vocabulary.spell(&without_braces(text)))),
                };
            }
            TraceEvent::Fired { timer } => return Event::Timer(self.vocabulary.spell(&timer_name(timer))),
            TraceEvent::Synced { lie: false, .. } => format!("the disk of {node} has synced"),
            TraceEvent::Begun { request, op } => format!("{} begins: {}", request_in_words(*request), spell(op)),
            TraceEvent::Requested { request, op } => {
                format!("{node} gets {}: {}", request_in_words(*request), spell(op))
            }
            TraceEvent::Answered { request, reply, .. } => {
                format!("{} is done: {}", request_in_words(*request), spell(reply))
            }
            TraceEvent::Refused { request } => format!("{} is refused", request_in_words(*request)),
            TraceEvent::GaveUp { request, .. } => {
                format!("{} ends with an unknown outcome", request_in_words(*request))
            }
            TraceEvent::Undelivered { from, name, why } => {
                format!("the {} from {from} to {node} is lost: {why}", name.kind)
            }
            TraceEvent::Links { from, to, .. } if self.leaves_a_cut(line) => {
                format!(
                    "a cut from {} to {} ends, but another one still drops messages there",
                    listed(from),
                    listed(to)
                )
            }
            TraceEvent::Links { healed, from, to } => {
                let change = if *healed { "arrive again" } else { "no longer arrive" };
                format!("messages from {} to {} {change}", listed(from), listed(to))
            }
            TraceEvent::ClockPut { reads, ppm: 0 } => format!("the clock of {node} is set to {}", reads.rounded()),
            TraceEvent::ClockPut { ppm: ..=-1_000_000, .. } => format!("the clock of {node} stops"),
            TraceEvent::ClockPut { ppm, .. } => {
                let side = if *ppm > 0 { "fast" } else { "slow" };
                format!("the clock of {node} runs {} % too {side}", ppm.unsigned_abs() as f64 / 1e4)
            }
            TraceEvent::CrashArmed { crash_point } => {
                let (number, what) = match crash_point {
                    CrashPoint::Writes(number) => (number, "more synced record"),
                    CrashPoint::Sends(number) => (number, "more sent message"),
                    CrashPoint::Effects(number) => (number, "more action"),
                };
                format!("{node} will crash in the middle of a step, after {}", count(u64::from(*number), what))
            }
            TraceEvent::DiskEmptied => format!("{node} gets an empty disk"),
            _ => self.vocabulary.spell(&trace::entry(&self.recording.lines[line])),
        })
    }

    /// Returns whether a line ends a cut, but another cut still covers one of its links.
    pub fn leaves_a_cut(&self, line: usize) -> bool {
        let TraceEvent::Links { healed: true, from, to } = &self.recording.lines[line].what else { return false };
        let mut cuts: Vec<(&Vec<NodeId>, &Vec<NodeId>)> = Vec::new();
        // Cuts that end together leave nothing.
        let is_healing = |it: &&Line| matches!(it.what, TraceEvent::Links { healed: true, .. });
        let together = self.recording.lines[line..].iter().take_while(is_healing);
        let end = line + together.take_while(|it| it.time == self.recording.lines[line].time).count();
        for Line { what, .. } in &self.recording.lines[..end] {
            match what {
                TraceEvent::Links { healed: false, from, to } => cuts.push((from, to)),
                TraceEvent::Links { healed: true, from, to } => {
                    cuts.iter().position(|cut| *cut == (from, to)).into_iter().for_each(|place| _ = cuts.remove(place));
                }
                _ => {}
            }
        }
        let is_shared = |own: &[NodeId], other: &[NodeId]| own.iter().any(|node| other.contains(node));
        cuts.iter().any(|(senders, receivers)| is_shared(senders, from) && is_shared(receivers, to))
    }

    fn losses(&self, line: usize) -> Vec<String> {
        let mut receivers: SortedMap<&str, SortedSet<NodeId>> = SortedMap::new();
        for Line { what, .. } in &self.recording.lines[self.effects(line)] {
            if let TraceEvent::Sent { to, name, .. } = what
                && is_loss(what)
            {
                receivers.entry(&name.kind).or_default().insert(*to);
            }
        }
        receivers.into_iter().map(|(kind, to)| format!("its {kind} to {} is lost", listed(to))).collect()
    }

    /// Describes what a node does in a line, unless that is routine.
    fn effect(&self, line: usize) -> Option<String> {
        let text = match (&self.recording.lines[line].what, self.recording.words_of(line)) {
            (TraceEvent::Fact { .. } | TraceEvent::Sent { .. }, Some(words)) => words.to_owned(),
            (TraceEvent::Fact { fact, .. }, None) => without_braces(fact),
            (TraceEvent::Sent { text, .. }, None) => format!("sends {}", without_braces(text)),
            (TraceEvent::Wrote { record, barrier: true }, _) => format!("syncs the record `{}`", kind_of(record)),
            (TraceEvent::Wrote { record, .. }, _) => format!("goes on without a sync of `{}`", kind_of(record)),
            (TraceEvent::Replied { request, outcome, done }, _) => {
                let answer = outcome.strip_prefix("done: ").filter(|_| *done).unwrap_or(outcome);
                format!("answers {}: {}", request_in_words(*request), shortened(answer, LETTERS_MAX))
            }
            _ => String::new(),
        };
        Some(self.vocabulary.spell(&text)).filter(|text| !text.is_empty())
    }

    /// Returns what a node does in one line, unless that is routine.
    pub fn action(&self, line: usize) -> Option<Action> {
        let kind = match self.recording.lines[line].what {
            TraceEvent::Sent { .. } => ActionKind::Message,
            TraceEvent::Wrote { barrier: true, .. } => ActionKind::Sync,
            _ => ActionKind::Change,
        };
        let is_bare = matches!(self.recording.lines[line].what, TraceEvent::Fact { .. })
            && self.recording.words_of(line).is_none();
        Some(Action { text: format!("{}{}", if is_bare { "reports " } else { "" }, self.effect(line)?), kind })
    }

    /// Returns all that a node does in the step that begins with this line.
    pub fn actions(&self, line: usize) -> Vec<Action> {
        let (effects, timers) = (self.effects(line), &self.recording.timers_set);
        let earlier = timers.partition_point(|(before, _)| *before <= line);
        let timers = timers[earlier..].iter().take_while(|(before, _)| *before <= effects.end).map(|(_, timer)| {
            let timer = self.vocabulary.spell(&timer_name(timer));
            let (name, purpose) = parts_of_timer(&timer);
            Action { text: format!("restarts its {name} timer{purpose}"), kind: ActionKind::Timer }
        });
        let is_elected = self.recording.lines[effects.clone()]
            .iter()
            .any(|it| matches!(it.what, TraceEvent::Fact { leads: Some(_), .. }));
        let role = self.roles.get(&self.recording.lines[line].step).filter(|_| !is_elected);
        let role = role.map(|role| Action { text: format!("becomes a {role}"), kind: ActionKind::Change });
        role.into_iter().chain(effects.clone().filter_map(|line| self.action(line))).chain(timers).collect()
    }
}

/// Returns whether the network drops a message.
pub(crate) fn is_loss(what: &TraceEvent) -> bool {
    matches!(
        what,
        TraceEvent::Undelivered { .. }
            | TraceEvent::Sent { fate: Sent::Lost | Sent::Cut | Sent::Corrupted | Sent::Overflowed, .. }
    )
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

/// Joins what one subject does: `enters term 1, and votes for itself`.
pub(crate) fn in_a_row(actions: &[impl AsRef<str>]) -> String {
    match &Vec::from_iter(actions.iter().map(AsRef::as_ref))[..] {
        [others @ .., last] if !others.is_empty() => format!("{}, and {last}", others.join(", ")),
        few => few.concat(),
    }
}

pub(crate) fn shortened(text: &str, letters_max: usize) -> String {
    text.char_indices().nth(letters_max).map_or_else(|| text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}
