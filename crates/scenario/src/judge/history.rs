//! The checks of what clients saw. They run once, at the end of a run.

use crate::protocol::erased::ProtocolType;
use splitbrain_core::spec::evidence::{evidence, phrase};
use splitbrain_core::spec::history_check::{Checked, Failure};
use splitbrain_core::spec::losses::LOST_WRITES;
use splitbrain_core::text::sheet::count;
use splitbrain_engine::erased::AnyHistory;
use splitbrain_engine::observe::checks::{Violation, WRITES_SURVIVE};
use splitbrain_engine::observe::summary::{DiskLoss, Ending, Summary};

/// Runs the history checks of the family, except those that `except` names. If the run has already ended in a
/// violation, or if its schedule could not be played, the ending stays as it is.
pub(crate) fn check(
    protocol: &ProtocolType,
    summary: &mut Summary,
    (history, checker): (&AnyHistory, &mut dyn FnMut(usize) -> Checked),
    (config, except): (Option<&serde_json::Value>, &[String]),
    may_stall: bool,
) {
    for (place, (check, _)) in protocol.history_checks().enumerate() {
        let name = check.name;
        let is_over = matches!(summary.ending, Ending::Violated(_) | Ending::Unplayable(_));
        let has_settled = summary.settled.is_some();
        if !is_over && (protocol.applies)(name, config, has_settled) && !except.iter().any(|left_out| left_out == name)
        {
            note(checker(place), name, summary, history, may_stall);
        }
    }
}

/// Checks a complete run against a model that it should violate, unless the scenario has already asked for this check.
pub(crate) fn check_stronger(
    protocol: &ProtocolType,
    summary: &mut Summary,
    checker: &mut dyn FnMut(usize) -> Checked,
    model: Option<&str>,
) {
    let mut names = protocol.history_checks().map(|(check, _)| check.name).enumerate();
    let Some((place, name)) = names.find(|(_, name)| Some(*name) == model) else { return };
    if summary.ending != Ending::Completed || summary.settled.is_none() || !summary.not_guaranteed.contains(&name) {
        return;
    }
    let evidence = match checker(place).verdict.map_err(Failure::into_violation) {
        Err(Ok((evidence, _))) => Some(evidence.to_string()),
        Ok(()) | Err(Err(_)) => None,
    };
    summary.not_guaranteed.retain(|other| *other != name);
    summary.stronger = Some((name, evidence));
}

fn note(checked: Checked, invariant: &'static str, summary: &mut Summary, history: &AnyHistory, may_stall: bool) {
    let Checked { count, verdict } = checked;
    summary.checked.push((invariant, count));
    let Err(failure) = verdict else { return };
    match failure.into_violation() {
        Ok((evidence, last)) => {
            let time = history.time_of(last);
            let evidence = match DiskLoss::sentence(&summary.disk_losses) {
                Some(losses) => phrase!("{evidence}; {losses}"),
                None => evidence,
            };
            let step = summary.last_step();
            summary.ending = Ending::Violated(Violation { invariant, evidence, step, time, node: None });
        }
        // An unexpected stall is the more serious result.
        Err(_) if matches!(summary.ending, Ending::Stalled(_)) && !may_stall => {}
        // What has cut the run short is also why its history proves nothing.
        Err(_) if matches!(summary.ending, Ending::Undecided(_)) => {}
        Err(why) => summary.ending = Ending::Undecided(why),
    }
}

/// Makes a violation of the lost writes that the family has counted.
pub(crate) fn check_losses(protocol: &ProtocolType, summary: &mut Summary, except: &[String]) {
    let invariant = WRITES_SURVIVE.name;
    let is_own = protocol.family.invariants.iter().any(|own| own.name == invariant);
    let Some(&(_, lost)) = summary.counted.iter().find(|(name, _)| *name == LOST_WRITES) else { return };
    if is_own || summary.ending != Ending::Completed || except.iter().any(|left_out| left_out == invariant) {
        return;
    }

    summary.checked.push((invariant, 1));
    if lost > 0 {
        let evidence = evidence!("lost-writes", "the cluster lost {}", count(lost, "acknowledged write"));
        let (step, time) = (summary.last_step(), summary.time);
        summary.ending = Ending::Violated(Violation { invariant, evidence, step, time, node: None });
    }
}
