//! Reports a single run as text.

use crate::account::Account;
use crate::table::{columns, count, number};
use crate::twice;
use splitbrain_core::node::{BugCount, Nanos};
use splitbrain_core::spec::escape::joined;
use splitbrain_core::spec::losses::LOST_WRITES;
use splitbrain_core::spec::pattern::times;
use splitbrain_engine::observe::checks::GENERIC;
use splitbrain_engine::observe::liveness::LIVENESS;
use splitbrain_engine::observe::summary::{Ending, FaultCount, Summary};
use splitbrain_registry::Entry;
use splitbrain_scenario::{Finished, Scenario, SeedRange, Twice, VerdictKind};

mod commands;
mod service;
mod verdict;

pub use commands::{command, command_on, command_with, repeat};
use service::{clients, doubts, leaders, messages};
pub use splitbrain_results::shell::{program, quoted, quoted_path};
pub use verdict::conclusions;
use verdict::verdict;

/// Formats the report on a run. After the verdict, a failure has its evidence and its commands, and a pass has what the
/// clients got. The story and the counters follow.
///
/// If the command tried several seeds, `seeds` contains their range and the last one that ran. `verbose` shows all
/// counters, even those of a pass and those that are 0.
pub fn text_with(
    entry: &Entry,
    scenario: &Scenario,
    seed: u64,
    (finished, account): (&Finished, &Account),
    seeds: Option<(SeedRange, u64)>,
    verbose: bool,
) -> String {
    let summary = &finished.summary;
    let mut lines = vec![format!("{}: {}", scenario.id, scenario.file.about), String::new()];
    lines.extend(findings(entry, scenario, seed, (finished, account)));

    let is_calm = finished.verdict.kind == VerdictKind::Pass && summary.ending == Ending::Completed;
    let mut service = Vec::new();
    section(&mut service, "clients", clients(scenario, finished, account, verbose || !is_calm));
    section(
        &mut service,
        "messages",
        messages(summary).filter(|_| entry.kind().reports_messages).into_iter().collect(),
    );
    section(&mut service, "leaders", [leaders(summary), account.of_terms()].concat());
    section(&mut service, "in doubt", doubts(summary));
    if is_calm {
        lines.append(&mut service);
    }

    lines.push(String::new());
    lines.extend(head(entry, scenario, summary));
    lines.extend(drawn(scenario).map(|drawn| format!("drawn      {drawn}")));
    if let Some((seeds, latest)) = seeds {
        let (run, of_all, first) = (latest - seeds.first + 1, seeds.count(), seeds.first);
        lines.push(format!("seeds      {run} of {of_all} ran, starting with {first}; this is seed {seed}"));
    }
    section(&mut lines, "story", account.story());
    section(&mut lines, "names", account.names());
    section(&mut lines, "faults", faults(summary));
    section(&mut lines, "bugs", bugs(summary));
    section(&mut lines, "workload", account.workload());
    lines.append(&mut service);

    section(&mut lines, "reached", reached(scenario, finished, verbose));
    section(&mut lines, "checked", checked(summary, verbose));
    lines.extend(crate::properties::table(&summary.sometimes, false));
    let counted = summary.counted.iter().map(|(name, count)| match *name {
        LOST_WRITES if account.counts_later_losses => format!("{name}: {}, if the run goes on", number(*count)),
        _ => format!("{name}: {}", number(*count)),
    });
    section(&mut lines, "counted", counted.collect());
    if let Some((model, Some(evidence))) = &summary.stronger {
        let steps = evidence.split("; ").map(|step| format!("  {step}"));
        let headline = format!("{model} is violated, as expected:");
        section(&mut lines, "stronger", [headline].into_iter().chain(steps).collect());
    }
    if !summary.not_guaranteed.is_empty() {
        let left_out = summary.not_guaranteed.join(", ");
        section(&mut lines, "unchecked", vec![format!("{left_out}: not guaranteed with this `config`")]);
    }
    lines.push(format!("digest     {}", summary.digest));
    lines.push(format!("repeat     {}", repeat(scenario, seed, finished)));
    joined(lines)
}

