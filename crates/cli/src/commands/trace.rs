//! `trace`: prints a run with one line per event.

use crate::args::{TraceArgs, TraceFormat};
use crate::shared::catalog::Catalog;
use crate::shared::compare::diff;
use crate::shared::doing::doing;
use crate::shared::export::as_schedule;
use crate::shared::open::{Opened, failing_seed, no_seed_for_a_schedule, open};
use crate::shared::output::{Failure, print_bytes, prints_to_terminal};
use crate::shared::progress::Progress;
use crate::shared::signals::{EXIT_CODE, Listening, listen};
use crate::shared::write::{self, Destination, claim, write_files};
use splitbrain_consistency::format::{Format, only_lists, promised, write_edn};
use splitbrain_core::node::Harness;
use splitbrain_core::programs::monitor::Captured;
use splitbrain_core::text::escape::{self, joined};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::{Line, Recording};
use splitbrain_engine::run::interrupt;
use splitbrain_explain::explanation::{BUDGET, Explanation, abridged};
use splitbrain_explain::lost_bytes::{Destruction, destructions};
use splitbrain_report::files::export::{mermaid, perfetto, shiviz};
use splitbrain_report::text::machines;
use splitbrain_report::text::run::{command, conclusions, failure};
use splitbrain_report::text::schedule::{aliases, other_names};
use splitbrain_report::text::selection::Selection;
use splitbrain_report::text::steps::{Steps, about_cycle};
use splitbrain_report::text::vocabulary::Vocabulary;
use splitbrain_report::text::{table::count, table::number, trace};
use splitbrain_scenario::{Finished, Prepared, RunOptions, Scenario};

pub(crate) fn run(catalog: &Catalog, args: &TraceArgs, quiet: bool) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    no_seed_for_a_schedule(&opened.scenario, args.run.seed.is_some())?;
    let format = if args.json { TraceFormat::Json } else { args.format };
    let out = args.out.as_ref().map(|path| claim(path, format_of_file(format))).transpose()?;
    let listening = listen();
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(EXIT_CODE) };
    drop(listening);
    let Opened { entry, scenario, ready, .. } = opened.drawn(seed);
    let selection = selection(args, scenario.file.nodes)?;
    doing(command("trace", &scenario, seed));
    let listening = listen();
    if matches!(args.format, TraceFormat::Pcap) {
        return capture(&ready, seed, (args, out), listening);
    }
    let places = args.why && ready.kind().has_places;
    let mut finished = ready.run(seed, RunOptions { words: args.why, places, ..RunOptions::recording(true) });
    crate::shared::scripts::review_run(&ready, seed, &mut finished);
    drop(listening);
    if let Some(with) = &args.diff {
        let opened = Opened { entry, scenario, ready, swarm: None };
        return diff(catalog, &args.run.scenario, (&opened, seed, &finished), with);
    }
    let recording = finished.recording.as_ref().expect("the run was recorded");
    let nothing = |option: &str| {
        Failure::Bad(format!("{option}: the run from seed {seed} violates nothing, so there is no cause to show"))
    };
    if args.causes && !args.why && !matches!(finished.summary.ending, Ending::Violated(_)) {
        return Err(nothing("--causes"));
    }
    let why = if args.why { explain(&ready, seed, &finished, quiet) } else { None };
    if args.why && why.is_none() && !interrupt::is_set() {
        return Err(nothing("--why"));
    }
    let suspects = match &finished.summary.ending {
        Ending::Violated(violation) if places => destructions(recording, &violation.evidence),
        _ => Vec::new(),
    };
    let shown = match &why {
        Some(explanation) => {
            let cycle = explanation.lines_of_cycle(recording).map(|lines| selection.among(recording, lines));
            Shown {
                lines: selection.among(recording, explanation.lines(recording)),
                cycle: cycle.map(|lines| (about_cycle(explanation), lines)),
                suspects: &suspects,
            }
        }
        None => Shown { lines: selection.of(recording), cycle: None, suspects: &[] },
    };

    let wants_lines = args.verbose || args.facts || !args.about.is_empty();
    let run = (&scenario, seed, &finished);
    let text = match why.filter(|_| matches!(format, TraceFormat::Text) && !wants_lines) {
        // The steps of a server say little without its system calls.
        Some(_) if places => formatted(format, &shown.shortened(recording), run, &ready.harness())?,
        Some(_) => in_words(&ready, (seed, &finished), &shown),
        None => formatted(format, &shown, run, &ready.harness())?,
    };
    put(out, text.as_bytes())?;
    if interrupt::is_set() {
        return Ok(EXIT_CODE);
    }
    Ok(finished.verdict.kind.exit_code())
}

