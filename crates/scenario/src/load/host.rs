//! Lets the programs of a stored run find the host as it was, through `config.host`.
//!
//! A replay tests today's programs. So the variables that say where software is are restored only if they lead to the
//! same files as the user's own.

use crate::ScenarioFile;
use serde_json::{Map, Value, json};
use splitbrain_core::node::host::{FIXED_CPU, HostRecord, LOCATIONS, shapes_runs};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

type Variables = BTreeMap<String, String>;

/// The number of names in a path such as `package/part/module.py`, by which a search could find another file.
const DEPTH_MAX: usize = 4;

/// Adds the state of the recorded machines to the scenario of a failure file.
pub(super) fn restore(record: &HostRecord, scenario: &mut Map<String, Value>) {
    let Value::Object(config) = scenario.entry("config").or_insert(json!({})) else { return };
    let Value::Object(host) = config.entry("host").or_insert(json!({})) else { return };

    let HostRecord { user, group, open_files, stack, .. } = record;
    let numbers =
        [("user", json!(user)), ("group", json!(group)), ("open_files", json!(open_files)), ("stack", json!(stack))];
    host.extend(numbers.map(|(key, number)| (key.to_owned(), number)));
    if record.cpu != FIXED_CPU {
        host.entry("cpu").or_insert(json!("real"));
    }

    let text = |text: std::ffi::OsString| text.to_string_lossy().into_owned();
    let all = std::env::vars_os().map(|(name, value)| (text(name), text(value)));
    let present: Variables = all.filter(|(name, _)| record.inheritance().includes(name)).collect();
    let changes = changes(record, &present);
    match changes.is_empty() {
        true => host.remove("variables"),
        false => host.insert("variables".to_owned(), json!(changes)),
    };
}

/// Returns the variables that must get another value, or none at all.
fn changes<'a>(record: &'a HostRecord, present: &'a Variables) -> BTreeMap<&'a str, Option<&'a String>> {
    let keeps_locations = !record.is_packed && !finds_the_same(record, present);
    let was_there = |name: &String| record.other_variables.iter().flatten().any(|other| other == name);

    let differs = |name: &&String| match shapes_runs(name) {
        true if keeps_locations && LOCATIONS.contains(&name.as_str()) => false,
        true => record.variables.get(*name) != present.get(*name),
        false => !was_there(name),
    };
    let names = record.variables.keys().chain(present.keys()).filter(differs);
    names.map(|name| (name.as_str(), record.variables.get(name))).collect()
}

/// Returns whether the recorded software is still there, and the user's variables name none that would replace it.
fn finds_the_same(record: &HostRecord, present: &Variables) -> bool {
    let places = |variables: &Variables| -> Vec<PathBuf> {
        // A home has copies of all kinds of files.
        let searched = LOCATIONS.iter().filter(|name| **name != "HOME").filter_map(|name| variables.get(*name));
        searched.flat_map(std::env::split_paths).filter(|place| place.is_absolute()).collect()
    };
    let (recorded, mut new) = (places(&record.variables), places(present));
    new.retain(|place| !recorded.contains(place));

    let is_replaced = |file: &Path| {
        let names: Vec<_> = file.iter().skip(1).collect();
        let ends = (1..=DEPTH_MAX.min(names.len())).map(|count| PathBuf::from_iter(&names[names.len() - count..]));
        let mut others = ends.flat_map(|end| new.iter().map(move |place| place.join(&end)));
        // A link can lead to the same program, which still finds its modules next to the link.
        let folder = |path: &Path| path.parent()?.canonicalize().ok();
        others.any(|other| other.is_file() && folder(&other) != folder(file))
    };
    let mut software = record.files.keys().map(Path::new).filter(|file| file.is_absolute());
    software.all(|file| file.exists() && !is_replaced(file)) && !new.iter().any(|place| place.is_file())
}

/// Programs saw the host's processor in earlier releases, and their runs depend on it.
pub(super) fn keep_real_cpu(file: &mut ScenarioFile) {
    if ["servers", "maelstrom", "maelstrom-log"].contains(&file.protocol.as_str()) && file.is_of_release() {
        file.config.entry("host").or_insert(json!({ "cpu": "real" }));
    }
}
