//! Records what the programs of a run have taken from the host, and compares two such records.

use serde_json::Value;
use splitbrain_core::node::Digest;
use splitbrain_core::programs::host::{Access, HostRecord, Inputs};
use splitbrain_scenario::{Finished, Prepared, RunOptions};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The files that nearly all programs read, and that differ between two hosts with the same software.
const OF_MACHINE: [&str; 4] = ["/etc/ld.so.cache", "/etc/localtime", "/etc/passwd", "/etc/group"];

/// Records a run, with the inputs of its programs.
pub(crate) fn run(ready: &Prepared, seed: u64) -> Finished {
    let mut finished = ready.run(seed, RunOptions { inputs: true, ..RunOptions::recording(true) });

    // Splitbrain itself reads some files, and checks the programs that never start.
    let inputs = &mut finished.observations.inputs;
    let own = ready.harness().executables.into_iter().filter_map(|path| std::path::absolute(path).ok());
    own.for_each(|path| inputs.note(path, Access::Read));
    finished
}

/// Returns `None` unless the programs have run under the supervisor. `scenario` is that of the failure file.
pub(crate) fn record(inputs: &Inputs, scenario: &Value) -> Option<HostRecord> {
    let record = inputs.record.clone()?;
    // The file names its version anyway.
    let own = [std::env::current_exe().ok(), scenario["config"]["host"]["splitbrain"].as_str().map(PathBuf::from)];

    let read =
        inputs.paths.iter().filter(|(path, access)| **access == Access::Read && !own.contains(&Some((*path).clone())));
    let files = read.filter_map(|(path, _)| Some((name_of(path, &record.folder), hash(path)?))).collect();
    Some(HostRecord { files, scenario: hash_of_scenario(scenario), ..record })
}

/// The project's own files keep their names in another folder.
fn name_of(path: &Path, folder: &str) -> String {
    match path.strip_prefix(folder) {
        Ok(inside) if folder != "/" => format!("./{}", inside.display()),
        _ => path.display().to_string(),
    }
}

fn hash(path: &Path) -> Option<String> {
    let bytes = path.is_file().then(|| std::fs::read(path).ok())??;
    Some(format!("{:032x}", Digest::of_bytes(&bytes)))
}

pub(crate) fn hash_of_scenario(scenario: &Value) -> String {
    let keys = scenario
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(key, _)| !["about", "source", "written_by"].contains(&key.as_str()));
    format!(
        "{:032x}",
        Digest::of(&Value::Object(keys.map(|(key, value)| (key.clone(), value.clone())).collect()).to_string())
    )
}

/// Returns a clause for each recorded file that has changed or gone.
pub(crate) fn changed_files(recorded: &HostRecord) -> BTreeMap<&str, String> {
    let change = |(name, known): (&String, &String)| match hash(Path::new(name)) {
        Some(now) if now == *known => None,
        Some(_) => Some(format!("`{name}` differs from the recorded file")),
        None => Some(format!("`{name}` is missing")),
    };
    recorded.files.iter().filter_map(|file| Some((file.0.as_str(), change(file)?))).collect()
}

/// How the host of a replay differs from the recorded one, in clauses.
#[derive(Default)]
pub(crate) struct Differences {
    /// Those that could be a fix.
    pub of_programs: Vec<String>,
    /// Those that can only shift a run.
    pub of_machine: Vec<String>,
}

impl Differences {
    pub fn between(recorded: &HostRecord, now: &HostRecord) -> Self {
        let (settings, code): (Vec<_>, Vec<_>) =
            changed_files(recorded).into_iter().partition(|(name, _)| OF_MACHINE.contains(name));
        let mut of_programs = Vec::from_iter(code.into_iter().map(|(_, clause)| clause));
        of_programs.extend((recorded.scenario != now.scenario).then(|| "the scenario has been edited".to_owned()));
        of_programs.extend(variables(recorded, now));

        // A run that takes another turn reads other libraries too.
        let new = now.files.keys().filter(|name| !recorded.files.contains_key(*name));
        let (own, others): (Vec<_>, Vec<_>) = new.partition(|name| name.starts_with("./"));
        let unread = |name: &String| format!("the recorded run has not read `{name}`");
        of_programs.extend(own.into_iter().map(unread));

        let values = |record: &HostRecord| {
            let HostRecord { folder, open_files, stack, cpu, kernel, .. } = record.clone();
            [folder, open_files.to_string(), stack.to_string(), cpu, kernel]
        };
        let names = ["the folder", "the limit of open files", "the limit of the stack", "the processor", "the kernel"];
        let pairs = names.into_iter().zip(values(recorded).into_iter().zip(values(now)));
        let changed = pairs
            .filter(|(_, (old, new))| old != new)
            .map(|(name, (old, new))| format!("{name} is `{new}` instead of `{old}`"));

        let lacking = Vec::from_iter(recorded.other_variables.iter().flatten().map(|name| format!("`{name}`")));
        let lacking = (!lacking.is_empty()).then(|| format!("programs no longer inherit {}", lacking.join(", ")));
        Differences {
            of_programs,
            of_machine: changed
                .chain(lacking)
                .chain(settings.into_iter().map(|(_, clause)| clause))
                .chain(others.into_iter().map(unread))
                .collect(),
        }
    }
}

fn variables<'r>(recorded: &'r HostRecord, now: &'r HostRecord) -> impl Iterator<Item = String> {
    let names: BTreeSet<&String> = recorded.variables.keys().chain(now.variables.keys()).collect();
    let value =
        |record: &HostRecord, name| record.variables.get(name).map_or("not set".to_owned(), |text| format!("`{text}`"));

    let changed = names.into_iter().filter(|name| recorded.variables.get(*name) != now.variables.get(*name));
    changed.map(move |name| format!("`{name}` is {} instead of {}", value(now, name), value(recorded, name)))
}

/// Names the variables that do not have the user's values, because a failure file or the scenario says so.
pub(crate) fn restored(ready: &Prepared) -> Option<String> {
    let variables = ready.scenario().file.config.get("host")?.get("variables")?.as_object()?;
    let names: Vec<&str> = variables.keys().map(String::as_str).collect();
    (!names.is_empty()).then(|| format!("these variables are as recorded: {}", names.join(", ")))
}
