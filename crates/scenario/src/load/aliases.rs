//! Other names of keys. Files and the paths of overrides use the same tables, so an override always finds its key.

use crate::file::scenario_file::ScenarioFile;
use crate::load::compose;
use crate::text::document::{Document, Object};
use crate::text::problem::{Problem, ProblemKind};
use serde_json::{Value, json};
use splitbrain_core::node::Harness;
use splitbrain_core::text::names::{nearest, slip_of};

/// The other names that people often write at the top of a scenario.
const SHORT_KEYS: &[&str] = &["latency", "duration", "clients", "loss", "description", "name"];

/// Other paths, and the usual one. The rows apply in this order.
const PATHS: &[(&[&str], &str)] = &[
    (&["description", "name"], "about"),
    (&["events"], "faults"),
    (&["params", "parameters", "options", "settings"], "config"),
    (&["num_nodes", "node_count", "cluster_size", "cluster.size", "cluster.nodes", "cluster"], "nodes"),
    (&["bugs"], "config.bugs"),
    (&["placement"], "config.placement"),
    (&["duration", "run.duration"], "run.for"),
    (&["run.seed"], "seed"),
    (&["sync", "disk.fsync"], "disk.sync"),
    (&["mtbf"], "failures.nodes.mtbf"),
    (&["mttr"], "failures.nodes.mttr"),
    (&["afr"], "failures.disks.afr"),
    (&["latency", "network.delay"], "network.latency"),
    (&["duplication", "network.duplicate"], "network.duplication"),
    (&["bandwidth"], "network.bandwidth"),
    (&["transport"], "network.transport"),
    (&["zones", "regions", "datacenters", "network.regions", "network.datacenters"], "network.zones"),
    (&["network.links"], "network.overrides"),
    (&["network.drop", "network.drop_rate", "network.loss_rate"], "network.loss"),
    (&["network.packet_loss", "network.message_loss"], "network.loss"),
    (&["clients", "workload.count"], "workload.clients"),
    (&["operations", "requests", "transactions"], "workload.operations"),
    (&["workload.ops", "workload.requests", "workload.transactions"], "workload.operations"),
    (&["rate"], "workload.rate"),
    (&["think"], "workload.think"),
    (&["mix"], "workload.mix"),
    (&["deadline"], "workload.deadline"),
    (&["warm_up"], "workload.warm_up"),
];

/// Other names of the keys of a fault.
pub(crate) const FAULT_KEYS: &[(&[&str], &str)] = &[
    (&["duration", "restart_after", "heal_after", "recover_after"], "for"),
    (&["restart_at", "recover_at", "heal_at", "end"], "until"),
    (&["start", "time"], "at"),
    (&["probability"], "chance"),
    (&["node", "nodes", "targets"], "target"),
];

/// Names of one key of `config`. A protocol has at most one of each row, and accepts the others for it.
pub(crate) const CONFIG_KEYS: &[&[&str]] = &[
    &["virtual_nodes", "vnodes", "tokens"],
    &["copies", "replicas", "replication_factor", "replication", "n"],
    &["reads", "r", "read_quorum"],
    &["writes", "w", "write_quorum"],
    &["sloppy", "hinted_handoff", "sloppy_quorum"],
    &["heartbeat", "heartbeat_interval"],
];

/// The keys that stay at the top of a document, although a scenario has no such section. The first three stand for
/// other values, the next two belong to experiments, and the last two could mean two sections.
const LOOSE_KEYS: [&str; 7] = ["loss", "keys", "participants", "crashed", "down", "timeout", "backoff"];

/// The endings of keys, and the units that they give to a number.
const UNITS: [(&str, &str); 7] =
    [("_ms", "ms"), ("_millis", "ms"), ("_us", "us"), ("_s", "s"), ("_sec", "s"), ("_secs", "s"), ("_seconds", "s")];

/// A value that has got another path.
pub(crate) struct Moved {
    pub from: String,
    pub to: String,
}

/// Gives the keys of a scenario their usual paths. A key stays for its error if another value has that path.
pub(crate) fn rename_keys(scenario: &mut Value) -> Vec<Moved> {
    let mut moves = Vec::new();
    let Some(keys) = scenario.as_object_mut() else { return moves };

    // A section whose lines are all comments is empty.
    let is_required = |key: &str| ["protocol", "nodes"].contains(&key);
    keys.retain(|key, value| !value.is_null() || is_required(key) || !ScenarioFile::KEYS.contains(&key.as_str()));

    moves.extend(move_units(keys, |_| true));
    if keys.get("clients").is_some_and(Value::is_object) {
        moves.extend(relocate(keys, "clients", "workload"));
    }
    for section in ["network", "workload", "run", "disk"] {
        let inner = keys.get_mut(section).and_then(Value::as_object_mut).map(|keys| move_units(keys, |_| true));
        let whole =
            |moved: Moved| Moved { from: format!("{section}.{}", moved.from), to: format!("{section}.{}", moved.to) };
        moves.extend(inner.into_iter().flatten().map(whole));
    }

    for (others, usual) in PATHS {
        moves.extend(others.iter().filter_map(|other| relocate(keys, other, usual)));
    }

    // A key that resembles one of ours may be a slip. It stays until the protocol can say whether it has that key.
    let strays = Vec::from_iter(keys.keys().filter(|key| is_of_protocol(key) && !may_be_slip(key)).cloned());
    if keys.contains_key("protocol") {
        moves.extend(strays.iter().filter_map(|key| relocate(keys, key, &format!("config.{key}"))));
    }
    moves
}

/// Returns a document whose keys have their usual paths.
pub fn with_usual_keys(mut document: Value) -> Value {
    rename_keys(&mut document);
    document
}

