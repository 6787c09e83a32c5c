//! Finds the chosen values that the cluster has forgotten.

use super::{Consensus, Decree, Op, Value};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Outcome, RequestId, SortedSet};
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::oracle::Observed;

/// A write is a proposal whose own value was chosen. It is lost if the last answer for its decree has another value.
#[derive(Default)]
pub(super) struct Choices {
    proposals: Lookup<RequestId, Value>,
    chosen: Vec<(RequestId, Decree, Value)>,
    last_answers: Lookup<Decree, Value>,
}

impl WriteTracker<Consensus> for Choices {
    fn observe(&mut self, seen: &Observed<Consensus>) {
        match *seen {
            Observed::Asked(request, Op::Propose(_, value)) => _ = self.proposals.insert(request, *value),
            Observed::Answered(_, request, Outcome::Done(decided)) => {
                self.last_answers.insert(decided.decree, decided.value);
                if self.proposals.get(&request) == Some(&decided.value) {
                    self.chosen.push((request, decided.decree, decided.value));
                }
            }
            _ => {}
        }
    }

    fn lost(&self) -> SortedSet<RequestId> {
        let replaced = self.chosen.iter().filter(|(_, decree, value)| self.last_answers[decree] != *value);
        replaced.map(|(request, ..)| *request).collect()
    }
}
