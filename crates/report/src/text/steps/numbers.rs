//! Lets other texts call a step by the number of its row.

use splitbrain_core::spec::evidence::Evidence;
use std::collections::BTreeMap;

/// The number of a row, by the number of a step in the trace.
pub struct RowNumbers(pub(super) BTreeMap<u64, u64>);

impl RowNumbers {
    /// Writes a sentence with the numbers of rows instead of those of steps.
    pub fn renumbered(&self, sentence: &Evidence) -> String {
        sentence.renumbered(&|step| self.0.get(&step).copied())
    }
}
