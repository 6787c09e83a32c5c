//! Other forms of values. They are rewritten once, after the overrides, so an override edits what the user wrote.
//! A form that has no clear meaning stays for its error.

use crate::file::delays;
use crate::file::open_load::USUAL_DEADLINE;
use crate::load::aliases::rename_link_keys;
use crate::text::document::{Object, items, move_into, rename};
use crate::text::problem::Problem;
use crate::text::reader::read;
use serde_json::{Value, json};
use splitbrain_core::node::{Chance, Nanos, NodeId, Span};
use splitbrain_engine::config::{Order, WorkloadConfig};

/// The names of the distributions of a delay.
pub(crate) const DISTRIBUTIONS: [&str; 8] =
    ["constant", "uniform", "normal", "log-normal", "exponential", "pareto", "percentiles", "histogram"];

/// Gives all values outside of `faults` their usual form.
pub(crate) fn expand(keys: &mut Object, problems: &mut Vec<Problem>) {
    if let Some(count) = count_of_nodes(keys) {
        keys.insert("nodes".to_owned(), count.into());
    }
    // Every scenario expects that.
    if keys.get("expect").is_some_and(|expect| expect == "pass") {
        keys.remove("expect");
    }
    if let Some(Value::Object(workload)) = keys.get_mut("workload") {
        expand_workload(workload);
    }

    keys.get_mut("disk").and_then(|disk| disk.get_mut("sync")).into_iter().for_each(delays::expand);
    problems.extend(expand_loss(keys).err());
    if let Some(network) = keys.get_mut("network") {
        network.as_object_mut().into_iter().for_each(join_latency);
        expand_links(network);
        items(network.get_mut("overrides")).filter_map(Value::as_object_mut).for_each(expand_change_of_links);
    }
}

/// Returns the number of nodes of a document. It may list them, or count the `participants` of a coordinator.
pub fn count_of_nodes(keys: &Object) -> Option<u64> {
    let Some(nodes) = keys.get("nodes") else { return keys.get("participants")?.as_u64()?.checked_add(1) };
    let listed = || read::<Vec<NodeId>>(nodes).ok().filter(|all| all.iter().copied().eq(NodeId::all(all.len() as u32)));
    read(nodes).ok().or_else(|| Some(listed()?.len() as u64))
}

/// Unlike `network.loss`, the key `loss` leaves the links of clients alone.
pub fn expand_loss(keys: &mut Object) -> Result<(), Problem> {
    let Some(loss) = keys.remove("loss") else { return Ok(()) };
    if read::<Chance>(&loss).is_err() {
        return Err(Problem::at("loss", format!("found {loss} for `loss`, expected 0 to 1, or 0% to 100%")));
    }

    // A section of another type has its own error.
    if let Value::Object(network) = keys.entry("network").or_insert(json!({}))
        && let Value::Array(overrides) = network.entry("overrides").or_insert(json!([]))
    {
        overrides.push(json!({ "between": ["all", "all"], "network": { "loss": loss } }));
    }
    Ok(())
}

fn expand_workload(workload: &mut Object) {
    // Each zone needs a client.
    let zones = workload.get("zones").and_then(Value::as_array).map_or(0, Vec::len);
    if zones > WorkloadConfig::default().clients as usize {
        workload.entry("clients").or_insert(json!(zones));
    }

    // An open load has the same deadline whether a rate, a limit or a chart asks for it.
    if workload.get("rate").is_some_and(|rate| !rate.is_null()) {
        workload.entry("deadline").or_insert(json!(USUAL_DEADLINE));
    }

    // A whole number would count the reads.
    if workload.get("reads").is_some_and(|reads| !reads.is_u64()) {
        rename(workload, "reads", "read_ratio");
    }
    let share = workload.get("read_ratio").filter(|_| !workload.contains_key("mix"));
    if let Some(reads) = share.and_then(|share| read::<Chance>(share).ok()).map(|share| parts_per(1000, share)) {
        let weights = [("get", reads), ("put", 1000 - reads)].into_iter().filter(|(_, weight)| *weight > 0);
        workload.remove("read_ratio");
        workload.insert("mix".to_owned(), weights.map(|(name, weight)| (name, json!(weight))).collect());
    }
}

/// Makes a range of two ends, or of a latency and the `jitter` to either side, as netem does.
fn join_latency(network: &mut Object) {
    let time = |key: &str| read::<Nanos>(network.get(key)?).ok();
    let ends = [["min_latency", "max_latency"], ["latency_min", "latency_max"], ["min_delay", "max_delay"]];
    let of_ends = ends.into_iter().find_map(|[min, max]| Some(([min, max], [time(min)?, time(max)?])));
    let of_jitter = || {
        let (jitter, Span { min, max }) = (time("jitter")?, read(network.get("latency")?).ok()?);
        Some((["latency", "jitter"], [min.saturating_sub(jitter), max + jitter]))
    };

    if let Some((used, range)) = of_ends.filter(|_| !network.contains_key("latency")).or_else(of_jitter) {
        network.retain(|key, _| !used.contains(&key.as_str()));
        network.insert("latency".to_owned(), json!(range));
    }
}

/// A latency without a distribution is constant, or uniform between its ends.
fn expand_links(network: &mut Value) {
    let Value::Object(network) = network else { return };
    rename_link_keys(network);
    if let Some(reorders) = network.get("reorder").and_then(Value::as_bool).filter(|_| !network.contains_key("order")) {
        network.remove("reorder");
        network.insert("order".to_owned(), json!(if reorders { Order::Reordering } else { Order::Fifo }));
    }

    let Some(latency) = network.get_mut("latency") else { return };
    delays::expand(latency);
    let written = match latency.as_object().map(Object::len) {
        Some(2) => json!([latency["min"], latency["max"]]),
        Some(_) => return,
        None => latency.clone(),
    };
    match read::<Span>(&written) {
        Ok(span) if span.min == span.max => *latency = json!({ "constant": span.min }),
        Ok(span) => *latency = json!({ "uniform": span }),
        Err(_) => {}
    }
}

/// The properties that a `degrade` or an override of links can have next to its other keys.
pub(crate) const LINK_KEYS: [&str; 5] = ["latency", "delay", "loss", "duplication", "bandwidth"];

pub(crate) fn expand_change_of_links(keys: &mut Object) {
    LINK_KEYS.iter().for_each(|key| move_into(keys, key, "network"));
    keys.get_mut("network").into_iter().for_each(expand_links);
}

/// Returns the nearest whole number of parts.
pub(crate) fn parts_per(whole: u64, share: Chance) -> u64 {
    (share.parts() * whole + Chance::ALWAYS.parts() / 2) / Chance::ALWAYS.parts()
}
