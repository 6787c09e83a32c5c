//! The trace of a run.

use super::convert::Released;
use super::event::{Line, TraceEvent};
use super::fault::Fault;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_engine::observe::story::Story;
use splitbrain_engine::observe::trace::{self as inner, MessageName, Viewed};
use splitbrain_engine::overrides::Draw;
use std::mem::take;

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
    /// For tests: the handlers in which a planted bug has acted.
    #[doc(hidden)]
    pub bugs_acted: Vec<(usize, u64)>,
    /// The inner events that say more than their released ones, each with its index in `lines`.
    richer: Vec<(usize, inner::TraceEvent)>,
    /// All else. It has no lines, draws or faults.
    inner: inner::Recording,
}

impl Released for Recording {
    type Inner = inner::Recording;

    fn from_inner(mut inner: inner::Recording) -> Self {
        use inner::TraceEvent::{Fact, Fault, Logged, Ordered};

        let mut richer = Vec::new();
        for (index, line) in inner.lines.iter().enumerate() {
            if matches!(line.what, Fault { .. } | Fact { leads: Some(_), .. } | Logged { .. } | Ordered { .. }) {
                richer.push((index, line.what.clone()));
            }
        }

        Recording {
            lines: Released::from_inner(take(&mut inner.lines)),
            views: take(&mut inner.views),
            draws: take(&mut inner.draws),
            faults: Released::from_inner(take(&mut inner.faults)),
            story: take(&mut inner.story),
            bugs_acted: inner.bugs_acted.clone(),
            richer,
            inner,
        }
    }

    fn to_inner(&self) -> inner::Recording {
        let mut inner = self.inner.clone();
        inner.lines = self.lines.to_inner();
        inner.views = self.views.clone();
        inner.draws = self.draws.clone();
        inner.faults = self.faults.to_inner();
        inner.story = self.story.clone();

        for (index, event) in &self.richer {
            // A program may have changed the lines.
            if self.lines.get(*index).is_some_and(|line| line.what == TraceEvent::from_inner(event.clone())) {
                inner.lines[*index].what = event.clone();
            }
        }
        inner
    }
}

impl Recording {
    /// Adds an event.
    pub fn add(&mut self, time: Nanos, step: u64, node: impl Into<Option<NodeId>>, what: TraceEvent) {
        self.lines.push(Line { time, step, node: node.into(), what });
    }

    /// Adds the state of a node after a step, if it has changed.
    pub fn add_view(&mut self, node: NodeId, view: String) {
        // After a crash, a state is new even if it equals the last one.
        let is_crash = |line: &Line| line.node == Some(node) && matches!(line.what, TraceEvent::Crashed { .. });
        let latest = self.views.iter().rfind(|viewed| viewed.node == node);
        if latest.is_none_or(|latest| latest.view != view || self.lines.iter().skip(latest.line).any(is_crash)) {
            self.views.push(Viewed { line: self.lines.len(), node, view });
        }
    }

    /// Assigns a name to message number `number` on a link. `text` is its debug text.
    pub fn name(&mut self, from: NodeId, to: NodeId, number: u64, text: &str) -> MessageName {
        self.inner.name(from, to, number, text)
    }

    /// Returns the name of a message that was sent earlier.
    pub fn named(&self, from: NodeId, to: NodeId, number: u64) -> MessageName {
        self.inner.named(from, to, number)
    }
}
