//! The arguments that choose a scenario and change it. Many commands share them.

use clap::Args;
use std::path::{Path, PathBuf};

/// The scenario of a command, with overrides.
#[derive(Clone, Debug, Args)]
pub(crate) struct ScenarioArgs {
    /// Scenario file, script, link, built-in name such as `raft/leader-crash`, protocol, or - for standard input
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

/// The planted bugs of a command.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Planted {
    /// Plant this bug instead of those in `config`: see `list bugs`. May be repeated
    #[arg(long = "bug", value_name = "BUG", value_delimiter = ',')]
    pub bugs: Vec<String>,
}

impl Planted {
    /// Returns the override that plants the bugs, if there are any.
    pub fn as_override(&self) -> Option<String> {
        (!self.bugs.is_empty()).then(|| format!("config.bugs={}", serde_json::json!(self.bugs)))
    }
}

/// Values that replace those in a scenario.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Settings {
    /// Override a value of the scenario with JSON or a plain string, such as `network.loss=0.2` or `config.bugs=[]`
    #[arg(long, value_name = "PATH=VALUE")]
    pub set: Vec<String>,
    /// Add a plan to the faults of the scenario: see `list plans`
    #[arg(long, value_name = "PLAN")]
    pub plan: Option<String>,
    #[command(flatten)]
    pub planted: Planted,
}

impl Settings {
    /// Returns all values as overrides, `path=value`.
    pub fn overrides(&self) -> Vec<String> {
        let plan = self.plan.iter().map(|plan| format!("plan={plan}"));
        plan.chain(self.planted.as_override()).chain(self.set.iter().cloned()).collect()
    }
}

/// Changes of a scenario before it runs.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Changes {
    #[command(flatten)]
    pub settings: Settings,
    /// Replace the faults of the scenario with a plan, such as `swarm`
    #[arg(long, value_name = "PLAN", conflicts_with = "plan")]
    pub only_plan: Option<String>,
    /// Change the scenario at random for each seed: features of the protocol, number of nodes, clients, network and
    /// disks. Faults stay the same, and so does everything set with --set
    #[arg(long)]
    pub swarm: bool,
}

impl Changes {
    /// Returns the changes that `--set` makes with these overrides.
    pub fn of(set: Vec<String>) -> Self {
        Changes { settings: Settings { set, ..Settings::default() }, ..Changes::default() }
    }

    /// Returns all changes as overrides, `path=value`.
    pub fn overrides(&self) -> Vec<String> {
        let plan = self.only_plan.iter().flat_map(|plan| ["faults=[]".to_owned(), format!("plan={plan}")]);
        plan.chain(self.settings.overrides()).collect()
    }
}
