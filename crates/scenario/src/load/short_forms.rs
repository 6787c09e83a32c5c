//! Rewrites the forms that users write from memory, if they have only one meaning. Anything else stays for its error.

use super::host::WITH_PROGRAMS;
use super::overrides::lose_between_nodes;
use super::read;
use super::sentence::is_time;
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Chance, Nanos, NodeId, Span};
use splitbrain_core::spec::names::meant;
use splitbrain_engine::config::WorkloadConfig;
use splitbrain_engine::faults::declared::{KINDS, Unsynced};

type Object = Map<String, Value>;

/// Other names of the keys of a fault.
const FAULT_KEYS: [(&str, &str); 11] = [
    ("duration", "for"),
    ("restart_after", "for"),
    ("heal_after", "for"),
    ("recover_after", "for"),
    ("restart_at", "until"),
    ("recover_at", "until"),
    ("heal_at", "until"),
    ("start", "at"),
    ("end", "until"),
    ("time", "at"),
    ("probability", "chance"),
];
const LINK_KEYS: [(&str, &str); 7] = [
    ("delay", "latency"),
    ("drop", "loss"),
    ("drop_rate", "loss"),
    ("loss_rate", "loss"),
    ("packet_loss", "loss"),
    ("message_loss", "loss"),
    ("duplicate", "duplication"),
];
/// Other names of keys in sections: the section, the other name and the usual one.
const SECTION_KEYS: [[&str; 3]; 8] = [
    ["run", "duration", "for"],
    ["workload", "ops", "operations"],
    ["workload", "requests", "operations"],
    ["workload", "transactions", "operations"],
    ["disk", "fsync", "sync"],
    ["network", "datacenters", "zones"],
    ["network", "regions", "zones"],
    ["network", "links", "overrides"],
];
/// The names for the `choice` of a power failure, each at its number.
const SURVIVORS: [&str; 7] = ["none", "data", "metadata", "all-but-one", "one", "last", "some"];
/// The shapes that have a value, and can therefore stand directly in a fault.
pub(super) const SHAPES: [&str; 5] = ["groups", "links", "isolate", "one-way-in", "one-way-out"];

/// Returns the places of the faults that have become the end of another one.
pub(super) fn expand(scenario: &mut Value) -> Vec<usize> {
    expand_loss(scenario);
    let Some(keys) = scenario.as_object_mut() else { return Vec::new() };
    for other in ["description", "name"] {
        rename(keys, other, "about");
    }
    rename(keys, "events", "faults");
    expand_nodes(keys);
    fit_view_servers(keys);
    move_into(keys, "duration", "run");
    ["latency", "zones", "regions", "datacenters"].iter().for_each(|key| move_into(keys, key, "network"));
    ["operations", "requests", "transactions", "rate"].iter().for_each(|key| move_into(keys, key, "workload"));
    move_into(keys, "bugs", "config");
    if keys.get("clients").is_some_and(Value::is_number) {
        move_into(keys, "clients", "workload");
    }

    for [section, other, usual] in SECTION_KEYS {
        if let Some(Value::Object(section)) = keys.get_mut(section) {
            rename(section, other, usual);
        }
    }
    if let Some(Value::Object(workload)) = keys.get_mut("workload")
        && let Some(zones) = workload.get("zones").and_then(Value::as_array).map(Vec::len)
        && zones > WorkloadConfig::default().clients as usize
    {
        workload.entry("clients").or_insert(json!(zones));
    }
    if !keys.contains_key("seed")
        && let Some(seed) = keys.get_mut("run").and_then(|run| run.as_object_mut()?.remove("seed"))
    {
        keys.insert("seed".to_owned(), seed);
    }
    if let Some(network) = keys.get_mut("network") {
        expand_links(network);
        items(network.get_mut("overrides")).filter_map(Value::as_object_mut).for_each(expand_change_of_links);
    }

    super::context::expand_faults(keys)
}

/// By default, files keep a random part of their unsynced changes. Only the text tells that default from a written
/// `"unsynced": "lost"`, which therefore becomes the `choice` that keeps nothing.
pub(super) fn expand_lost_changes(scenario: &mut Value) {
    let Some(keys) = scenario.as_object_mut().filter(|keys| is_one_of(keys, &WITH_PROGRAMS)) else { return };

    let faults = items(keys.get_mut("faults")).filter_map(Value::as_object_mut).flatten();
    for (_, crash) in faults.filter(|(kind, _)| meant(kind, &["crash"]).is_some()) {
        if crash.get("unsynced").and_then(|fate| read::<Unsynced>(fate).ok()) != Some(Unsynced::Lost) {
            continue;
        }

        if crash["choice"].is_null() {
            crash["choice"] = json!(0);
        } else if crash["choice"] != 0 {
            // The check of the fault rejects the two keys together, but cannot see a default.
            crash["unsynced"] = json!(Unsynced::Any);
        }
    }
}

