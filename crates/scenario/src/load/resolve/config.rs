//! Reads the configuration of the protocol, and gives the names that depend on it their usual spelling.

use crate::file::expect::Expect;
use crate::file::scenario_file::ScenarioFile;
use crate::load::aliases::{CONFIG_KEYS, move_units};
use crate::load::names::{Vocabulary, check_counts};
use crate::load::scenario::Scenario;
use crate::protocol::erased::{Configured, ProtocolType};
use crate::protocol::plan::plans;
use crate::text::document::Object;
use crate::text::problem::{Problem, ProblemKind};
use crate::text::sections::section_with;
use serde_json::{Value, json};
use splitbrain_core::node::NodeRole;
use splitbrain_core::spec::outline::Outline;
use splitbrain_core::text::names::meant;
use splitbrain_core::text::names::nearest;
use splitbrain_engine::cluster::panics::Panic;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::config::WorkloadConfig;
use splitbrain_engine::faults::declared::Fault;

/// Returns whether the configuration of a protocol has a key.
pub(super) fn has_key(protocol: &ProtocolType, key: &str) -> bool {
    let error = catch_panic(|| protocol.read_config(&json!({ key: null })).err()).ok().flatten();
    error.is_none_or(|error| error.0.kind != ProblemKind::UnknownKey(key.to_owned()))
}

/// Returns the protocol's own name for a key.
fn own_key<'k>(protocol: &ProtocolType, key: &'k str) -> Option<&'k str> {
    let synonyms = CONFIG_KEYS.iter().filter(|row| row.contains(&key)).copied().flatten().copied();
    [key].into_iter().chain(synonyms).find(|name| has_key(protocol, name))
}

fn rename_keys(config: &mut Object, protocol: &ProtocolType) {
    move_units(config, |key| !has_key(protocol, key));

    // The first names of a row are those that protocols have. They mean different things in different protocols.
    let others = CONFIG_KEYS.iter().flat_map(|row| &row[1..]).filter(|other| config.contains_key(**other));
    for other in Vec::from_iter(others.chain(config.contains_key("copies").then_some(&"copies"))) {
        if let Some(own) = own_key(protocol, other) {
            crate::text::document::rename(config, other, own);
        }
    }
}

/// Moves the keys at the top of the document into `config`, if the protocol has them.
pub(crate) fn adopt_strays(scenario: &mut Scenario, protocol: &ProtocolType) {
    for (key, value) in std::mem::take(&mut scenario.unresolved.strays) {
        let file = &mut scenario.file;
        if key == "participants" {
            let roles = roles_in(protocol, file, checked_config(protocol, file, &mut Vec::new()).as_deref());
            let count = roles.iter().find(|role| role.name == key).and_then(|role| Some(role.nodes.as_ref()?.len()));
            if value != json!(count) {
                let why = format!("`{}` has no coordinator with {value} participants: expected `nodes`", file.protocol);
                scenario.problems.push(Problem::at(key, why));
            }
        } else if ["timeout", "backoff"].contains(&key.as_str()) {
            scenario.problems.extend(scenario.problem_of_stray(&key, has_key(protocol, &key)));
        } else if own_key(protocol, &key).is_some() && !file.config.contains_key(&key) {
            // Until now, the clients had this key.
            if key == "keys" && !scenario.unresolved.workload.as_ref().is_some_and(|written| written.contains(&key)) {
                file.workload.keys = WorkloadConfig::default().keys;
            }
            file.config.insert(key, value);
        } else if let Some(written) = scenario.unresolved.workload.as_mut().filter(|_| key == "keys") {
            written.insert(key);
        } else {
            scenario.problems.extend(scenario.problem_of_stray(&key, false));
        }
    }
}

/// Gives the keys of `config` their usual names, and adds the defaults that depend on the cluster.
pub(super) fn complete(file: &mut ScenarioFile, protocol: &ProtocolType) {
    rename_keys(&mut file.config, protocol);
    (protocol.complete_config)(&mut file.config, file.nodes);
}

