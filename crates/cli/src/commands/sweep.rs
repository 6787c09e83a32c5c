//! `sweep`: runs many seeds in parallel.

use crate::args::{PerSeed, ScenarioArgs, SweepArgs, Which};
use crate::commands::replay::replay_all;
use crate::shared::baseline::{with_baseline, without_faults};
use crate::shared::campaign::{self, Invocation, Seen, Session};
use crate::shared::catalog::Catalog;
use crate::shared::control::Searcher;
use crate::shared::failures::Provisional;
use crate::shared::open::{Opened, open};
use crate::shared::output::{Failure, print, print_data, print_report, reader_has_gone};
use crate::shared::progress::{Progress, deadline};
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::smallest::{show, shrink};
use crate::shared::vary::combinations;
use crate::shared::workers::{threads, workers};
use crate::shared::write::{Destination, Format, Kind, claim};
use crash_points::crash_everywhere;
use junit::Junit;
use serde_json::json;
use splitbrain_core::text::escape::joined;
use splitbrain_engine::run::interrupt;
use splitbrain_explain::smallest::Failing;
use splitbrain_report::files::{json::ENGINE, measured};
use splitbrain_report::text::smallest;
use splitbrain_report::text::vocabulary::Vocabulary;
use splitbrain_report::text::{compare, run::command, sweep as text, table::number, twice};
use splitbrain_scenario::{SeedRange, VerdictKind};
use splitbrain_search::measured::Measured;
use splitbrain_search::sweep::{Group, SweepReport, Work, sweep};
use std::ops::ControlFlow;
use std::path::PathBuf;
use work::Swept;

mod crash_points;
mod junit;
mod work;

pub(crate) fn run(catalog: &Catalog, args: &SweepArgs, invocation: Invocation, quiet: bool) -> Result<u8, Failure> {
    // Read all scenarios before the first run. Otherwise an error in the last one could appear only after an hour.
    let paths = catalog.stored_names().map_or_else(|| scenarios_in(catalog, &args.scenarios), Ok)?;
    let (varied, mut all) = (combinations(&args.vary)?, Vec::new());
    for (path, set) in paths.iter().flat_map(|path| varied.iter().map(move |set| (path, set))) {
        let mut changes = args.changes.clone();
        changes.settings.set.extend_from_slice(set);
        let opened = open(catalog, &ScenarioArgs { scenario: path.clone(), changes })?;
        let baseline = args.compare_without_faults.then(|| without_faults(&opened)).transpose()?;
        all.push(Swept { opened, baseline, path, set, place: all.len() });
    }

    let junit = if args.spread.reports_here() { claim_outputs(args)? } else { None };
    let mut session = match campaign::start(&args.spread, invocation, quiet, || work::of(&all, varied.len(), args))? {
        ControlFlow::Continue(session) => session,
        ControlFlow::Break(code) => return Ok(code),
    };
    match args.crash_points {
        true => crash_all(&all, args),
        false if session.is_shard() => shard(&all, args, &mut session, quiet),
        false if session.lacks_seeds() => session.report_missing(None),
        false => {
            let _listening = listen();
            let junit = junit.map(|destination| Junit::new(destination, &all));
            let code = report_all(catalog, &all, args, (&mut session, junit.as_ref()), quiet);
            // What is known is written even if an error has ended the sweep.
            let written = junit.map_or(Ok(()), Junit::write);
            code.and_then(|code| written.map(|()| code))
        }
    }
}

/// Returns the file for the JUnit report, if the user wants one.
fn claim_outputs(args: &SweepArgs) -> Result<Option<Destination>, Failure> {
    if let Some(folder) = &args.failures {
        claim(folder, Kind::Folder)?;
    }
    args.junit.as_ref().map(|path| claim(path, Format::Junit)).transpose()
}

