//! Reports a single run as text.

use crate::text::account::Account;
use crate::text::table::{columns, count, number};
use crate::text::{earlier, machines};
use crate::text::{trace, twice};
use splitbrain_core::node::{BugCount, Nanos};
use splitbrain_core::spec::losses::LOST_WRITES;
use splitbrain_core::spec::pattern::times;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::observe::summary::{Ending, FaultCount, Summary};
use splitbrain_registry::Entry;
use splitbrain_scenario::{Finished, Scenario, SeedRange, Twice, VerdictKind};

mod commands;
mod outages;
mod service;
mod verdict;

pub use commands::{command, command_on, command_with, repeat};
pub(crate) use outages::Outages;
use service::{clients, doubts, leaders, messages, served};
pub use splitbrain_results::shell::{permission, program, quoted, quoted_path};
use verdict::verdict;
pub use verdict::{conclusions, failure};

/// Formats the report on a run: the answer, the story, what the clients got, and the commands that show more.
///
/// If the command tried several seeds, `seeds` contains their range and the last one that ran. `verbose` adds the
/// set-up and all counters.
pub fn text_with(
    entry: &Entry,
    scenario: &Scenario,
    seed: u64,
    (finished, account): (&Finished, &Account),
    seeds: Option<(SeedRange, u64)>,
    verbose: bool,
) -> String {
    let summary = &finished.summary;
    let mut sheet = verdict(finished, account, verbose);
    findings(&mut sheet, entry, scenario, (finished, account));

    sheet.gap();
    sheet.add("story", account.story(Outages::of(&finished.observations.requests, summary).events()));
    sheet.add("names", account.names());
    sheet.gap();
    let details = if verbose { clients(scenario, finished) } else { Vec::new() };
    sheet.add("clients", [served(scenario, finished), account.of_clients(), details].concat());
    sheet.add("leaders", [if verbose { leaders(summary) } else { Vec::new() }, account.of_terms()].concat());
    sheet.block(crate::text::properties::table(&summary.sometimes, false));
    sheet.add("faults", faults(summary, verbose));
    sheet.add("unchecked", finished.verdict.record.lines_of_waivers());
    if let Some((seeds, latest)) = seeds {
        let (run, of_all, first) = (latest - seeds.first + 1, seeds.count(), seeds.first);
        sheet.add("seeds", [format!("{run} of {of_all} ran, starting with {first}; this is seed {seed}")]);
    }
    details_of_run(&mut sheet, entry, scenario, (finished, account));

    sheet.add("digest", [summary.digest.clone()]);
    sheet.add("repeat", [repeat(scenario, seed, finished)]);
    next_steps(&mut sheet, scenario, seed, finished);
    sheet.text()
}

/// Adds what explains the verdict.
fn findings(sheet: &mut Sheet, entry: &Entry, scenario: &Scenario, (finished, account): (&Finished, &Account)) {
    if let Ending::Violated(violation) = &finished.summary.ending {
        let at = violation.node.map_or(String::new(), |node| format!(", at {node}"));
        sheet.detail("", [format!("in step {}, at {}s{at}", number(violation.step), trace::seconds(violation.time))]);
        let earlier = finished.recording.iter().flat_map(|recording| earlier::steps(recording, violation));
        sheet.detail("", earlier.map(|step| account.vocabulary.spell(&step)));
        sheet.add("required", required(entry, violation.invariant));
    }
    sheet.add("mistake", account.mistakes.clone());
    sheet.add("stack", machines::stack(&account.examined));
    sheet.add("disk", machines::losses(&account.examined));
    sheet.add("models", machines::file_systems(&account.examined));
    match &finished.twice {
        None | Some(Twice::Interrupted) => {}
        Some(Twice::Same) => sheet.add("twice", ["the seed was run twice, and both runs are the same".to_owned()]),
        Some(Twice::Differs(difference)) => sheet.add("twice", twice::lines(difference)),
    }
    if finished.verdict.kind == VerdictKind::Unplayable {
        sheet.add("advice", crate::text::unplayable::advice(scenario));
    }
}

