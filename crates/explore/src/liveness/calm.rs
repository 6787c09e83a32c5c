//! Continues from a state without faults and without the state constraint, to see whether the wait ends.
//!
//! Messages arrive until they change nothing more. Then a timer fires, selected by a fixed random stream.

use crate::judge::Broken;
use crate::learner::{Learner, Stop};
use crate::liveness::graph::{Waits, is_fair};
use crate::memory::Span;
use crate::states::{LOCALS, State};
use crate::successors::{Cause, Step};
use splitbrain_core::node::{Purpose, Stream};

/// The maximum number of steps that change the state.
pub(super) const STEPS_MAX: usize = 1000;

/// How a continuation ends.
pub(super) enum Ending {
    Recovered,
    StillWaiting,
    /// These transitions lead to a violation.
    Violated(Vec<u32>, Broken),
}

pub(super) struct Calm<'c, 'a> {
    learner: &'c mut Learner<'a>,
    words: Vec<u32>,
    fingerprint: u128,
    path: Vec<u32>,
    /// Selects among timers and among the results of choices.
    draws: Stream,
}

impl<'c, 'a> Calm<'c, 'a> {
    pub fn from(learner: &'c mut Learner<'a>, State { fingerprint, words }: State) -> Self {
        let draws = Stream::new(0, Purpose::Choices, 0);
        Calm { learner, words: words.to_vec(), fingerprint, path: Vec::new(), draws }
    }

    pub fn run(mut self, waits: &mut Waits) -> Result<Ending, Stop> {
        match self.recovers(waits) {
            Ok(true) => Ok(Ending::Recovered),
            Ok(false) => Ok(Ending::StillWaiting),
            Err(Stop::Violation(origin, broken)) => {
                self.path.push(origin.transition);
                Ok(Ending::Violated(self.path, broken))
            }
            Err(other) => Err(other),
        }
    }

    fn recovers(&mut self, waits: &mut Waits) -> Result<bool, Stop> {
        let nodes = self.learner.search.nodes as usize;
        let mut is_idle = false;
        while self.path.len() < STEPS_MAX && !is_idle {
            // One round of deliveries. A node may answer every copy of a message, so only the state tells when to stop.
            let (before, in_flight) = (self.path.len(), self.words[LOCALS + nodes..].to_vec());
            for item in in_flight {
                let node = self.learner.memory.results.address(item).to as usize;
                let steps = self.steps(node, Cause::Item(item))?;
                if self.take_one(&steps) && !waits.in_state(self.learner, &self.words) {
                    return Ok(true);
                }
            }

            // Timers also fire now and then if the messages never come to rest.
            if self.path.len() == before || self.draws.below(8) == 0 {
                let mut steps = Vec::new();
                for node in 0..nodes {
                    steps.extend(self.steps(node, Cause::Own)?);
                }
                if self.take_one(&steps) && !waits.in_state(self.learner, &self.words) {
                    return Ok(true);
                }
            }
            is_idle = self.path.len() == before;
        }
        Ok(false)
    }

    /// Returns the fair steps of a cause that change the state.
    fn steps(&mut self, node: usize, cause: Cause) -> Result<Vec<Step>, Stop> {
        let span: Span = self.learner.learn((0, &self.words), node, cause)?;
        let (tables, state) = (self.learner.tables(), State { fingerprint: self.fingerprint, words: &self.words });

        let mut steps = Vec::new();
        for number in span.numbers().filter(|number| is_fair(self.learner, tables.results.transition(*number))) {
            steps.extend(tables.step(state, number).filter(|step| step.fingerprint != state.fingerprint));
        }
        Ok(steps)
    }

    /// Takes one of the steps. Returns false if there is none.
    fn take_one(&mut self, steps: &[Step]) -> bool {
        if steps.is_empty() {
            return false;
        }
        let step = steps[self.draws.below(steps.len() as u64) as usize];

        let (tables, mut after) = (self.learner.tables(), Vec::new());
        tables.successor(&self.words, tables.results.transition(step.transition), step.judgement, &mut after);
        (self.words, self.fingerprint) = (after, step.fingerprint);
        self.path.push(step.transition);
        true
    }
}
