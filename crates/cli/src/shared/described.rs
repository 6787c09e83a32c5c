//! Describes each scenario, experiment and claim in one sentence.

use crate::shared::article::Article;
use crate::shared::catalog::{CLAIMS, Catalog, SCENARIOS, stem};
use crate::shared::output::Failure;
use crate::shared::read::{self, Kind};
use splitbrain_scenario::{Scenario, ScenarioError, id_of};
use std::path::{Path, PathBuf};

/// Returns the built-in scenarios and experiments and those in `./scenarios`, each with a sentence about it. `of`
/// limits them to some protocols.
pub(crate) fn described(catalog: &Catalog, of: Option<&[&str]>) -> Result<[Vec<(PathBuf, String)>; 2], Failure> {
    let mut files = catalog.known_in(SCENARIOS)?;
    if files.is_empty() && !Path::new(SCENARIOS).exists() {
        return Err(Failure::Bad(format!("./{SCENARIOS} does not exist, and this program has no built-in files")));
    }
    files.sort();
    files.dedup();

    let mut found = [Vec::new(), Vec::new()];
    for file in files.into_iter().filter(|file| !file.starts_with(CLAIMS)) {
        if file.parent().is_some_and(|folder| folder.ends_with("charts")) {
            let about = match read::experiment_file(catalog, &file) {
                Ok(experiment) => experiment.file.question,
                Err(error) => format!("(cannot be read: {})", error.problems[0].message),
            };
            if of.is_none() {
                found[1].push((file, about));
            }
            continue;
        }
        match scenario(catalog, &file) {
            Ok(scenario) if of.is_none_or(|names| names.contains(&scenario.file.protocol.as_str())) => {
                found[0].push((file, scenario.file.about));
            }
            Ok(_) => {}
            Err(error) => found[0].push((file, format!("(cannot be read: {})", error.problems[0].message))),
        }
    }
    Ok(found)
}

/// Reads the scenario with exactly this path. The program need not know its protocol.
fn scenario(catalog: &Catalog, path: &Path) -> Result<Scenario, ScenarioError> {
    let scenario = match catalog.text(path) {
        Some(text) => Scenario::parse_with_recovery(text, &path.to_string_lossy(), &[]),
        None => Scenario::read_with_recovery(path, &[]),
    }?;
    if scenario.is_valid() { Ok(scenario) } else { Err(scenario.error(Vec::new())) }
}

/// Explains a scenario, an experiment or a claim, with the command that runs it.
pub(crate) fn article(catalog: &Catalog, path: &Path) -> Result<Article, Failure> {
    let kind = Kind::of(catalog, path);
    let (what, about) = match kind {
        Kind::Scenario => ("a scenario", scenario(catalog, path)?.file.about),
        Kind::Experiment => ("an experiment", read::experiment(catalog, path, None)?.file.question),
        Kind::Claim => ("a claim", read::claim(catalog, path)?.file.gloss),
    };
    Ok(Article { name: id_of(path), what: what.to_owned(), lines: vec![about, kind.command(path)] })
}

/// Returns the name of each claim, and what it says.
pub(crate) fn claims(catalog: &Catalog) -> Result<Vec<(String, String)>, Failure> {
    let mut files = catalog.known_in(CLAIMS)?;
    files.sort();
    files.dedup();
    files.iter().map(|file| Ok((stem(file).to_owned(), read::claim(catalog, file)?.file.gloss))).collect()
}
