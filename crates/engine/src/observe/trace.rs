//! The trace of a run: a list of events for reports. It is kept only on request.

use crate::faults::declared::Fault;
use crate::observe::message_names::{Link, MessageNames};
use crate::observe::story::Story;
use crate::overrides::Draw;
use serde::{Deserialize, Serialize, Serializer};
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_core::programs::external::FileChange;
use splitbrain_core::spec::picture::{Health, Picture, Votes};
use std::fmt;

pub use crate::observe::event::{FaultNote, Sent, TraceEvent};
pub use crate::observe::message_names::{MessageName, kind_of, kind_of_value};

/// One line of a trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Line {
    /// The simulated time.
    #[serde(rename = "time_ns", serialize_with = "nanos")]
    pub time: Nanos,
    /// The number of the step, from 1. It is 0 before the first step.
    pub step: u64,
    /// The node, or `None` if the event concerns no single node.
    pub node: Option<NodeId>,
    /// The event.
    #[serde(flatten)]
    pub what: TraceEvent,
}

fn nanos<S: Serializer>(time: &Nanos, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(time.0)
}

/// The state of a node after a step that changed it.
#[derive(Clone, Debug, PartialEq)]
pub struct Viewed {
    /// The number of events before it.
    pub line: usize,
    /// The node.
    pub node: NodeId,
    /// Its view as JSON, with the fields in their order: see [`Node::View`](splitbrain_core::node::Node::View).
    pub view: String,
}

impl Viewed {
    /// Returns the role of the node, if its view has a field with this name.
    pub fn role(&self) -> Option<String> {
        #[derive(Deserialize)]
        struct Part {
            role: Option<String>,
        }
        serde_json::from_str::<Part>(&self.view).ok()?.role
    }
}

/// Takes the events of a long run from time to time, so that its recording need not keep them.
pub type LineSink = Box<dyn FnMut(&[Line])>;

/// The trace of a run so far.
#[derive(Clone, Debug, Default)]
pub struct Recording {
    /// All events in order.
    pub lines: Vec<Line>,
    /// The states of the nodes, in order.
    pub views: Vec<Viewed>,
    /// All random draws during the run, with their times. Empty for schedules.
    pub draws: Vec<(Nanos, Draw)>,
    /// The faults that have occurred, each declared with its time, its nodes and its duration.
    pub faults: Vec<Fault>,
    /// The run in a few lines.
    pub story: Story,
    /// For each handler in which a planted bug has acted, the number of events before its end, and the count so far.
    /// Tests compare explanations with it, so no explanation may use it.
    pub bugs_acted: Vec<(usize, u64)>,
    /// What programs have done to their files, each after the index of its event.
    pub file_changes: Vec<(usize, FileChange)>,
    /// The debug text of each timer that was set, after the number of earlier events. Only a run with words has them.
    pub timers_set: Vec<(usize, String)>,
    /// The drawings of the family.
    pub picture: Picture,
    /// How often each planted bug of each configuration has acted so far.
    pub(crate) bug_counts: Vec<u64>,
    /// Whether `words` gets filled. It always does for a schedule.
    pub(crate) wants_words: bool,
    /// The messages and the facts in the words of their paper, each after the index of its event.
    words: Vec<(usize, String)>,
    /// The salt of the run.
    pub(crate) salt: u64,
    /// The reading at which the clocks have started.
    pub(crate) epoch: Nanos,
    /// The health of the nodes as in the picture.
    pub(crate) health: SortedMap<NodeId, Health>,
    /// The same for the votes that they collect.
    pub(crate) votes: SortedMap<NodeId, Option<Votes>>,
    /// For each node, the place of its latest state in `views`.
    latest: SortedMap<NodeId, usize>,
    /// The number of events that have gone to a [`LineSink`]. They precede `lines`.
    handed_over: usize,
    names: MessageNames,
    buffer: String,
}

impl Recording {
    /// Adds an event.
    pub fn add(&mut self, time: Nanos, step: u64, node: impl Into<Option<NodeId>>, what: TraceEvent) {
        let node = node.into();
        if let (Some(node), TraceEvent::Crashed { .. }) = (node, &what) {
            // Its next state is new, even if it equals the last one.
            self.latest.remove(&node);
        }
        self.lines.push(Line { time, step, node, what });
    }

    /// Describes the latest event in words.
    pub(crate) fn add_words(&mut self, words: String) {
        self.words.push((self.line_count() - 1, words));
    }

    /// Returns the words for the event with this index, if its protocol or its family has some.
    pub fn words_of(&self, line: usize) -> Option<&str> {
        let found = self.words.binary_search_by_key(&line, |(index, _)| *index).ok()?;
        Some(&self.words[found].1)
    }

    /// Returns the number of all events so far.
    pub(crate) fn line_count(&self) -> usize {
        self.handed_over + self.lines.len()
    }

    pub(crate) fn hand_over(&mut self, sink: &mut LineSink) {
        sink(&self.lines);
        self.handed_over += self.lines.len();
        self.lines.clear();
    }

    /// Returns whether `lines` has all events.
    pub fn is_whole(&self) -> bool {
        self.handed_over == 0
    }

    /// Formats a value. Unlike `format!`, this allocates only once, and no more than the text needs.
    pub(crate) fn text_of(&mut self, value: &dyn fmt::Debug) -> String {
        self.buffer.clear();
        fmt::write(&mut self.buffer, format_args!("{value:?}")).expect("formatting does not fail");
        self.buffer.clone()
    }

    pub(crate) fn picture_now(&mut self) -> &mut Picture {
        self.picture.after_lines(self.line_count())
    }

    /// Adds the state of a node after a step, if it has changed.
    pub fn add_view(&mut self, node: NodeId, view: String) {
        if self.latest.get(&node).is_none_or(|latest| self.views[*latest].view != view) {
            self.latest.insert(node, self.views.len());
            self.views.push(Viewed { line: self.line_count(), node, view });
        }
    }

    /// Assigns a name to message number `number` on a link. `text` is its debug text.
    pub fn name(&mut self, from: NodeId, to: NodeId, number: u64, text: &str) -> MessageName {
        self.names.assign(Link { from, to }, number, kind_of(text))
    }

    /// Returns the name of a message that was sent earlier.
    pub fn named(&self, from: NodeId, to: NodeId, number: u64) -> MessageName {
        let unknown = || MessageName { kind: "?".to_owned(), number };
        self.names.get(Link { from, to }, number).unwrap_or_else(unknown)
    }
}
