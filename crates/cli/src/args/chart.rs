//! The arguments of `chart`, `profile` and `claims`.

use super::{Permission, Settings, Spread};
use clap::Args;
use splitbrain_core::node::Nanos;
#[cfg(feature = "charts")]
use splitbrain_experiment::ChartKind;
use splitbrain_scenario::full_path;
use std::path::PathBuf;

#[derive(Debug, Default, Args)]
pub(crate) struct ChartArgs {
    /// Experiment files, built-in names, or - for standard input. With --vary, --measure, --timeline or
    /// --distribution: scenarios, or names of protocols
    #[arg(required_unless_present = "all", value_name = "EXPERIMENT")]
    pub experiments: Vec<PathBuf>,
    /// Draw every experiment in ./scenarios/charts, or the built-in ones if that folder does not exist
    #[arg(long, conflicts_with_all = ["experiments", "vary", "measure", "compare", "set", "save", "name"])]
    #[arg(conflicts_with_all = ["plan", "bugs", "heat", "timeline", "distribution", "at_most", "at_least", "title"])]
    pub all: bool,
    /// Vary a value of a scenario: a range with its step, `loss=0:0.3:0.05`, or a list, `nodes=3,5,7`. `loss` affects
    /// the messages between nodes, `crashed` is a number of crashed nodes, and `down` the probability that each has
    /// crashed. The first --vary is the x axis, and further ones give a series for each value
    #[arg(long, value_name = "PATH=VALUES")]
    pub vary: Vec<String>,
    /// A name from `list metrics`, `latency-p99`, or JSON as in an experiment. Each --measure has its own plot
    /// [default: availability]
    #[arg(long, value_name = "METRIC")]
    pub measure: Vec<String>,
    #[command(flatten)]
    pub load: OpenLoad,
    /// Count only requests of this kind, such as `put` [default: all]
    #[arg(long, value_name = "KIND")]
    pub operation: Option<String>,
    /// How the times or counts of many runs are combined [default: depends on the metric]
    #[arg(long, value_name = "NAME", value_parser = ["median", "mean", "max"])]
    pub statistic: Option<String>,
    /// Draw a heat map, with the first two --vary as its axes
    #[arg(long, group = "kind")]
    pub heat: bool,
    /// Draw one run over time: its successes, failures and latency, with its faults and leaders
    #[arg(long, group = "kind", conflicts_with_all = ["vary", "measure", "compare", "statistic", "seeds"])]
    pub timeline: bool,
    /// Draw how a metric is distributed, with a curve for each value of each --vary [default metric: latency]
    #[arg(long, group = "kind", conflicts_with_all = ["law", "statistic"])]
    pub distribution: bool,
    /// Draw an upper limit for the first --measure, such as `100ms`, and say where each series keeps it
    #[arg(long, value_name = "LIMIT", group = "kind", allow_negative_numbers = true)]
    pub at_most: Option<String>,
    /// The same for a lower limit, such as `99%`
    #[arg(long, value_name = "LIMIT", group = "kind", allow_negative_numbers = true)]
    pub at_least: Option<String>,
    /// Exit with 1 if any point misses the target, and with 4 if one is undecided
    #[arg(long)]
    pub check: bool,
    /// Title of the chart [default: the experiment's question, or the names of the metric and the axes]
    #[arg(long, value_name = "TEXT", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub title: Option<String>,
    /// Draw a formula of `x` and the number of nodes `n` in the first plot, such as `1/n`. Times are in milliseconds
    #[arg(long, value_name = "FORMULA", requires = "vary")]
    pub law: Vec<String>,
    /// Draw the scenarios as series of one chart
    #[arg(long)]
    pub compare: bool,
    #[command(flatten)]
    pub settings: Settings,
    /// Also write the experiment to this new file, from which `chart` draws the same again
    #[arg(long, value_name = "FILE")]
    pub save: Option<PathBuf>,
    /// Also write the scenario of every run to this folder, with an index. `run FILE --out` exports its requests
    #[arg(long, value_name = "DIR", conflicts_with = "all")]
    pub runs: Option<PathBuf>,
    /// Name of the chart's files, without a folder or an extension [default: that of the experiment or the scenarios]
    #[arg(long)]
    pub name: Option<String>,
    /// Also write index.html, a page with all charts that needs no network
    #[arg(long)]
    pub html: bool,
    /// Width of the PNG, in multiples of 960 pixels
    #[arg(long, value_name = "N", default_value_t = ChartArgs::DEFAULT_SCALE)]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=8))]
    pub scale: u8,
    /// Draw on a dark background. Without this, the PNG is light and the SVG follows the reader's preference
    #[arg(long)]
    pub dark: bool,
    /// Output directory [default: output/charts; output/gallery with --all]
    #[arg(long, short, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Seeds of each point, instead of those in the experiment: A to B-1; A..=B includes B
    #[arg(long, value_name = "A..B")]
    pub seeds: Option<splitbrain_scenario::SeedRange>,
    /// The only seed, as for a timeline [default for --timeline: the same seed as `run`]
    #[arg(long, conflicts_with = "seeds", allow_negative_numbers = true)]
    pub seed: Option<splitbrain_scenario::Seed>,
    /// Repeat with fresh seeds: skip N times as many seeds as each point has
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub block: u32,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    /// Also show the method, the statistics, and every law and control
    #[arg(long, short)]
    pub verbose: bool,
    #[command(flatten)]
    pub spread: Spread,
}

