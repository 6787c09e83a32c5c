//! Looks for the same failure in a cluster that keeps its members, and has no optional feature.
//!
//! A change of members or a further round of votes shapes all later steps, so shrinking cannot take it out of a run.
//! But it is seldom a part of the mistake, and under another plan of faults the failure may need none.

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
/// `steps` that has such a feature.
pub fn plainer_failure(
    candidates: &[Candidate],
    found: &Found,
    shrunk: &ScenarioFile,
    steps: u64,
) -> Option<(Box<dyn Runnable>, u64)> {
    let plain = candidates.first().filter(|_| shrunk.schedule.is_some() && steps > SHORT)?.swarm.plain().config();
    let off: Vec<&String> =
        plain.as_object()?.iter().filter(|(_, value)| **value == false).map(|(key, _)| key).collect();
    let has_switch = off.iter().any(|key| shrunk.config.get(*key).is_some_and(|value| *value == true));
    if !(shrunk.config.values().any(is_administrator) || has_switch && steps > 2 * SHORT) {
        return None;
    }

    // The numbers that the schedule needs make the failure more likely.
    let numbers = shrunk.config.iter().filter_map(|(key, value)| Some(format!("config.{key}={}", value.as_u64()?)));
    let administrators = found.drawn.scenario().file.config.iter().filter(|(_, value)| is_administrator(value));
    let administrators = administrators.map(|(key, _)| format!("config.{key}=null"));
    let switches = off.iter().map(|key| format!("config.{key}=false"));
    let overrides: Vec<String> = numbers.chain(administrators).chain(switches).collect();

    let mut spent = 0;
    for first in (0..).step_by(candidates.len()) {
        let run = |(plan, candidate): (usize, &Candidate)| {
            let seed = first + plan as u64;
            let drawn = candidate.swarm.draw_with(seed, &overrides);
            let drawn = drawn.filter(|drawn| !drawn.scenario().file.config.values().any(is_administrator))?;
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
    /// A planted bug in a feature never acts without it.
    fn gives_bugs_a_chance(&self) -> bool {
        self.summary.bugs.is_empty() || self.summary.bugs.iter().any(|bug| bug.acted > 0)
    }

    fn failed_check(&self) -> Option<String> {
        Reason::of(&self.summary, &self.drawn.scenario().file.expect).map(|(reason, _)| reason.check)
    }
}
