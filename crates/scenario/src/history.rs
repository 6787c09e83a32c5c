//! The checks of what clients saw. They run once, at the end of a run.

use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::History;
use splitbrain_core::spec::history_check::{Checked, Failure, HistoryCheck};
use splitbrain_engine::observe::checks::Violation;
use splitbrain_engine::observe::summary::{DiskLoss, Ending, Summary};

/// Runs the history checks of the family, except those that `except` names. If the run has already ended in a
/// violation, or if its schedule could not be played, the ending stays as it is.
pub(crate) fn check<F: FamilySpec>(
    summary: &mut Summary,
    history: &History<F>,
    (config, except): (Option<&serde_json::Value>, &[String]),
    may_stall: bool,
) {
    for check in F::HISTORY_CHECKS {
        let name = check.invariant.name;
        let is_over = matches!(summary.ending, Ending::Violated(_) | Ending::Unplayable(_));
        let has_settled = summary.settled.is_some();
        if !is_over && F::applies(name, config, has_settled) && !except.iter().any(|left_out| left_out == name) {
            check_one(check, summary, history, may_stall);
        }
    }
}

/// Checks a complete run against a model that it should violate, unless the scenario has already asked for this check.
pub(crate) fn check_stronger<F: FamilySpec>(summary: &mut Summary, history: &History<F>, model: Option<&str>) {
    let Some(check) = F::HISTORY_CHECKS.iter().find(|check| Some(check.invariant.name) == model) else { return };
    let name = check.invariant.name;
    if summary.ending != Ending::Completed || summary.settled.is_none() || !summary.not_guaranteed.contains(&name) {
        return;
    }
    let evidence = match (check.check)(history).verdict {
        Err(Failure::Violated(evidence, _)) => Some(evidence),
        Ok(()) | Err(Failure::Undecided(_)) => None,
    };
    summary.not_guaranteed.retain(|other| *other != name);
    summary.stronger = Some((name, evidence));
}

fn check_one<F: FamilySpec>(check: &HistoryCheck<F>, summary: &mut Summary, history: &History<F>, may_stall: bool) {
    let invariant = check.invariant.name;
    let Checked { count, verdict } = (check.check)(history);
    summary.checked.push((invariant, count));
    match verdict {
        Ok(()) => {}
        Err(Failure::Violated(evidence, last)) => {
            let time = history[last].time;
            let evidence = match DiskLoss::sentence(&summary.disk_losses) {
                Some(losses) => format!("{evidence}; {losses}"),
                None => evidence,
            };
            summary.ending = Ending::Violated(Violation { invariant, evidence, step: summary.steps, time, node: None });
        }
        // An unexpected stall is the more serious result.
        Err(Failure::Undecided(_)) if matches!(summary.ending, Ending::Stalled(_)) && !may_stall => {}
        Err(Failure::Undecided(why)) => summary.ending = Ending::Undecided(why),
    }
}
