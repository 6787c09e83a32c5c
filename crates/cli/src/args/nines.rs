//! The arguments of `nines`.

use super::chart::{ChartArgs, OpenLoad};
use clap::{Args, ValueEnum};
use splitbrain_core::node::{Chance, Nanos};
use splitbrain_scenario::failures::parse_mtbf;
use splitbrain_scenario::{Seed, value_of_text};
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct NinesArgs {
    /// Scenario files, built-in names, or names of protocols. Several are compared
    #[arg(required = true, value_name = "SCENARIO")]
    pub scenarios: Vec<PathBuf>,
    /// Mean time for which each node runs between failures, such as `30d`: `failures.nodes.mtbf`
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    #[arg(value_parser = |text: &str| parse_mtbf(text).map(|_| text.to_owned()))]
    pub mtbf: Option<String>,
    /// Mean time to repair a node, such as `4h`; also for disks that have no time of their own
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    #[arg(value_parser = |text: &str| text.parse::<Nanos>().map(|_| text.to_owned()))]
    pub mttr: Option<String>,
    /// Annual failure rate of each disk, such as `2%`: `failures.disks.afr`
    #[arg(long, value_name = "SHARE", allow_hyphen_values = true)]
    #[arg(value_parser = |text: &str| share(text).map(|_| text.to_owned()))]
    pub afr: Option<String>,
    /// Override a value of the scenario, such as `nodes=5` or `failures.zones.mttr=1h`
    #[arg(long, value_name = "PATH=VALUE")]
    pub set: Vec<String>,
    /// Compare several values, such as `nodes=3,5,7` or `mttr=1h,4h`
    #[arg(long, value_name = "PATH=VALUES")]
    pub vary: Vec<String>,
    #[command(flatten)]
    pub load: OpenLoad,
    /// Stop when the 95 % interval of the downtime is within this share of it [default: 10%]
    #[arg(long, value_name = "SHARE", value_parser = share)]
    pub precision: Option<f64>,
    /// Give up on that precision after this many simulated steps for one layout [default: 100000000]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..1 << 60))]
    pub max_steps: Option<u64>,
    /// How to simulate the failures [default: `direct` if they leave no quiet time, else `incidents`]
    #[arg(long, value_name = "NAME")]
    pub method: Option<MethodName>,
    /// Seed of the whole estimate; each gives an independent one [default: that of the scenario, or 0]
    #[arg(long, visible_alias = "block", allow_negative_numbers = true)]
    pub seed: Option<Seed>,
    /// Output directory for the chart and the scenarios of typical incidents
    #[arg(long, short, value_name = "DIR", default_value = "output/nines")]
    pub out: PathBuf,
    /// Title of the chart
    #[arg(long, value_name = "TEXT", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub title: Option<String>,
    /// Width of the PNG, in multiples of 960 pixels
    #[arg(long, value_name = "N", default_value_t = ChartArgs::DEFAULT_SCALE)]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=8))]
    pub scale: u8,
    /// Draw on a dark background
    #[arg(long)]
    pub dark: bool,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    /// Also show the intervals, the method and the assumptions
    #[arg(long, short)]
    pub verbose: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum MethodName {
    Incidents,
    Direct,
}

/// A bare 0.5 could mean 0.5 % or 50 %.
fn share(text: &str) -> Result<f64, String> {
    let chance = serde_json::from_value::<Chance>(value_of_text("", text)).ok();
    let share = chance.and_then(|chance| serde_json::json!(chance).as_f64());
    let is_clear = |share: &f64| *share > 0.0 && (*share <= 0.2 || text.ends_with('%'));
    share.filter(is_clear).ok_or_else(|| "expected a percentage above 0 and up to 100, such as `2%`".to_owned())
}
