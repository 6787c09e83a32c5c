//! The lost writes in the report of `run`.

use splitbrain_core::spec::losses::LOST_WRITES;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::interrupt;
use splitbrain_scenario::{Finished, Prepared, RunOptions};

/// Adds the number of lost writes to a run, as a chart counts it. That repeats the seed and continues it after its
/// violation, whereas the story and the trace end there. Returns the history up to the very end if it is longer.
pub(crate) fn count_losses(ready: &Prepared, seed: u64, finished: &mut Finished) -> Option<Vec<String>> {
    let (file, summary) = (&ready.scenario().file, &mut finished.summary);
    let has_all_checks = file.expect.except.is_empty() && file.expect.holds.iter().any(|name| name == "all");
    let is_flawless = summary.ending == Ending::Completed && has_all_checks && summary.disk_losses.is_empty();
    // A schedule has no continuation, and the checks of real programs count their losses in any case.
    if is_flawless || file.schedule.is_some() || !ready.kind().is_cheap_to_repeat {
        return None;
    }

    let whole = ready.run(seed, RunOptions { counts_losses: true, history: true, ..RunOptions::default() });
    // An interrupted run has counted only a part.
    if interrupt::is_set() {
        return None;
    }
    let (_, lost) = *whole.summary.counted.iter().find(|(name, _)| *name == LOST_WRITES)?;
    match summary.counted.iter_mut().find(|(name, _)| *name == LOST_WRITES) {
        Some((_, so_far)) => *so_far = lost,
        None if lost > 0 || !summary.disk_losses.is_empty() => summary.counted.push((LOST_WRITES, lost)),
        // Most failures have nothing to do with lost data.
        None => return None,
    }
    (whole.history.len() > finished.history.len()).then_some(whole.history)
}
