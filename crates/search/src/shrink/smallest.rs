//! Chooses among the ways to shrink a failure. Commands, tests and the site all come here.

use super::stall::steps_into_stall;
use crate::shrink::{Failure, Load, Phase, Schedule, freeze_faults, shrink_settings, shrink_timed, smallest_schedule};

/// The smallest form of a failure.
pub enum Form {
    /// Its steps.
    Steps(Schedule),
    /// A simpler scenario, because no schedule repeats it.
    Scenario(Failure),
    /// Faults and operations at fixed times.
    Timeline(Failure),
}

/// How far shrinking has come.
#[derive(Clone, Copy)]
pub enum Stage<'f> {
    /// It works on a schedule.
    Steps(Phase),
    /// It has this simpler scenario.
    Scenario(&'f Failure),
    /// It has these faults and operations.
    Timeline(&'f Failure),
}

/// Shrinks a failure. It becomes a schedule only `by_steps`. An interrupt ends the search with its best result.
pub fn smallest_form(load: &Load, start: Failure, by_steps: bool, progress: &mut dyn FnMut(Stage)) -> Form {
    if start.file.schedule.is_none() && load(&start.file).is_some_and(|ready| ready.kind().shrinks_by_time) {
        return Form::Timeline(shrink_timed(load, start, &mut |found| progress(Stage::Timeline(found))));
    }

    let is_stall = start.reason.is_stall();
    let as_schedule = |found: &Failure, progress: &mut dyn FnMut(Stage)| {
        let search = if is_stall { steps_into_stall } else { smallest_schedule };
        by_steps.then(|| search(load, found, &mut |phase| progress(Stage::Steps(phase))))?
    };
    if let Some(schedule) = as_schedule(&start, progress) {
        return Form::Steps(schedule);
    }

    let simple = match start.file.schedule {
        Some(_) => start,
        None => shrink_settings(load, start, |found| progress(Stage::Scenario(found))),
    };
    // The simpler run may no longer depend on time.
    as_schedule(&simple, progress).map_or_else(|| Form::Scenario(freeze_faults(load, simple)), Form::Steps)
}
