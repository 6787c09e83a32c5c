//! `cause`: finds the steps after which a failure became likely.

use crate::args::CauseArgs;
use crate::shared::catalog::Catalog;
use crate::shared::doing::doing;
use crate::shared::open::{Opened, check_schedule, failing_seed, load, no_seed_for_a_schedule, open};
use crate::shared::output::{Failure, print, print_json};
use crate::shared::progress::Progress;
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::workers::workers;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::interrupt;
use splitbrain_explain::explanation::{BUDGET, Explanation};
use splitbrain_report::text::run::command;
use splitbrain_report::text::{likelihood as text, schedule, trace};
use splitbrain_scenario::{RunOptions, Scenario, ScenarioFile};
use splitbrain_search::cause::{Branching, branch};
use splitbrain_search::shrink::{Reason, first_failure};

pub(crate) fn run(catalog: &Catalog, args: &CauseArgs, quiet: bool) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    no_seed_for_a_schedule(&opened.scenario, args.run.seed.is_some())?;
    check_schedule(&opened)?;
    if opened.scenario.file.schedule.is_some() {
        return of_schedule(&opened, args.json);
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
    let recording = ready.run(seed, RunOptions::recording(true)).recording.unwrap_or_default();
    let steps = branching_points(&recording, scenario.file.run.length);
    let mut progress = Progress::new(quiet);
    let tried = |count| progress.say(&format!("{}: {count} steps tried", scenario.id));
    let branchings = pool.install(|| branch(&load, &failure, &steps, args.futures, tried));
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

    let mut lines = heading(&scenario, &failure.reason, &failure.evidence);
    lines.extend([
        Sheet::line("futures", format!("{} after each step, with the same planned faults", args.futures)),
        String::new(),
    ]);
    lines.extend(text::table(&branchings, args.futures));
    lines.extend([String::new(), conclusion]);
    lines.extend(rises.into_iter().map(|line| format!("  {line}")));
    print(&joined(lines)).map(|()| code)
}

/// A schedule has only one future. Its cause is the steps without which the failure disappears.
fn of_schedule(Opened { scenario, ready, .. }: &Opened, as_json: bool) -> Result<u8, Failure> {
    let _listening = listen();
    let finished = ready.run(0, RunOptions::recording(true));
    let nothing =
        || Failure::Bad(format!("{}: the schedule does not fail, so there is no cause to find", scenario.origin));
    let (reason, evidence) = Reason::of(&finished.summary, &scenario.file.expect).ok_or_else(nothing)?;
    let explanation = Explanation::of(ready, (0, &finished), BUDGET, &mut |_| {}).ok_or_else(nothing)?;
    let steps = explanation.lines(finished.recording.as_ref().expect("the run was recorded"));

    let conclusion = "a schedule leaves nothing to chance; these steps lead to its failure";
    let code = if interrupt::is_set() { EXIT_CODE } else { 0 };
    if as_json {
        let steps = steps.iter().filter(|line| trace::begins_step(&line.what));
        let steps: Value =
            steps.map(|line| json!({ "step": line.step, "time_ns": line.time.0, "failing": 1 })).collect();
        let report = json!({
            "scenario": scenario.id,
            "seed": 0,
            "check": reason.check,
            "evidence": evidence,
            "futures": 1,
            "steps": steps,
            "conclusion": conclusion,
            "interrupted": interrupt::is_set(),
        });
        return print_json(&report).map(|()| code);
    }

    let mut lines = heading(scenario, &reason, &evidence);
    lines.push(Sheet::line("cause", conclusion));
    lines.extend(schedule::story_of(&steps, scenario.file.nodes));
    print(&joined(lines)).map(|()| code)
}

fn heading(scenario: &Scenario, reason: &Reason, evidence: &str) -> Vec<String> {
    let verdict = if reason.is_stall() { reason.check.clone() } else { format!("violated {}", reason.check) };
    vec![
        format!("{}: {}", scenario.id, scenario.file.about),
        String::new(),
        Sheet::line("verdict", format!("{verdict}: {evidence}")),
    ]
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
