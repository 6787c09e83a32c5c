//! Replaces names that have letters of another case by the names that they mean. Unknown names stay for their errors.

use crate::load::ReadError;
use crate::names::Vocabulary;
use crate::protocol::ProtocolType;
use crate::{Expect, Problem, ProblemKind, ScenarioFile, plans};
use serde_json::{Map, Value, json};
use splitbrain_core::spec::names::meant;
use splitbrain_engine::cluster::panics::catch_panic;

/// Other common names of protocols, and their full names.
pub const SHORT_NAMES: [(&str, &str); 12] = [
    ("2pc", "two-phase-commit"),
    ("3pc", "three-phase-commit"),
    ("consistent-hashing", "hash-ring"),
    ("consistent-hash", "hash-ring"),
    ("ring", "hash-ring"),
    ("dht", "hash-table"),
    ("distributed-hash-table", "hash-table"),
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

/// Other common names of keys of `config`, and the keys that they mean in a protocol that lacks them.
const CONFIG_KEYS: [(&[&str], &[&str]); 6] = [
    (&["vnodes", "tokens"], &["virtual_nodes"]),
    (&["replication_factor", "replication", "replicas", "copies", "n"], &["copies", "replicas"]),
    (&["r", "read_quorum"], &["reads"]),
    (&["w", "write_quorum"], &["writes"]),
    (&["hinted_handoff", "sloppy_quorum"], &["sloppy"]),
    (&["heartbeat_interval"], &["heartbeat"]),
];

/// Returns whether the configuration of a protocol has a key.
fn has_key(protocol: &ProtocolType, key: &str) -> bool {
    let error = catch_panic(|| (protocol.read_config)(&json!({ key: null })).err()).ok().flatten();
    error.is_none_or(|error| Problem::from_serde("", error.inner()).0.kind != ProblemKind::UnknownKey(key.to_owned()))
}

fn rename_keys_of_config(config: &mut Map<String, Value>, protocol: &ProtocolType) {
    crate::load::move_units(config, |key| !has_key(protocol, key));
    for (others, usual) in CONFIG_KEYS {
        let Some(other) = others.iter().find(|other| config.contains_key(**other) && !has_key(protocol, other)) else {
            continue;
        };
        if let Some(usual) = usual.iter().find(|usual| !config.contains_key(**usual) && has_key(protocol, usual)) {
            let value = config.remove(*other).expect("it was just found");
            config.insert((*usual).to_owned(), value);
        }
    }
}

/// Returns the text for numbers of nodes with a role, if the protocol takes them in `roles`. The other nodes could
/// have any role, so the user must confirm it.
pub(crate) fn roles_apart(key: &str, file: &ScenarioFile, protocol: &ProtocolType) -> Option<String> {
    let count = |role: &str| file.config.get(role).and_then(Value::as_u64);
    let (proposers, learners) = (count("proposers").unwrap_or(1), count("learners").unwrap_or(0));
    let acceptors =
        count("acceptors").or_else(|| u64::from(file.nodes).checked_sub(proposers.checked_add(learners)?))?;

    let roles = json!({ "apart": { "proposers": proposers, "acceptors": acceptors, "learners": learners } });
    roles["apart"].get(key)?;
    catch_panic(|| (protocol.read_config)(&json!({ "roles": roles })).ok()).ok()??;
    Some(format!(r#"by default each node has every role; for separate nodes, write "roles": {roles}"#))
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

    rename_keys_of_config(&mut file.config, protocol);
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
