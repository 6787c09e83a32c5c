//! Reads a claim together with its evidence.

use crate::args::ScenarioArgs;
use crate::shared::advice::advice;
use crate::shared::catalog::Catalog;
use crate::shared::open::open;
use crate::shared::output::Failure;
use crate::shared::read;
use splitbrain_core::text::names::unknown;
use splitbrain_experiment::{Claim, Evidence};
use splitbrain_scenario::Problem;
use std::path::Path;

/// Reads a claim, and checks the files and laws that it names.
pub(crate) fn read(catalog: &Catalog, path: &Path) -> Result<Claim, Failure> {
    let claim = read::claim(catalog, path).map_err(Failure::Scenario)?;
    for (key, all) in [("examples", &claim.file.examples), ("counterexamples", &claim.file.counterexamples)] {
        for (index, evidence) in all.iter().enumerate() {
            let wrong = |why| Failure::Scenario(claim.error(vec![Problem::at(format!("{key}[{index}]"), why)]));
            match evidence {
                Evidence::Scenario(file) | Evidence::Experiment { file, .. } if !is_file(catalog, file) => {
                    let advice = advice(catalog, file);
                    return Err(wrong(format!(
                        "there is no file {} below the working directory{advice}",
                        file.display()
                    )));
                }
                Evidence::Scenario(file) => drop(open(catalog, &ScenarioArgs::unchanged(file))?),
                Evidence::Experiment { file, law, .. } => {
                    let file = read::experiment(catalog, file, None).map_err(Failure::Scenario)?.file;
                    let laws = file.laws.iter().chain(file.below.iter().flat_map(|plot| &plot.laws));
                    let names: Vec<&str> = laws.map(|line| line.name.as_str()).collect();
                    if !names.contains(&law.as_str()) {
                        return Err(wrong(unknown("law", law, &names)));
                    }
                }
            }
        }
    }
    Ok(claim.file)
}

/// Returns whether a name means a regular or built-in file. Evidence from a stream could not be repeated.
fn is_file(catalog: &Catalog, name: &Path) -> bool {
    catalog.file(name).is_some_and(|path| path.is_file() || catalog.text(&path).is_some())
}