pub(super) fn is_one_of(keys: &Object, protocols: &[&str]) -> bool {
    keys.get("protocol").and_then(Value::as_str).is_some_and(|name| crate::protocol_meant(name, protocols).is_some())
}

/// `loss` means what it means in an override.
fn expand_loss(scenario: &mut Value) {
    let Some(loss) = scenario.get("loss").filter(|loss| read::<Chance>(loss).is_ok()).cloned() else { return };
    if lose_between_nodes(scenario, loss).is_ok() {
        scenario.as_object_mut().map(|keys| keys.remove("loss"));
    }
}

/// Counts nodes that are listed with their usual names, and adds the coordinator to `participants`.
fn expand_nodes(keys: &mut Object) {
    if let Some(listed) = keys.get("nodes").and_then(|nodes| read::<Vec<NodeId>>(nodes).ok())
        && listed.iter().copied().eq(NodeId::all(listed.len() as u32))
    {
        keys["nodes"] = json!(listed.len());
    }

    if is_one_of(keys, &["two-phase-commit", "three-phase-commit"])
        && !keys.contains_key("nodes")
        && let Some(sites) = keys.get("participants").and_then(Value::as_u64)
    {
        keys.remove("participants");
        keys.insert("nodes".to_owned(), json!(sites.saturating_add(1)));
    }
}

/// By default three nodes are view servers, which leaves a cluster of three no node for the data.
fn fit_view_servers(keys: &mut Object) {
    if is_one_of(keys, &["primary-backup", "chain-replication"])
        && keys.get("nodes").and_then(Value::as_u64) == Some(3)
        && !keys.contains_key("view_servers")
        && let Value::Object(config) = keys.entry("config").or_insert(json!({}))
    {
        config.entry("view_servers").or_insert(json!(1));
    }
}

