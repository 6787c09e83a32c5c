//! `view`: writes a run as a web page.

use crate::args::{OneRun, ScenarioArgs, ViewArgs};
use crate::shared::catalog::Catalog;
use crate::shared::compare::other_run;
use crate::shared::doing::doing;
use crate::shared::open::{Opened, failing_seed, no_seed_for_a_schedule, open};
use crate::shared::output::{Failure, print};
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::write::{Format, claim, write_files};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::interrupt;
use splitbrain_explain::explanation::failed_check;
use splitbrain_report::page::{self, RunWriter};
use splitbrain_report::text::run::{command, quoted_path};
use splitbrain_report::text::table::number;
use splitbrain_scenario::{Divergence, Finished, Prepared, RunOptions, Scenario};
use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::rc::Rc;

pub(crate) fn run(catalog: &Catalog, args: &ViewArgs) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    no_seed_for_a_schedule(&opened.scenario, args.run.seed.is_some())?;
    let given = args.out.as_ref().map(|path| claim(path, Format::Page)).transpose()?;
    let listening = listen();
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(EXIT_CODE) };
    let first = opened.drawn(seed);
    let scenario = &first.scenario;
    let destination = given.map_or_else(|| claim(usual_path(scenario, seed), Format::Page), Ok)?;
    doing(command("view", scenario, seed));
    let (mut finished, writer) = match args.diff {
        Some(_) => (first.ready.run(seed, RunOptions::recording(true)), RunWriter::default()),
        None => run_and_pack(&first.ready, seed),
    };
    crate::shared::scripts::review_run(&first.ready, seed, &mut finished);
    let recording = finished.recording.as_ref().expect("the run was recorded");
    let (run, failure) = for_page(&first, seed, &finished, writer)?;
    let mut shown = vec![run];
    let mut divergence = None;
    if let Some(with) = &args.diff {
        let (second, seed) = other_run(catalog, &args.run.scenario, seed, with)?;
        let other = second.ready.run(seed, RunOptions::recording(true));
        let recorded = other.recording.as_ref().expect("the run was recorded");
        let Some(found) = Divergence::of(&recording.lines, &recorded.lines) else {
            return Err(Failure::Bad(format!("--diff: `{with}` changes nothing: the two runs are the same")));
        };
        divergence = Some(found);
        shown.push(for_page(&second, seed, &other, RunWriter::default())?.0);
    }
    drop(listening);

    // The recording is much larger than the page, so only one of them is in memory at a time.
    drop(finished.recording);
    let page = page::with_runs(&shown, divergence.as_ref().map(|divergence| divergence.entry - 1));

    write_files(&[destination.bytes(page.as_bytes())])?;
    let path = destination.path().display().to_string();
    // The picture of a failure numbers its own steps.
    let steps = failure.is_none().then(|| format!(": {} steps", number(finished.summary.last_step())));
    let mut lines = vec![Sheet::line("written", format!("{}{}", quoted_path(&path), steps.unwrap_or_default()))];
    if let Some(divergence) = &divergence {
        lines.push(format!("difference from step {} on, where the page opens", number(divergence.step())));
    } else if let Some(headline) = failure {
        lines.push(Sheet::line("failure", format!("the page opens with its steps: {headline}")));
    }
    if let Ending::Unplayable(line) = &finished.summary.ending {
        lines.push(format!("unplayable the page ends before {line}"));
    }
    if interrupt::is_set() {
        lines.push(Sheet::line("", "the command was interrupted, so the page may show only a part of the run"));
    }
    lines.push(Sheet::line("", "open the file in a browser; it needs no server and no network"));
    print(&joined(lines))?;
    Ok(if interrupt::is_set() { EXIT_CODE } else { 0 })
}

fn usual_path(scenario: &Scenario, seed: u64) -> PathBuf {
    let name = scenario.id.rsplit('/').next().unwrap_or(&scenario.id);
    let seeded = if scenario.file.schedule.is_some() { String::new() } else { format!("-{seed}") };
    PathBuf::from(format!("{name}{seeded}.html"))
}

/// Writes the page of the run that `run` would choose.
pub(crate) fn draw(catalog: &Catalog, scenario: &Path, page: &Path) -> Result<(), Failure> {
    let chosen = OneRun { scenario: ScenarioArgs::unchanged(scenario), seed: None };
    run(catalog, &ViewArgs { run: chosen, diff: None, out: Some(page.to_owned()) }).map(drop)
}

/// Packs the events of a long run while it runs, which saves most of the memory.
fn run_and_pack(ready: &Prepared, seed: u64) -> (Finished, RunWriter) {
    let writer = Rc::new(RefCell::new(RunWriter::default()));
    let shared = Rc::clone(&writer);
    let mut options = RunOptions::recording(true);
    options.line_sink = Some(Box::new(move |lines| shared.borrow_mut().add_lines(lines)));
    let finished = ready.run(seed, options);

    let has_failed = failed_check(&finished.summary, &ready.scenario().file.expect).is_some();
    let is_enough = !ready.kind().is_cheap_to_repeat && finished.recording.as_ref().is_some_and(Recording::is_whole);
    if !has_failed || is_enough {
        return (finished, writer.take());
    }

    // The explanation of a failure needs all events at once, and their words.
    drop((finished, writer));
    (ready.run(seed, RunOptions { words: true, ..RunOptions::recording(true) }), RunWriter::default())
}

/// Returns the packed run, and the headline of its failure.
fn for_page(
    opened: &Opened,
    seed: u64,
    finished: &Finished,
    writer: RunWriter,
) -> Result<(String, Option<String>), Failure> {
    let ready = &*opened.ready;
    let mut header = page::explanation(ready, seed, finished, Some(opened.entry));
    header["run"] = page::heading(ready, seed, finished);
    let recording = finished.recording.as_ref().expect("the run was recorded");
    let packed = writer.finish(&header, recording).map_err(|error| Failure::Internal(error.to_string()))?;
    Ok((packed, header["failure"]["headline"].as_str().map(str::to_owned)))
}
