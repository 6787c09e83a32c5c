//! Checks of everything that the clients of a run have seen. They run once, at the end.

use crate::node::Family;
use crate::spec::evidence::Evidence;
use crate::spec::family::Invariant;
use crate::spec::history::History;

/// A check of the complete history of a run. Scenarios refer to it by name, like any other check.
pub struct HistoryCheck<F: Family> {
    /// The name, meaning and source of the check.
    pub invariant: Invariant,
    /// Whether the family guarantees it. If not, it counts only in scenarios whose `holds` names it.
    pub guaranteed: bool,
    /// Checks the history of one run.
    pub check: fn(&History<F>) -> Checked,
}

/// The result of checking a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checked {
    /// The number of things checked: keys, reads or transactions.
    pub count: u64,
    /// The verdict.
    pub verdict: Result<(), Failure>,
}

/// Why a history did not pass a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The history violates the check. Contains a sentence of evidence and the index of the event that completes the
    /// violation.
    Violated(String, usize),
    /// The same with evidence that is data. The built-in checks return this.
    Refuted(Evidence, usize),
    /// The checker gave up. Contains the reason.
    Undecided(String),
}

impl Failure {
    /// Returns the evidence, and the index of the event that completes the violation.
    ///
    /// # Errors
    /// Returns the reason if the checker gave up.
    pub fn into_violation(self) -> Result<(Evidence, usize), String> {
        match self {
            Failure::Violated(sentence, last) => Ok((sentence.into(), last)),
            Failure::Refuted(evidence, last) => Ok((evidence, last)),
            Failure::Undecided(why) => Err(why),
        }
    }
}