fn details_of_run(sheet: &mut Sheet, entry: &Entry, scenario: &Scenario, (finished, account): (&Finished, &Account)) {
    let summary = &finished.summary;
    sheet.detail("messages", messages(summary).filter(|_| entry.kind().reports_messages));
    sheet.detail("in doubt", doubts(summary));
    sheet.detail("scenario", [format!("{}: {}", scenario.id, scenario.file.about)]);
    let nodes = count(u64::from(scenario.file.nodes), "node");
    sheet.detail("protocol", [format!("{} ({}), {nodes}", entry.name, entry.family.name)]);
    sheet.detail("ran", ran(scenario, summary));
    sheet.detail("drawn", drawn(scenario));
    sheet.detail("bugs", bugs(summary));
    sheet.detail("workload", account.workload());
    sheet.detail("reached", reached(scenario, summary));
    sheet.detail("checked", checked(summary));

    let counted = summary.counted.iter().map(|(name, count)| match *name {
        LOST_WRITES if account.counts_later_losses => format!("{name}: {}, if the run goes on", number(*count)),
        _ => format!("{name}: {}", number(*count)),
    });
    sheet.detail("counted", counted);
    if let Some((model, Some(evidence))) = &summary.stronger {
        let steps = evidence.split("; ").map(|step| format!("  {step}"));
        sheet.detail("stronger", [format!("{model} is violated, as expected:")].into_iter().chain(steps));
    }
}

fn next_steps(sheet: &mut Sheet, scenario: &Scenario, seed: u64, Finished { verdict, .. }: &Finished) {
    if verdict.kind != VerdictKind::Pass {
        let why = if matches!(verdict.kind, VerdictKind::Violated | VerdictKind::Stalled) { " --why" } else { "" };
        sheet.add("trace", [command("trace", scenario, seed) + why]);
        sheet.add("view", [command("view", scenario, seed)]);
    }
    // A bug may not show in every seed, so suggest to try more of them.
    if matches!(verdict.unmet, Some("violates" | "stalls")) && scenario.file.schedule.is_none() {
        sheet.add("try", [command_on("sweep", scenario, " --seeds 0..1000")]);
    }
}

/// Says what a check requires. Its evidence says what has happened instead.
pub(crate) fn required(entry: &Entry, check: &str) -> Option<String> {
    let invariant = entry.invariants().find(|invariant| invariant.name == check)?;
    Some(invariant.meaning.to_owned())
}

/// Describes the variant of a scenario that was drawn for a seed, if it was.
pub(crate) fn drawn(scenario: &Scenario) -> Option<String> {
    let (file, features) = (&scenario.file, scenario.drawn.as_ref()?);
    // A script has no features, and its clients may use no keys, or not exist.
    if file.config.contains_key(splitbrain_scenario::design::SCRIPT) {
        return None;
    }
    let features = if features.is_empty() { "no optional feature".to_owned() } else { features.join(", ") };
    let clients = count(u64::from(file.workload.clients), "client");
    Some(format!("{features}; {clients}, {}", count(u64::from(file.workload.keys), "key")))
}

fn ran(scenario: &Scenario, summary: &Summary) -> Vec<String> {
    let file = &scenario.file;
    let traffic = &summary.traffic;
    let fate = [
        (traffic.lost, "lost"),
        (traffic.cut, "cut off"),
        (traffic.corrupted, "corrupted"),
        (traffic.overflowed, "dropped from full queues"),
        (traffic.duplicated, "duplicated"),
        (traffic.straggled, "held back"),
        (traffic.replayed, "replayed"),
        (traffic.at_down_node, "to a node that was down"),
    ];
    let fate: Vec<String> =
        fate.iter().filter(|(n, _)| *n > 0).map(|(n, what)| format!("{} {what}", number(*n))).collect();
    let fate = if fate.is_empty() { String::new() } else { format!(" ({})", fate.join(", ")) };
    let with = if file.faults.is_empty() { "" } else { " with faults" };
    let with = match file.workload.rate {
        Some(_) => format!("{with} ({} and the deadline of the last request)", file.run.length),
        None => with.to_owned(),
    };
    let calm = file.run.after_faults.unwrap_or_default();
    let with = if calm > Nanos::ZERO { format!("{with} and {} without", calm.rounded()) } else { with };
    let length = match (&file.schedule, summary.settled, &summary.ending) {
        (Some(lines), ..) => format!("a schedule of {}", count(lines.len() as u64, "line")),
        (None, Some((took, _)), _) => format!("{}{with}, then settled within {}", file.faults_end(), took.rounded()),
        (None, None, Ending::Stalled(_)) => {
            let waited = summary.time.saturating_sub(file.faults_end() + calm).rounded();
            format!("{}{with}, then not settled after {waited}", file.faults_end())
        }
        (None, None, _) => format!("stopped after {}", summary.time.rounded()),
    };
    let steps = count(summary.steps, "step");
    let mut lines = vec![format!("{length}: {steps}, {}{fate}", count(traffic.sent, "message"))];
    if let Some(overtime) = summary.overtime {
        lines.push(format!("{} of overtime, to judge the time limits", count(overtime.steps, "step")));
    }
    if summary.skipped > 0 {
        lines.push(format!("{} of the schedule skipped", count(summary.skipped, "impossible line")));
    }
    let lost = summary.records_lost;
    if lost.unsynced > 0 {
        let torn = if lost.torn > 0 { format!(", {} of them torn", number(lost.torn)) } else { String::new() };
        let unsynced = count(lost.unsynced, "record");
        lines.push(format!("{unsynced} lost in crashes before they were synced{torn}"));
    }
    if lost.claimed > 0 {
        let claimed = count(lost.claimed, "record");
        lines.push(format!("{claimed} lost in crashes although the disk had reported them as synced"));
    }
    if !summary.outside.is_empty() {
        lines.push(format!("not healed at the end: {}", summary.outside.join(", ")));
    }
    lines
}

