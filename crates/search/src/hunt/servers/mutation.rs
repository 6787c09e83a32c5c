//! What a hunt adds to the variant of a seed. It becomes overrides, so one command repeats the run without the hunt.

use super::MILLISECOND;
use super::pairs::Aim;
use super::steps::Step;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_core::node::Nanos;
use splitbrain_engine::faults::declared::{Fault, Length};
use splitbrain_engine::faults::survivors::Survivors;
use splitbrain_scenario::{Scenario, full_path};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mutation {
    pub faults: Vec<Fault>,
    /// The time at which the faults end.
    pub length: Nanos,
    /// For a short run, what its faults were drawn from.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<Step>,
    /// For a branch, the time up to which it repeats an earlier run.
    pub prefix: Option<Nanos>,
    /// The number of faults that it has from that run. Its own failpoint follows them.
    #[serde(default)]
    pub inherited: usize,
    /// The pair that this failpoint tries, unless it confirms an alarm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub aim: Option<Aim>,
    /// Whether its last writes must wait for reads, because they may follow a failpoint at once.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reads_first: bool,
    /// The time from which all writes must, because a loss shows only until the faults end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads_from: Option<Nanos>,
}

pub fn start_of(fault: &Fault) -> Nanos {
    fault.timing.at.map_or(Nanos::ZERO, |at| at.max)
}

pub fn end_of(fault: &Fault) -> Nanos {
    match fault.timing.length {
        Some(Length::For(length)) => start_of(fault) + length.max,
        _ => start_of(fault),
    }
}

/// Returns the length of all runs, if the command line sets it.
pub fn fixed_length(Scenario { file, overrides, .. }: &Scenario) -> Option<Nanos> {
    let mut paths = overrides.iter().filter_map(|change| Some(change.split_once('=')?.0.trim()));
    paths.any(|path| ["run", "run.for"].contains(&full_path(path).as_str())).then_some(file.run.length)
}

impl Mutation {
    /// Whatever the user has set stays.
    pub fn overrides(&self, scenario @ Scenario { file, .. }: &Scenario) -> Vec<String> {
        let of_user = file.faults.iter().map(|fault| start_of(fault) + MILLISECOND);
        let length = fixed_length(scenario).unwrap_or_else(|| of_user.fold(self.length, Nanos::max));

        let mut overrides = vec![format!("run.for={length}")];
        if file.run.after_faults.is_none() {
            overrides.push("run.after_faults=0s".to_owned());
        }
        // A node that stays down could not show that it fails to recover.
        if file.run.survivors == Survivors::Drawn {
            overrides.push("run.survivors=all".to_owned());
        }
        if !["reads_first", "reads_from"].iter().any(|key| file.config.contains_key(*key)) {
            overrides.extend(self.reads_first.then(|| "config.reads_first=true".to_owned()));
            overrides.extend(self.reads_from.map(|time| format!("config.reads_from={time}")));
        }

        let in_time = self.faults.iter().filter(|fault| start_of(fault) < length);
        overrides.extend(in_time.map(|fault| format!("faults+={}", json!(fault))));
        overrides
    }
}
