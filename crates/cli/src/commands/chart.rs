//! `chart`: measures experiments and draws charts.

use crate::args::ChartArgs;
use crate::shared::campaign::{self, Invocation, Session};
use crate::shared::catalog::Catalog;
use crate::shared::chart_files::write_run;
use crate::shared::output::{Failure, print, print_data, say};
use crate::shared::progress::Progress;
use crate::shared::scripts::review_measurement;
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::workers::threads;
use crate::shared::write::{Destination, write_files};
use input::{Input, inputs};
use outputs::Outputs;
use splitbrain_experiment::{
    ChartKind, Checkpoint, ControlFinding, Expectation, Experiment, Identity, Measured, Target, Unmeasured, controls,
    drawn, failed_run, measure, timeline,
};
use splitbrain_report::chart::{Files, Gallery, Style, of_results, of_run};
use splitbrain_report::text::experiment::Results;
use splitbrain_report::text::run::{permission, program, quoted_path};
use splitbrain_scenario::{SeedRange, VerdictKind};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

mod input;
mod options;
mod outputs;
mod recorded;
mod runs;

pub(crate) fn run(catalog: &Catalog, args: &ChartArgs, invocation: Invocation, quiet: bool) -> Result<u8, Failure> {
    let folder = folder_of(args);
    // Read all experiments before the first measurement. Otherwise an error in the last one could appear only after an
    // hour.
    let inputs = inputs(catalog, args)?;
    check_stems(&inputs, &folder)?;
    if let Some(input) = inputs.iter().find(|it| args.check && Target::of(&it.experiment.file) == Ok(None)) {
        let origin = &input.experiment.origin;
        return Err(Failure::Bad(format!("--check: {origin} has no target: expected one such as `--at-least 99%`")));
    }
    let outputs = if args.spread.reports_here() { Some(Outputs::claim(&inputs, args, &folder)?) } else { None };
    let points = inputs.iter().flat_map(|input| &input.experiment.points);
    points
        .filter(|point| point.x == 0 && catalog.stored.is_empty())
        .try_for_each(|point| point.ready.try_start(catalog.progress))?;

    let mut session = match campaign::start(&args.spread, invocation, quiet, || recorded::work(&inputs, args))? {
        ControlFlow::Continue(session) => session,
        ControlFlow::Break(code) => return Ok(code),
    };
    // An interrupt may come between two measurements, too.
    let _listening = listen();
    if session.is_shard() {
        return recorded::shard(&inputs, &mut session, threads(args.jobs), quiet);
    }
    if session.lacks_seeds() {
        return session.report_missing(None);
    }

    let outputs = outputs.expect("only a shard and a job file have no report");
    if let Some(file) = &outputs.saved {
        write_files(&[file.data(&inputs[0].text)])?;
    }
    if let Some(runs) = &outputs.runs {
        runs.write()?;
    }
    draw_all(&inputs, (args, &outputs), &mut session, quiet)
}

fn folder_of(args: &ChartArgs) -> PathBuf {
    args.out.clone().unwrap_or_else(|| PathBuf::from(if args.all { "output/gallery" } else { "output/charts" }))
}

