//! Gives `join` and `leave` their meaning: requests to a ring, or wishes of a cluster's administrator.

use super::read;
use super::short_forms::is_one_of;
use serde_json::{Map, Value, json};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{Nanos, NodeId};
use std::collections::BTreeSet;

type Object = Map<String, Value>;

/// How often a leader looks at the wish of the administrator.
const EVERY: &str = "100ms";

/// A node joins or leaves.
struct Change {
    /// `None` unless it has one fixed time.
    at: Option<Nanos>,
    /// Its index in `faults`.
    place: usize,
    node: NodeId,
    is_join: bool,
}

impl Change {
    fn of(place: usize, fault: &Value) -> Option<Change> {
        let request = fault.get("request")?;
        let (op, node) = request["op"].as_str()?.split_once(' ').filter(|(op, _)| ["join", "leave"].contains(op))?;
        let is_certain = ["every", "whenever", "chance", "seeds"].iter().all(|key| request[key].is_null());
        let at = read(&request["at"]).ok().filter(|_| is_certain);
        Some(Change { at, place, node: node.parse().ok()?, is_join: op == "join" })
    }
}

/// Prepares a scenario for the joins and leaves among the faults at these places.
pub(super) fn expand_joins_and_leaves(keys: &mut Object, places: &[usize]) {
    let mut changes = Vec::from_iter(places.iter().filter_map(|place| Change::of(*place, &keys["faults"][place])));
    changes.compact_sort_by_key(|change| (change.at.is_none(), change.at, change.place));

    if changes.is_empty() {
        return;
    }

    if is_one_of(keys, &["hash-ring"]) {
        prepare_ring(keys, &changes);
    } else if is_one_of(keys, &["raft", "multi-paxos"]) {
        prepare_administrator(keys, &changes, "voters", "membership");
    } else if is_one_of(keys, &["hash-table"]) {
        prepare_administrator(keys, &changes, "members", "administrator");
    }
}

/// Makes these the only changes of the ring, and lets each of them change something.
fn prepare_ring(keys: &mut Object, changes: &[Change]) {
    // The default clients also add and remove nodes.
    if let Value::Object(workload) = keys.entry("workload").or_insert(json!({}))
        && !workload.contains_key("script")
    {
        workload.entry("mix").or_insert(json!({ "lookup": 9, "survey": 1 }));
    }

    if !newcomers(changes).is_empty() {
        first_members(keys, changes, "members");
    }
}

/// Replaces each change by the fault `members`, with all nodes that are wanted after it. `first` and `administrator`
/// are the keys of `config` for the members at the start and for their changes.
fn prepare_administrator(keys: &mut Object, changes: &[Change], first: &str, administrator: &str) {
    // Each wish depends on the changes before it, so their order must be known.
    if changes.len() > 1 && changes.iter().any(|change| change.at.is_none()) {
        return;
    }
    let Some(mut wanted) = first_members(keys, changes, first) else { return };

    if let Some(config) = keys["config"].as_object_mut()
        && let Value::Object(administrator) = config.entry(administrator).or_insert(json!({}))
    {
        administrator.entry("every").or_insert(json!(EVERY));
        administrator.entry("sets").or_insert(json!([wanted]));
    }

    for Change { place, node, is_join, .. } in changes {
        _ = if *is_join { wanted.insert(*node) } else { wanted.remove(node) };

        let fault = &mut keys["faults"][place];
        let mut members = fault["request"].take();
        members.as_object_mut().map(|keys| keys.remove("op"));
        members["target"] = json!(wanted);
        *fault = json!({ "members": members });
    }
}

/// Returns the nodes whose first change is a join.
fn newcomers(changes: &[Change]) -> BTreeSet<NodeId> {
    let mut seen = BTreeSet::new();
    changes.iter().filter(|change| seen.insert(change.node) && change.is_join).map(|change| change.node).collect()
}

/// Lets the newcomers begin outside, unless this key of `config` says otherwise. They need not be counted in `nodes`.
/// Returns the members at the start, or `None` if the file has another error.
fn first_members(keys: &mut Object, changes: &[Change], key: &str) -> Option<BTreeSet<NodeId>> {
    let count = u32::from(read::<u16>(keys.get("nodes")?).ok()?);
    let outside = newcomers(changes);
    keys["nodes"] = json!(outside.last().map_or(0, |last| last.index() + 1).max(count as usize));

    let config = keys.entry("config").or_insert(json!({})).as_object_mut()?;
    let members = NodeId::all(count).filter(|node| !outside.contains(node));
    read(config.entry(key).or_insert(json!(Vec::from_iter(members)))).ok()
}
