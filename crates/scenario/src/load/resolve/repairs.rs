//! Finds the faults that cannot do what their words suggest, because of what else the scenario has.

use crate::file::scenario_file::ScenarioFile;
use crate::load::fault::examples::Vocabulary;
use crate::load::scenario::Scenario;
use crate::text::problem::Problem;
use splitbrain_core::node::{Nanos, SortedSet};
use splitbrain_engine::faults::declared::{Fault, Kind, Partition, Shape, Target};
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
    let why = format!("no fault stops {}; `restart` stops and starts a node, and `resume` ends a pause", fault.target?);
    Some(Problem::at(format!("faults[{place}]"), why + &Vocabulary::default().help("restart", false)))
}

/// Returns a remark for the first `heal` and the first `resume` that have nothing to end, for the first sentence whose
/// latency is shorter than the usual one, and for the first partition that could replace another.
pub(crate) fn remarks(Scenario { file, written_faults, .. }: &Scenario, network: &NetworkModel) -> Vec<Problem> {
    let mut remarks = Vec::new();
    let mut remark = |place: usize, text: String| remarks.push(Problem::at(format!("faults[{place}]"), text));

    for (verb, ends) in [("heal", "faults of links"), ("resume", "pauses")] {
        let has_work = || !lists_all(file) || file.faults.iter().any(|fault| verb_that_ends(fault) == Some(verb));
        if let Some(place) = file.faults.iter().position(|fault| fault.kind.word() == verb).filter(|_| !has_work()) {
            let others = "`restart` ends a crash, and `for` any fault";
            remark(place, format!("has no effect, because `{verb}` ends only {ends}; {others}"));
        }
    }

    let usual = network.models.iter().map(|link| link.latency.median()).min().unwrap_or_default();
    let changes = written_faults.iter().zip(&network.changes).filter(|(written, _)| written.is_short);
    let mut latencies = changes.filter_map(|(written, change)| Some((written.index, change.latency.as_ref()?.max())));
    if let Some((place, latency)) = latencies.find(|(_, latency)| *latency < usual) {
        remark(place, format!("makes links faster, because `latency` sets it to {latency}; `delay` adds a time"));
    }

    if let Some((first, place, at)) = second_partition(&file.faults) {
        let readings = format!("to replace it, write `heal at {at}` before this line; to keep both, give it a `for`");
        remark(place, format!("adds to `{}`, which still holds: {readings}", first.sentence()));
    }
    remarks
}

/// Finds a partition into sides that begins during one without an end. Returns that one, and its own index and time.
fn second_partition(faults: &[Fault]) -> Option<(&Fault, usize, Nanos)> {
    let mut timed = Vec::from_iter((0..).zip(faults).filter_map(|(place, it)| Some((it.timing.at?.min, place, it))));
    timed.sort_by_key(|(at, place, fault)| (*at, !fault.kind.is_repair(), *place));

    let mut open: Option<(Nanos, &Fault)> = None;
    for (at, place, fault) in timed {
        match &fault.kind {
            Kind::Heal(_) => open = None,
            Kind::Partition(Partition { shape, .. }) => {
                // `isolate` and `cut` name the links that fail, and say nothing about the others.
                let names_links = shape.target().is_some() || matches!(shape, Shape::Links(_) | Shape::Routes(_));
                if let Some((_, first)) = open.filter(|(since, _)| *since < at && !names_links) {
                    return Some((first, place, at));
                }
                open = open.or(fault.timing.length.is_none().then_some((at, fault)));
            }
            _ => {}
        }
    }
    None
}
