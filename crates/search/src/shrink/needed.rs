//! Shows that a simplified scenario needs each of its parts.

use crate::shrink::settings::{Failure, Load, same_failures};
use splitbrain_engine::config::NetworkConfig;
use splitbrain_scenario::ScenarioFile;

/// The number of steps that the runs for all parts may take.
const BUDGET: u64 = 2_000_000;

/// A part of a scenario, and what happens without it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The part, such as `crash leader` or `config.batch`.
    pub name: String,
    /// The number of seeds that were tried without it.
    pub tried: u64,
    /// The number of those that failed for the same reason.
    pub failed: u64,
}

/// Removes each part on its own and runs the rest from several seeds. A part without which no valid scenario remains is
/// left out, and so is one whose runs are too long.
pub fn parts(load: &Load, failure: &Failure) -> Vec<Part> {
    let mut budget = BUDGET;
    let part = |(name, file): (String, ScenarioFile)| {
        let (tried, failed) = same_failures(load, &file, failure, &mut budget)?;
        Some(Part { name, tried, failed })
    };
    without_each(&failure.file, !failure.kind().varies_config).into_iter().filter_map(part).collect()
}

/// Returns the scenario without each of its parts in turn.
fn without_each(file: &ScenarioFile, keeps_config: bool) -> Vec<(String, ScenarioFile)> {
    let mut all = Vec::new();
    let mut without = |name: String, remove: &dyn Fn(&mut ScenarioFile)| {
        let mut rest = file.clone();
        remove(&mut rest);
        if rest != *file {
            all.push((name, rest));
        }
    };
    for (place, fault) in file.faults.iter().enumerate() {
        without(fault.sentence_without_times().unwrap_or_else(|| fault.headline()), &|rest| {
            _ = rest.faults.remove(place)
        });
    }
    without(format!("node n{}", file.nodes), &|rest| rest.nodes = (file.nodes - 1).max(1));
    if file.workload.operations > 0 {
        without("all operations of clients".to_owned(), &|rest| rest.workload.operations = 0);
    }
    without("the settings of the network".to_owned(), &|rest| rest.network = NetworkConfig::default());
    without("the settings of the disks".to_owned(), &|rest| rest.disk = Default::default());
    for key in file.config.keys().filter(|_| !keeps_config) {
        without(format!("config.{key}"), &|rest| _ = rest.config.remove(key));
    }
    for node in file.node_config.keys() {
        without(format!("node_config.{node}"), &|rest| _ = rest.node_config.remove(node));
    }
    all
}