/// Sweeps each scenario and prints its report. Returns the exit code.
fn report_all(
    catalog: &Catalog,
    all: &[Swept],
    args: &SweepArgs,
    (session, junit): (&mut Session, Option<&Junit>),
    quiet: bool,
) -> Result<u8, Failure> {
    if let Some(folder) = args.failures.as_deref().filter(|folder| folder.is_dir()) {
        let searcher = Searcher { pool: &workers(args.jobs)?, quiet };
        replay_all(catalog, folder, args.json || args.per_seed.is_some(), searcher)?;
    }
    if args.per_seed == Some(PerSeed::Csv) {
        print_data(&measured::csv_head(all.first().map_or(&[], |first| first.set)))?;
    }

    let is_over = deadline(args.time);
    let (mut worst, mut reports) = (VerdictKind::Pass, Vec::new());
    for swept in all {
        let mut files = Provisional::default();
        let (mut report, compared) = one(swept, args, session, quiet, &is_over, Some(&mut files))?;
        if session.lacks_seeds() {
            return session.report_missing(None);
        }
        if report.verdict == VerdictKind::Pass {
            report.note_slips(crate::shared::scripts::probed_slips(&swept.opened.ready, swept.seeds(args).first));
        }
        if let Some(junit) = junit {
            junit.add(swept, &report);
        }
        worst = worse(worst, print_one((swept, all.len() > 1), args, &report, compared.as_ref())?);
        after(&swept.opened, &report, files, args, quiet)?;
        reports.push((swept.name(), report));
        if interrupt::is_set() || !has_reader(args) {
            break;
        }
    }

    session.sync()?;
    if interrupt::is_set() || is_over() {
        session.say_how_to_resume();
    }
    if interrupt::is_set() {
        return Ok(EXIT_CODE);
    }
    if reports.len() > 1 && !args.json && args.per_seed.is_none() {
        print(&joined(["".to_owned()].into_iter().chain(text::summary(&reports))))?;
    }
    Ok(worst.exit_code())
}

/// Runs the seeds of one shard. Only `merge` can judge what some seed must show, so this looks only for failures.
fn shard(all: &[Swept], args: &SweepArgs, session: &mut Session, quiet: bool) -> Result<u8, Failure> {
    let (is_over, mut worst, mut seen) = (deadline(args.time), VerdictKind::Pass, Vec::new());
    for swept in all.iter().take_while(|_| !interrupt::is_set()) {
        session.journal.begin(swept.part());
        let own = session.journal.count(swept.seeds(args));
        let (report, compared) = one(swept, args, session, quiet, &is_over, None)?;
        for group in compared.iter().flat_map(|without| &without.failures) {
            worst = with_baseline(worst, group.kind, &swept.opened.scenario);
            let what = format!("{} without faults: {}", swept.name(), group.cause);
            seen.push(Seen { what, seeds: group.count, repeat: None });
        }
        for group in &report.failures {
            worst = worse(worst, group.kind);
            let repeat = group.shortest.parse().ok().map(|seed| command("run", &swept.opened.scenario, seed));
            seen.push(Seen { what: format!("{}: {}", swept.name(), group.cause), seeds: group.count, repeat });
        }
        if report.count < own {
            worst = worse(worst, VerdictKind::Undecided);
        }
    }
    session.report_shard(worst, &seen)
}

/// Returns whether anybody wants further results. Files do, even after `head` has closed standard output.
fn has_reader(args: &SweepArgs) -> bool {
    !reader_has_gone() || args.junit.is_some() || args.failures.is_some()
}

fn worse(one: VerdictKind, other: VerdictKind) -> VerdictKind {
    if other.badness() > one.badness() { other } else { one }
}

/// Replaces each folder with its scenarios. Leaves out the folders `charts` and `claims`.
fn scenarios_in(catalog: &Catalog, names: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let mut scenarios = Vec::new();
    for name in names {
        let Some(files) = catalog.expand(name)? else {
            scenarios.push(name.clone());
            continue;
        };
        for file in files {
            if !file.parent().is_some_and(|folder| folder.ends_with("charts") || folder.ends_with("claims")) {
                scenarios.push(file);
            }
        }
    }
    Ok(scenarios)
}

