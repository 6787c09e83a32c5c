//! Patterns of facts that faults or expectations wait for, with the number of matches so far.

use crate::faults::declared::{Fault, Target};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::family::FactShape;
use splitbrain_core::spec::pattern::{Pattern, ToJson};

/// Patterns grouped by the kind of fact, so a fact without patterns costs only one lookup.
#[derive(Clone, Debug)]
pub(crate) struct Watches {
    /// For each kind of fact, the indices of its patterns.
    by_kind: Vec<Vec<usize>>,
    patterns: Vec<Pattern>,
    /// The nodes whose facts count, for the patterns that have such a limit.
    emitters: Vec<Option<Target>>,
    seen: Vec<u64>,
    reached_at_start: Vec<bool>,
}

impl Watches {
    /// Creates the watches with all counts at 0. A pattern with a fact that the family does not have never matches.
    pub fn new(facts: &[FactShape], patterns: Vec<Pattern>) -> Self {
        let mut by_kind = vec![Vec::new(); facts.len()];
        for (place, pattern) in patterns.iter().enumerate() {
            if let Some(kind) = pattern.kind_in(facts) {
                by_kind[kind].push(place);
            }
        }
        Watches { by_kind, seen: vec![0; patterns.len()], reached_at_start: Vec::new(), emitters: Vec::new(), patterns }
    }

    /// Returns whether any pattern is about this kind of fact.
    #[inline]
    pub fn wait_for(&self, kind: usize) -> bool {
        !self.patterns.is_empty() && !self.by_kind[kind].is_empty()
    }

    /// Registers a fact. Calls `matches` with the index and the new count of each pattern that matches.
    pub fn see(&mut self, node: NodeId, kind: usize, fact: &dyn ToJson, mut matches: impl FnMut(usize, u64)) {
        for place in &self.by_kind[kind] {
            let counts = self.emitters.get(*place).and_then(Option::as_ref).is_none_or(|by| by.named().contains(&node));
            if counts && self.patterns[*place].matches_fields_of(fact) {
                self.seen[*place] += 1;
                matches(*place, self.seen[*place]);
            }
        }
    }

    /// Notes which patterns are reached after the start of all nodes, before anything else happens. Every run begins
    /// with these facts.
    pub fn on_all_started(&mut self) {
        let reached = self.patterns.iter().zip(&self.seen).map(|(pattern, seen)| *seen >= pattern.times);
        self.reached_at_start = reached.collect();
    }

    /// Returns, for each pattern, whether it was reached as soon as all nodes had started.
    pub fn reached_at_start(&self) -> &[bool] {
        &self.reached_at_start
    }

    /// Returns the number of matches of each pattern.
    pub fn seen(&self) -> &[u64] {
        &self.seen
    }
}

/// The facts that trigger faults.
#[derive(Clone, Debug)]
pub(crate) struct Triggers {
    pub watches: Watches,
    /// The reaction to each pattern, by the index of the pattern.
    pub due: Vec<Due>,
}

/// The reaction of a fault to its fact.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Due {
    /// The index of the fault in the scenario.
    fault: usize,
    /// The number of matches after which the fault occurs.
    times: u64,
    /// Whether the fault occurs again after each further such number of matches.
    again: bool,
}

impl Due {
    /// Returns the fault if it reacts to match number `seen`.
    #[inline]
    pub fn on(&self, seen: u64) -> Option<usize> {
        let reacts = if self.again { seen.is_multiple_of(self.times) } else { seen == self.times };
        reacts.then_some(self.fault)
    }
}

impl Triggers {
    /// Creates the triggers for all faults that react to facts.
    pub fn new(facts: &[FactShape], faults: &[Fault]) -> Self {
        let reacting = faults.iter().enumerate().filter_map(|(fault, declared)| {
            let (pattern, again) = declared.timing.reacts_to()?;
            Some((pattern.clone(), Due { fault, times: pattern.times, again }))
        });
        let (patterns, due): (_, Vec<Due>) = reacting.unzip();
        let emitters = due.iter().map(|due| faults[due.fault].timing.by.filter(|by| *by != Target::All)).collect();
        Triggers { watches: Watches { emitters, ..Watches::new(facts, patterns) }, due }
    }
}
