//! The commands that reports print, quoted for the shell.

use splitbrain_results::shell::{program, quoted, quoted_path};
use splitbrain_scenario::{Finished, Scenario, isolation};
use std::fmt::Write;

/// Returns a command for the same scenario and seed: `splitbrain run FILE --seed 7 --set k=v`.
pub fn command(verb: &str, scenario: &Scenario, seed: u64) -> String {
    command_with(verb, scenario, seed, "")
}

/// Returns the same command with further options, such as ` --twice`.
pub fn command_with(verb: &str, scenario: &Scenario, seed: u64, more: &str) -> String {
    let seed = if scenario.file.schedule.is_none() { format!(" --seed {seed}") } else { String::new() };
    command_on(verb, scenario, &(seed + more))
}

/// Returns the command that repeats a run. It includes `--twice` if the seed ran twice.
pub fn repeat(scenario: &Scenario, seed: u64, finished: &Finished) -> String {
    command_with("run", scenario, seed, if finished.twice.is_some() { " --twice" } else { "" })
}

/// Returns a command for a scenario, with `options` before the overrides.
pub fn command_on(verb: &str, scenario: &Scenario, options: &str) -> String {
    let mut text = format!("{} {verb} {}{options}", program(), quoted_path(&scenario.origin));
    if scenario.drawn.is_some() {
        text.push_str(" --swarm");
    }
    let mut overrides = &scenario.overrides[..];
    if let [faults, plan, others @ ..] = overrides
        && faults == "faults=[]"
        && let Some(plan) = plan.strip_prefix("plan=")
    {
        let _ = write!(text, " --only-plan {}", quoted(plan));
        overrides = others;
    }
    // A stored run has its settings in its text, but the permission for them must be typed again.
    let permission = Vec::from_iter(isolation::overrides().into_iter().filter(|change| !overrides.contains(change)));
    for change in permission.iter().chain(overrides) {
        let _ = write!(text, " --set {}", quoted(change));
    }
    text
}