/// Formats the verdict with its reasons, and the commands that show more.
fn findings(entry: &Entry, scenario: &Scenario, seed: u64, (finished, account): (&Finished, &Account)) -> Vec<String> {
    let mut lines = verdict(finished);
    if let Ending::Violated(violation) = &finished.summary.ending {
        lines.extend(required(entry, violation.invariant));
    }
    section(&mut lines, "mistake", account.mistakes.clone());
    section(&mut lines, "stack", account.examined.stack());
    section(&mut lines, "disk", account.examined.disks.losses());
    section(&mut lines, "models", account.examined.disks.file_systems().into_iter().collect());
    match &finished.twice {
        None | Some(Twice::Interrupted) => {}
        Some(Twice::Same) => lines.push("twice      the seed was run twice, and both runs are the same".to_owned()),
        Some(Twice::Differs(difference)) => section(&mut lines, "twice", twice::lines(difference)),
    }

    if finished.verdict.kind != VerdictKind::Pass {
        let why =
            if matches!(finished.verdict.kind, VerdictKind::Violated | VerdictKind::Stalled) { " --why" } else { "" };
        lines.push(format!("trace      {}{why}", command("trace", scenario, seed)));
        lines.push(format!("view       {}", command("view", scenario, seed)));
    }
    // A bug may not show in every seed, so suggest to try more of them.
    if matches!(finished.verdict.unmet, Some("violates" | "stalls")) && scenario.file.schedule.is_none() {
        lines.push(format!("try        {}", command_on("sweep", scenario, " --seeds 0..1000")));
    }
    if finished.verdict.kind == VerdictKind::Unplayable {
        section(&mut lines, "advice", crate::unplayable::advice(scenario));
    }
    lines
}

/// Returns a line about what a check requires. Its evidence says what has happened instead.
pub fn required(entry: &Entry, check: &str) -> Option<String> {
    let invariant = entry.family.checks().chain(GENERIC).chain(LIVENESS).find(|invariant| invariant.name == check)?;
    Some(format!("required   {}", invariant.meaning))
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

fn section(lines: &mut Vec<String>, name: &str, content: Vec<String>) {
    for (place, line) in content.into_iter().enumerate() {
        let name = if place == 0 { name } else { "" };
        lines.push(format!("{name:<10} {line}"));
    }
}

fn head(entry: &Entry, scenario: &Scenario, summary: &Summary) -> Vec<String> {
    let file = &scenario.file;
    let nodes = count(u64::from(file.nodes), "node");
    let mut lines = vec![format!("protocol   {} ({}), {nodes}", entry.name, entry.family.name)];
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
    lines.push(format!("ran        {length}: {steps}, {}{fate}", count(traffic.sent, "message")));
    if summary.skipped > 0 {
        lines.push(format!("           {} of the schedule skipped", count(summary.skipped, "impossible line")));
    }
    let lost = summary.records_lost;
    if lost.unsynced > 0 {
        let torn = if lost.torn > 0 { format!(", {} of them torn", number(lost.torn)) } else { String::new() };
        let unsynced = count(lost.unsynced, "record");
        lines.push(format!("           {unsynced} lost in crashes before they were synced{torn}"));
    }
    if lost.claimed > 0 {
        let claimed = count(lost.claimed, "record");
        lines.push(format!("           {claimed} lost in crashes although the disk had reported them as synced"));
    }
    if !summary.outside.is_empty() {
        lines.push(format!("           not healed at the end: {}", summary.outside.join(", ")));
    }
    lines
}

fn faults(summary: &Summary) -> Vec<String> {
    let row = |fault: &FaultCount| {
        let mut row = fault_row(fault);
        if fault.absent > 0 {
            row.push("not in this seed".to_owned());
        }
        row
    };
    fault_lines(summary.faults.iter().map(row).collect())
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

fn reached(scenario: &Scenario, finished: &Finished, verbose: bool) -> Vec<String> {
    // The counters of facts help to explain any other verdict.
    let (summary, has_passed) = (&finished.summary, finished.verdict.kind == VerdictKind::Pass);
    let shown = summary.reached.iter().filter(|(_, times)| verbose || *times > 0 && !has_passed);
    let facts: Vec<String> = shown.map(|(name, times)| format!("{name} {}", number(*times))).collect();
    let expect = &scenario.file.expect;
    let least = std::iter::repeat_n("at least", expect.reaches.len());
    let limits = least.chain(std::iter::repeat_n("at most", expect.at_most.len()));
    let wanted = expect.watched().into_iter().zip(&summary.watched).zip(limits).map(|((pattern, seen), limit)| {
        format!("{} {} (expected {limit} {})", pattern.one(), number(*seen), number(pattern.times))
    });
    wrapped(&facts).into_iter().chain(wrapped(&wanted.collect::<Vec<_>>())).collect()
}

fn checked(summary: &Summary, verbose: bool) -> Vec<String> {
    if !verbose {
        let all = summary.checked.len() as u64;
        let idle = summary.checked.iter().filter(|(_, times)| *times == 0).count() as u64;
        let rest = if idle > 0 { format!("; {} had nothing to check", number(idle)) } else { String::new() };
        return vec![format!("{} (`--verbose` lists them){rest}", count(all, "check"))];
    }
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