/// Measures and draws each experiment. Returns the exit code.
fn draw_all(
    inputs: &[Input],
    (args, outputs): (&ChartArgs, &Outputs),
    session: &mut Session,
    quiet: bool,
) -> Result<u8, Failure> {
    let (jobs, style) = (threads(args.jobs), Style { scale: args.scale, dark: args.dark });
    let (mut verdicts, mut missing, mut gallery) = (Vec::new(), Vec::new(), Gallery::default());
    for (place, (input, chart)) in inputs.iter().zip(&outputs.charts).enumerate() {
        let Input { experiment, stem, command, .. } = input;
        let (mut kept, mut failed) = (Checkpoint::disabled(), None);
        let measured = if session.has_folder() {
            recorded::measure(&inputs[..=place], &mut session.journal, (jobs, quiet), &mut failed)
        } else {
            kept = Checkpoint::in_file(chart.checkpoint.path(), Identity::of_this_program()).map_err(Failure::Bad)?;
            measure_here(experiment, &mut kept, (jobs, quiet), &mut failed)
        };
        session.sync()?;

        let found = match measured.and_then(|measured| one(input, measured, style)) {
            Ok(found) => found,
            Err(_) if session.lacks_seeds() => return session.report_missing(None),
            Err(Unmeasured::Interrupted(done, all)) => {
                say(&interrupted(experiment, (done, all), &kept, session));
                session.say_how_to_resume();
                return Ok(EXIT_CODE);
            }
            Err(Unmeasured::Failed(why)) => return Err(Failure::Bad(why)),
            Err(stop @ (Unmeasured::Wrong(_) | Unmeasured::Undecided(_) | Unmeasured::Vacuous(_))) => {
                let (verdict, why) = stop.of_run().expect("a run has stopped the chart");
                say(&format!("error: {}: {why}", experiment.origin));
                write_failed_run(failed, &chart.failed)?;
                verdicts.push(verdict);
                missing.push(stem.as_str());
                continue;
            }
        };
        let mut written = chart.files.write(&found.files)?;
        written.extend(args.save.clone());
        // Delete the saved samples only now. If the disk is full, they are still there for the next attempt.
        kept.done();

        gallery.add(experiment, stem, command, &found.results);
        if args.json {
            print_data(&found.results.json(experiment, &written))?;
        } else {
            print(&format!(
                "{}{}",
                if place > 0 { "\n" } else { "" },
                found.results.text(experiment, &written, args.verbose)
            ))?;
        }
        for reason in &found.results.vacuous {
            say(&format!("{}: vacuous: {reason}", experiment.id));
            verdicts.push(VerdictKind::Vacuous);
        }
        verdicts.extend(failures(&found.results));
        verdicts.extend(found.has_violations.then_some(VerdictKind::Violated));
        verdicts.extend(args.check.then(|| found.results.verdict_on_target()));
    }

    if !missing.is_empty() {
        say(&format!("not drawn: {}", missing.join(", ")));
    }
    if let Some(page) = &outputs.page {
        write_page(&gallery, page, args.json)?;
    }
    Ok(verdict_on(inputs, verdicts).exit_code())
}

/// Returns the worst of the verdicts on the charts, or that on the slips of their scripts.
fn verdict_on(inputs: &[Input], verdicts: Vec<VerdictKind>) -> VerdictKind {
    let worst = verdicts.into_iter().max_by_key(|kind| kind.badness()).unwrap_or(VerdictKind::Pass);
    let first_points = inputs.iter().flat_map(|input| &input.experiment.points).filter(|point| point.x == 0);
    review_measurement(worst, first_points.map(|point| &*point.ready))
}

/// Writes the scenario of the run that has stopped a chart, and prints the command that repeats it.
fn write_failed_run(failed: Option<(String, u64)>, file: &Destination) -> Result<(), Failure> {
    let Some((scenario, seed)) = failed else { return Ok(()) };
    write_run(file, serde_json::from_str(&scenario).expect("the scenario of a point is JSON"))?;
    let path = file.path();
    say(&format!("repeat: {} run {} --seed {seed}{}", program(), quoted_path(&path.to_string_lossy()), permission()));
    Ok(())
}

fn failures(results: &Results) -> Vec<VerdictKind> {
    let laws =
        results.findings.iter().filter_map(|finding| match (finding.expectation, finding.tested, finding.kept) {
            (Expectation::Reference, ..) | (_, true, true) => None,
            (_, false, _) => Some(VerdictKind::Vacuous),
            (_, true, false) => Some(VerdictKind::Unmet),
        });
    laws.chain(results.controls.iter().filter(|control| !control.changed).map(|_| VerdictKind::Unmet)).collect()
}

/// Returns the arguments that draw one experiment into a folder, in the default style.
fn plain_args(experiment: &Path, folder: &Path) -> ChartArgs {
    ChartArgs {
        experiments: vec![experiment.to_owned()],
        out: Some(folder.to_owned()),
        scale: ChartArgs::DEFAULT_SCALE,
        ..ChartArgs::default()
    }
}

/// Checks that [`draw`] may write its files.
pub(crate) fn claim_files(catalog: &Catalog, experiment: &Path, folder: &Path) -> Result<(), Failure> {
    let args = plain_args(experiment, folder);
    Outputs::claim(&inputs(catalog, &args)?, &args, folder).map(drop)
}

/// Measures one experiment and writes its chart to a folder.
pub(crate) fn draw(
    catalog: &Catalog,
    experiment: &Path,
    folder: &Path,
    jobs: Option<u32>,
    quiet: bool,
) -> Result<(), Failure> {
    run(catalog, &ChartArgs { jobs, ..plain_args(experiment, folder) }, Invocation::Typed(&[]), quiet).map(drop)
}

