//! The arguments that choose a scenario and change it. Many commands share them.

use clap::Args;
use splitbrain_scenario::isolation::{self, Weakening};
use std::collections::BTreeMap;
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
    /// Returns the overrides that plant the bugs. That of a protocol within another has a prefix, as in reports.
    pub fn as_overrides(&self) -> Vec<String> {
        let mut by_part: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for bug in &self.bugs {
            let (part, name) = bug.split_at(bug.rfind('.').map_or(0, |dot| dot + 1));
            by_part.entry(part).or_default().push(name);
        }
        by_part.iter().map(|(part, names)| format!("config.{part}bugs={}", serde_json::json!(names))).collect()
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
        plan.chain(self.planted.as_overrides()).chain(self.set.iter().cloned()).collect()
    }
}

/// The `--set` of a command that changes no scenario.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Permission {
    /// Allow a file that weakens the isolation of its program: `config.supervise=false` or `config.isolate=false`
    #[arg(long, value_name = "PATH=VALUE", value_parser = weakening)]
    set: Vec<String>,
}

impl Permission {
    /// Allows what the `--set` of the typed command asks for, whichever command that is.
    pub fn take_from(typed: &clap::ArgMatches) {
        let overrides = typed.subcommand().and_then(|(_, options)| options.try_get_many::<String>("set").ok()?);
        isolation::allow(overrides.into_iter().flatten());
    }

    /// Returns the arguments that give the same permission to a child process.
    pub fn passed_on() -> impl Iterator<Item = String> {
        isolation::overrides().into_iter().map(|change| format!("--set={change}"))
    }
}

fn weakening(change: &str) -> Result<String, &'static str> {
    let why = "this command changes no scenario: expected `config.supervise=false` or `config.isolate=false`";
    Weakening::of_override(change).map(|_| change.to_owned()).ok_or(why)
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