/// A fault that the run has left out is no detail.
fn faults(summary: &Summary, verbose: bool) -> Vec<String> {
    let row = |fault: &FaultCount| {
        let mut row = fault_row(fault);
        if fault.absent > 0 {
            row.push("not in this seed".to_owned());
        }
        row
    };
    fault_lines(summary.faults.iter().filter(|it| verbose || it.absent + it.withheld > 0).map(row).collect())
}

/// Aligns the rows of faults. A long fault stands above its counters, so that it does not widen the other rows.
pub(crate) fn fault_lines(mut rows: Vec<Vec<String>>) -> Vec<String> {
    const LETTERS_MAX: usize = 60;
    let take_long = |row: &mut Vec<String>| (row[0].len() > LETTERS_MAX).then(|| std::mem::take(&mut row[0]));
    let above = Vec::from_iter(rows.iter_mut().map(take_long));
    above.into_iter().zip(columns(&rows)).flat_map(|(fault, line)| fault.into_iter().chain([line])).collect()
}

/// Formats each planted bug with the number of times that it took effect.
fn bugs(summary: &Summary) -> Vec<String> {
    let row = |bug: &BugCount| vec![bug.bug.clone(), format!("took effect {}", times(bug.acted))];
    columns(&summary.bugs.iter().map(row).collect::<Vec<_>>())
}

/// Formats a declared fault with its counters, for one run or for many.
pub(crate) fn fault_row(fault: &FaultCount) -> Vec<String> {
    let mut row = vec![
        fault.fault.clone(),
        format!("{} scheduled", number(fault.scheduled)),
        format!("{} applied", number(fault.applied)),
        format!("{} effective", number(fault.effective)),
    ];
    if fault.deferred > 0 {
        row.push(format!("{} deferred: no leader", number(fault.deferred)));
    }
    if fault.withheld > 0 {
        row.push(format!("{} skipped: limit of damaged disks reached", number(fault.withheld)));
    }
    row
}

fn reached(scenario: &Scenario, summary: &Summary) -> Vec<String> {
    let facts: Vec<String> = summary.reached.iter().map(|(name, times)| format!("{name} {}", number(*times))).collect();
    let expect = &scenario.file.expect;
    let least = std::iter::repeat_n("at least", expect.reaches.len());
    let limits = least.chain(std::iter::repeat_n("at most", expect.at_most.len()));
    let wanted = expect.watched().into_iter().zip(&summary.watched).zip(limits).map(|((pattern, seen), limit)| {
        format!("{} {} (expected {limit} {})", pattern.one(), number(*seen), number(pattern.times))
    });
    wrapped(&facts).into_iter().chain(wrapped(&wanted.collect::<Vec<_>>())).collect()
}

fn checked(summary: &Summary) -> Vec<String> {
    let checks: Vec<String> =
        summary.checked.iter().map(|(name, times)| format!("{name} {}", number(*times))).collect();
    wrapped(&checks)
}

/// Joins items into lines of a readable length.
fn wrapped(items: &[String]) -> Vec<String> {
    const WIDTH: usize = 100;
    let mut lines: Vec<String> = Vec::new();
    for item in items {
        match lines.last_mut() {
            Some(line) if line.len() + 2 + item.len() <= WIDTH => {
                line.push_str(", ");
                line.push_str(item);
            }
            Some(_) | None => lines.push(item.clone()),
        }
    }
    lines
}
