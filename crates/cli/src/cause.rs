//! `cause`: finds the steps after which a failure became likely.

use crate::args::CauseArgs;
use crate::catalog::Catalog;
use crate::doing::doing;
use crate::open::{Opened, failing_seed, load, no_seed_for_a_schedule, open};
use crate::output::{Failure, Progress, print};
use crate::signals::{EXIT_CODE, listen};
use crate::workers::workers;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::escape::joined;
use splitbrain_engine::run::interrupt;
use splitbrain_report::run::command;
use splitbrain_report::{cause as text, trace};
use splitbrain_scenario::ScenarioFile;
use splitbrain_search::cause::branch;
use splitbrain_search::shrink::first_failure;

pub(crate) fn run(catalog: &Catalog, args: &CauseArgs, quiet: bool) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    no_seed_for_a_schedule(&opened.scenario, args.run.seed.is_some())?;
    if opened.scenario.file.schedule.is_some() {
        let why = format!("{} is a schedule, which leaves nothing to chance", opened.scenario.origin);
        return Err(Failure::Bad(why));
    }
    let pool = workers(args.jobs)?;
    let listening = listen();
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(EXIT_CODE) };
    let Opened { entry, scenario, ready, .. } = opened.drawn(seed);
    let command = command("cause", &scenario, seed);
    doing(command.clone());
    print(&joined([&command, ""]))?;
    let load = |file: &ScenarioFile| load(entry, &scenario, file);
    let nothing = || format!("{}: seed {seed} does not fail, so there is no cause to find", scenario.origin);
    let failure = first_failure(&load, &scenario.file, seed).ok_or_else(|| Failure::Bad(nothing()))?;
    let recording = ready.run(seed, true).recording.unwrap_or_default();
    let mut steps: Vec<(u64, Nanos)> = vec![(0, Nanos::ZERO)];
    let begun = recording.lines.iter().filter(|line| trace::begins_step(&line.what));
    // Several steps can have the same time. Only after the last of them can a future differ.
    for (step, time) in begun.map(|line| (line.step, line.time)).filter(|(_, time)| *time < scenario.file.run.length) {
        if steps.last().is_some_and(|(_, last)| *last == time) {
            steps.pop();
        }
        steps.push((step, time));
    }
    let mut progress = Progress::new(quiet);
    let tried = |count| progress.say(&format!("{}: {count} steps tried", scenario.id));
    let branchings = pool.install(|| branch(&load, &failure, &steps, args.futures, interrupt::flag(), tried));
    progress.clear();
    drop(listening);
    let check = &failure.reason.check;
    let verdict = if failure.reason.is_stall() { check.clone() } else { format!("violated {check}") };
    let mut lines = vec![
        format!("{}: {}", scenario.id, scenario.file.about),
        String::new(),
        format!("verdict    {verdict}: {}", failure.evidence),
        format!("futures    {} after each step, with the same planned faults", args.futures),
        String::new(),
    ];
    lines.extend(text::table(&branchings, args.futures));
    lines.push(String::new());
    let rises = text::rises(&branchings, args.futures, &recording);
    lines.push(
        if rises.is_empty() { "the share never rises by much for good" } else { "the share rises for good" }.to_owned(),
    );
    lines.extend(rises.into_iter().map(|line| format!("  {line}")));
    print(&joined(lines))?;
    Ok(if interrupt::is_set() { EXIT_CODE } else { 0 })
}
