//! A summary of a node for traces and reports.

use serde::Serialize;
use splitbrain_core::node::SortedMap;
use std::fmt;

/// The role of a node and some named numbers, printed as `replica, keys 3, hints 1`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Status {
    role: &'static str,
    #[serde(flatten)]
    numbers: SortedMap<&'static str, usize>,
}

impl Status {
    /// Creates a summary.
    pub fn of(role: &'static str, numbers: &[(&'static str, usize)]) -> Self {
        Status { role, numbers: numbers.iter().copied().collect() }
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.role)?;
        self.numbers
            .iter()
            .filter(|(_, number)| **number > 0)
            .try_for_each(|(name, number)| write!(f, ", {name} {number}"))
    }
}
