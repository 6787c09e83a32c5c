//! Runs handlers and oracles for the steps that are not known yet. Nodes need not be `Send`, so only the calling
//! thread does this.

use crate::chunk::Origin;
use crate::judge::{Broken, Judge};
use crate::memory::{Memory, NOTHING, Span};
use crate::model::{AnySearch, ItemView};
use crate::plan::Messages;
use crate::states::{JUDGEMENT, LOCALS};
use crate::successors::{Cause, Tables};
use crate::symmetry::{Asymmetry, Symmetry};
use splitbrain_core::node::NodeId;
use splitbrain_engine::run::interrupt;

/// The reason why the search ended early.
pub(super) enum Stop {
    Depth,
    States,
    Memory,
    Interrupted,
    Violation(Origin, Broken),
    /// The schedule from whose end the search would begin violates an invariant itself.
    ViolationInSchedule(Broken),
    /// Its line with this index cannot be played, for this reason.
    Unplayable(usize, String),
    /// Two nodes are not interchangeable after all. The search starts again.
    Asymmetry(Asymmetry),
    /// Code of the protocol or its family panicked outside a step.
    Panicked(String),
}

pub(super) struct Learner<'a> {
    pub search: &'a AnySearch<'a>,
    pub memory: Memory<'a>,
    pub judge: Judge<'a>,
    pub symmetry: Symmetry,
    /// The node that starts next, while the nodes are started.
    pub booting: Option<usize>,
    /// The number of bytes that the rest of the search leaves to the learner.
    pub budget: usize,
}

impl<'a> Learner<'a> {
    pub fn new(search: &'a AnySearch, symmetry: Symmetry) -> Self {
        let (memory, judge) = (Memory::new(search), Judge::new(search));
        Learner { search, memory, judge, symmetry, booting: Some(0), budget: search.memory }
    }

    pub fn tables(&self) -> Tables<'_> {
        Tables {
            nodes: self.search.nodes as usize,
            set: self.search.messages == Messages::Set,
            in_flight_max: self.search.options.in_flight,
            booting: self.booting,
            results: &self.memory.results,
            judged: &self.judge.known,
            local_prints: self.memory.locals.fingerprints(),
            item_prints: self.memory.items.fingerprints(),
            judgement_prints: self.judge.judgements.fingerprints(),
            symmetry: &self.symmetry,
        }
    }

    /// Returns the size in bytes.
    pub fn bytes(&self) -> usize {
        self.memory.bytes() + self.judge.bytes() + self.symmetry.bytes()
    }

    /// Returns the state in which no node has been started and all requests are in flight.
    pub fn all_down(&mut self) -> Result<Vec<u32>, Stop> {
        let search = self.search;
        let losses = if search.options.eventually { search.options.losses } else { 0 };
        let mut words = vec![self.judge.first(), search.crashes, losses, search.options.timers.unwrap_or(0)];
        for id in NodeId::all(search.nodes) {
            words.push(self.memory.local(search.model.unstarted(id), true));
        }

        let mut items = Vec::new();
        for place in 0..search.requests {
            let item = search.model.request(place);
            if let ItemView::Request { request, to, .. } = search.model.item(&item) {
                assert!(to.index() < search.nodes as usize, "a request goes to a node that does not exist");
                self.judge.tally.requests.insert(request);
            }
            items.push(self.memory.item(item));
        }
        items.sort_unstable();
        words.extend(items);

        self.mirror_start(&words)?;
        Ok(words)
    }

    /// Makes the steps known that a cause can lead to at a node of this state.
    pub fn learn(&mut self, (parent, words): (u32, &[u32]), node: usize, cause: Cause) -> Result<Span, Stop> {
        let span = self.results_of(words[LOCALS + node], cause)?;
        for number in span.numbers() {
            let transition = self.memory.results.transition(number);
            if transition.observations != NOTHING && transition.is_possible(words) {
                let observations = self.memory.all_observations.value(transition.observations);
                let judged = self.judge.judge(words[JUDGEMENT], transition.observations, observations);
                judged.map_err(|broken| Stop::Violation(Origin { parent, transition: number }, broken))?;
            }
        }
        self.mirror()?;
        Ok(span)
    }

    /// Returns the results of a cause in a local state. Runs its handlers if that has not happened yet.
    pub fn results_of(&mut self, local: u32, cause: Cause) -> Result<Span, Stop> {
        self.check_limits()?;
        if let Some(span) = self.memory.results.of(local, cause) {
            return Ok(span);
        }
        let budget = self.budget.saturating_sub(self.judge.bytes() + self.symmetry.bytes());
        self.memory.execute_all(local, cause, budget).ok_or(Stop::Memory)
    }

    pub fn check_limits(&self) -> Result<(), Stop> {
        if interrupt::is_set() {
            Err(Stop::Interrupted)
        } else if self.bytes() > self.budget {
            Err(Stop::Memory)
        } else {
            Ok(())
        }
    }
}
