//! Looks for the same failure in a cluster that keeps its members.
//!
//! A change of members shapes all later steps, so shrinking cannot take it out of a run. But it is seldom a part of the
//! mistake, and under another plan of faults the failure may need none.

use super::{Candidate, Found};
use crate::shrink::{Reason, SHORT};
use rayon::prelude::*;
use serde_json::Value;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_engine::run::interrupt;
use splitbrain_scenario::{Runnable, ScenarioFile};

/// The number of steps after which no further round begins.
const BUDGET: u64 = 3_000_000;

/// Returns whether a setting is an administrator, who asks for other sets of members.
fn is_administrator(value: &Value) -> bool {
    value.get("sets").is_some()
}

/// Returns a scenario and a seed that fail the same check as `found`, if its `shrunk` form is a schedule with many
/// `steps` in which the members change.
pub fn with_fixed_members(
    candidates: &[Candidate],
    found: &Found,
    shrunk: &ScenarioFile,
    steps: u64,
) -> Option<(Box<dyn Runnable>, u64)> {
    if shrunk.schedule.is_none() || steps <= SHORT || !shrunk.config.values().any(is_administrator) {
        return None;
    }

    // The numbers that the schedule needs make the failure more likely.
    let setting = |(key, value): (&String, &Value)| match value {
        Value::Number(number) => Some(format!("config.{key}={number}")),
        _ => is_administrator(value).then(|| format!("config.{key}=null")),
    };
    let overrides: Vec<String> = shrunk.config.iter().filter_map(setting).collect();

    let mut spent = 0;
    for first in (0..).step_by(candidates.len()) {
        let run = |(plan, candidate): (usize, &Candidate)| {
            let seed = first + plan as u64;
            let drawn = candidate.swarm.draw_with(seed, &overrides)?;
            Some(Run { summary: drawn.run(seed, false).summary, drawn, seed })
        };
        let runs: Vec<Run> = candidates.par_iter().enumerate().filter_map(run).collect();

        spent += runs.iter().map(|run| run.summary.last_step().max(1)).sum::<u64>();
        let may_go_on = runs.iter().any(Run::gives_bugs_a_chance) && spent < BUDGET && !interrupt::is_set();
        let same = runs.into_iter().filter(|run| run.failed_check().as_ref() == Some(&found.reason.check));
        match same.min_by_key(|run| run.summary.steps) {
            Some(Run { drawn, seed, .. }) => return Some((drawn, seed)),
            None if may_go_on => {}
            None => break,
        }
    }
    None
}

struct Run {
    drawn: Box<dyn Runnable>,
    seed: u64,
    summary: Summary,
}

impl Run {
    /// A planted bug in the change of members never acts without one.
    fn gives_bugs_a_chance(&self) -> bool {
        self.summary.bugs.is_empty() || self.summary.bugs.iter().any(|bug| bug.acted > 0)
    }

    fn failed_check(&self) -> Option<String> {
        Reason::of(&self.summary, &self.drawn.scenario().file.expect).map(|(reason, _)| reason.check)
    }
}
