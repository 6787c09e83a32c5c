//! The result of a search.

use splitbrain_core::spec::evidence::Evidence;

/// The reason why a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ended {
    /// The search visited every reachable state within the state constraint.
    Exhausted,
    /// The search reached the maximum depth, and deeper states exist.
    Depth,
    /// The search reached the maximum number of distinct states.
    States,
    /// A handler had more combinations of choices in one step than the search tries ([`Report::ALTERNATIVES_MAX`]). The
    /// others were skipped.
    Choices,
    /// The search reached the memory limit.
    Memory,
    /// The user interrupted the search.
    Interrupted,
    /// The search found a violation and stopped there.
    Violation,
}

/// A violated invariant, with a schedule that reproduces the violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The name of the invariant.
    pub invariant: String,
    /// The evidence: what was observed, at which node, and what it contradicts.
    pub evidence: Evidence,
    /// A shortest path to the violation, as the lines of a schedule. All nodes have been started, in order, before the
    /// first line.
    pub schedule: Vec<String>,
}

/// The result of a search. It depends only on the [`Search`](super::Search), not on the machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The number of distinct states, including those outside the state constraint.
    pub distinct: usize,
    /// The number of states reached, including repeated ones.
    pub generated: u64,
    /// The number of executed handlers: one for each local state, event and combination of choices.
    pub runs: u64,
    /// The depth of the deepest state found. The initial state has depth 1.
    pub depth: u32,
    /// The number of distinct local states of all nodes.
    pub local_states: usize,
    /// The reason why the search ended.
    pub ended: Ended,
    /// The number of distinct states outside the state constraint. They were checked, but their successors were not
    /// visited.
    pub beyond: usize,
    /// The names of all emitted facts, in the order of the family. An invariant about facts that were never emitted
    /// holds, but shows nothing.
    pub reached: Vec<&'static str>,
    /// Whether any fact was emitted that had not already been emitted at the start of the nodes. Otherwise nothing
    /// happened that the search could have checked.
    pub beyond_start: bool,
    /// For each watched fact, whether it was emitted after the start of the nodes.
    pub watched: Vec<bool>,
    /// The active invariants of the family, and how often each was checked. A check counts once for each distinct
    /// combination of the invariants' memory and the observations of a step.
    pub checked: Vec<(&'static str, u64)>,
    /// The first violation, with a shortest path.
    pub violation: Option<Violation>,
}

impl Report {
    /// The maximum number of combinations of choices that the search tries in one step.
    pub const ALTERNATIVES_MAX: usize = 1 << 16;

    /// Creates the report of a search that ended before its initial state.
    pub(super) fn of_nothing(ended: Ended) -> Self {
        Report {
            distinct: 0,
            generated: 0,
            runs: 0,
            depth: 0,
            local_states: 0,
            ended,
            beyond: 0,
            reached: Vec::new(),
            beyond_start: false,
            watched: Vec::new(),
            checked: Vec::new(),
            violation: None,
        }
    }

    /// Returns whether every reachable state within the state constraint was visited.
    pub fn complete(&self) -> bool {
        self.ended == Ended::Exhausted
    }
}
