//! `chart`: measures experiments and draws charts.

use crate::args::{ChartArgs, ScenarioArgs};
use crate::catalog::{CHARTS, Catalog};
use crate::output::{Failure, Progress, instead, print, print_data, say};
use crate::signals::{EXIT_CODE, listen};
use crate::write::{NewFile, make_folder, write_files};
use crate::{experiment, open::open, read};
use splitbrain_engine::run::interrupt;
use splitbrain_experiment::{
    Bound, ChartKind, Checkpoint, Expectation, Experiment, Finding, Identity, Measured, Sample, Unmeasured, bounds,
    drawn, findings, judge, measure, timeline,
};
use splitbrain_report::chart::{Files, Gallery, Style, of_measured, of_run};
use splitbrain_report::run::{program, quoted, quoted_path};
use splitbrain_report::{charted as text, table::number};
use splitbrain_scenario::{SeedRange, Strict, VerdictKind};
use std::path::{Path, PathBuf};
use std::time::Duration;

pub(crate) fn run(catalog: &Catalog, args: &ChartArgs, quiet: bool) -> Result<u8, Failure> {
    let jobs = args.jobs.map_or_else(|| std::thread::available_parallelism().map_or(1, usize::from), |n| n as usize);
    let paths = if args.all { all(catalog)? } else { args.experiments.clone() };
    let folder =
        args.out.clone().unwrap_or_else(|| PathBuf::from(if args.all { "output/gallery" } else { "output/charts" }));
    // Read all experiments before the first measurement. Otherwise an error in the last one could appear only after an
    // hour.
    let experiments = paths.iter().map(|path| read(catalog, path, args)).collect::<Result<Vec<_>, _>>()?;
    check_stems(&experiments, &folder)?;
    // Create the folder first, because a measurement is useless if its chart cannot be written.
    make_folder(&folder)?;
    // An interrupt may come between two measurements, too.
    let _listening = listen();
    let style = Style { scale: args.scale, dark: args.dark };
    let (mut verdicts, mut missing, mut gallery) = (Vec::new(), Vec::new(), Gallery::default());
    for (place, experiment) in experiments.iter().enumerate() {
        let file = folder.join(format!(".{}.partial", stem(experiment)));
        let mut kept = Checkpoint::in_file(&file, Identity::of_this_program()).map_err(Failure::Bad)?;
        let found = match one(experiment, &mut kept, jobs, style, quiet) {
            Ok(found) => found,
            Err(Unmeasured::Interrupted(done, all)) => {
                say(&interrupted(experiment, done, all, &kept));
                return Ok(EXIT_CODE);
            }
            Err(Unmeasured::Failed(why)) => return Err(Failure::Bad(why)),
            Err(Unmeasured::Wrong(why)) => {
                say(&format!("error: {}: {why}", experiment.origin));
                verdicts.push(VerdictKind::Violated);
                missing.push(stem(experiment));
                continue;
            }
        };
        let written = write(experiment, &folder, &found.files)?;
        // Delete the saved samples only now. If the disk is full, they are still there for the next attempt.
        kept.done();
        let gap = if place > 0 && !args.json { "\n" } else { "" };
        let (findings, bounds) = (&found.findings, &found.bounds);
        gallery.add(experiment, stem(experiment), &repeat(experiment, args), findings);
        if args.json {
            print_data(&text::json(experiment, findings, bounds, &written))?;
        } else {
            print(&format!("{gap}{}", text::text(experiment, findings, bounds, &written)))?;
        }
        if !found.is_measured {
            say(&format!("{}: vacuous: no run had anything to measure, and the chart is empty", experiment.id));
            verdicts.push(VerdictKind::Vacuous);
        }
        for finding in findings {
            match (finding.expectation, finding.tested, finding.kept) {
                (Expectation::Reference, ..) | (_, true, true) => {}
                (_, false, _) => verdicts.push(VerdictKind::Vacuous),
                (_, true, false) => verdicts.push(VerdictKind::Unmet),
            }
        }
    }
    if !missing.is_empty() {
        say(&format!("not drawn: {}", missing.join(", ")));
    }
    if args.html {
        write_page(&gallery, &folder, args.json)?;
    }
    Ok(verdicts.into_iter().max_by_key(|kind| kind.badness()).map_or(0, VerdictKind::exit_code))
}

