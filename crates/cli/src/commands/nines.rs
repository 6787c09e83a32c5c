//! `nines`: the yearly downtime and data loss of one or more layouts.

mod input;

use crate::args::NinesArgs;
use crate::args::nines::MethodName;
use crate::shared::catalog::Catalog;
use crate::shared::chart_files::{ChartFiles, write_run};
use crate::shared::output::{Failure, print, print_json, say};
use crate::shared::progress::Progress;
use crate::shared::scripts::review_measurement;
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::workers::workers;
use crate::shared::write::{Format, Kind, claim};
use splitbrain_nines::{Cluster, Interval, Method, Nines, Options, Stop, measure};
use splitbrain_registry::find;
use splitbrain_report::chart::{Style, of_layouts};
use splitbrain_report::text::nines::{Layout, downtime, file_name, json, text};
use splitbrain_report::text::table::count;
use splitbrain_results::shell::{permission, program, quoted, quoted_path};
use splitbrain_scenario::{ScenarioFile, VerdictKind};
use std::path::{Path, PathBuf};

const PRECISION: f64 = 0.1;
const STEPS_MAX: u64 = 100_000_000;

pub(crate) fn run(catalog: &Catalog, args: &NinesArgs, quiet: bool) -> Result<u8, Failure> {
    let clusters = input::clusters(catalog, args)?;
    claim(&args.out, Kind::Folder)?;
    let chart = ChartFiles::claim(&args.out, "nines")?;
    let folders = claim_folders(clusters.iter().map(|(name, _)| name.as_str()), &args.out)?;
    let pool = workers(args.jobs)?;

    let _listening = listen();
    let mut layouts: Vec<Layout> = Vec::new();
    let mut written = Vec::new();
    for ((name, cluster), folder) in clusters.into_iter().zip(&folders) {
        let folder = folder.clone();
        let options = Options {
            seed: args.seed.or(cluster.scenario.file.seed).map_or(0, |seed| seed.0),
            precision: args.precision.unwrap_or(PRECISION),
            steps_max: args.max_steps.unwrap_or(STEPS_MAX),
            method: args.method.map(|name| if name == MethodName::Direct { Method::Direct } else { Method::Incidents }),
        };
        match pool.install(|| with_progress(&name, &cluster, options, quiet)) {
            Ok(nines) => {
                layouts.push(Layout { name, folder, cluster, options, nines });
                // A layout can take hours, so none waits for the next one.
                written = write(&layouts, &chart, args)?;
            }
            Err(stop) => {
                if !layouts.is_empty() {
                    report(&layouts, &written, args)?;
                }
                return stopped(&name, stop, &folder, (layouts.len(), folders.len()));
            }
        }
    }
    report(&layouts, &written, args)?;

    let is_sound = |Layout { nines, .. }: &Layout| nines.is_precise && nines.rows.iter().all(|row| row.is_steady);
    let mut verdict = if layouts.iter().all(is_sound) { VerdictKind::Pass } else { VerdictKind::Undecided };
    if let Some(why) = layouts.iter().find_map(|layout| layout.cluster.idle_bug()) {
        say(&format!("vacuous: {why}"));
        verdict = std::cmp::max_by_key(verdict, VerdictKind::Vacuous, |kind| kind.badness());
    }
    let load =
        |Layout { cluster, .. }: &Layout| find(catalog.entries, &cluster.scenario)?.load(cluster.scenario.clone());
    let measured = layouts.iter().map(load).collect::<Result<Vec<_>, _>>()?;
    Ok(review_measurement(verdict, measured.iter().map(Box::as_ref)).exit_code())
}

/// Returns a folder for the incidents of each layout.
fn claim_folders<'n>(names: impl Iterator<Item = &'n str>, out: &Path) -> Result<Vec<PathBuf>, Failure> {
    let mut folders = Vec::new();
    for name in names {
        let mut folder = out.join(file_name(name).to_lowercase());
        while folders.contains(&folder) {
            folder.as_mut_os_string().push("_");
        }

        // Only the measurement names the incidents, so any scenario in their folder may be in the way.
        claim(&folder, Kind::Folder)?;
        let paths = folder.read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
        for path in paths.filter(|path| path.extension().is_some_and(|extension| extension == "json")) {
            let in_the_way = |why| Failure::Bad(format!("{} is for the incidents of {name}: {why}", folder.display()));
            claim(path, Format::MeasuredRun).map_err(in_the_way)?;
        }
        folders.push(folder);
    }
    Ok(folders)
}

