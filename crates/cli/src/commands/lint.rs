//! `lint`: finds nodes that use more than their own state.

use crate::args::LintArgs;
use crate::shared::catalog::Catalog;
use crate::shared::doing::doing;
use crate::shared::open::{nothing_to_draw, open};
use crate::shared::output::{Failure, print, print_json, print_report};
use crate::shared::progress::Progress;
use crate::shared::signals::{EXIT_CODE, listen};
use serde_json::json;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::interrupt;
use splitbrain_report::text::run::{command_on, text_with};
use splitbrain_scenario::{RunOptions, VerdictKind};
use splitbrain_search::seeds::one_by_one;

/// The check that reports mistakes in the code of a node.
const ACCUSED: &str = "no-panic";

pub(crate) fn run(catalog: &Catalog, args: &LintArgs, quiet: bool) -> Result<u8, Failure> {
    let opened = open(catalog, &args.scenario)?;
    let scenario = &opened.scenario;
    if scenario.file.schedule.is_some() {
        return Err(nothing_to_draw(scenario));
    }
    let command = command_on("lint", scenario, &format!(" --seeds {}", args.seeds));
    doing(command.clone());
    if !args.json {
        print(&joined([&command, ""]))?;
    }

    let listening = listen();
    let seeded = opened.seeded();
    let (mut steps, mut count) = (0, 0_u64);
    let mut progress = Progress::new(quiet);
    let all = args.seeds.count().try_into().unwrap_or(u64::MAX);
    progress.count(&scenario.id, 0, all, "seeds");

    // Hidden state is often global, so runs on several threads would disturb each other.
    let run = |seed| seeded.run(seed, RunOptions { twins: true, ..RunOptions::default() });
    for (seed, finished) in one_by_one(args.seeds.all(), run) {
        if interrupt::is_set() {
            return Ok(EXIT_CODE);
        }
        if matches!(&finished.summary.ending, Ending::Violated(found) if found.invariant == ACCUSED) {
            progress.clear();
            if args.json {
                let run = splitbrain_report::files::json::run(scenario, seed, &finished);
                print_json(&json!({ "scenario": scenario.id, "verdict": VerdictKind::Violated, "run": run }))?;
            } else {
                print_report(&text_with(opened.entry, scenario, seed, (&finished, &Default::default()), None, false))?;
            }
            return Ok(VerdictKind::Violated.exit_code());
        }
        steps += finished.summary.last_step();
        count += 1;
        progress.count(&scenario.id, count, all, "seeds");
    }
    progress.clear();
    drop(listening);

    if args.json {
        let report = json!({ "scenario": scenario.id, "verdict": VerdictKind::Pass, "seeds": count, "steps": steps });
        return print_json(&report).map(|()| 0);
    }
    let found = format!("{count} seeds with {steps} steps: every handler did the same a second time");
    print(&joined([Sheet::line("verdict", format!("pass: {found}"))]))?;
    Ok(0)
}
