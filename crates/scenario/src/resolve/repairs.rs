//! Finds the faults that cannot do what their words suggest, because of what else the scenario has.

use crate::{Problem, Scenario, ScenarioFile};
use splitbrain_core::node::SortedSet;
use splitbrain_engine::faults::declared::{Fault, Kind, Target};
use splitbrain_engine::network::model::NetworkModel;

/// Returns the verb of the repair that ends a fault.
pub(super) fn verb_that_ends(fault: &Fault) -> Option<&'static str> {
    match fault.kind {
        Kind::Crash(_) | Kind::Kill(_) | Kind::Stop(_) | Kind::Action(_) => Some("restart"),
        Kind::Pause(_) => Some("resume"),
        Kind::Partition(_) | Kind::Hold(_) | Kind::Degrade(_) => Some("heal"),
        _ => None,
    }
}

/// Returns whether `faults` has all that can go wrong. A failpoint can have many effects.
fn lists_all(file: &ScenarioFile) -> bool {
    file.plan.is_none()
        && file.failures.is_empty()
        && !file.faults.iter().any(|it| matches!(it.kind, Kind::Failpoint(_)))
}

/// Returns the line that ends the first fault without an end, at the time of a repair.
fn fitting_repair(file: &ScenarioFile, repair: &Fault) -> Option<String> {
    let at = repair.timing.at?.min;
    let open = file.faults.iter().find(|fault| fault.timing.length.is_none() && !fault.kind.is_repair())?;
    let line = match (verb_that_ends(open), open.target) {
        (Some(verb), Some(target)) => format!("{verb} {} at {at}", target.to_string().replace(", ", ",")),
        (Some(verb), None) => format!("{verb} at {at}"),
        (None, _) => open.clone().lasting(at.saturating_sub(open.timing.at?.min)).sentence(),
    };
    Some(format!("; to end `{}`, write `{line}`", open.sentence()))
}

/// Refuses `n1 recovers` if nothing can stop n1.
pub(super) fn useless_recovery(file: &ScenarioFile) -> Option<Problem> {
    let is_recovery = |fault: &Fault| matches!(&fault.kind, Kind::Restart(restart) if restart.only_down);
    if !file.faults.iter().any(is_recovery) || !lists_all(file) {
        return None;
    }
    let stopping = file.faults.iter().filter(|fault| verb_that_ends(fault) == Some("restart"));
    let stopped: Vec<Target> = stopping.filter_map(|fault| fault.target).collect();
    let named: SortedSet<_> = stopped.iter().flat_map(Target::named).collect();
    let stops_any = stopped.iter().any(|target| target.named().is_empty());

    let is_useless = |fault: &Fault| match fault.target.as_ref().map_or(&[][..], Target::named) {
        [] => stopped.is_empty(),
        nodes => !stops_any && !nodes.iter().any(|node| named.contains(&node)),
    };
    let (place, fault) = file.faults.iter().enumerate().find(|(_, fault)| is_recovery(fault) && is_useless(fault))?;
    let reboot = || format!("; to stop and start it, write `{}`", fault.sentence().replacen("recover", "restart", 1));
    let why = format!("no fault stops {}{}", fault.target?, fitting_repair(file, fault).unwrap_or_else(reboot));
    Some(Problem::at(format!("faults[{place}]"), why))
}

/// Returns a remark for the first `heal` and the first `resume` that have nothing to end, and for the first sentence
/// whose latency is shorter than the usual one.
pub(crate) fn remarks(Scenario { file, unresolved, .. }: &Scenario, network: &NetworkModel) -> Vec<Problem> {
    let mut remarks = Vec::new();
    let mut remark = |place: usize, text: String| remarks.push(Problem::at(format!("faults[{place}]"), text));

    for (verb, ends) in [("heal", "faults of links"), ("resume", "pauses")] {
        let repair = file.faults.iter().enumerate().find(|(_, fault)| fault.kind.word() == verb);
        let has_work = || !lists_all(file) || file.faults.iter().any(|fault| verb_that_ends(fault) == Some(verb));
        if let Some((place, repair)) = repair.filter(|_| !has_work()) {
            remark(
                place,
                format!(
                    "has no effect, because `{verb}` ends only {ends}{}",
                    fitting_repair(file, repair).unwrap_or_default()
                ),
            );
        }
    }

    let usual = network.models.iter().map(|link| link.latency.median()).min().unwrap_or_default();
    let latencies = network.changes.iter().take(file.faults.len()).map(|change| Some(change.latency.as_ref()?.max()));
    let mut of_sentences = latencies.enumerate().filter(|(place, _)| unresolved.short_faults.contains(place));
    if let Some((place, Some(latency))) = of_sentences.find(|(_, latency)| latency.is_some_and(|it| it < usual)) {
        let advice = format!("to add it, write `delay messages by {latency}`");
        remark(place, format!("makes links faster, because it sets their latency to {latency}; {advice}"));
    }
    remarks
}