/// Measures one experiment and writes its chart to a folder, in the default style.
pub(crate) fn draw(catalog: &Catalog, experiment: &Path, folder: &Path, quiet: bool) -> Result<(), Failure> {
    let args = ChartArgs {
        experiments: vec![experiment.to_owned()],
        out: Some(folder.to_owned()),
        scale: ChartArgs::DEFAULT_SCALE,
        ..ChartArgs::default()
    };
    run(catalog, &args, quiet).map(drop)
}

fn write_page(gallery: &Gallery, folder: &Path, silent: bool) -> Result<(), Failure> {
    let page = folder.join("index.html");
    write_files(&[NewFile::text(page.clone(), &gallery.html())])?;
    if silent { Ok(()) } else { print(&format!("\nwritten    {}\n", page.display())) }
}

/// Reads an experiment, or creates one from a scenario and `--vary`.
fn read(catalog: &Catalog, path: &Path, args: &ChartArgs) -> Result<Experiment, Failure> {
    let Some((vary, metric)) = args.vary.as_ref().zip(args.measure.as_ref()) else {
        return read::experiment(catalog, path, args.seeds).map_err(|error| {
            instead(&error, ("protocol", "question"), "a scenario", "run").unwrap_or(Failure::Scenario(error))
        });
    };
    let scenario = open(catalog, &ScenarioArgs::unchanged(path))?.scenario;
    let text = experiment::text(serde_json::json!(scenario.file), &scenario.origin, vary, metric)?;
    // The user never sees this text, so errors name the option instead of a line.
    Strict::parse(&text, &scenario.origin).and_then(|file| Experiment::of(catalog.entries, file, args.seeds)).map_err(
        |error| {
            let problem = &error.problems[0];
            let (option, value) = if problem.key.starts_with("metric") { ("measure", metric) } else { ("vary", vary) };
            Failure::Bad(format!("--{option}: `{value}`: {}", problem.message))
        },
    )
}

/// Returns the command that draws an experiment file.
pub(crate) fn command(experiment: &Experiment, seeds: Option<SeedRange>) -> String {
    let seeds = seeds.map(|seeds| format!(" --seeds {seeds}")).unwrap_or_default();
    format!("{} chart {}{seeds}", program(), quoted_path(&experiment.origin))
}

fn repeat(experiment: &Experiment, args: &ChartArgs) -> String {
    let varied = args.vary.as_ref().zip(args.measure.as_ref());
    let options = varied.map(|(vary, metric)| format!(" --vary {} --measure {}", quoted(vary), quoted(metric)));
    command(experiment, args.seeds) + &options.unwrap_or_default()
}

/// Reports the progress of an interrupted measurement, and where its samples are saved.
fn interrupted(experiment: &Experiment, done: usize, all: usize, kept: &Checkpoint) -> String {
    let id = &experiment.id;
    let file = kept.path().map(|path| path.display());
    match (done, file) {
        (0, _) | (_, None) => format!("interrupted: {id}: {done} of {all} points are measured; nothing is kept"),
        (_, Some(file)) => format!(
            "interrupted: {id}: {done} of {all} points are measured and kept in {file}; the same command goes on from \
             there"
        ),
    }
}

