//! Reports the smallest form of a failure, for every command that shrinks and for the site.

use crate::text::account::described;
use crate::text::run::{failure, required};
use crate::text::schedule;
use crate::text::steps::Steps;
use crate::text::table::{count, number};
use crate::text::vocabulary::Vocabulary;
use splitbrain_core::node::SortedSet;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_explain::smallest::{Explained, Shrunk, Smallest};
use splitbrain_scenario::VerdictKind;
use splitbrain_search::shrink::{Failure, Phase, Stage};

/// The maximum number of lines about steps. Two screens then hold the whole report.
const LINES_MAX: usize = 90;
/// The same for a run that has kept its repetitions. Only its key steps matter.
const CONDENSED_MAX: usize = 28;
/// The same for a timeline of faults and operations, which is long if nothing could be removed.
const TIMELINE_MAX: usize = 60;

/// A failure in words.
struct Told {
    answer: String,
    further_reasons: Vec<String>,
    steps: Steps,
}

impl Told {
    fn of(shrunk: &Shrunk) -> Option<Self> {
        let Explained { seed, finished, explanation } = shrunk.explained()?;
        let steps = Steps::of_failure(&shrunk.ready, *seed, finished, explanation);
        let rows = steps.numbers(finished.recording.as_ref()?);
        let (answer, further_reasons) = failure(finished, &Vocabulary::of(&shrunk.ready.harness()), Some(&rows));
        Some(Told { answer, further_reasons, steps })
    }
}

/// Returns the report with the verdict and the steps. `verbose` adds the sizes, and the parts that it needs.
pub fn text(shrunk: &Shrunk, verbose: bool) -> String {
    let Failure { reason, evidence, .. } = &shrunk.failure;
    let verdict = if reason.is_stall() { VerdictKind::Stalled } else { VerdictKind::Violated };
    let told = Told::of(shrunk);

    let answer = match &told {
        Some(told) => told.answer.clone(),
        None => format!("The run {}", schedule::failure(reason, evidence)),
    };
    let mut sheet = Sheet::answering(verdict, &answer, verbose);
    sheet.add("", told.iter().flat_map(|told| told.further_reasons.clone()));
    sheet.add("required", required(shrunk.entry, &reason.check));
    body(&mut sheet, shrunk, told.as_ref().map(|told| &told.steps));
    sheet.text()
}

/// Returns the report for a reader who has just been told the failure.
pub fn sequel(shrunk: &Shrunk, verbose: bool) -> String {
    let evidence = &shrunk.failure.evidence;
    let told = Told::of(shrunk);

    let mut sheet = Sheet::new(verbose);
    if *evidence != shrunk.original.evidence {
        sheet.add("shrunk", [told.as_ref().map_or_else(|| evidence.to_string(), |told| told.answer.clone())]);
    }
    body(&mut sheet, shrunk, told.as_ref().map(|told| &told.steps));
    sheet.text()
}

fn body(sheet: &mut Sheet, shrunk: &Shrunk, steps: Option<&Steps>) {
    let Shrunk { entry, original, failure, ready, smallest } = shrunk;
    let bugs = SortedSet::from_iter(steps.iter().flat_map(|steps| &steps.rows).flat_map(|row| &row.bugs));

    sheet.add("cluster", [schedule::cluster(&failure.file, ready.kind().varies_config)]);
    sheet.add("bug", bugs.into_iter().map(|bug| described(bug, entry.bugs)));
    sheet.add("names", schedule::other_names(&ready.harness()));
    sheet.detail("before", [schedule::size(&original.file, original.steps)]);
    sheet.detail("now", [schedule::size(&failure.file, failure.steps)]);
    if let Some((prefix, cycle @ 1..)) = shrunk.lasso() {
        let prefix = count(prefix as u64, "step");
        sheet.detail("", [format!("without repetitions: a prefix of {prefix}, and a cycle of {cycle}")]);
    }

    sheet.gap();
    if let Some(steps) = steps {
        let is_condensed = matches!(smallest, Smallest::Scenario { .. }) && !sheet.is_verbose;
        sheet.block([Sheet::line("steps", meaning(shrunk)).trim_end().to_owned()]);
        sheet.block(steps.text(if is_condensed { CONDENSED_MAX } else { LINES_MAX }));
    }
    match smallest {
        Smallest::Schedule { .. } => {}
        Smallest::Scenario { needed, .. } => sheet.detail("parts", needed.iter().map(schedule::part)),
        Smallest::Timeline(recording) => timeline(sheet, &schedule::timeline(recording)),
    }
}

/// Says what the steps prove.
fn meaning(Shrunk { failure, smallest, .. }: &Shrunk) -> &'static str {
    let is_stall = failure.reason.is_stall();
    match smallest {
        Smallest::Schedule { .. } if is_stall && failure.assumes.no_loss => {
            "after these steps nothing fails, but the nodes do not recover"
        }
        Smallest::Schedule { .. } if is_stall => {
            "other messages are lost; then nothing fails, but the nodes do not recover"
        }
        Smallest::Schedule { is_excerpt: true, .. } => {
            "an excerpt: the other steps of the run leave the evidence as it is"
        }
        Smallest::Schedule { is_minimal: true, .. } => "without any one of these steps, the violation disappears",
        Smallest::Scenario { .. } => "the faults, and the last steps of each kind",
        Smallest::Schedule { .. } | Smallest::Timeline(_) => "",
    }
}

/// Adds the last lines of a timeline.
fn timeline(sheet: &mut Sheet, lines: &[String]) {
    let hidden = lines.len().saturating_sub(TIMELINE_MAX);
    if hidden > 0 {
        sheet.add("timeline", [format!("{} not shown", count(hidden as u64, "earlier line"))]);
    } else if !lines.is_empty() {
        sheet.block(["timeline".to_owned()]);
    }
    sheet.block(lines[hidden..].iter().cloned());
}

/// Says what shrinking is doing.
pub fn progress(stage: Stage) -> String {
    match stage {
        Stage::Steps(Phase::Steps(left)) => format!("removing steps: {} left", number(left as u64)),
        Stage::Steps(Phase::Seeds(steps)) => format!("trying simpler runs: {}", count(steps as u64, "step")),
        Stage::Steps(Phase::Settings(steps)) => format!("removing settings: {}", count(steps as u64, "step")),
        Stage::Scenario(found) => format!("simplifying the scenario: {}", schedule::size(&found.file, found.steps)),
        Stage::Timeline(found) => {
            format!("removing faults and operations: {}", schedule::size(&found.file, found.steps))
        }
    }
}