/// Crashes nodes at every point of each scenario. Returns the exit code.
fn crash_all(all: &[Swept], args: &SweepArgs) -> Result<u8, Failure> {
    let mut worst = VerdictKind::Pass;
    for swept in all {
        worst = worse(worst, crash_everywhere(&swept.opened, args)?);
        if interrupt::is_set() {
            return Ok(EXIT_CODE);
        }
    }
    Ok(worst.exit_code())
}

/// Prints the measurements of single runs, if the user wants them.
fn print_each(args: &SweepArgs, scenario: &str, set: &[String], runs: &[Measured]) -> Result<(), Failure> {
    let line = |run: &Measured| match args.per_seed {
        Some(PerSeed::Csv) => measured::csv_row(scenario, set, run),
        Some(PerSeed::Json) => measured::json_line(scenario, set, run),
        None => String::new(),
    };
    print_data(&runs.iter().map(line).collect::<String>())
}

/// Sweeps one scenario. Returns its report, and that on the runs without faults.
fn one(
    swept: &Swept,
    args: &SweepArgs,
    session: &mut Session,
    quiet: bool,
    is_over: &dyn Fn() -> bool,
    mut files: Option<&mut Provisional>,
) -> Result<(SweepReport, Option<SweepReport>), Failure> {
    let Swept { opened, set, .. } = swept;
    let (id, seeds, is_shard) = (&opened.scenario.id, swept.seeds(args), session.is_shard());
    let repeats_all = args.twice || opened.ready.may_differ();
    // Shards must agree on where they can stop.
    let is_slow = !opened.ready.kind().is_cheap_to_repeat && !is_shard;
    let work = Work {
        ready: opened.seeded(),
        expect: &opened.scenario.file.expect,
        seeds,
        repeats_all,
        jobs: threads(args.jobs),
        is_slow,
    };

    let _listening = listen();
    session.journal.begin(swept.part());
    let (total, mut progress) = (session.journal.count(seeds), Progress::new(quiet));
    let show = |progress: &mut Progress, done| match args.time {
        Some(time) => progress.say(&format!("of {time}  {id}: {} seeds", number(done))),
        None => progress.count(id, done, total, "seeds"),
    };
    show(&mut progress, 0);

    let (mut printed, ran_before) = (Ok(()), session.journal.ran);
    let report = sweep(&work, &mut session.journal, &mut |state, journal| {
        show(&mut progress, state.count);
        if args.per_seed.is_some() && !is_shard && printed.is_ok() {
            printed = progress.hidden(|| print_each(args, id, set, &state.latest));
        }
        if let Some((files, folder)) = files.as_mut().zip(args.failures.as_deref()).filter(|_| printed.is_ok()) {
            let mut failing =
                state.latest.iter().filter(|run| !matches!(run.verdict, VerdictKind::Pass | VerdictKind::Vacuous));
            printed = failing.try_for_each(|run| files.note(folder, opened, run.seed, &run.cause));
        }
        // Each call must make progress, and must not leave out a recorded seed, which may have failed.
        let has_time = !is_over() || journal.ran == ran_before || journal.next_recorded().is_some();
        has_time
            && work::failures_max(args).is_none_or(|most| state.failed < most)
            && printed.is_ok()
            && has_reader(args)
    });
    let report = report.map_err(Failure::Internal)?;
    printed?;
    progress.clear();

    let compared = sweep_baseline(swept, &work, (report.count, total), session)?;
    session.check()?;
    Ok((report, compared))
}