impl ChartArgs {
    pub const DEFAULT_SCALE: u8 = 2;
}

#[cfg(feature = "charts")]
impl ChartArgs {
    /// Returns the type of chart that an option asks for.
    pub fn chart(&self) -> Option<ChartKind> {
        let kinds = [
            (self.heat, ChartKind::Heat),
            (self.timeline, ChartKind::Timeline),
            (self.distribution, ChartKind::Cumulative),
        ];
        kinds.into_iter().find(|(is_given, _)| *is_given).map(|(_, kind)| kind)
    }

    /// Returns the seeds that --seed or --seeds asks for.
    pub fn chosen_seeds(&self) -> Option<splitbrain_scenario::SeedRange> {
        self.seed.map(|seed| splitbrain_scenario::SeedRange::only(seed.0)).or(self.seeds)
    }
}

/// The open load under which clients are measured.
#[derive(Clone, Copy, Debug, Default, Args)]
pub(crate) struct OpenLoad {
    /// Requests per second of the open load [default: 20]
    #[arg(long, value_name = "N", value_parser = rate, allow_negative_numbers = true)]
    pub rate: Option<f64>,
    /// Time within which a request must succeed, such as `500ms` [default: 1s]
    #[arg(long, value_name = "TIME")]
    pub deadline: Option<Nanos>,
}

impl OpenLoad {
    /// Takes `workload.deadline` out of the overrides, because all points have one deadline. Returns it, or that of
    /// --deadline.
    pub fn take_deadline(&self, overrides: &mut Vec<String>) -> Option<Nanos> {
        let mut deadline = None;
        overrides.retain(|change| {
            let change = change.split_once('=').filter(|(path, _)| full_path(path) == "workload.deadline");
            let time = change.and_then(|(_, time)| time.parse().ok());
            deadline = time.or(deadline);
            time.is_none()
        });
        self.deadline.or(deadline)
    }
}

fn rate(text: &str) -> Result<f64, String> {
    let rate = text.parse::<f64>().ok().filter(|rate| rate.is_finite() && *rate > 0.0);
    rate.ok_or_else(|| "expected a number of requests per second above 0".to_owned())
}

#[derive(Debug, Args)]
pub(crate) struct ProfileArgs {
    /// Scenario files, built-in names, or names of protocols
    #[arg(required = true, value_name = "SCENARIO")]
    pub scenarios: Vec<PathBuf>,
    #[command(flatten)]
    pub settings: Settings,
    #[command(flatten)]
    pub load: OpenLoad,
    /// Seeds of each point: A to B-1; A..=B includes B
    #[arg(long, value_name = "A..B", default_value = "0..30")]
    pub seeds: splitbrain_scenario::SeedRange,
    /// Output directory
    #[arg(long, short, value_name = "DIR", default_value = "output/profile")]
    pub out: PathBuf,
    /// Width of the PNG files, in multiples of 960 pixels
    #[arg(long, value_name = "N", default_value_t = ChartArgs::DEFAULT_SCALE)]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=8))]
    pub scale: u8,
    /// Draw on a dark background. Without this, PNG files are light, and the rest follows the reader's preference
    #[arg(long)]
    pub dark: bool,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ClaimsArgs {
    /// Name, number or file of a claim to show in full, with its picture [default: all in ./scenarios/claims, or the
    /// built-in ones if that folder does not exist]
    pub claim: Option<String>,
    /// Output directory for the picture
    #[arg(long, short, value_name = "DIR", default_value = "output/claims", requires = "claim")]
    pub out: PathBuf,
    /// Print one line of JSON per claim, and draw nothing
    #[arg(long, conflicts_with = "out")]
    pub json: bool,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    #[command(flatten)]
    pub permission: Permission,
}