fn format_of_file(format: TraceFormat) -> write::Format {
    match format {
        TraceFormat::Text => write::Format::Trace,
        TraceFormat::Json => write::Format::Events,
        TraceFormat::Schedule => write::Format::Schedule,
        TraceFormat::Draws => write::Format::Draws,
        TraceFormat::Jepsen => write::Format::Jepsen,
        TraceFormat::Mermaid => write::Format::Mermaid,
        TraceFormat::Perfetto => write::Format::Perfetto,
        TraceFormat::Shiviz => write::Format::Shiviz,
        TraceFormat::Pcap => write::Format::Pcap,
    }
}

/// Writes the trace to its file, or else to standard output.
fn put(out: Option<Destination>, bytes: &[u8]) -> Result<(), Failure> {
    match out {
        Some(file) => write_files(&[file.bytes(bytes)]),
        None => print_bytes(bytes),
    }
}

/// Writes the packets that the nodes send, or all at the interfaces of some nodes.
fn capture(
    ready: &Prepared,
    seed: u64,
    (args, out): (&TraceArgs, Option<Destination>),
    listening: Listening,
) -> Result<u8, Failure> {
    if !ready.kind().makes_connections {
        return Err(Failure::Bad("--format pcap: only the protocol `servers` has packets".to_owned()));
    }
    if args.out.is_none() && prints_to_terminal() {
        return Err(Failure::Bad("--format pcap is no text: use --out FILE, or a pipe".to_owned()));
    }
    let finished = ready.run(seed, RunOptions { packets: true, ..RunOptions::default() });
    drop(listening);

    let is_shown =
        |packet: &&Captured| if args.node.is_empty() { !packet.is_incoming } else { args.node.contains(&packet.node) };
    let file = splitbrain_host::pcap(finished.observations.packets.iter().filter(is_shown));
    put(out, &file)?;
    Ok(if interrupt::is_set() { EXIT_CODE } else { finished.verdict.kind.exit_code() })
}

/// The number of lines that `--why` takes for its steps.
const LINES_MAX: usize = 90;

/// The selected lines of a trace.
struct Shown<'r> {
    lines: Vec<&'r Line>,
    /// The lines that then repeat, with their heading.
    cycle: Option<(&'static str, Vec<&'r Line>)>,
    suspects: &'r [Destruction<'r>],
}

impl Shown<'_> {
    /// Returns the part that fits on two screens.
    fn shortened(&self, recording: &Recording) -> Self {
        let cycle = self.cycle.as_ref().map(|(heading, lines)| (*heading, abridged(lines, &[], LINES_MAX / 3)));
        let steps = Vec::from_iter(self.suspects.iter().map(|suspect| recording.lines[suspect.line].step));
        let room = LINES_MAX - cycle.as_ref().map_or(0, |(_, lines)| lines.len()) - steps.len();
        Shown { lines: abridged(&self.lines, &steps, room), cycle, suspects: self.suspects }
    }

    fn all(&self) -> Vec<&Line> {
        self.lines.iter().chain(self.cycle.iter().flat_map(|(_, lines)| lines)).copied().collect()
    }
}

fn explain(ready: &Prepared, seed: u64, finished: &Finished, quiet: bool) -> Option<Explanation> {
    let (_listening, mut progress) = (listen(), Progress::new(quiet));
    let why = Explanation::of(ready, (seed, finished), BUDGET, &mut |steps| {
        progress.say(&format!("finding the steps that the violation needs: {} left", number(steps as u64)));
    });
    progress.clear();
    why
}