pub(crate) fn is_of_protocol(key: &str) -> bool {
    let is_alias = || PATHS.iter().any(|(others, _)| others.contains(&key));
    !ScenarioFile::KEYS.contains(&key) && !LOOSE_KEYS.contains(&key) && !key.contains('.') && !is_alias()
}

fn may_be_slip(key: &str) -> bool {
    nearest(key, &[ScenarioFile::KEYS, SHORT_KEYS].concat()).is_some()
}

/// Suggests a short key for an unknown one at the top. The error lists only the keys that a scenario has in the end.
pub(crate) fn suggest_short_keys(problems: &mut [Problem]) {
    for problem in problems {
        if let ProblemKind::UnknownKey(key) = &problem.kind
            && *key == problem.key
            && nearest(key, ScenarioFile::KEYS).is_none()
            && let Some(short) = slip_of(key, SHORT_KEYS)
        {
            problem.message += &format!("; did you mean `{short}`?");
        }
    }
}

fn relocate(keys: &mut Object, from: &str, to: &str) -> Option<Moved> {
    let value = match from.split_once('.') {
        Some((section, key)) => keys.get(section)?.get(key)?,
        None => keys.get(from)?,
    };
    if to == "nodes" && value.is_object() {
        return None;
    }
    let value = value.clone();

    let mut steps = to.split('.');
    let last = steps.next_back()?;
    let mut section = &mut *keys;
    for step in steps {
        section = section.entry(step).or_insert(json!({})).as_object_mut()?;
    }
    if section.contains_key(last) {
        return None;
    }
    section.insert(last.to_owned(), value);

    let (first, inner) = from.split_once('.').unzip();
    let rest = first.and_then(|first| keys[first].as_object_mut()).zip(inner);
    let is_empty = rest.is_none_or(|(section, key)| section.remove(key).is_some() && section.is_empty());
    if is_empty {
        keys.remove(first.unwrap_or(from));
    }
    Some(Moved { from: from.to_owned(), to: to.to_owned() })
}

/// Splits a key such as `at_ms` into the usual key and the unit.
pub(crate) fn without_unit(key: &str) -> Option<(&str, &'static str)> {
    UNITS.iter().find_map(|(ending, unit)| Some((key.strip_suffix(ending)?, *unit)))
}

/// Turns `"at_ms": 5` into `"at": "5ms"`, for each key that `accepts` allows.
pub(crate) fn move_units(keys: &mut Object, accepts: impl Fn(&str) -> bool) -> Vec<Moved> {
    let numbers = keys.iter().filter(|(key, value)| value.is_number() && without_unit(key).is_some());
    let mut moves = Vec::new();
    for from in Vec::from_iter(numbers.map(|(key, _)| key.clone())) {
        let Some((name, unit)) = without_unit(&from) else { continue };
        if !keys.contains_key(name) && accepts(&from) {
            let time = format!("{}{unit}", keys.remove(&from).unwrap_or_default());
            keys.insert(name.to_owned(), time.into());
            moves.push(Moved { to: name.to_owned(), from });
        }
    }
    moves
}

/// Gives the properties of links their usual names.
pub(crate) fn rename_link_keys(keys: &mut Object) {
    for (others, usual) in PATHS {
        let Some(usual) = usual.strip_prefix("network.").filter(|key| !["zones", "overrides"].contains(key)) else {
            continue;
        };
        others
            .iter()
            .filter_map(|other| other.strip_prefix("network."))
            .for_each(|other| crate::text::document::rename(keys, other, usual));
    }
}

/// Returns the usual form of a path: `latency` is `network.latency`. A key that resembles none of a scenario
/// belongs to the protocol.
pub fn full_path(path: &str) -> String {
    let mut path = path.strip_prefix("clients.").map_or(path.to_owned(), |key| format!("workload.{key}"));
    for (others, usual) in PATHS {
        let is_whole = |rest: &&str| rest.is_empty() || rest.starts_with(['.', '[', '+']);
        if let Some(rest) = others.iter().find_map(|other| path.strip_prefix(other).filter(is_whole)) {
            path = format!("{usual}{rest}");
        }
    }

    let key = path.split(['.', '[', '+']).next().unwrap_or_default();
    if is_of_protocol(key) && !may_be_slip(key) { format!("config.{path}") } else { path }
}

/// Returns all options of a protocol with their values, given its `config`. That of a script lacks its defaults.
pub fn own_options(config: Value, harness: &Harness) -> Value {
    harness.design.as_ref().and_then(|design| serde_json::from_str(&design.settings).ok()).unwrap_or(config)
}

/// Says that a short name has two meanings, if the protocol has an option with that name and such a value.
pub fn second_meaning(name: &str, value: &Value, config: &Value) -> Option<String> {
    let own = config.get(name).filter(|_| !ScenarioFile::KEYS.contains(&name))?;
    let has_same_type = own.is_null() || std::mem::discriminant(own) == std::mem::discriminant(value);
    let other = match name {
        "loss" => "network.loss".to_owned(),
        "keys" => "workload.keys".to_owned(),
        _ => Some(full_path(name)).filter(|path| !path.starts_with("config.") && path != name)?,
    };
    has_same_type.then(|| format!("`{name}` has two meanings here: expected `config.{name}` or `{other}`"))
}

impl Document {
    /// Reads a scenario, and gives its keys their usual names.
    pub fn of_scenario(text: &str) -> Result<Document, Problem> {
        let mut document = Document::read(text)?;
        if let Some(advice) = compose::advice(&document.value) {
            return Err(Problem::at("", advice));
        }
        for moved in rename_keys(&mut document.value) {
            document.tree.relocate(&moved.from, &moved.to);
        }
        Ok(document)
    }
}
