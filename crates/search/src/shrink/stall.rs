//! Finds the few steps after which an `eventually` property of a design can no longer become true.

use crate::shrink::{Failure, Load, Phase, Schedule, first_failure, shrink_steps};
use splitbrain_core::design::{false_property, never_true};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::schedule::of_recording;

/// The number of steps that attempts may play. Each also has a calm, which this does not count.
const BUDGET: u64 = 60_000;

/// Returns the shortest schedule that was found from which the nodes do not recover in a calm. Returns `None` if they
/// need no step for that, or if something else stalls.
pub(super) fn steps_into_stall(load: &Load, failure: &Failure, progress: &mut dyn FnMut(Phase)) -> Option<Schedule> {
    let property = false_property(&failure.evidence)?;
    let ready = load(&failure.file).filter(|_| failure.is_design && !failure.shrinks_to_excerpt())?;
    let mut replay = ready.steps(failure.seed()).ok()?;

    replay.end_in_calm(true);
    let stalls = |summary: &Summary| match &summary.ending {
        Ending::Stalled(reasons) => reasons.iter().any(|reason| false_property(reason) == Some(property)),
        _ => false,
    };
    if stalls(&replay.play(&[], false).summary) {
        return None;
    }
    let remaining = shrink_steps(&*replay, &stalls, BUDGET, &mut |left| progress(Phase::Steps(left)))?;

    replay.end_in_calm(false);
    let played = replay.play(&remaining.steps, true);
    let mut file = failure.file.clone().played(of_recording(&played.recording?, failure.file.nodes));
    file.expect.stalls = Some(never_true(property).to_string());
    let failure = Failure { steps: played.steps.len() as u64, ..first_failure(load, &file, 0)? };
    Some(Schedule { failure, all_needed: remaining.all_needed })
}
