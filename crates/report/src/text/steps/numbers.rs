//! Lets other texts call a step by the number of its row.

use splitbrain_core::node::actor::STEP;
use std::collections::BTreeMap;

/// The number of a row, by the number of a step in the trace.
pub struct RowNumbers(pub(super) BTreeMap<u64, u64>);

impl RowNumbers {
    fn of(&self, step: u64) -> Option<u64> {
        self.0.get(&step).copied()
    }

    /// Replaces the steps in a line of a story without times, such as `step 5` or `n2 leads until step 10`.
    pub(crate) fn in_story(&self, line: &str) -> String {
        let mut parts = line.split("step ");
        let mut text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (digits, rest) = part.split_at(part.find(|it: char| !it.is_ascii_digit()).unwrap_or(part.len()));
            let is_in_users_name = text.matches('`').count() % 2 == 1;
            text += &match digits.parse().ok().filter(|_| !is_in_users_name).map(|step| self.of(step)) {
                Some(Some(number)) => format!("step {number}{rest}"),
                // Only the first start of a node has no row.
                Some(None) => format!("start{rest}"),
                None => format!("step {part}"),
            };
        }
        text
    }

    /// Replaces the steps that some evidence names by the numbers of their rows. It drops those without a row.
    pub fn renumbered(&self, evidence: &str) -> String {
        let mut parts = evidence.split(STEP);
        let mut text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            text += &match part.split_once(')').and_then(|(step, rest)| Some((self.of(step.parse().ok()?), rest))) {
                Some((Some(number), rest)) => format!("{STEP}{number}){rest}"),
                Some((None, rest)) => rest.to_owned(),
                None => format!("{STEP}{part}"),
            };
        }
        text
    }
}
