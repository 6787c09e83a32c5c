//! Reads a claim together with its evidence.

use crate::args::ScenarioArgs;
use crate::open::open;
use crate::output::Failure;
use splitbrain_core::spec::names::unknown;
use splitbrain_experiment::{Claim, Evidence, Experiment};
use splitbrain_registry::Entry;
use splitbrain_scenario::Problem;
use std::path::Path;

/// Reads a claim, and checks the files and laws that it names.
pub(crate) fn read(entries: &[Entry], path: &Path) -> Result<Claim, Failure> {
    let claim = Claim::read(path).map_err(Failure::Scenario)?;
    for (key, all) in [("examples", &claim.file.examples), ("counterexamples", &claim.file.counterexamples)] {
        for (index, evidence) in all.iter().enumerate() {
            let wrong = |why| Failure::Scenario(claim.error(vec![Problem::at(format!("{key}[{index}]"), why)]));
            match evidence {
                Evidence::Scenario(file) | Evidence::Experiment { file, .. } if !file.is_file() => {
                    return Err(wrong(format!("there is no file {} below the working directory", file.display())));
                }
                Evidence::Scenario(file) => drop(open(entries, &ScenarioArgs::unchanged(file))?),
                Evidence::Experiment { file, law, .. } => {
                    let file = Experiment::read(entries, file, None).map_err(Failure::Scenario)?.file;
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