/// Tells the steps of a failure on two screens at most.
fn in_words(ready: &Prepared, (seed, finished): (u64, &Finished), shown: &Shown) -> String {
    let recording = finished.recording.as_ref().expect("the run was recorded");
    let steps_of = |lines: &[&Line]| {
        let firsts = lines.iter().filter(|line| trace::begins_step(&line.what));
        Vec::from_iter(firsts.filter_map(|line| recording.lines.element_offset(line)))
    };
    let selected =
        Explanation { steps: steps_of(&shown.lines), cycle: shown.cycle.as_ref().map(|(_, it)| steps_of(it)) };
    let mut steps = Steps::of_failure(ready, seed, finished, &selected);
    // Only the numbers of the trace tell where a step of a long run is.
    if ready.scenario().file.schedule.is_none() {
        steps.number_as_in(recording);
    }

    let (answer, reasons) = failure(finished, &Vocabulary::of(&ready.harness()), Some(&steps.numbers(recording)));
    let mut lines = [vec![answer], reasons, vec![String::new()], steps.text(LINES_MAX)].concat();
    lines.extend(other_names(&ready.harness()));
    lines.push("--verbose shows all lines of these steps".to_owned());
    joined(lines)
}

/// Returns a recorded run in a format, with its control characters escaped.
fn formatted(
    format: TraceFormat,
    shown: &Shown,
    (scenario, seed, finished): (&Scenario, u64, &Finished),
    harness: &Harness,
) -> Result<String, Failure> {
    let recording = finished.recording.as_ref().expect("the run was recorded");
    let for_people = |text: &str| escape::lines(text).into_owned();
    let for_programs = |text: &str| escape::data(text).into_owned();
    Ok(match format {
        TraceFormat::Json => {
            let line = |line: &&Line| serde_json::to_string(line).map(|line| line + "\n");
            let lines = shown.all().iter().map(line).collect::<Result<String, _>>();
            for_programs(&lines.map_err(|error| Failure::Internal(error.to_string()))?)
        }
        TraceFormat::Text => {
            let mut text = trace::selected(&shown.lines);
            if let Some((heading, lines)) = &shown.cycle {
                text += &format!("\n{heading}\n");
                text += &if lines.is_empty() { String::new() } else { trace::selected(lines) };
            }
            text += &joined(aliases(harness));
            let left_out = recording.lines.len() - shown.all().len();
            if left_out > 0 {
                text += &joined([format!("{} not shown", count(left_out as u64, "line"))]);
            }
            let calls = &finished.observations.places.calls;
            text +=
                &joined(shown.suspects.iter().map(|suspect| machines::destruction(suspect, &recording.lines, calls)));
            text += &joined(conclusions(&finished.verdict));
            for_people(&text)
        }
        TraceFormat::Jepsen => {
            let history = finished.history.join("\n");
            let events = Format::JsonLines.events(&history);
            let events = events.map_err(|bad| Failure::Internal(format!("our own history cannot be read: {bad}")))?;
            // Elle understands only lists.
            let events = only_lists(&events);
            let edn = write_edn(&events, promised(&history, Format::JsonLines).as_deref());
            // Nothing else tells it from a history of a real system, which no command may replace.
            for_programs(&edn.replacen("}\n", ", :simulator :splitbrain}\n", 1))
        }
        TraceFormat::Mermaid => {
            let diagram = mermaid::text(&shown.all(), scenario.file.nodes);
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
        TraceFormat::Pcap => unreachable!("packets are no text"),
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
    let selects_nodes = !node.is_empty() && !matches!(args.format, TraceFormat::Pcap);
    let selects = selects_nodes || !about.is_empty() || facts || causes || why || last.is_some();
    let takes_parts = matches!(args.format, TraceFormat::Text | TraceFormat::Json | TraceFormat::Mermaid);
    if (selects || from.or(until).is_some()) && !takes_parts {
        let why = "only the formats `text`, `json` and `mermaid` can show a part of the trace";
        return Err(Failure::Bad(why.to_owned()));
    }
    Ok(Selection { nodes: node, about, from, until, last, facts, causes, why })
}
