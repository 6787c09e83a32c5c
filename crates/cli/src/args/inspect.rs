//! The arguments of `inspect` and `pack`.

use crate::args::OneRun;
use clap::Args;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::inspection::Breakpoint;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct InspectArgs {
    #[command(flatten)]
    pub run: OneRun,
    /// The nodes to look at, such as `n1,n3` [default: that of the violation, or else all]
    #[arg(long, value_name = "NODES", value_delimiter = ',')]
    pub node: Vec<NodeId>,
    /// Where the run stops: at a time (`3.2s`), after a step (`120`), at the first `strike` of a failpoint or a later
    /// one (`strike:2`), at the `violation`, or at its `end` [default: the violation, or else the end]
    #[arg(long, value_name = "MOMENT", value_parser = stop)]
    pub at: Option<Stop>,
    /// The folder for files, stacks and core files [default: output/SCENARIO/SEED/inspect]
    #[arg(long, short, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// The simulated time that the command may take
    #[arg(long, value_name = "TIME", default_value = "60s", requires = "command")]
    pub timeout: Nanos,
    /// A command that runs on the node at that moment, in its data folder. Its exit code is that of `inspect`
    #[arg(last = true)]
    pub command: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stop {
    At(Breakpoint),
    Violation,
}

fn stop(text: &str) -> Result<Stop, String> {
    let count = |digits: &str| digits.trim().parse().ok().filter(|count| *count > 0);
    let moment = match text {
        "violation" => return Ok(Stop::Violation),
        "end" => Some(Breakpoint::End),
        "strike" => Some(Breakpoint::Strike(1)),
        _ if let Some(digits) = text.strip_prefix("strike") => {
            count(digits.trim_start_matches(':')).map(Breakpoint::Strike)
        }
        // Reports group the digits of a step.
        _ => count(&text.replace(',', "")).map(Breakpoint::Step).or(text.parse().ok().map(Breakpoint::Time)),
    };
    let expected = "expected a time such as `3.2s`, a step such as `120`, `strike`, `strike:2`, `violation` or `end`";
    moment.map(Stop::At).ok_or_else(|| expected.to_owned())
}

#[derive(Debug, Args)]
pub(crate) struct PackArgs {
    #[command(flatten)]
    pub run: OneRun,
    /// The archive [default: SCENARIO-CHECK-SEED.tar.gz]
    #[arg(long, short, value_name = "FILE")]
    pub out: Option<PathBuf>,
}
