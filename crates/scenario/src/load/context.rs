//! Gives sentences and flat faults the meaning that depends on the protocol or on the other faults.

use super::members::expand_joins_and_leaves;
use super::read;
use super::sentence::usual_form;
use super::short_forms::{is_one_of, items};
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Chance, Nanos, NodeId};

type Object = Map<String, Value>;

/// The kinds of faults after which a node can be down.
const STOPPING: [&str; 5] = ["crash", "kill", "stop", "action", "failpoint"];

/// Brings all faults of a scenario into their usual form. Returns the places of those that only end another one, and
/// are gone.
pub(super) fn expand_faults(keys: &mut Object) -> Vec<usize> {
    let has_processes = is_one_of(keys, &["servers", "maelstrom", "maelstrom-log"]);
    let has_other_faults = keys.contains_key("plan") || keys.contains_key("failures");

    let mut short = Vec::new();
    for (place, fault) in items(keys.get_mut("faults")).enumerate() {
        let Ok(usual) = usual_form(fault) else { continue };
        let is_nested = fault.as_object().is_some_and(|kinds| kinds.len() == 1 && kinds.values().all(Value::is_object));
        short.extend((!is_nested).then_some(place));
        *fault = usual;
    }
    let Some(Value::Array(faults)) = keys.get_mut("faults") else { return Vec::new() };

    for place in short.iter().copied().filter(|_| !has_processes) {
        // A simulated node has only one way to end.
        ["kill", "stop"].iter().for_each(|kind| make_crash(&mut faults[place], kind));
    }

    // Who restarts a node that cannot be down means that it stops first.
    let is_reboot = |place: &&usize| !has_processes && !has_other_faults && is_always_up(&faults[**place], faults);
    for place in Vec::from_iter(short.iter().filter(is_reboot).copied()) {
        make_crash(&mut faults[place], "restart");
        faults[place]["crash"]["for"] = json!("0s");
    }

    let spent = end_degrades(faults, &short, has_other_faults);
    expand_joins_and_leaves(keys, &short);
    if let Some(Value::Array(faults)) = keys.get_mut("faults") {
        spent.iter().rev().for_each(|place| _ = faults.remove(*place));
    }
    spent
}

/// Returns the start of a fault of this kind that happens once and has no end.
fn open_since(fault: &Value, kind: &str) -> Option<Nanos> {
    let keys = fault.get(kind)?;
    let is_plain = ["for", "every", "chance", "seeds", "messages"].iter().all(|key| keys[key].is_null());
    read(&keys["at"]).ok().filter(|_| is_plain)
}

/// Ends each open `degrade` with the next `heal`, or with the next amount for the same links. Of two that overlap, the
/// worse one would apply. Returns the places of the faults that do nothing else, in ascending order.
fn end_degrades(faults: &mut [Value], short: &[usize], has_other_faults: bool) -> Vec<usize> {
    let heal_of_all = |fault: &Value| open_since(fault, "heal").filter(|_| fault["heal"]["target"].is_null());
    let subject = |fault: &Value| {
        let keys = fault["degrade"]["network"].as_object().map(|network| Vec::from_iter(network.keys().cloned()));
        (keys, fault["degrade"]["shape"].clone())
    };

    let written = faults.to_vec();
    let mut ends = Vec::new();
    for place in short.iter().copied() {
        let Some(start) = open_since(&written[place], "degrade") else { continue };
        let replaces = |next: &Value| open_since(next, "degrade").filter(|_| subject(next) == subject(&written[place]));
        let later =
            short.iter().filter_map(|next| Some((heal_of_all(&written[*next]).or(replaces(&written[*next]))?, *next)));

        if let Some((end, by)) = later.filter(|(end, _)| *end > start).min() {
            faults[place]["degrade"]["for"] = json!(end - start);
            ends.push(by);
        }
    }

    let may_heal_a_cut = |end: Nanos| {
        let last_heal = written.iter().filter_map(heal_of_all).filter(|other| *other < end).max().unwrap_or_default();
        let mut cuts = written.iter().filter_map(|fault| fault.get("partition"));
        cuts.any(|cut| match (read::<Nanos>(&cut["at"]), read::<Nanos>(&cut["for"])) {
            (Ok(start), length) if cut["every"].is_null() => {
                (last_heal..=end).contains(&start) && !length.is_ok_and(|length| start + length <= end)
            }
            _ => true,
        })
    };
    let is_spent = |place: &usize| match heal_of_all(&written[*place]) {
        Some(end) => !has_other_faults && !may_heal_a_cut(end),
        None => written[*place]["degrade"]["network"].as_object().is_some_and(|network| {
            network.values().all(|amount| read::<Chance>(amount).is_ok_and(|chance| chance.is_never()))
        }),
    };
    (0..written.len()).filter(|place| ends.contains(place)).filter(is_spent).collect()
}

fn make_crash(fault: &mut Value, kind: &str) {
    if let Some(keys) = fault.get(kind).filter(|keys| keys.is_object()) {
        *fault = json!({ "crash": keys });
    }
}

/// Returns whether this is a `restart` of nodes that no fault can stop.
fn is_always_up(restart: &Value, faults: &[Value]) -> bool {
    let Some(restart) = restart.get("restart").filter(|keys| keys.is_object() && keys["for"].is_null()) else {
        return false;
    };
    let node = |keys: &Value| read::<NodeId>(&keys["target"]).ok();

    let mut stopping = faults.iter().flat_map(|fault| STOPPING.iter().filter_map(|kind| fault.get(*kind)));
    stopping.all(|other| node(other).zip(node(restart)).is_some_and(|(one, another)| one != another))
}
