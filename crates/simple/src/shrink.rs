//! Turns a run that has failed into a report with few steps.

use crate::oracle::{FALSE_WITH, NO_PANIC};
use crate::properties::{Kind, Property, failure_of};
use crate::setup::{Setup, Subject};
use crate::show::{Shown, show};
use crate::{Failure, FailureKind};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::schedule;
use splitbrain_scenario::{Finished, Runnable, ScenarioFile, VerdictKind};
use splitbrain_search::shrink::{
    Failure as Found, Load, Reason, alternatives, first_failure, freeze_faults, shrink_settings, shrink_steps,
};
use std::sync::atomic::AtomicBool;

/// The number of steps that may be played to shorten one schedule. It keeps a failing test within seconds.
const BUDGET: u64 = 3_000_000;

/// A test has no handler for signals.
static NEVER_INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// Describes the failure of a seed, and shrinks it if it is a violation or a stall.
pub(crate) fn explain(subject: &Subject, ready: &dyn Runnable, seed: u64, finished: &Finished) -> Box<Failure> {
    let mut failure = describe(&subject.setup, finished);
    failure.seed = Some(seed);
    // A loop in which no time passes has countless steps, and its evidence already names them.
    let is_loop = failure.check.as_deref() == Some("time-advances");
    if is_loop || !matches!(failure.kind, FailureKind::Violated | FailureKind::Stalled) {
        return failure;
    }

    // Only the property that has failed matters from now on. Any of them may have panicked.
    let check = failure.check.clone();
    let focus = |property: &Property| check.as_deref().is_some_and(|name| name == property.name || name == NO_PANIC);
    let original = ready.scenario();
    let load = |file: &ScenarioFile| {
        let scenario = original.with_file(file.clone()).ok().filter(|_| may_try(&subject.setup, &original.file, file));
        (subject.prepare)(scenario?, &focus).ok()
    };

    if let Some(smallest) = smallest(&subject.setup, &load, &original.file, seed)
        && let Some(small) = load(&smallest.file)
    {
        let finished = small.run(smallest.seed(), true);
        let described = describe(&subject.setup, &finished);
        // With clients, a smaller run can stall for another reason.
        if described.check == failure.check {
            failure.evidence = described.evidence;
            show(&Shown { ready: &*small, finished, cycle: None }, &mut failure);
            return failure;
        }
    }
    show(&Shown { ready, finished: ready.run(seed, true), cycle: None }, &mut failure);
    failure
}

/// Returns the kind, the check and the evidence of a run that has failed.
fn describe(setup: &Setup, Finished { verdict, summary, .. }: &Finished) -> Box<Failure> {
    match (verdict.kind, &summary.ending) {
        (VerdictKind::Nondeterministic, _) => Failure::new(FailureKind::Nondeterministic, verdict.reasons.clone()),
        (_, Ending::Violated(violation)) => violated(setup, violation.invariant, &violation.evidence),
        (_, Ending::Stalled(reasons)) => {
            let mut failure = Failure::new(FailureKind::Stalled, reasons.clone());
            for reason in &mut failure.evidence {
                if let Some(property) = setup.property_in(reason) {
                    failure.check = Some(property.name.to_owned());
                    *reason += &format!(" within {} after the faults", setup.shape.time_limit);
                }
            }
            failure
        }
        _ => Failure::new(FailureKind::Undecided, verdict.reasons.clone()),
    }
}

/// Describes the violation of an invariant of the engine, and names the property if it is about one.
pub(crate) fn violated(setup: &Setup, invariant: &str, evidence: &str) -> Box<Failure> {
    let always = setup.properties.iter().find(|property| property.kind == Kind::Always && property.name == invariant);
    let states = evidence.strip_prefix(FALSE_WITH).unwrap_or(evidence);
    let mut lines: Vec<String> = states.split("; ").map(str::to_owned).collect();

    let (kind, check) = match (always, setup.property_in(&lines[0])) {
        (Some(property), _) => {
            lines.insert(0, failure_of(property));
            (FailureKind::Violated, invariant)
        }
        (None, Some(eventual)) => (FailureKind::Stalled, eventual.name),
        (None, None) => {
            lines[0].insert_str(0, &format!("{invariant}: "));
            (FailureKind::Violated, invariant)
        }
    };
    let mut failure = Failure::new(kind, lines);
    failure.check = Some(check.to_owned());
    failure
}

/// Returns whether a failure of a simpler scenario would still be a failure of the test.
fn may_try(setup: &Setup, original: &ScenarioFile, simpler: &ScenarioFile) -> bool {
    // A closure that counts nodes may be false in any smaller cluster.
    let has_same_size = simpler.nodes == original.nodes;
    // A shorter run leaves less time for `eventually`.
    let waits = setup.properties.iter().any(|property| property.kind == Kind::Eventually);
    let has_same_length = simpler.schedule.is_some() || simpler.run.length == original.run.length;
    let has_same_timing = (&simpler.network, &simpler.disk) == (&original.network, &original.disk);
    has_same_size && (has_same_length || !waits) && (has_same_timing || !setup.assumes.timing)
}

/// Simplifies the scenario, and then removes steps where a schedule can show the failure.
fn smallest(setup: &Setup, load: &Load, file: &ScenarioFile, seed: u64) -> Option<Found> {
    let simple = shrink_settings(load, first_failure(load, file, seed)?, &NEVER_INTERRUPTED, |_| {});

    // Any cluster stalls if its steps are removed.
    if !simple.reason.is_stall() && !setup.assumes.timing {
        let similar = alternatives(load, simple.clone());
        let schedules = similar.iter().filter_map(|found| as_schedule(load, found));
        if let Some(shortest) = schedules.min_by_key(|found| found.steps) {
            return Some(shortest);
        }
    }
    Some(freeze_faults(load, simple, &NEVER_INTERRUPTED))
}

/// Returns the run as a schedule without needless steps, or `None` if no schedule repeats the failure.
fn as_schedule(load: &Load, found: &Found) -> Option<Found> {
    let ready = load(&found.file)?;
    let replay = ready.steps(found.seed()).ok()?;
    let fails = |summary: &Summary| Reason::of(summary, &found.file.expect).is_some_and(|(why, _)| why == found.reason);
    let remaining = shrink_steps(&*replay, &fails, BUDGET, &NEVER_INTERRUPTED, &mut |_| {})?;

    let recording = replay.play(&remaining.steps, true).recording?;
    let file = found.file.clone().played(schedule::of_recording(&recording, found.file.nodes));
    let same_failure = |file: &ScenarioFile| first_failure(load, file, 0).filter(|again| again.reason == found.reason);

    // Steps for syncs are needed only if the failure depends on a copy that is not durable yet.
    let mut immediate = file.clone();
    immediate.schedule.as_mut()?.retain(|line| line.split(' ').find(|word| !word.starts_with('@')) != Some("sync"));
    immediate.disk = Default::default();
    let without_syncs = (immediate.schedule != file.schedule).then(|| same_failure(&immediate)).flatten();
    without_syncs.and_then(|simpler| as_schedule(load, &simpler)).or_else(|| same_failure(&file))
}
