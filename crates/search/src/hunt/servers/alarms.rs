//! The ordinary runs that confirm the alarms of crash states.

use super::branch;
use super::coverage::Coverage;
use super::pairs::Tries;
use crate::hunt::job::Job;
use splitbrain_core::node::SortedMap;
use std::collections::VecDeque;

/// Alarms of the same form get this many ordinary runs. If these pass, the server only fails when it is alone.
const CONFIRMATIONS_MAX: u32 = 2;

#[derive(Default)]
pub struct Alarms {
    by_form: SortedMap<String, Confirmations>,
    waiting: VecDeque<Job>,
}

#[derive(Default)]
struct Confirmations {
    tries: Tries,
    /// Those whose results are due.
    open: Vec<Job>,
}

impl Alarms {
    pub fn next_confirmation(&mut self) -> Option<Job> {
        self.waiting.pop_front()
    }

    pub fn learn(&mut self, job: &Job, coverage: &Coverage) {
        // A run whose failpoint has missed refutes no alarm.
        for Confirmations { tries, open } in self.by_form.values_mut() {
            if let Some(index) = open.iter().position(|it| it.seed == job.seed && it.mutation == job.mutation) {
                open.remove(index);
                tries.end(!coverage.has_missed);
            }
        }

        for alarm in &coverage.restarts.alarms {
            let Confirmations { tries, open } = self.by_form.entry(alarm.form.clone()).or_default();
            if tries.round() < CONFIRMATIONS_MAX {
                let confirmation = branch::confirming(job, alarm);
                tries.begin();
                open.push(confirmation.clone());
                self.waiting.push_back(confirmation);
            }
        }
    }
}
