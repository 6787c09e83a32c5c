//! Describes each scenario and experiment in one sentence.

use crate::files::in_folder;
use crate::output::{Failure, plain};
use splitbrain_experiment::ExperimentFile;
use splitbrain_scenario::{Scenario, Strict};
use std::path::{Path, PathBuf};

/// Returns the scenarios and the experiments in `./scenarios`, each with a sentence about it. `of` limits them to
/// some protocols.
pub(crate) fn described(of: Option<&[&str]>) -> Result<[Vec<(PathBuf, String)>; 2], Failure> {
    let files = in_folder(Path::new("scenarios"));
    let files = files.map_err(|error| Failure::Bad(format!("./scenarios cannot be read: {}", plain(&error))))?;
    let mut found = [Vec::new(), Vec::new()];
    for file in files.into_iter().filter(|file| !file.starts_with("scenarios/claims")) {
        if file.parent().is_some_and(|folder| folder.ends_with("charts")) {
            let about = match Strict::<ExperimentFile>::read(&file) {
                Ok(experiment) => experiment.file.question,
                Err(error) => format!("(cannot be read: {})", error.problems[0].message),
            };
            if of.is_none() {
                found[1].push((file, about));
            }
            continue;
        }
        match Scenario::read(&file, &[]) {
            Ok(scenario) if of.is_none_or(|names| names.contains(&scenario.file.protocol.as_str())) => {
                found[0].push((file, scenario.file.about));
            }
            Ok(_) => {}
            Err(error) => found[0].push((file, format!("(cannot be read: {})", error.problems[0].message))),
        }
    }
    Ok(found)
}
