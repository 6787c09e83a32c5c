//! Tells whether the releases up to cb24a9e2 could read a file. These lists describe the past, so they never change.

use crate::Scenario;
use crate::syntax::{is_json, json_of};
use serde_json::Value;

/// The keys that those releases knew: at the top, and in the sections that have grown since.
const KEYS: [(&str, &str); 5] = [
    (
        "",
        "$schema about description name source protocol nodes config node_config network disk faults plan workload \
         schedule lenient run duration clients seed seeds swarm expect",
    ),
    (
        "/network",
        "latency delay loss drop duplication duplicate corruption order bandwidth queue straggle replay zones regions \
         datacenters overrides",
    ),
    (
        "/workload",
        "clients operations ops requests transactions keys mix timeout backoff deadline think roam bound arrivals \
         script",
    ),
    ("/run", "for duration seed after_faults events survivors core cut_off read_back redraw draws"),
    ("/disk", "sync fsync budget"),
];

const KINDS: &str = "crash pause slow partition hold degrade disk-stall disk-slow disk-full disk-lie disk-corrupt \
                     clock bit-rot restart resume heal request plant";

const KEYS_OF_FAULTS: &str = "type kind name at start time every when whenever after seeds chance probability for \
                              duration restart_after heal_after until target targets node nodes inside again unsynced \
                              disk config takes shape groups links isolate one-way-in one-way-out network latency \
                              delay loss bandwidth messages sync change peer one_way op bugs";

fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known.eq_ignore_ascii_case(word))
}

fn has_only(keys: &Value, known: &str) -> bool {
    keys.as_object().is_some_and(|keys| keys.keys().all(|key| is_in(known, key)))
}

fn is_old_fault(fault: &Value) -> bool {
    let tagged = ["type", "kind"].iter().find_map(|tag| Some((fault[tag].as_str()?, fault)));
    let nested =
        || fault.as_object().filter(|kinds| kinds.len() == 1)?.iter().next().map(|(kind, keys)| (&**kind, keys));
    let Some((kind, keys)) = tagged.or_else(nested) else { return false };

    let reacts = keys.get("when").or(keys.get("whenever")).is_some();
    let has_new_times = keys["every"].is_object() || keys["for"].is_object() || keys.get("after").is_some() && !reacts;
    is_in(KINDS, kind) && has_only(keys, KEYS_OF_FAULTS) && !has_new_times
}

/// Returns whether the text of a scenario can be older than 39550568.
pub(super) fn fifth_release(scenario: &Scenario) -> bool {
    let Some(file) = is_json(&scenario.text).then(|| json_of::<Value>(&scenario.text).ok()).flatten() else {
        return false;
    };
    let has_old_keys =
        KEYS.iter().all(|(section, known)| file.pointer(section).is_none_or(|keys| has_only(keys, known)));

    // A key of `config` that has been renamed or added since is missing under the name in the text.
    let mut config = file["config"].as_object().into_iter().flat_map(|keys| keys.keys());
    let has_old_config = config.all(|key| scenario.file.config.contains_key(key));

    let has_old_faults = file["faults"].as_array().into_iter().flatten().all(is_old_fault);
    has_old_keys && has_old_config && has_old_faults && file["nodes"].is_number() && !scenario.file.is_generated()
}
