//! `sweep --crash-points`: crashes a node after each write and each message of every kind of step.

use crate::args::SweepArgs;
use crate::shared::open::{Opened, load, nothing_to_draw};
use crate::shared::output::{Failure, print_report};
use crate::shared::signals::listen;
use crate::shared::workers::workers;
use splitbrain_engine::run::interrupt;
use splitbrain_report::text::crash_points::text;
use splitbrain_scenario::{RunOptions, ScenarioFile, VerdictKind};
use splitbrain_search::crash_points::{crash_at_each, crash_points};

/// Searches the crash points of a scenario, and prints the results. Returns the verdict.
pub(crate) fn crash_everywhere(opened: &Opened, args: &SweepArgs) -> Result<VerdictKind, Failure> {
    let Opened { entry, scenario, ready, .. } = opened;
    if scenario.file.schedule.is_some() {
        return Err(nothing_to_draw(scenario));
    }
    let pool = workers(args.jobs)?;
    let listening = listen();
    let load = |file: &ScenarioFile| load(entry, scenario, file);
    let seeds = args.seeds.unwrap_or_else(|| scenario.file.seeds_to_run());
    let mut worst = VerdictKind::Pass;
    for seed in seeds.all() {
        let recording = ready.run(seed, RunOptions::recording(true)).recording.unwrap_or_default();
        let points = crash_points(&recording, scenario.file.run.length, ready.base_timeout());
        let crashed = pool.install(|| crash_at_each(&load, &scenario.file, seed, &points));
        let (verdict, report) = text(scenario, seed, &points, &crashed);
        print_report(&report)?;
        if verdict.badness() > worst.badness() {
            worst = verdict;
        }
        if interrupt::is_set() {
            break;
        }
    }
    drop(listening);
    Ok(worst)
}
