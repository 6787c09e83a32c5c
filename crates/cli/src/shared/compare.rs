//! Compares two runs: the first step at which they differ, and what follows in each.

use crate::args::ScenarioArgs;
use crate::shared::catalog::Catalog;
use crate::shared::open::{Opened, open};
use crate::shared::output::{Failure, print};
use serde_json::json;
use splitbrain_core::node::Nanos;
use splitbrain_core::text::escape::joined;
use splitbrain_report::text::compare::difference;
use splitbrain_report::text::run::command;
use splitbrain_scenario::{Finished, RunOptions, Seed};
use splitbrain_search::branches::WhatIf;
use std::path::PathBuf;

/// Opens the run to compare with: another seed, the same seed with an override, or the run of another scenario. Also
/// returns its seed.
pub(crate) fn other_run<'e>(
    catalog: &Catalog<'e>,
    args: &ScenarioArgs,
    seed: u64,
    with: &str,
) -> Result<(Opened<'e>, u64), Failure> {
    let mut other = args.clone();
    let mut other_seed = seed;
    if let Ok(Seed(seed)) = with.parse() {
        other_seed = seed;
    } else if with.contains('=') {
        other.changes.settings.set.push(with.to_owned());
    } else {
        other = ScenarioArgs { scenario: PathBuf::from(with), ..other };
    }
    Ok((open(catalog, &other)?.drawn(other_seed), other_seed))
}

/// Shows the first difference between a run and another one.
pub(crate) fn diff(
    catalog: &Catalog,
    args: &ScenarioArgs,
    (opened, seed, finished): (&Opened, u64, &Finished),
    with: &str,
) -> Result<u8, Failure> {
    let (second, other_seed) = other_run(catalog, args, seed, with)?;
    show(opened, seed, finished, &second, other_seed)
}

/// Runs the second scenario and prints the first difference.
fn show(first: &Opened, seed: u64, finished: &Finished, second: &Opened, other_seed: u64) -> Result<u8, Failure> {
    let other = second.ready.run(other_seed, RunOptions::recording(true));
    let commands = [command("run", &first.scenario, seed), command("run", &second.scenario, other_seed)];
    let (Some(one), Some(two)) = (&finished.recording, &other.recording) else {
        return Err(Failure::Internal("a run was not recorded".to_owned()));
    };
    let mut lines = Vec::new();
    for ((sign, command), finished) in ["-", "+"].into_iter().zip(commands).zip([finished, &other]) {
        let reason = finished.verdict.reasons.first().map_or(String::new(), |reason| format!(": {reason}"));
        lines.push(format!("{sign} {command}"));
        lines.push(format!("{sign}   {}{reason}", finished.verdict.kind));
    }
    lines.push(String::new());
    lines.extend(difference(one, two));
    print(&joined(lines))?;
    Ok(u8::from(finished.summary.digest != other.summary.digest))
}

/// Changes a run as the user wishes, and shows the first difference.
pub(crate) fn what_if(
    catalog: &Catalog,
    args: &ScenarioArgs,
    (opened, seed): (&Opened, u64),
    changes: &[String],
    redraw: Option<Nanos>,
) -> Result<u8, Failure> {
    let finished = opened.ready.run(seed, RunOptions::recording(true));
    let mut what_if = WhatIf::new(opened.entry, &opened.scenario, seed);
    for words in changes {
        what_if.add(words, &finished).map_err(|why| Failure::Bad(format!("--what-if: `{words}`: {why}")))?;
    }

    let mut other = args.clone();
    other.changes.settings.set.extend(what_if.overrides());
    if let Some(from) = redraw {
        other.changes.settings.set.push(format!("run.redraw={}", json!([{ "from": from, "seed": 1 }])));
    }
    let second = open(catalog, &other)?.drawn(seed);
    show(opened, seed, &finished, &second, seed)?;
    Ok(0)
}
