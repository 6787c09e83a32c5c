//! The samples of `data-loss` and `any-loss`.

use super::Metric;
use crate::file::expect::Expect;
use splitbrain_core::spec::losses::LOST_WRITES;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::summary::{Ending, Summary};

impl Metric {
    /// Returns whether the metric needs a run with [`RunOptions::counts_losses`](crate::RunOptions). Such
    /// a run continues after a violation, so it has a sample in any case.
    pub fn counts_losses(&self) -> bool {
        matches!(self, Metric::DataLoss {} | Metric::AnyLoss {})
    }

    /// Returns the sample of such a metric. `expect` names the checks of the run.
    pub(super) fn sample_of_losses(&self, summary: &Summary, expect: &Expect) -> Sample {
        match lost_writes(summary, expect) {
            Some(lost) if *self == (Metric::AnyLoss {}) => Sample::Outcome(lost > 0),
            Some(lost) => Sample::Amount(lost),
            None => Sample::Nothing,
        }
    }
}

/// Returns the number of lost writes, or `None` if it is unknown.
fn lost_writes(summary: &Summary, expect: &Expect) -> Option<u64> {
    if let Some((_, lost)) = summary.counted.iter().find(|(name, _)| *name == LOST_WRITES) {
        return Some(*lost);
    }

    // A family that counts no losses allows none, so its checks would have found one.
    let has_all_checks = expect.except.is_empty() && expect.holds.iter().any(|name| name == "all");
    let is_read_back = summary.ending == Ending::Completed && summary.read_back.is_some();
    (has_all_checks && is_read_back).then_some(0)
}