fn with_progress(name: &str, cluster: &Cluster, options: Options, quiet: bool) -> Result<Nines, Stop> {
    let mut progress = Progress::new(quiet);
    progress.say(&format!("{name}: runs without failures"));
    measure(cluster, options, &mut |so_far| {
        let state = match so_far {
            Some(Interval { low, high, .. }) => format!("{} to {} a year", downtime(low), downtime(high.min(1.0))),
            None => "looking for lost writes".to_owned(),
        };
        progress.say(&format!("{name}: {}, {state}", count(cluster.runs(), "run")));
    })
}

fn stopped(name: &str, stop: Stop, folder: &Path, (finished, all): (usize, usize)) -> Result<u8, Failure> {
    let (verdict, why, file) = match stop {
        Stop::Invalid(error) => return Err(error.into()),
        Stop::Interrupted => {
            say(&format!("interrupted at {name}: {finished} of {} finished", count(all as u64, "layout")));
            return Ok(EXIT_CODE);
        }
        Stop::Violated(why, file) => (VerdictKind::Violated, why, file),
        Stop::Vacuous(why, file) => (VerdictKind::Vacuous, why, file),
        Stop::Undecided(why, file) => (VerdictKind::Undecided, why, file),
    };
    say(&format!("error: {name}: {why}"));

    let path = folder.join("failed.json");
    write_scenario(&path, &file)?;
    say(&format!("repeat: {} run {}{}", program(), quoted_path(&path.display().to_string()), permission()));
    Ok(verdict.exit_code())
}

fn write_scenario(path: &Path, file: &ScenarioFile) -> Result<(), Failure> {
    write_run(&claim(path, Format::MeasuredRun)?, file.to_json().expect("a scenario is plain data"))
}

/// Writes the chart of all layouts so far, and the incidents of the last one. Returns the paths of the chart.
fn write(layouts: &[Layout], files: &ChartFiles, args: &NinesArgs) -> Result<Vec<PathBuf>, Failure> {
    let style = Style { scale: args.scale, dark: args.dark };
    let chart = of_layouts(layouts, args.title.as_deref(), &command(args), style).map_err(Failure::Bad)?;
    let written = files.write(&chart)?;
    for (path, file) in layouts.last().into_iter().flat_map(Layout::examples) {
        write_scenario(&path, file)?;
    }
    Ok(written)
}

fn report(layouts: &[Layout], written: &[PathBuf], args: &NinesArgs) -> Result<(), Failure> {
    if args.json { print_json(&json(layouts, written)) } else { print(&text(layouts, written, args.verbose)) }
}

/// Returns the command with the options that change its numbers.
fn command(args: &NinesArgs) -> String {
    let mut words = vec![program(), "nines".to_owned()];
    words.extend(args.scenarios.iter().map(|path| quoted_path(&path.display().to_string())));
    words.extend(args.set.iter().map(|change| format!("--set {}", quoted(change))));
    words.extend(args.vary.iter().map(|axis| format!("--vary {}", quoted(axis))));

    let method = args.method.and_then(|name| clap::ValueEnum::to_possible_value(&name));
    let options = [
        ("mtbf", args.mtbf.clone()),
        ("mttr", args.mttr.clone()),
        ("afr", args.afr.clone()),
        ("rate", args.load.rate.map(|rate| rate.to_string())),
        ("deadline", args.load.deadline.map(|time| time.to_string())),
        ("precision", args.precision.map(|share| format!("{}%", (share * 1e8).round() / 1e6))),
        ("max-steps", args.max_steps.map(|steps| steps.to_string())),
        ("method", method.map(|value| value.get_name().to_owned())),
        ("seed", args.seed.map(|seed| seed.0.to_string())),
    ];
    words.extend(options.into_iter().filter_map(|(name, value)| Some(format!("--{name} {}", quoted(&value?)))));
    words.join(" ")
}
