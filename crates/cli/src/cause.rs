//! `cause`: finds the steps after which a failure became likely.

use crate::args::CauseArgs;
use crate::catalog::Catalog;
use crate::doing::doing;
use crate::open::{Opened, failing_seed, load, no_seed_for_a_schedule, open};
use crate::output::{Failure, print, print_json};
use crate::progress::Progress;
use crate::signals::{EXIT_CODE, listen};
use crate::workers::workers;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::escape::joined;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::interrupt;
use splitbrain_report::run::command;
use splitbrain_report::{cause as text, trace};
use splitbrain_scenario::ScenarioFile;
use splitbrain_search::cause::{Branching, branch};
use splitbrain_search::shrink::first_failure;

pub(crate) fn run(catalog: &Catalog, args: &CauseArgs, quiet: bool) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    no_seed_for_a_schedule(&opened.scenario, args.run.seed.is_some())?;
    if opened.scenario.file.schedule.is_some() {
        let why = "is a schedule, which leaves nothing to chance: `trace --why` explains it";
        return Err(Failure::Bad(format!("{} {why}", opened.scenario.origin)));
    }
    let pool = workers(args.jobs)?;
    let listening = listen();
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(EXIT_CODE) };
    let Opened { entry, scenario, ready, .. } = opened.drawn(seed);
    let command = command("cause", &scenario, seed);
    doing(command.clone());
    if !args.json {
        print(&joined([&command, ""]))?;
    }

    let load = |file: &ScenarioFile| load(entry, &scenario, file);
    let nothing = || format!("{}: seed {seed} does not fail, so there is no cause to find", scenario.origin);
    let failure = first_failure(&load, &scenario.file, seed).ok_or_else(|| Failure::Bad(nothing()))?;
    let recording = ready.run(seed, true).recording.unwrap_or_default();
    let steps = branching_points(&recording, scenario.file.run.length);
    let mut progress = Progress::new(quiet);
    let tried = |count| progress.say(&format!("{}: {count} steps tried", scenario.id));
    let branchings = pool.install(|| branch(&load, &failure, &steps, args.futures, interrupt::flag(), tried));
    progress.clear();
    drop(listening);

    let (check, is_interrupted) = (&failure.reason.check, interrupt::is_set());
    let rises = if is_interrupted { Vec::new() } else { text::rises(&branchings, args.futures, &recording) };
    let conclusion = text::conclusion(&branchings, args.futures, !rises.is_empty(), is_interrupted);
    let code = if is_interrupted { EXIT_CODE } else { 0 };
    if args.json {
        let step = |one: &Branching| json!({ "step": one.step, "time_ns": one.time.0, "failing": one.failing });
        let report = json!({
            "scenario": scenario.id,
            "seed": seed,
            "check": check,
            "evidence": failure.evidence,
            "futures": args.futures,
            "steps": branchings.iter().map(step).collect::<Value>(),
            "conclusion": conclusion,
            "interrupted": is_interrupted,
        });
        return print_json(&report).map(|()| code);
    }

    let verdict = if failure.reason.is_stall() { check.clone() } else { format!("violated {check}") };
    let mut lines = vec![
        format!("{}: {}", scenario.id, scenario.file.about),
        String::new(),
        format!("verdict    {verdict}: {}", failure.evidence),
        format!("futures    {} after each step, with the same planned faults", args.futures),
        String::new(),
    ];
    lines.extend(text::table(&branchings, args.futures));
    lines.extend([String::new(), conclusion]);
    lines.extend(rises.into_iter().map(|line| format!("  {line}")));
    print(&joined(lines)).map(|()| code)
}

/// Returns the number and the time of each step before `end` after which a future can differ.
fn branching_points(recording: &Recording, end: Nanos) -> Vec<(u64, Nanos)> {
    let mut steps = vec![(0, Nanos::ZERO)];
    for line in recording.lines.iter().filter(|line| trace::begins_step(&line.what) && line.time < end) {
        // Of several steps with the same time, only the last one counts.
        steps.pop_if(|(_, last)| *last == line.time);
        steps.push((line.step, line.time));
    }
    steps
}
