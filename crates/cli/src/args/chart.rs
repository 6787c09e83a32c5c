//! The arguments of `chart` and `claims`.

use clap::Args;
use std::path::PathBuf;

#[derive(Debug, Default, Args)]
pub(crate) struct ChartArgs {
    /// Experiment files, built-in names, or - for standard input. With --vary: scenarios, or the name of a protocol
    #[arg(required_unless_present = "all", value_name = "EXPERIMENT")]
    pub experiments: Vec<PathBuf>,
    /// Draw every experiment in ./scenarios/charts, or the built-in ones if that folder does not exist
    #[arg(long, conflicts_with = "experiments")]
    pub all: bool,
    /// Vary a value of a scenario: a range with its step, `network.loss=0:0.3:0.05`, or a list, `nodes=3,5,7`
    #[arg(long, value_name = "PATH=VALUES", requires = "measure", conflicts_with = "all")]
    pub vary: Option<String>,
    /// Metric for --vary, such as `latency-p99`, `throughput`, `availability`, `unavailable` or `violations`, or JSON
    /// as in an experiment
    #[arg(long, value_name = "METRIC", requires = "vary")]
    pub measure: Option<String>,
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
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Seeds of each point, instead of those in the experiment: A to B-1; A..=B includes B
    #[arg(long, value_name = "A..B")]
    pub seeds: Option<splitbrain_scenario::SeedRange>,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
}

impl ChartArgs {
    pub const DEFAULT_SCALE: u8 = 2;
}

#[derive(Debug, Args)]
pub(crate) struct ClaimsArgs {
    /// Name, number or file of a claim to show in full, with its picture [default: all in ./scenarios/claims, or the
    /// built-in ones if that folder does not exist]
    pub claim: Option<String>,
    /// Output directory for the picture
    #[arg(long, value_name = "DIR", default_value = "output/claims", requires = "claim")]
    pub out: PathBuf,
    /// Print one line of JSON per claim, and draw nothing
    #[arg(long, conflicts_with = "out")]
    pub json: bool,
}
