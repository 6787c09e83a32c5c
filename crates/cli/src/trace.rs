//! `trace`: prints a run with one line per event.

use crate::args::{TraceArgs, TraceFormat};
use crate::catalog::Catalog;
use crate::compare::diff;
use crate::doing::doing;
use crate::export::as_schedule;
use crate::open::{Opened, failing_seed, no_seed_for_a_schedule, open};
use crate::output::{Failure, print_bytes};
use crate::signals::{EXIT_CODE, listen};
use crate::write::{NewFile, write_files};
use splitbrain_consistency::format::{Format, only_lists, promised, write_edn};
use splitbrain_core::spec::escape::{self, joined};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::{Line, Recording};
use splitbrain_engine::run::interrupt;
use splitbrain_report::export::{mermaid, perfetto, shiviz};
use splitbrain_report::selection::Selection;
use splitbrain_report::{run::command, table::count, table::number, trace};
use splitbrain_scenario::{Finished, Scenario};

pub(crate) fn run(catalog: &Catalog, args: &TraceArgs) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    no_seed_for_a_schedule(&opened.scenario, args.run.seed.is_some())?;
    let listening = listen();
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(EXIT_CODE) };
    drop(listening);
    let Opened { entry, scenario, ready, .. } = opened.drawn(seed);
    let selection = selection(args, scenario.file.nodes)?;
    doing(command("trace", &scenario, seed));
    let listening = listen();
    let finished = ready.run(seed, true);
    drop(listening);
    if let Some(with) = &args.diff {
        let opened = Opened { entry, scenario, ready, swarm: None };
        return diff(catalog, &args.run.scenario, (&opened, seed, &finished), with);
    }
    let recording = finished.recording.as_ref().expect("the run was recorded");
    if (args.causes || args.why) && !matches!(finished.summary.ending, Ending::Violated(_)) {
        let option = if args.why { "--why" } else { "--causes" };
        let why = format!("{option}: the run from seed {seed} violates nothing, so there is no cause to show");
        return Err(Failure::Bad(why));
    }
    let format = if args.json { TraceFormat::Json } else { args.format };
    let text = formatted(format, &selection, (&scenario, seed, &finished), recording)?;
    match &args.out {
        Some(path) => write_files(&[NewFile::bytes(path.clone(), text.as_bytes())])?,
        None => print_bytes(text.as_bytes())?,
    }
    if interrupt::is_set() {
        return Ok(EXIT_CODE);
    }
    Ok(finished.verdict.kind.exit_code())
}

/// Returns a recorded run in a format, with its control characters escaped.
fn formatted(
    format: TraceFormat,
    selection: &Selection,
    (scenario, seed, finished): (&Scenario, u64, &Finished),
    recording: &Recording,
) -> Result<String, Failure> {
    let for_people = |text: &str| escape::lines(text).into_owned();
    let for_programs = |text: &str| escape::data(text).into_owned();
    Ok(match format {
        TraceFormat::Json => {
            let line = |line: &&Line| serde_json::to_string(line).map(|line| line + "\n");
            let lines = selection.of(recording).iter().map(line).collect::<Result<String, _>>();
            for_programs(&lines.map_err(|error| Failure::Internal(error.to_string()))?)
        }
        TraceFormat::Text => {
            let lines = selection.of(recording);
            let mut text = trace::selected(&lines);
            let left_out = recording.lines.len() - lines.len();
            if left_out > 0 {
                text += &joined([format!("{} not shown", count(left_out as u64, "line"))]);
            }
            let kind = finished.verdict.kind;
            let reasons = finished.verdict.reasons.iter();
            text += &joined(reasons.map(|reason| format!("{kind}: {}", reason.trim_end_matches(" was violated"))));
            for_people(&text)
        }
        TraceFormat::Jepsen => {
            let history = finished.history.join("\n");
            let events = Format::JsonLines.events(&history);
            let events = events.map_err(|bad| Failure::Internal(format!("our own history cannot be read: {bad}")))?;
            // Elle understands only lists.
            let events = only_lists(&events);
            for_programs(&write_edn(&events, promised(&history, Format::JsonLines).as_deref()))
        }
        TraceFormat::Mermaid => {
            let diagram = mermaid::text(&selection.of(recording), scenario.file.nodes);
            let diagram = diagram.map_err(|steps| {
                let (steps, most) = (number(steps as u64), mermaid::STEPS_MAX);
                Failure::Bad(format!(
                    "{steps} events are too many for a sequence diagram: shrink the run, or select up to {most} events \
                     with --last, --from or --about"
                ))
            });
            for_people(&diagram?)
        }
        TraceFormat::Perfetto => for_programs(&format!("{}\n", perfetto::json(recording, scenario.file.nodes))),
        TraceFormat::Shiviz => for_people(&shiviz::text(recording)),
        TraceFormat::Draws => for_people(&trace::draws(recording)),
        TraceFormat::Schedule => for_programs(&as_schedule(scenario, seed, finished)),
    })
}

/// Returns the lines to show.
fn selection(args: &TraceArgs, nodes: u32) -> Result<Selection, Failure> {
    let (TraceArgs { node, about, from, until, .. }, last, facts) = (args.clone(), args.last, args.facts);
    let (causes, why) = (args.causes, args.why);
    if let Some(unknown) = node.iter().find(|node| node.index() >= nodes as usize) {
        return Err(Failure::Bad(format!("--node: unknown node {unknown}, expected n1 to n{nodes}")));
    }
    let selects = !node.is_empty() || !about.is_empty() || facts || causes || why || last.is_some();
    let takes_parts = matches!(args.format, TraceFormat::Text | TraceFormat::Json | TraceFormat::Mermaid);
    if (selects || from.or(until).is_some()) && !takes_parts {
        let why = "only the formats `text`, `json` and `mermaid` can show a part of the trace";
        return Err(Failure::Bad(why.to_owned()));
    }
    Ok(Selection { nodes: node, about, from, until, last, facts, causes, why })
}