fn write_page(gallery: &Gallery, page: &Destination, silent: bool) -> Result<(), Failure> {
    write_files(&[page.text(&gallery.html())])?;
    if silent { Ok(()) } else { print(&format!("\nwritten    {}\n", page.path().display())) }
}

/// Returns the command that draws an experiment file.
pub(crate) fn command(experiment: &Experiment, seeds: Option<SeedRange>) -> String {
    let seeds = seeds.map(|seeds| format!(" --seeds {seeds}")).unwrap_or_default();
    format!("{} chart {}{seeds}{}", program(), quoted_path(&experiment.origin), permission())
}

/// Reports the progress of an interrupted measurement, and where its samples are saved.
fn interrupted(experiment: &Experiment, (done, all): (usize, usize), kept: &Checkpoint, session: &Session) -> String {
    let id = &experiment.id;
    let file = kept.path().map(|path| path.display());
    match (done, file) {
        _ if session.has_folder() => format!("interrupted: {id}: {done} of {all} points are measured"),
        (0, _) | (_, None) => format!("interrupted: {id}: {done} of {all} points are measured; nothing is kept"),
        (_, Some(file)) => format!(
            "interrupted: {id}: {done} of {all} points are measured and kept in {file}; the same command goes on from \
             there"
        ),
    }
}

/// Checks the file names of the charts. They must be plain names that do not start with a dot, and must be unique.
fn check_stems(inputs: &[Input], folder: &Path) -> Result<(), Failure> {
    for (place, Input { experiment, stem, .. }) in inputs.iter().enumerate() {
        let origin = &experiment.origin;
        if stem.contains(std::path::is_separator) {
            return Err(Failure::Bad(format!(
                "--name: found `{stem}`, expected a name without a folder: use --out for that"
            )));
        }
        if stem.is_empty() || stem.starts_with('.') {
            let why = "give the file a name that does not begin with a dot";
            return Err(Failure::Bad(format!("{origin}: its files would be called `{stem}.svg` and so on: {why}")));
        }
        if let Some(other) = inputs[..place].iter().find(|other| other.stem == *stem) {
            let file = folder.join(format!("{stem}.svg"));
            return Err(Failure::Bad(format!(
                "{} and {origin} would both write {}: give them different names, or draw one at a time",
                other.experiment.origin,
                file.display()
            )));
        }
    }
    Ok(())
}

/// The results of an experiment.
struct Found {
    files: Files,
    results: Results,
    /// Whether a run has violated a check, although the chart is not about that.
    has_violations: bool,
}

/// Measures an experiment without a folder of results. `failed` gets the scenario and the seed of a run that stops it.
fn measure_here(
    experiment: &Experiment,
    kept: &mut Checkpoint,
    (jobs, quiet): (usize, bool),
    failed: &mut Option<(String, u64)>,
) -> Result<(Vec<ControlFinding>, Measured), Unmeasured> {
    let mut progress = Progress::new(quiet);
    let shown = |done, all| progress.count(&experiment.id, done, all, "runs");
    let measured = measure(experiment, kept, jobs, shown);
    if measured.as_ref().is_err_and(|error| error.of_run().is_some()) {
        *failed = failed_run(experiment, kept);
    }

    let measured = measured?;
    progress.say(&format!("{}: controls", experiment.id));
    Ok((controls(experiment, &measured, jobs)?, measured))
}

fn one(
    input: &Input,
    (controls, measured): (Vec<ControlFinding>, Measured),
    style: Style,
) -> Result<Found, Unmeasured> {
    let experiment = &input.experiment;
    let mut results = Results::of(experiment, &measured, controls);
    results.command = Some(input.command.clone());
    let is_about_violations = experiment.plots().any(|plot| plot.file.metric.counts_violations());
    let mut violated = measured.plots().flat_map(|plot| &plot.violated);
    let has_violations = !is_about_violations && violated.any(|checks| !checks.is_empty());
    if experiment.file.chart == ChartKind::Timeline {
        let run = timeline(experiment)?;
        results.show_run(experiment, &run);
        let files = of_run(experiment, &run, &results, style).map_err(Unmeasured::Failed)?;
        return Ok(Found { files, results, has_violations });
    }
    let files = of_results(experiment, &measured, &drawn(experiment, &measured), &results, style);
    Ok(Found { files: files.map_err(Unmeasured::Failed)?, results, has_violations })
}
