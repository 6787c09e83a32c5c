//! Reads the scenario in a failure file, and lets its programs find the host as it was, through `config.host`.
//!
//! A replay tests today's programs. So the variables that say where software is are restored only if they lead to the
//! same files as the user's own.

use serde_json::{Map, Value, json};
use splitbrain_core::programs::host::{FIXED_CPU, HostRecord, LOCATIONS, is_inherited};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

type Variables = BTreeMap<String, String>;

/// The number of names in a path such as `package/part/module.py`, by which a search could find another file.
const DEPTH_MAX: usize = 4;

/// Adds the state of the recorded machines to the scenario of a failure file.
pub(crate) fn restore(record: &HostRecord, scenario: &mut Map<String, Value>) {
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
    let present: Variables = all.filter(|(name, _)| is_inherited(name)).collect();
    let changes = changes(record, &present);
    match changes.is_empty() {
        true => host.remove("variables"),
        false => host.insert("variables".to_owned(), json!(changes)),
    };
}

/// Returns the variables that must get another value, or none at all.
fn changes<'a>(record: &'a HostRecord, present: &'a Variables) -> BTreeMap<&'a str, Option<&'a String>> {
    let keeps_locations = !record.is_packed && !finds_the_same(record, present);
    // The user's own value can stand in only for a variable that programs inherit.
    let is_kept = |name: &str| keeps_locations && LOCATIONS.contains(&name) && is_inherited(name);

    let differs = |name: &&String| !is_kept(name) && record.variables.get(*name) != present.get(*name);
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

    // A link can lead to the same program, which still finds its modules next to the link.
    let folder = |path: &Path| path.parent()?.canonicalize().ok();
    let mut software = record.files.keys().map(Path::new).filter(|file| file.is_absolute());
    let keeps_software =
        software.all(|file| file.exists() && namesakes(file, &new).all(|other| folder(&other) == folder(file)));

    // The current directory can have two paths, so only the bytes tell whether one of its files is replaced.
    let bytes = |path: &Path| std::fs::read(path).ok();
    let own = record.files.keys().filter_map(|name| Some(Path::new(&record.folder).join(name.strip_prefix("./")?)));
    let keeps_own = own
        .filter(|file| recorded.iter().any(|place| file.starts_with(place)))
        .all(|file| file.exists() && namesakes(&file, &new).all(|other| bytes(&other) == bytes(&file)));

    keeps_software && keeps_own && !new.iter().any(|place| place.is_file())
}

/// Returns the files that a search for this one could find in other places.
fn namesakes<'a>(file: &'a Path, places: &'a [PathBuf]) -> impl Iterator<Item = PathBuf> {
    let names: Vec<_> = file.iter().skip(1).collect();
    let ends = (1..=DEPTH_MAX.min(names.len())).map(move |count| PathBuf::from_iter(&names[names.len() - count..]));
    ends.flat_map(move |end| places.iter().map(move |place| place.join(&end))).filter(|other| other.is_file())
}

/// The run in a failure file.
pub(crate) struct RecordedRun {
    /// The text of the scenario, with the seed of the failure.
    pub scenario: String,
    pub digest: Option<String>,
}

/// Returns `None` for any text but that of a failure file.
pub(crate) fn in_failure_file(text: &str) -> Option<RecordedRun> {
    // Hunts parse a scenario for each seed, and must not do so twice.
    if !text.contains("\"milestones\"") {
        return None;
    }

    let file: Value = crate::text::document::json_of(text).ok()?;
    let mut scenario = file.get("milestones").and(file.get("scenario"))?.as_object()?.clone();
    if !scenario.contains_key("schedule") {
        scenario.remove("seeds");
        scenario.insert("seed".to_owned(), file.get("seed")?.clone());
    }
    if let Ok(record) = serde_json::from_value(file["host"].clone()) {
        restore(&record, &mut scenario);
    }
    let digest = file["digest"].as_str().map(str::to_owned);
    Some(RecordedRun { scenario: format!("{:#}\n", Value::Object(scenario)), digest })
}