/// Returns the text for numbers of nodes with a role, if the protocol takes them in `roles`. The other nodes could
/// have any role, so the user must confirm it.
fn roles_apart(key: &str, file: &ScenarioFile, protocol: &ProtocolType) -> Option<String> {
    let count = |role: &str| file.config.get(role).and_then(Value::as_u64);
    let (proposers, learners) = (count("proposers")?, count("learners").unwrap_or(0));
    let acceptors =
        count("acceptors").or_else(|| u64::from(file.nodes).checked_sub(proposers.checked_add(learners)?))?;

    let roles = json!({ "apart": { "proposers": proposers, "acceptors": acceptors, "learners": learners } });
    roles["apart"].get(key)?;
    catch_panic(|| protocol.read_config(&json!({ "roles": roles })).ok()).ok()??;
    Some(format!(r#"by default each node has every role; for separate nodes, write "roles": {roles}"#))
}

pub(crate) fn respell(name: &mut String, allowed: &[&str]) {
    if let Some(right) = meant(name, allowed).filter(|right| right != name) {
        right.clone_into(name);
    }
}

pub(super) fn respell_facts(fault: &mut Fault, family: &Outline) {
    for pattern in fault.timing.when.iter_mut().chain(&mut fault.timing.whenever) {
        respell(&mut pattern.fact, &Vec::from_iter(family.facts.iter().map(|fact| fact.name)));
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
    for pattern in reaches.iter_mut().chain(at_most) {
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
        if let Some(right) = meant(&name, protocol.family.all_operations).filter(|right| !mix.contains_key(*right)) {
            mix.remove(&name);
            mix.insert(right.to_owned(), weight);
        }
    }

    // Reading all plans takes long, and a hunt prepares a scenario for each seed.
    if let Some(plan) = file.plan.as_mut().filter(|plan| plan.contains(char::is_uppercase)) {
        respell(plan, &plans().iter().map(|plan| plan.name).collect::<Vec<_>>());
    }
}

/// Reads the configuration of the protocol and checks it.
pub(crate) fn checked_config(
    protocol: &ProtocolType,
    file: &ScenarioFile,
    found: &mut Vec<Problem>,
) -> Option<Box<dyn Configured>> {
    catch_panic(|| read_config(protocol, file, found)).unwrap_or_else(|panic| {
        found.push(panicked(file, "config", "checks its configuration", panic));
        None
    })
}

fn read_config(protocol: &ProtocolType, file: &ScenarioFile, found: &mut Vec<Problem>) -> Option<Box<dyn Configured>> {
    let before = found.len();
    let read = &|written: &_| protocol.read_config(written);
    let config = section_with("config", serde_json::Value::Object(file.config.clone()), found, read)?;
    for problem in &mut found[before..] {
        if let ProblemKind::UnknownKey(key) = &problem.kind
            && let Some(hint) = roles_apart(key, file, protocol)
        {
            problem.message = format!("unknown key `{key}`: {hint}");
        } else if let ProblemKind::UnknownKey(key) = &problem.kind
            && ["duplex", "forward", "processing", "second_connection", "user_timeout"].contains(&key.as_str())
        {
            problem.message = format!("unknown key `{key}`: did you mean `network.{key}`?");
        } else if let ProblemKind::UnknownKey(key) = &problem.kind
            && let Some(ours) = nearest(key, ScenarioFile::KEYS).filter(|_| !problem.message.ends_with('?'))
        {
            problem.message += &format!("; did you mean `{ours}`, outside of `config`?");
        }
    }
    if found.len() > before {
        return None;
    }
    allowed(config, file, found)
}

/// Returns the configuration if the protocol accepts it.
pub(crate) fn allowed(
    config: Box<dyn Configured>,
    file: &ScenarioFile,
    found: &mut Vec<Problem>,
) -> Option<Box<dyn Configured>> {
    if let Err((key, why)) = config.check_config(file.nodes) {
        found.push(Problem::at(if key == "nodes" { key.to_owned() } else { format!("config.{key}") }, why));
        return None;
    }
    check_counts(file, &*config, found);
    Some(config)
}

/// Returns the names that the protocol has for nodes. If the configuration has errors, which are reported later, these
/// are the names of the default one.
pub(crate) fn roles_in(protocol: &ProtocolType, file: &ScenarioFile, config: Option<&dyn Configured>) -> Vec<NodeRole> {
    let usual =
        || checked_config(protocol, &ScenarioFile { config: Default::default(), ..file.clone() }, &mut Vec::new());
    let usual = config.is_none().then(usual).flatten();

    let roles = |config: &dyn Configured| {
        let aliases = config.harness(file.nodes).aliases.into_iter().map(|(node, name)| NodeRole::of(&name, [node]));
        config.roles(file.nodes).into_iter().chain(aliases).collect()
    };
    config.or(usual.as_deref()).and_then(|config| catch_panic(|| roles(config)).ok()).unwrap_or_default()
}

/// Reports a panic in the protocol's code while the scenario is loaded. A panic in splitbrain itself continues.
pub(crate) fn panicked(file: &ScenarioFile, key: impl Into<String>, does: &str, panic: Panic) -> Problem {
    let protocol = &file.protocol;
    Problem::at(key, format!("the protocol `{protocol}` panics as it {does}: {}", panic.of_others()))
}
