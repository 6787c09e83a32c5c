//! The expanded states in which nodes wait, and the fair steps between them.
//!
//! Timers and deliveries are fair: if they stay possible, they happen. Crashes, losses and requests need never happen,
//! and each uses something up, so no cycle contains one. The graph leaves them out.

use crate::breadth::Breadth;
use crate::learner::{Learner, Stop};
use crate::memory::Transition;
use crate::model::Event;
use crate::seen::nonzero;
use crate::states::{JUDGEMENT, LOCALS};
use crate::successors::{Cause, Step, Visitor};
use crate::table::Table;
use splitbrain_core::node::Digest;
use splitbrain_core::spec::evidence::Evidence;

/// Where a fair step leads.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    /// The wait is over.
    Recovered,
    /// The nodes still wait, in the state with this number.
    Waiting(u32),
    /// The nodes still wait, in a state that the search has not expanded.
    Bound,
}

#[derive(Clone, Copy)]
pub(super) struct Edge {
    pub transition: u32,
    pub target: Target,
}

/// Remembers for which judgements and sets of running nodes the oracle says that they wait.
pub(super) struct Waits(Table<bool>);

impl Waits {
    pub fn new() -> Self {
        Waits(Table::new())
    }

    pub fn in_state(&mut self, learner: &Learner, words: &[u32]) -> bool {
        let mut digest = Digest::default();
        digest.absorb(words[JUDGEMENT].into());
        for local in &words[LOCALS..][..learner.search.nodes as usize] {
            digest.absorb(learner.memory.status(*local).is_up.into());
        }

        let key = nonzero(digest.value());
        self.0.get(key).unwrap_or_else(|| {
            let waits = waits_for(learner, words).is_some();
            self.0.insert(key, waits);
            waits
        })
    }
}

/// Returns what the running nodes of a state wait for.
pub(super) fn waits_for(learner: &Learner, words: &[u32]) -> Option<Evidence> {
    let locals = &words[LOCALS..][..learner.search.nodes as usize];
    let up: Vec<bool> = locals.iter().map(|local| learner.memory.status(*local).is_up).collect();
    learner.search.model.waits_for(learner.judge.judgements.value(words[JUDGEMENT]), &up)
}

pub(super) fn is_fair(learner: &Learner, transition: &Transition) -> bool {
    match transition.event {
        _ if transition.crashes => false,
        Event::Fire { .. } => true,
        Event::Receive(item) => learner.memory.results.address(item).from.is_some(),
        Event::Restart => learner.search.options.fair_restarts,
        Event::Boot | Event::Crash | Event::Lose(_) => false,
    }
}

pub(super) struct Graph<'g> {
    breadth: &'g Breadth<'g>,
    /// The states in which nodes wait, in ascending order.
    pub waiting: Vec<u32>,
    /// Their numbers by fingerprint.
    numbers: Table<u32>,
    waits: Waits,
}

impl<'g> Graph<'g> {
    pub fn of(breadth: &'g Breadth<'g>) -> Result<Self, Stop> {
        let mut graph = Graph { breadth, waiting: Vec::new(), numbers: Table::new(), waits: Waits::new() };
        for number in breadth.started..breadth.expanded {
            graph.check_interrupt()?;
            let state = breadth.queue.state(number);
            if graph.waits.in_state(&breadth.learner, state.words) {
                graph.waiting.push(number);
                graph.numbers.insert(nonzero(state.fingerprint), number);
            }
        }
        Ok(graph)
    }

    pub fn check_interrupt(&self) -> Result<(), Stop> {
        if splitbrain_engine::run::interrupt::is_set() { Err(Stop::Interrupted) } else { Ok(()) }
    }

    /// Returns the fair steps from a state, including those that change nothing.
    pub fn edges(&mut self, number: u32) -> Vec<Edge> {
        let learner = &self.breadth.learner;
        let (tables, state) = (learner.tables(), self.breadth.queue.state(number));
        let mut steps = Steps(Vec::new());
        tables.visit(state, &mut steps);

        let (mut edges, mut after) = (Vec::new(), Vec::new());
        for step in steps.0 {
            let transition = tables.results.transition(step.transition);
            if !is_fair(learner, transition) {
                continue;
            }
            let target = self.numbers.get(nonzero(step.fingerprint)).map(Target::Waiting).unwrap_or_else(|| {
                tables.successor(state.words, transition, step.judgement, &mut after);
                if self.waits.in_state(learner, &after) { Target::Bound } else { Target::Recovered }
            });
            edges.push(Edge { transition: step.transition, target });
        }
        edges
    }

    /// Identifies what happens in a transition, whatever the local state. Each result of a choice is an action of its
    /// own, so that a cycle cannot rely on a die that always shows the same face.
    pub fn action(&self, transition: u32) -> u128 {
        let memory = &self.breadth.learner.memory;
        let transition = memory.results.transition(transition);
        let (timer, item) = match transition.event {
            Event::Fire { local, timer } => (Some(memory.timer_text(local, timer)), None),
            Event::Receive(item) => (None, Some(item)),
            _ => (None, None),
        };
        Digest::of(&(transition.node, timer, item, &transition.answers))
    }
}

struct Steps(Vec<Step>);

impl Visitor for Steps {
    fn step(&mut self, step: Step) {
        self.0.push(step);
    }

    fn unknown(&mut self, _: usize, _: Cause) {
        unreachable!("the steps from an expanded state are known");
    }
}
