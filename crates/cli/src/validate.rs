//! `validate`: checks scenarios and experiments, or prints scenarios with every default filled in.

use crate::args::{ScenarioArgs, ValidateArgs};
use crate::claim_file;
use crate::export::resolved;
use crate::files::json_files;
use crate::open::{Opened, open};
use crate::output::{Failure, print, print_data, print_error};
use splitbrain_core::spec::escape::joined;
use splitbrain_experiment::Experiment;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Seed, bytes_of};
use std::path::Path;

pub(crate) fn run(entries: &[Entry], args: &ValidateArgs) -> Result<u8, Failure> {
    let mut code = 0;
    let unchanged = args.changes.overrides().is_empty() && !args.changes.swarm;
    for path in &json_files(entries, &args.scenarios)? {
        let scenario = ScenarioArgs { scenario: path.clone(), changes: args.changes.clone() };
        let valid = |what: String| print(&joined([format!("{}: valid: {what}", path.display())]));
        let has = |key| unchanged && !args.resolved && has_key(path, key);
        let checked = if has("question") {
            let read = Experiment::read(entries, path, None).map_err(Failure::Scenario);
            read.and_then(|experiment| valid(format!("an experiment of {} points", experiment.points.len())))
        } else if has("sentence") {
            claim_file::read(entries, path).and_then(|_| valid("a claim".to_owned()))
        } else if args.resolved {
            let Seed(seed) = args.seed.unwrap_or(Seed(0));
            open(entries, &scenario).and_then(|opened| print_data(&resolved(opened.drawn(seed).ready.as_ref())))
        } else {
            open(entries, &scenario).and_then(|Opened { entry, scenario, .. }| {
                valid(format!("{}, {} nodes", entry.name, scenario.file.nodes))
            })
        };
        match checked {
            Ok(()) => {}
            // Continue with the other files after an error.
            Err(Failure::Scenario(error)) => {
                print_error(&error);
                code = 2;
            }
            Err(failure) => return Err(failure),
        }
    }
    Ok(code)
}

/// Returns whether a file has a key that only experiments or claims have. A file that cannot be read is treated as a
/// scenario, which reports the error.
fn has_key(path: &Path, key: &str) -> bool {
    let read = bytes_of(path).ok();
    let value: Option<serde_json::Value> = read.and_then(|bytes| serde_json::from_slice(&bytes).ok());
    value.is_some_and(|value| value.get(key).is_some())
}
