//! The arguments that choose a scenario and change it. Many commands share them.

use clap::Args;
use std::path::{Path, PathBuf};

/// The scenario of a command, with overrides.
#[derive(Clone, Debug, Args)]
pub(crate) struct ScenarioArgs {
    /// Scenario file, built-in name such as `raft/leader-crash`, name of a protocol, or - for standard input
    pub scenario: PathBuf,
    #[command(flatten)]
    pub changes: Changes,
}

impl ScenarioArgs {
    /// Returns the arguments for a scenario without overrides.
    pub fn unchanged(scenario: &Path) -> Self {
        ScenarioArgs { scenario: scenario.to_owned(), changes: Changes::default() }
    }
}

/// A scenario and the seed of a single run.
#[derive(Clone, Debug, Args)]
pub(crate) struct OneRun {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// Seed, decimal or 0x hexadecimal [default: the same seed as `run`]
    #[arg(long, allow_negative_numbers = true)]
    pub seed: Option<splitbrain_scenario::Seed>,
}

/// Changes of a scenario before it runs.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Changes {
    /// Override a value of the scenario with JSON or a plain string, such as `network.loss=0.2` or `config.bugs=[]`.
    /// `plan=NAME` adds a plan to the faults of the scenario
    #[arg(long = "set", value_name = "PATH=VALUE")]
    pub set: Vec<String>,
    /// Replace the faults of the scenario with a plan, such as `swarm`
    #[arg(long, value_name = "PLAN")]
    pub only_plan: Option<String>,
    /// Change the scenario at random for each seed: features of the protocol, number of nodes, clients, network and
    /// disks. Faults stay the same, and so does everything set with --set
    #[arg(long)]
    pub swarm: bool,
}

impl Changes {
    /// Returns all changes as overrides, `path=value`.
    pub fn overrides(&self) -> Vec<String> {
        let plan = self.only_plan.iter().flat_map(|plan| ["faults=[]".to_owned(), format!("plan={plan}")]);
        plan.chain(self.set.iter().cloned()).collect()
    }
}