/// Gives the keys of a path their usual names, so that an override replaces the value under that name.
pub(super) fn usual_path(path: &str) -> String {
    let mut keys: Vec<&str> = path.split('.').collect();
    let rename = |key: &mut &str, names: &[(&str, &'static str)]| {
        *key = names.iter().find(|(other, _)| other == key).map_or(*key, |(_, usual)| usual);
    };
    match &mut keys[..] {
        ["description" | "name"] => return "about".to_owned(),
        ["run", "seed"] => return "seed".to_owned(),
        [fault, _, key] | [fault, key] if fault.starts_with("faults[") => rename(key, &FAULT_KEYS),
        ["faults", _, _, key] | ["faults", _, key] => rename(key, &FAULT_KEYS),
        ["network", key, ..] => rename(key, &LINK_KEYS),
        _ => {}
    }
    if let Some([.., usual]) = SECTION_KEYS.iter().find(|names| keys.starts_with(&names[..2])) {
        keys[1] = usual;
    }
    keys.join(".")
}

pub(super) fn items(list: Option<&mut Value>) -> impl Iterator<Item = &mut Value> {
    list.and_then(Value::as_array_mut).into_iter().flatten()
}

/// Renames a key, unless that would replace another value.
pub(super) fn rename(keys: &mut Object, other: &str, usual: &str) {
    if !keys.contains_key(usual)
        && let Some(value) = keys.remove(other)
    {
        keys.insert(usual.to_owned(), value);
    }
}

/// Moves a key into a section, under the same condition.
pub(super) fn move_into(keys: &mut Object, key: &str, section: &str) {
    let has_room = keys.get(section).is_none_or(|section| section.is_object() && section.get(key).is_none());
    if has_room && let Some(value) = keys.remove(key) {
        keys.entry(section).or_insert(json!({}))[key] = value;
    }
}

/// A latency without a distribution is constant, or uniform between its ends.
fn expand_links(network: &mut Value) {
    if let Value::Object(keys) = network {
        LINK_KEYS.iter().for_each(|(other, usual)| rename(keys, other, usual));
    }

    let Some(latency) = network.get_mut("latency") else { return };
    let has_only_ends = latency.as_object().is_some_and(|keys| keys.len() == 2);
    let written = if has_only_ends { json!([latency["min"], latency["max"]]) } else { latency.clone() };
    match read::<Span>(&written) {
        Ok(span) if span.min == span.max => *latency = json!({ "constant": span.min }),
        Ok(span) => *latency = json!({ "uniform": span }),
        Err(_) => {}
    }
}

pub(super) fn rename_keys_of_fault(keys: &mut Object) {
    super::move_units(keys, |_| true);
    FAULT_KEYS.iter().for_each(|(other, usual)| rename(keys, other, usual));

    // Without a fact to wait for, the time counts from the start.
    if keys.get("after").is_some_and(is_time) && ["when", "whenever"].iter().all(|key| !keys.contains_key(*key)) {
        rename(keys, "after", "at");
    } else if keys.get("after").and_then(Value::as_str).is_some_and(|text| text.starts_with(char::is_alphabetic)) {
        rename(keys, "after", "when");
    }

    for key in ["permanent", "forever"] {
        if keys.get(key) == Some(&Value::Bool(true)) && !keys.contains_key("for") {
            keys.remove(key);
            keys.insert("for".to_owned(), json!("forever"));
        }
    }
}

/// Rewrites the keys inside a fault whose only key is its kind.
pub(super) fn expand_keys_of_fault(fault: &mut Value) {
    for (kind, keys) in fault.as_object_mut().into_iter().flatten() {
        let known = KINDS.iter().find(|known| meant(kind, &[known.word]).is_some());
        let (Some(known), Value::Object(keys)) = (known, keys) else { continue };

        expand_until(keys);
        if known.keys.contains(&"target") {
            ["node", "nodes", "targets"].iter().for_each(|other| rename(keys, other, "target"));
        }
        if let Some(choice) = keys.get_mut("choice").filter(|_| ["crash", "failpoint"].contains(&known.word))
            && let Some(number) =
                SURVIVORS.iter().position(|name| choice.as_str().is_some_and(|it| it.eq_ignore_ascii_case(name)))
        {
            *choice = json!(number);
        }
        if known.keys.contains(&"unsynced") && keys.get("unsynced").is_some_and(Value::is_null) {
            keys.remove("unsynced");
        }
        if known.keys.contains(&"change") {
            expand_change_of_clock(keys);
        }
        if known.keys.contains(&"shape") {
            expand_shape(keys);
        }
        if known.keys.contains(&"network") {
            expand_change_of_links(keys);
        }
    }
}

fn expand_change_of_clock(keys: &mut Object) {
    if !keys.contains_key("change") {
        ["skew", "by", "amount"].iter().for_each(|other| rename(keys, other, "offset"));
        ["offset", "jump", "drift"].iter().for_each(|key| move_into(keys, key, "change"));
    }

    let Some(drift) = keys.get_mut("change").and_then(|change| change.get_mut("drift")) else { return };
    let Some(percent) = drift.as_str().filter(|text| text.ends_with('%')) else { return };
    let (sign, size) = percent.strip_prefix('-').map_or(("", percent), |size| ("-", size));
    if let Ok(size) = read::<Chance>(&json!(size)) {
        *drift = json!(format!("{sign}{}ppm", parts_per(1_000_000, size)));
    }
}

/// Returns the nearest whole number of parts.
pub(super) fn parts_per(whole: u64, share: Chance) -> u64 {
    (share.parts() * whole + Chance::ALWAYS.parts() / 2) / Chance::ALWAYS.parts()
}

fn expand_change_of_links(keys: &mut Object) {
    ["latency", "delay", "loss", "bandwidth"].iter().for_each(|key| move_into(keys, key, "network"));
    keys.get_mut("network").into_iter().for_each(expand_links);
}

fn expand_until(keys: &mut Object) {
    let time = |key| read::<Nanos>(keys.get(key)?).ok();
    let Some((at, until)) = time("at").zip(time("until")) else { return };
    // For a repeated fault, it could also be the end of the repetitions.
    if at < until && ["for", "every", "whenever"].iter().all(|key| !keys.contains_key(*key)) {
        keys.remove("until");
        keys.insert("for".to_owned(), json!(until - at));
    }
}

fn expand_shape(keys: &mut Object) {
    let [_, _, around_target @ ..] = SHAPES;
    if let Some(shape) = around_target.into_iter().find(|shape| keys.get("shape").is_some_and(|name| name == shape))
        && let Some(target) = keys.remove("target")
    {
        keys["shape"] = json!({ shape: target });
    }
    if let Some(shape) = SHAPES.into_iter().find(|shape| keys.contains_key(*shape) && !keys.contains_key("shape")) {
        move_into(keys, shape, "shape");
    }
    if let Some(shape) = keys.get_mut("shape")
        && shape.as_array().is_some_and(|groups| groups.iter().all(Value::is_array))
    {
        *shape = json!({ "groups": shape.take() });
    }
}
