//! Replaces names that have letters of another case by the names that they mean. Unknown names stay for their errors.

use crate::load::ReadError;
use crate::names::Vocabulary;
use crate::protocol::ProtocolType;
use crate::{Expect, ScenarioFile, plans};
use serde_json::Value;
use splitbrain_core::spec::names::meant;

/// Other common names of protocols, and their full names.
pub const SHORT_NAMES: [(&str, &str); 9] = [
    ("2pc", "two-phase-commit"),
    ("3pc", "three-phase-commit"),
    ("consistent-hashing", "hash-ring"),
    ("consistent-hash", "hash-ring"),
    ("basic-paxos", "paxos"),
    ("single-decree-paxos", "paxos"),
    ("multipaxos", "multi-paxos"),
    ("paxos-commit", "replicated-commit"),
    ("mapreduce", "map-reduce"),
];

/// Returns the name of the protocol that a user means.
pub fn protocol_meant<'a>(found: &str, protocols: &[&'a str]) -> Option<&'a str> {
    let dashed = found.replace(['_', ' '], "-");
    let full = SHORT_NAMES.iter().find(|(short, _)| short.eq_ignore_ascii_case(&dashed)).map(|(_, full)| *full);
    meant(found, protocols).or_else(|| meant(full.unwrap_or(&dashed), protocols))
}

fn respell(name: &mut String, allowed: &[&str]) {
    if let Some(right) = meant(name, allowed).filter(|right| right != name) {
        right.clone_into(name);
    }
}

/// Corrects the names that depend on the protocol, and that of the plan.
pub(crate) fn respell_names(file: &mut ScenarioFile, protocol: &ProtocolType) {
    let mut checks = Vocabulary::of(protocol).invariants;
    checks.extend(Expect::BREAKABLE.iter().chain(&["all"]));
    let Expect { holds, except, violates, reaches, at_most, .. } = &mut file.expect;
    for name in holds.iter_mut().chain(except).chain(violates) {
        respell(name, &checks);
    }

    let facts: Vec<&str> = protocol.family.facts.iter().map(|fact| fact.name).collect();
    let triggers =
        file.faults.iter_mut().flat_map(|fault| fault.timing.when.iter_mut().chain(&mut fault.timing.whenever));
    for pattern in reaches.iter_mut().chain(at_most).chain(triggers) {
        respell(&mut pattern.fact, &facts);
    }

    let bugs: Vec<&str> = protocol.bugs.iter().map(|bug| bug.name).collect();
    for bug in file.config.get_mut("bugs").and_then(Value::as_array_mut).into_iter().flatten() {
        if let Value::String(name) = bug {
            respell(name, &bugs);
        }
    }

    // If a mix has both `get` and `GET`, the second stays and is reported.
    let mix = &mut file.workload.mix;
    for (name, weight) in mix.clone() {
        if let Some(right) = meant(&name, protocol.family.operations).filter(|right| !mix.contains_key(*right)) {
            mix.remove(&name);
            mix.insert(right.to_owned(), weight);
        }
    }

    // Reading all plans takes long, and a hunt prepares a scenario for each seed.
    if let Some(plan) = file.plan.as_mut().filter(|plan| plan.contains(char::is_uppercase)) {
        respell(plan, &plans().iter().map(|plan| plan.name).collect::<Vec<_>>());
    }
}

/// Corrects the variant of an enum that serde has not recognised. Returns `None` if the error has another cause.
pub(crate) fn respell_variant(whole: &mut Value, error: &ReadError) -> Option<()> {
    let message = error.inner().to_string();
    let quoted: Vec<&str> = message.strip_prefix("unknown variant ")?.split('`').skip(1).step_by(2).collect();
    let (found, allowed) = quoted.split_first()?;
    let right = meant(found, allowed).filter(|right| right != found)?;

    // The path ends at the variant, or in the key that names it.
    let mut steps: Vec<&str> = error.path().split(['.', '[', ']']).filter(|step| !step.is_empty()).collect();
    steps.pop_if(|last| last == found);
    let mut here = whole;
    for step in steps {
        here = if here.is_array() { here.get_mut(step.parse::<usize>().ok()?)? } else { here.get_mut(step)? };
    }

    match here {
        Value::String(name) if name == found => right.clone_into(name),
        Value::Object(keys) if !keys.contains_key(right) => {
            let content = keys.remove(*found)?;
            keys.insert(right.to_owned(), content);
        }
        _ => return None,
    }
    Some(())
}
