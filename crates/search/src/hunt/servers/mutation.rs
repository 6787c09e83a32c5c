//! What a hunt adds to the variant of a seed. It becomes overrides, so one command repeats the run without the hunt.

use super::MILLISECOND;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_core::node::{Nanos, Span};
use splitbrain_engine::faults::declared::{Fault, Length};
use splitbrain_engine::faults::survivors::Survivors;
use splitbrain_scenario::{Scenario, ScenarioFile, full_path};

/// Crowded clients think this many times less.
const CROWDING: u64 = 4;
/// Their favourite operation has this many times its weight.
const FAVOUR: u32 = 20;

/// Makes requests overlap more often, and one kind of them pile up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Crowding {
    /// The longest sync.
    pub sync: Nanos,
    /// Chooses an operation of the mix, or none.
    pub favourite: u64,
}

impl Crowding {
    fn overrides(&self, ScenarioFile { workload, disk, .. }: &ScenarioFile) -> [String; 3] {
        let think = Span::new(Nanos(workload.think.min.0 / CROWDING), Nanos(workload.think.max.0 / CROWDING));
        let sync = Span::new(Nanos::ZERO, self.sync.max(disk.sync.span().max));

        let mut mix = workload.mix.clone();
        let favourite = (self.favourite % (mix.len() as u64 + 1)) as usize;
        mix.values_mut().nth(favourite).into_iter().for_each(|weight| *weight = weight.saturating_mul(FAVOUR));
        [
            format!("workload.think={}", json!(think)),
            format!("disk.sync={}", json!(sync)),
            format!("workload.mix={}", json!(mix)),
        ]
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mutation {
    pub faults: Vec<Fault>,
    /// The time at which the faults end. `None` keeps the phases that a plan or the scenario has.
    pub length: Option<Nanos>,
    /// The time from which writes wait for reads, which could otherwise not show a loss.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads_from: Option<Nanos>,
    /// The files whose loss is known, or does not matter.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub safe_files: Vec<String>,
    /// Only an aimed hunt has this, and it stores no results.
    #[serde(skip)]
    pub crowding: Option<Crowding>,
    /// Whether the last writes wait for reads. Only a stored run has this.
    #[serde(default, skip_serializing)]
    pub reads_first: bool,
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
        let length = fixed_length(scenario).or(self.length.map(|length| of_user.fold(length, Nanos::max)));

        let mut overrides = Vec::from_iter(length.map(|length| format!("run.for={length}")));
        if self.length.is_some() && file.run.after_faults.is_none() {
            overrides.push("run.after_faults=0s".to_owned());
        }
        // A node that stays down could not show that it fails to recover.
        if self.length.is_some() && file.run.survivors == Survivors::Drawn {
            overrides.push("run.survivors=all".to_owned());
        }
        if !["reads_first", "reads_from"].iter().any(|key| file.config.contains_key(*key)) {
            overrides.extend(self.reads_first.then(|| "config.reads_first=true".to_owned()));
            overrides.extend(self.reads_from.map(|time| format!("config.reads_from={time}")));
        }
        overrides.extend(self.crowding.iter().flat_map(|crowding| crowding.overrides(file)));
        overrides.extend(self.safe_files.iter().map(|file| format!("config.safe_files+={}", json!(file))));

        let in_time = self.faults.iter().filter(|fault| length.is_none_or(|length| start_of(fault) < length));
        overrides.extend(in_time.map(|fault| format!("faults+={}", json!(fault))));
        overrides
    }
}