/// Checks the file names of the charts. They come from the last part of each experiment's id, must not start with a
/// dot, and must be unique.
fn check_stems(experiments: &[Experiment], folder: &Path) -> Result<(), Failure> {
    for (place, experiment) in experiments.iter().enumerate() {
        let (stem, origin) = (stem(experiment), &experiment.origin);
        if stem.is_empty() || stem.starts_with('.') {
            let why = "give the file a name that does not begin with a dot";
            return Err(Failure::Bad(format!("{origin}: its files would be called `{stem}.svg` and so on: {why}")));
        }
        if let Some(other) = experiments[..place].iter().find(|other| self::stem(other) == stem) {
            let file = folder.join(format!("{stem}.svg"));
            return Err(Failure::Bad(format!(
                "{} and {origin} would both write {}: give them different names, or draw one at a time",
                other.origin,
                file.display()
            )));
        }
    }
    Ok(())
}

/// Returns the experiments that `--all` draws, ordered by name.
fn all(catalog: &Catalog) -> Result<Vec<PathBuf>, Failure> {
    let folder = Path::new(CHARTS);
    let mut paths = catalog.files_below(folder)?;
    paths.retain(|path| path.parent() == Some(folder));
    if paths.is_empty() {
        return Err(Failure::Bad(format!("./{CHARTS} contains no experiment: --all ignores its subfolders")));
    }
    Ok(paths)
}

/// The results of an experiment.
struct Found {
    /// Whether at least one run produced a sample.
    is_measured: bool,
    files: Files,
    findings: Vec<Finding>,
    bounds: Vec<Bound>,
}

fn one(
    experiment: &Experiment,
    kept: &mut Checkpoint,
    jobs: usize,
    style: Style,
    quiet: bool,
) -> Result<Found, Unmeasured> {
    let _listening = listen();
    if experiment.file.chart == ChartKind::Timeline {
        let files = of_run(experiment, &timeline(experiment)?, style).map_err(Unmeasured::Failed)?;
        return Ok(Found { is_measured: true, files, findings: judge(experiment, &[]), bounds: Vec::new() });
    }
    let mut progress = Progress::new(quiet);
    let mut clock = Clock::new();
    let shown = |done, all| progress.say(&format!("{}: {}", experiment.id, clock.say(done, all)));
    let measured = measure(experiment, kept, jobs, interrupt::flag(), shown);
    progress.clear();
    let measured: Measured = measured?;
    let numbers = drawn(experiment, &measured);
    let files = of_measured(experiment, &measured, &numbers, style).map_err(Unmeasured::Failed)?;
    let is_measured = measured.samples.iter().flatten().any(|sample| *sample != Sample::Nothing);
    Ok(Found { is_measured, files, findings: findings(experiment, &measured), bounds: bounds(experiment, &measured) })
}

/// Estimates the remaining time of a measurement.
#[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
struct Clock {
    begun: std::time::Instant,
    /// The number of runs that an earlier, interrupted command has already measured.
    before: Option<u64>,
}

impl Clock {
    #[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
    fn new() -> Self {
        Clock { begun: std::time::Instant::now(), before: None }
    }

    fn say(&mut self, done: u64, all: u64) -> String {
        let before = *self.before.get_or_insert(done);
        let progress = format!("{} of {} runs", number(done), number(all));
        let fresh = done.saturating_sub(before);
        if fresh == 0 {
            return progress;
        }
        let left = (self.begun.elapsed().as_millis() * u128::from(all - done) / u128::from(fresh)) as u64;
        format!("{progress}, about {} s left", Duration::from_millis(left).as_secs() + 1)
    }
}

/// Returns the last part of an experiment's id, which is the name of its files.
fn stem(experiment: &Experiment) -> &str {
    experiment.id.rsplit('/').next().unwrap_or(&experiment.id)
}

fn write(experiment: &Experiment, folder: &Path, files: &Files) -> Result<Vec<PathBuf>, Failure> {
    let parts: [(&str, &[u8]); 3] = [("svg", files.svg.as_bytes()), ("png", &files.png), ("csv", files.csv.as_bytes())];
    let path = |extension: &str| folder.join(format!("{}.{extension}", stem(experiment)));
    write_files(&parts.map(|(extension, bytes)| NewFile::bytes(path(extension), bytes)))?;
    Ok(parts.iter().map(|(extension, _)| path(extension)).collect())
}
