//! Gives a subject that leaves its transport open a twin over TCP: see [`crate::readings`].

use super::{Stress, Subject};
use crate::readings::{TRANSPORT, leaves_transport_open, over_tcp};
use splitbrain_registry::{Entry, find};

/// Returns the subject and perhaps its twin, each with its stresses.
pub(super) fn readings(entries: &[Entry], subject: Subject) -> Vec<(Subject, &'static [Stress])> {
    let twin = twin(entries, &subject);
    [(subject, &Stress::ALL[..])].into_iter().chain(twin).collect()
}

fn twin(entries: &[Entry], Subject { name, scenario, .. }: &Subject) -> Option<(Subject, &'static [Stress])> {
    // The stresses replace the faults. The plan of the profile reports a scenario that is invalid.
    let ready = find(entries, scenario).and_then(|entry| entry.load(scenario.without_faults())).ok()?;
    if !leaves_transport_open(&ready) || scenario.file.nodes == 1 {
        return None;
    }

    let overrides = [scenario.overrides.clone(), vec![format!("{TRANSPORT}=tcp")]].concat();
    let scenario = scenario.with_overrides(&overrides).ok()?;
    let stresses: &[Stress] = if ready.can_lose_messages() { &Stress::ALL } else { &[Stress::Loss] };
    Some((Subject { name: over_tcp(name), scenario, is_twin: true }, stresses))
}
