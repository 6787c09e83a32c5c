//! Turns a run that has failed into a report with few steps.

use crate::properties::{Kind, failure_of};
use crate::setup::{Setup, Subject};
use crate::show::{Shown, show};
use crate::{Failure, FailureKind};
use splitbrain_core::design::FALSE_WITH;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Finished, Prepared, RunOptions, ScenarioFile, VerdictKind};
use splitbrain_search::shrink::{Form, Schedule, first_failure, smallest_form};

/// Describes a run from `seed` that has failed, and shrinks it if it is a violation or a stall.
pub(crate) fn explain(subject: &Subject, ready: &Prepared, seed: u64, mut failure: Box<Failure>) -> Box<Failure> {
    // A loop in which no time passes has countless steps, and its evidence already names them.
    let is_loop = failure.check.as_deref() == Some("time-advances");
    if is_loop || !matches!(failure.kind, FailureKind::Violated | FailureKind::Stalled) {
        return failure;
    }

    let original = ready.scenario();
    let load = |file: &ScenarioFile| subject.entry.load(original.with_file(file.clone()).ok()?).ok();
    let shrink = |start| smallest_form(&load, start, true, &mut |_| {});
    if let Some(form) = first_failure(&load, &original.file, seed).map(shrink)
        && let Form::Steps(Schedule { failure: smallest, .. }) | Form::Scenario(smallest) = form
        && let Some(small) = load(&smallest.file)
    {
        let finished = small.run(smallest.seed(), RunOptions::recording(true));
        let described = describe(&subject.setup, &finished);
        // With clients, a smaller run can stall for another reason.
        if described.check == failure.check {
            failure.evidence = described.evidence;
            show(&Shown { ready: &small, finished, cycle: None }, &mut failure);
            return failure;
        }
    }
    show(&Shown { ready, finished: ready.run(seed, RunOptions::recording(true)), cycle: None }, &mut failure);
    failure
}

/// Returns the kind, the check and the evidence of a run that has failed.
pub(crate) fn describe(setup: &Setup, Finished { verdict, summary, .. }: &Finished) -> Box<Failure> {
    match (verdict.kind, &summary.ending) {
        (VerdictKind::Nondeterministic, _) => Failure::new(FailureKind::Nondeterministic, verdict.reasons.clone()),
        (_, Ending::Violated(violation)) => violated(setup, violation.invariant, &violation.evidence),
        (_, Ending::Stalled(reasons)) => {
            let mut failure = Failure::new(FailureKind::Stalled, reasons.iter().map(Evidence::to_string).collect());
            for (reason, line) in reasons.iter().zip(&mut failure.evidence) {
                if let Some(property) = setup.property_in(reason) {
                    failure.check = Some(property.name.to_owned());
                    *line += &format!(" within {} after the faults", setup.shape.time_limit);
                }
            }
            failure
        }
        _ => Failure::new(FailureKind::Undecided, verdict.reasons.clone()),
    }
}

/// Describes the violation of an invariant of the engine, and names the property if it is about one.
pub(crate) fn violated(setup: &Setup, invariant: &str, evidence: &Evidence) -> Box<Failure> {
    let always = setup.properties.iter().find(|property| property.kind == Kind::Always && property.name == invariant);
    let states = evidence.strip_prefix(FALSE_WITH).unwrap_or(evidence);
    let mut lines: Vec<String> = states.split("; ").map(str::to_owned).collect();

    let (kind, check) = match (always, setup.property_in(evidence)) {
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