/// Runs the scenario without its faults, if the user wants that. `done` of this shard's `total` seeds have run with
/// faults.
fn sweep_baseline(
    swept: &Swept,
    work: &Work,
    (done, total): (u64, u64),
    session: &mut Session,
) -> Result<Option<SweepReport>, Failure> {
    let Some(ready) = swept.baseline.as_deref() else { return Ok(None) };
    if done == 0 && total > 0 || interrupt::is_set() {
        return Ok(None);
    }

    // Use exactly the seeds that ran with faults. A shard stops only where all shards have had equally many.
    let covered = u128::from(done) * u128::from(session.journal.shard().count);
    let covered = if done == total { work.seeds.count() } else { covered.min(work.seeds.count()) };
    let seeds = SeedRange { first: work.seeds.first, last: work.seeds.first + (covered - 1) as u64 };

    let work = Work { ready, expect: &ready.scenario().file.expect, seeds, repeats_all: false, ..*work };
    session.journal.begin(swept.part() + 1);
    let report = sweep(&work, &mut session.journal, &mut |_, _| true);
    let report = report.map_err(Failure::Internal)?;

    // After an interrupt there are fewer runs without faults, so they cannot be compared.
    Ok(if report.interrupted { None } else { Some(report) })
}

/// Prints the report on one scenario. Returns the verdict, which includes the runs without faults.
fn print_one(
    (swept, is_one_of_several): (&Swept, bool),
    args: &SweepArgs,
    report: &SweepReport,
    compared: Option<&SweepReport>,
) -> Result<VerdictKind, Failure> {
    let Opened { entry, scenario, .. } = &swept.opened;
    if args.json {
        let sweep = splitbrain_report::text::properties::added_to(json!(report), &report.sometimes);
        let mut line =
            json!({ "engine": ENGINE, "scenario": scenario.id, "overrides": scenario.overrides, "sweep": sweep });
        if let Some(difference) = &report.twice.difference {
            line["sweep"]["twice"]["example"] = twice::difference_json(difference);
        }
        if let Some(without) = compared {
            line["without_faults"] = json!(without.operations);
        }
        print_data(&format!("{line}\n"))?;
    } else if args.per_seed.is_none() && (args.vary.is_empty() || report.verdict != VerdictKind::Pass) {
        let gap = if swept.place == 0 { "" } else { "\n" };
        let name = if is_one_of_several { format!("{}\n", swept.name()) } else { String::new() };
        let vocabulary = Vocabulary::of(&swept.opened.ready.harness());
        print_report(&format!("{gap}{name}{}", text::text(entry, scenario, (report, &vocabulary), args.verbose)))?;
        if let Some(without) = compared {
            print(&format!("\n{}", compare::of_sweeps(&report.operations, &without.operations)))?;
        }
    }
    let without = compared.map(|without| without.verdict);
    Ok(without.map_or(report.verdict, |without| with_baseline(report.verdict, without, scenario)))
}

/// Records and shrinks the failures, if the user wants that.
fn after(
    opened: &Opened,
    report: &SweepReport,
    files: Provisional,
    args: &SweepArgs,
    quiet: bool,
) -> Result<(), Failure> {
    let groups = report.failures.iter().filter(|_| !interrupt::is_set());
    let seeds: Vec<u64> = groups.filter_map(|group: &Group| group.shortest.parse().ok()).collect();
    if let Some(folder) = &args.failures {
        let lines = files.settle(folder, opened, &report.failures, Searcher { pool: &workers(args.jobs)?, quiet })?;
        if !args.json && args.per_seed.is_none() {
            print(&joined(lines))?;
        }
    }
    let Some(which) = args.shrink else { return Ok(()) };
    let count = if which == Which::First { 1 } else { seeds.len() };
    let pool = workers(args.jobs)?;
    for seed in seeds.into_iter().take(count) {
        let drawn = opened.swarm.as_ref().map(|swarm| swarm.draw(seed));
        let scenario = drawn.as_ref().map_or(&opened.scenario, |drawn| drawn.scenario());
        // A seed can also fail because nothing happened, which leaves nothing to shrink.
        if let Some(shrunk) = pool.install(|| Some(shrink(Failing::of(opened.entry, scenario, seed)?, true, quiet))) {
            print(&joined([String::new(), format!("shrunk from seed {seed}"), String::new()]))?;
            show(scenario, &shrunk, &smallest::text(&shrunk, args.verbose), None)?;
        }
    }
    Ok(())
}
