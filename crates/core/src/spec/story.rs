//! What a family adds to the story in the report of a run. The engine tells the faults and the leaders.
//!
//! A story describes a run, and never decides its verdict. For most families, [`Remarks`] is enough.

use crate::node::{Family, Nanos, NodeId, SortedMap};
use crate::spec::evidence::{Evidence, phrase};
use crate::spec::measure::Sample;
use crate::spec::oracle::Observed;
use std::fmt::Display;

/// A point in a run. In a schedule without times, only the steps differ.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct Moment {
    /// The simulated time.
    pub time: Nanos,
    /// The number of the step.
    pub step: u64,
}

impl Moment {
    /// Creates a moment.
    pub fn new(time: Nanos, step: u64) -> Self {
        Moment { time, step }
    }
}

/// Writes the time, or the step while no time has passed. In a [`phrase!`], a report can renumber that step.
impl Display for Moment {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&phrase!("{}", self))
    }
}

/// A line of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sentence {
    /// The moment of the event. `None` for a sentence about the whole run.
    pub at: Option<Moment>,
    /// The text, in the present tense and without a full stop. A report renumbers the moments among its arguments.
    pub text: Evidence,
}

impl Sentence {
    /// Describes an event.
    pub fn event(at: Moment, text: impl Into<Evidence>) -> Self {
        Sentence { at: Some(at), text: text.into() }
    }

    /// Describes the whole run.
    pub fn summary(text: impl Into<Evidence>) -> Self {
        Sentence { at: None, text: text.into() }
    }
}

/// What a narrator knows before the run.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Setting {
    /// The number of nodes.
    pub nodes: u32,
    /// The result of [`Node::configuration`](crate::node::Node::configuration).
    pub config: Option<serde_json::Value>,
    /// Whether clients draw all operations of the family, because the scenario does not choose any.
    pub has_default_mix: bool,
}

/// Follows a run, and tells it in the terms of a family.
pub trait Narrator<F: Family> {
    /// Receives everything that the oracle receives.
    fn observe(&mut self, now: Moment, seen: &Observed<F>);

    /// Tells the run so far. The report chooses among the events, and shows up to four summaries.
    fn sentences(&mut self) -> Vec<Sentence>;

    /// Returns a sample of one of the family's measures. Charts ask for it if the history has nothing to measure.
    fn sample(&mut self, measure: &str) -> Sample {
        let _ = measure;
        Sample::Nothing
    }
}

/// What a single fact adds to the story.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Remark {
    /// An event. It is left out if it repeats the last one about its subject, as the facts of replicas do.
    Event {
        /// What the event is about, such as a node.
        subject: String,
        /// The sentence.
        text: String,
    },
    /// One more of these things, in the plural.
    Count(&'static str),
}

impl Remark {
    /// Creates an event.
    pub fn about(subject: impl Display, text: String) -> Self {
        Remark::Event { subject: subject.to_string(), text }
    }

    /// Creates an event that is told only the first time.
    pub fn once(text: String) -> Self {
        Remark::Event { subject: text.clone(), text }
    }
}

/// A narrator that looks at each fact on its own.
pub struct Remarks<F: Family> {
    remark_on: fn(NodeId, &F::Fact) -> Option<Remark>,
    made: Made,
}

impl<F: Family> Remarks<F> {
    /// Creates a narrator from a function of a fact and its node.
    pub fn narrator(remark_on: fn(NodeId, &F::Fact) -> Option<Remark>) -> Box<dyn Narrator<F>> {
        Box::new(Remarks::<F> { remark_on, made: Made::default() })
    }
}

impl<F: Family> Narrator<F> for Remarks<F> {
    fn observe(&mut self, now: Moment, seen: &Observed<F>) {
        if let Observed::Fact(node, fact) = seen
            && let Some(remark) = (self.remark_on)(*node, fact)
        {
            self.made.add(now, remark);
        }
    }

    fn sentences(&mut self) -> Vec<Sentence> {
        self.made.sentences()
    }
}

/// The remarks so far.
#[derive(Default)]
struct Made {
    events: Vec<Sentence>,
    /// The last text about each subject.
    latest: SortedMap<String, String>,
    counts: SortedMap<&'static str, u64>,
}

impl Made {
    fn add(&mut self, now: Moment, remark: Remark) {
        match remark {
            Remark::Count(things) => *self.counts.entry(things).or_default() += 1,
            Remark::Event { subject, text } => {
                if self.latest.insert(subject, text.clone()).as_ref() != Some(&text) {
                    self.events.push(Sentence::event(now, text));
                }
            }
        }
    }

    fn sentences(&self) -> Vec<Sentence> {
        let counts: Vec<String> =
            self.counts.iter().map(|(things, count)| format!("{things}: {}", grouped(*count))).collect();
        let summary = (!counts.is_empty()).then(|| Sentence::summary(counts.join("; ")));
        self.events.iter().cloned().chain(summary).collect()
    }
}

/// Joins items with commas, and counts those that would make the line too long.
pub fn some_of(items: impl IntoIterator<Item = impl Display>) -> String {
    const NAMED_MAX: usize = 6;
    let mut items = items.into_iter();
    let named: Vec<String> = items.by_ref().take(NAMED_MAX).map(|item| item.to_string()).collect();
    match items.count() {
        0 => named.join(", "),
        more => format!("{} and {more} more", named.join(", ")),
    }
}

/// Chooses the singular or the plural.
pub fn by_number(count: usize, one: &'static str, several: &'static str) -> &'static str {
    if count == 1 { one } else { several }
}

/// Writes a number with commas between groups of three digits.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}
