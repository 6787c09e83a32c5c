//! `sweep`: runs many seeds in parallel.

use crate::args::{PerSeed, ScenarioArgs, SweepArgs, Which};
use crate::baseline::{with_baseline, without_faults};
use crate::catalog::Catalog;
use crate::crash_points::crash_everywhere;
use crate::failures::{record, replay_all};
use crate::open::{Opened, open};
use crate::output::{Failure, print, print_data, print_report, reader_has_gone};
use crate::progress::Progress;
use crate::signals::{EXIT_CODE, listen};
use crate::smallest::{show, shrink_seed};
use crate::vary::combinations;
use crate::workers::workers;
use crate::write::{NewFile, write_files};
use serde_json::json;
use splitbrain_core::spec::escape::joined;
use splitbrain_engine::run::interrupt;
use splitbrain_report::{compare, json::ENGINE, junit, measured, sweep as text, table::number, twice};
use splitbrain_scenario::{Runnable, SeedRange, VerdictKind};
use splitbrain_search::measured::Measured;
use splitbrain_search::sweep::{Group, Repeat, SweepReport, sweep};
use std::path::PathBuf;

pub(crate) fn run(catalog: &Catalog, args: &SweepArgs, quiet: bool) -> Result<u8, Failure> {
    // Read all scenarios before the first run. Otherwise an error in the last one could appear only after an hour.
    let (paths, varied) = (scenarios_in(catalog, &args.scenarios)?, combinations(&args.vary)?);
    let each: Vec<_> = paths.iter().flat_map(|path| varied.iter().map(move |set| (path, set))).collect();
    let open = |(path, set): &(&PathBuf, &Vec<String>)| {
        let mut changes = args.changes.clone();
        changes.settings.set.extend_from_slice(set);
        open(catalog, &ScenarioArgs { scenario: (*path).clone(), changes })
    };
    let ready = each.iter().map(open).collect::<Result<Vec<_>, _>>()?;
    if args.crash_points {
        return crash_all(&ready, args);
    }
    let baseline = |opened: &Opened| args.compare_without_faults.then(|| without_faults(opened)).transpose();
    let baselines = ready.iter().map(baseline).collect::<Result<Vec<_>, _>>()?;
    if let Some(folder) = args.failures.as_deref().filter(|folder| folder.is_dir()) {
        replay_all(catalog.entries, folder, args.json)?;
    }
    let is_over = deadline(args);
    let (mut worst, mut reports) = (VerdictKind::Pass, Vec::new());
    for (place, ((opened, baseline), (_, set))) in ready.iter().zip(&baselines).zip(&each).enumerate() {
        let (verdict, report) = one(opened, baseline.as_deref(), args, (quiet, place == 0, set), &is_over)?;
        if verdict.badness() > worst.badness() {
            worst = verdict;
        }
        after(opened, &report, args, quiet)?;
        let name = [&opened.scenario.id].into_iter().chain(*set).cloned().collect::<Vec<_>>().join(" ");
        reports.push((name, report));
        if interrupt::is_set() {
            return Ok(EXIT_CODE);
        }
        if reader_has_gone() {
            break;
        }
    }
    if reports.len() > 1 && !args.json && args.per_seed.is_none() {
        print(&joined(["".to_owned()].into_iter().chain(text::summary(&reports))))?;
    }
    if let Some(path) = &args.junit {
        write_files(&[NewFile::text(path.clone(), &junit::text(&reports))])?;
    }
    Ok(worst.exit_code())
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
fn crash_all(all: &[Opened], args: &SweepArgs) -> Result<u8, Failure> {
    let mut worst = VerdictKind::Pass;
    for opened in all {
        let verdict = crash_everywhere(opened, args)?;
        if verdict.badness() > worst.badness() {
            worst = verdict;
        }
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

/// Returns a function that tells whether the time of the user is over.
#[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
fn deadline(args: &SweepArgs) -> impl Fn() -> bool + use<> {
    let end = args.time.map(|time| std::time::Instant::now() + std::time::Duration::from_nanos(time.0));
    move || end.is_some_and(|end| std::time::Instant::now() >= end)
}

/// Sweeps one scenario and prints the report. Returns the verdict, which includes the runs without faults.
fn one(
    opened: &Opened,
    baseline: Option<&dyn Runnable>,
    args: &SweepArgs,
    (quiet, is_first, set): (bool, bool, &[String]),
    is_over: &dyn Fn() -> bool,
) -> Result<(VerdictKind, SweepReport), Failure> {
    let Opened { entry, scenario, .. } = opened;
    let file = &scenario.file;
    let jobs = args.jobs.map_or_else(|| std::thread::available_parallelism().map_or(1, usize::from), |n| n as usize);
    let given = args.seeds.filter(|_| file.schedule.is_none());
    let seeds = given.unwrap_or_else(|| file.seeds_to_sweep());
    let total = u64::try_from(seeds.count()).unwrap_or(u64::MAX);
    let most = if args.until_failure { Some(1) } else { args.max_fail };
    let mut progress = Progress::new(quiet);
    let repeat = if args.twice || opened.ready.may_differ() { Repeat::All } else { Repeat::Some };
    let listening = listen();
    let mut printed = match args.per_seed {
        Some(PerSeed::Csv) if is_first => print_data(&measured::csv_head(set)),
        _ => Ok(()),
    };
    let show = |progress: &mut Progress, done| match args.time {
        Some(time) => progress.say(&format!("of {time}  {}: {} seeds", scenario.id, number(done))),
        None => progress.count(&scenario.id, done, total, "seeds"),
    };
    show(&mut progress, 0);
    let report = sweep(opened.seeded(), &file.expect, seeds, repeat, jobs, interrupt::flag(), |state| {
        show(&mut progress, state.count);
        if args.per_seed.is_some() && printed.is_ok() {
            printed = progress.hidden(|| print_each(args, &scenario.id, set, &state.latest));
        }
        !is_over() && most.is_none_or(|most| state.failed < most) && printed.is_ok()
    });
    let report = report.map_err(Failure::Internal)?;
    printed?;
    progress.clear();
    // Use exactly the seeds that ran with faults.
    let compared = match (baseline.filter(|_| !interrupt::is_set()), report.count.checked_sub(1)) {
        (Some(ready), Some(further)) => {
            let seeds = SeedRange { first: seeds.first, last: seeds.first + further };
            let (expect, flag) = (&ready.scenario().file.expect, interrupt::flag());
            Some(sweep(ready, expect, seeds, Repeat::Some, jobs, flag, |_| true).map_err(Failure::Internal)?)
        }
        (None, _) | (Some(_), None) => None,
    };
    // After an interrupt there are fewer runs without faults, so they cannot be compared.
    let compared = compared.filter(|without| !without.interrupted);
    drop(listening);
    if args.json {
        let mut line =
            json!({ "engine": ENGINE, "scenario": scenario.id, "overrides": scenario.overrides, "sweep": report });
        if let Some(difference) = &report.twice.difference {
            line["sweep"]["twice"]["example"] = twice::difference_json(difference);
        }
        if let Some(without) = &compared {
            line["without_faults"] = json!(without.operations);
        }
        print_data(&format!("{line}\n"))?;
    } else if args.per_seed.is_none() && (args.vary.is_empty() || report.verdict != VerdictKind::Pass) {
        let gap = if is_first { "" } else { "\n" };
        print_report(&format!("{gap}{}", text::text(entry, scenario, &report)))?;
        if let Some(without) = &compared {
            print(&format!("\n{}", compare::of_sweeps(&report.operations, &without.operations)))?;
        }
    }
    let without = compared.map(|without| without.verdict);
    let verdict = without.map_or(report.verdict, |without| with_baseline(report.verdict, without, scenario));
    Ok((verdict, report))
}

/// Records and shrinks the failures, if the user wants that.
fn after(opened: &Opened, report: &SweepReport, args: &SweepArgs, quiet: bool) -> Result<(), Failure> {
    let groups = report.failures.iter().filter(|_| !interrupt::is_set());
    let seeds: Vec<u64> = groups.filter_map(|group: &Group| group.shortest.parse().ok()).collect();
    if let Some(folder) = &args.failures {
        for seed in &seeds {
            if let Some(line) = record(folder, opened, *seed)?.filter(|_| !args.json) {
                print(&joined([line]))?;
            }
        }
    }
    let Some(which) = args.shrink else { return Ok(()) };
    let count = if which == Which::First { 1 } else { seeds.len() };
    let pool = workers(args.jobs)?;
    for seed in seeds.into_iter().take(count) {
        let drawn = opened.swarm.as_ref().map(|swarm| swarm.draw(seed));
        let scenario = drawn.as_ref().map_or(&opened.scenario, |drawn| drawn.scenario());
        // A seed can also fail because nothing happened, which leaves nothing to shrink.
        if let Some(shrunk) = pool.install(|| shrink_seed(opened.entry, scenario, seed, true, quiet)) {
            print(&joined([String::new(), format!("shrunk from seed {seed}"), String::new()]))?;
            show(scenario, &shrunk, None)?;
        }
    }
    Ok(())
}
