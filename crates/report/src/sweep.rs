//! Reports a sweep over many seeds as text.

use crate::run::{command, command_on, command_with, fault_lines, fault_row};
use crate::table::{columns, count, number};
use crate::twice;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::escape::joined;
use splitbrain_core::spec::pattern::times;
use splitbrain_engine::observe::summary::FaultCount;
use splitbrain_experiment::may_differ;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Scenario, VerdictKind};
use splitbrain_search::outcomes::Outcome;
use splitbrain_search::sweep::{BugTotal, Counted, Group, Operations, Repeated, SweepReport};

/// Formats the report on a sweep: the number of seeds, and each kind of failure with its shortest run and the command
/// to repeat it.
pub fn text(entry: &Entry, scenario: &Scenario, report: &SweepReport) -> String {
    let nodes = match scenario.drawn {
        Some(_) => "a different variant for each seed".to_owned(),
        None => count(u64::from(scenario.file.nodes), "node"),
    };
    let mut lines = vec![
        format!("{}: {}", scenario.id, scenario.file.about),
        String::new(),
        format!("verdict    {}", report.verdict),
    ];
    lines.extend(report.reasons.iter().map(|reason| format!("           {reason}")));
    lines.extend([
        String::new(),
        format!("protocol   {} ({}), {nodes}", entry.name, entry.family.name),
        format!("seeds      {} ({}): {} as expected", report.seeds, number(report.count), number(report.passed)),
    ]);
    if report.failures.is_empty() && report.count >= 100 && scenario.file.expect.violates.is_none() {
        let most = may_differ(report.count as usize) * 100.0;
        // A large sweep must not claim that 0.00 % fail.
        let decimals = (report.count.ilog10() as usize).saturating_sub(1).max(2);
        lines.push(format!("           so at most {most:.decimals$} % of all seeds fail, with 95 % confidence"));
    }
    if report.vacuous > 0 {
        let what = "would be vacuous on their own, because something in the scenario was not used";
        lines.push(format!("           {} {what}", number(report.vacuous)));
    }
    if let Some(name) = &scenario.file.expect.violates {
        lines.push(format!("expected   a violation of {name}, of at least one seed:"));
        lines.extend(outcomes(scenario, report));
    }
    let Operations { begun, done, .. } = report.operations;
    let (steps, begun) = (count(report.steps, "step"), count(begun, "operation"));
    lines.push(format!("ran        {steps}, {begun} of which {} done", number(done)));
    lines.extend(faults_and_bugs(report));
    lines.extend(counted(report));
    lines.extend(crate::properties::table(&report.sometimes, true));
    for (place, (reach, seeds)) in report.reached.iter().enumerate() {
        let name = if place == 0 { "reached" } else { "" };
        lines.push(format!("{name:<10} {reach} in {} of {} seeds", number(*seeds), number(report.count)));
    }
    if report.twice.seeds > 0 {
        let Repeated { seeds, differing, .. } = &report.twice;
        let came = if *differing == 0 {
            "the same each time".to_owned()
        } else {
            format!("{} of them gave different runs", number(*differing))
        };
        lines.push(format!("twice      {} run twice: {came}", count(*seeds, "seed")));
    }
    lines.push(format!("digest     {} over all seeds", report.digest));
    for group in report.failures.iter().filter(|group| group.kind != VerdictKind::Nondeterministic) {
        lines.push(String::new());
        lines.extend(failure(scenario, group));
    }
    lines.extend(nondeterminism(scenario, &report.twice));
    if !report.failures.is_empty() {
        lines.push(String::new());
    }
    if report.found == Some(0) && scenario.file.schedule.is_none() {
        lines.push(format!("try        {}", command_on("sweep", scenario, &more_seeds(report))));
    }
    lines.push(format!("repeat     {}", repeat(scenario, report)));
    joined(lines)
}

/// Lists how often each fault and each planted bug took effect.
fn faults_and_bugs(report: &SweepReport) -> Vec<String> {
    let mut lines = Vec::new();
    let fault = |fault: &FaultCount| {
        let mut row = fault_row(fault);
        if fault.absent > 0 {
            row.push(format!("not in {}", count(fault.absent, "seed")));
        }
        row
    };
    for (place, line) in fault_lines(report.faults.iter().map(fault).collect()).iter().enumerate() {
        lines.push(format!("{:<10} {line}", if place == 0 { "faults" } else { "" }));
    }
    let bug = |bug: &BugTotal| {
        let seeds = format!("in {} of {} seeds", number(bug.seeds), number(report.count));
        vec![bug.bug.clone(), format!("took effect {}", times(bug.acted)), seeds]
    };
    for (place, line) in columns(&report.bugs.iter().map(bug).collect::<Vec<_>>()).iter().enumerate() {
        lines.push(format!("{:<10} {line}", if place == 0 { "bugs" } else { "" }));
    }
    lines
}

/// Lists the numbers that the checks have counted. A sweep can pass although it has lost writes.
fn counted(report: &SweepReport) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, Counted { most, seeds }) in &report.counted {
        let label = if lines.is_empty() { "counted" } else { "" };
        let amount = match seeds {
            0 => "0".to_owned(),
            _ => format!("up to {}, in {} of {} seeds", number(*most), number(*seeds), number(report.count)),
        };
        lines.push(format!("{label:<10} {name}: {amount}"));
    }
    lines
}

/// Formats a table with one line for each scenario.
pub fn summary(reports: &[(String, SweepReport)]) -> Vec<String> {
    let head = ["scenario", "seeds", "as expected", "operations", "mean latency", "longest gap", "verdict"];
    let head = head.map(str::to_owned).to_vec();
    let row = |(name, report): &(String, SweepReport)| {
        let Operations { done, latency_sum, longest_gap, .. } = report.operations;
        let latency = latency_sum.0.checked_div(done).map_or("-".to_owned(), |mean| Nanos(mean).rounded().to_string());
        let numbers = [report.count, report.passed, done].map(number);
        let times = [latency, longest_gap.rounded().to_string(), report.verdict.to_string()];
        [name.clone()].into_iter().chain(numbers).chain(times).collect()
    };
    columns(&[head].into_iter().chain(reports.iter().map(row)).collect::<Vec<_>>())
}

/// Lists the seeds whose two runs differ, with the first difference of one of them.
fn nondeterminism(scenario: &Scenario, twice: &Repeated) -> Vec<String> {
    let (Some(difference), Some(seed)) = (&twice.difference, twice.named.first()) else { return Vec::new() };
    let named = names(&twice.named, twice.differing);
    let says = difference.sentence();
    let mut lines = vec![String::new(), format!("nondeterministic: {} ({named})", count(twice.differing, "seed"))];
    lines.push(format!("  seed {seed}: {says}"));
    lines.extend(twice::lines(difference).into_iter().map(|line| format!("    {line}")));
    let seed = seed.parse().unwrap_or(0);
    lines.push(format!("  repeat   {}", command_with("run", scenario, seed, " --twice")));
    lines
}

/// Formats each outcome with the number of its seeds and a command that shows it.
fn outcomes(scenario: &Scenario, report: &SweepReport) -> Vec<String> {
    let row = |outcome: &Outcome| {
        let command = command("run", scenario, outcome.seed.parse().unwrap_or(0));
        vec![count(outcome.count, "seed"), outcome.shown.to_string(), command]
    };
    let rows: Vec<Vec<String>> = report.outcomes.iter().map(row).collect();
    columns(&rows).iter().map(|line| format!("           {line}")).collect()
}

/// Suggests ten times as many seeds, starting after the last one.
fn more_seeds(report: &SweepReport) -> String {
    let from = report.asked.last.saturating_add(1);
    format!(" --seeds {from}..{}", from.saturating_add(report.count.saturating_mul(10).max(1)))
}

/// Returns the command that repeats a sweep. After an interrupt it contains only the seeds that ran.
fn repeat(scenario: &Scenario, report: &SweepReport) -> String {
    let seeds = if report.count == 0 { report.asked.to_string() } else { report.seeds.clone() };
    let seeds = if scenario.file.schedule.is_none() { format!(" --seeds {seeds}") } else { String::new() };
    command_on("sweep", scenario, &(seeds + if report.twice.all { " --twice" } else { "" }))
}

/// The maximum number of reasons that are shown for a failure.
const REASONS_SHOWN: usize = 4;

/// Lists some of `count` seeds, such as "seeds 3, 31, …".
fn names(some: &[String], count: u64) -> String {
    let noun = if count == 1 { "seed" } else { "seeds" };
    let more = if count > some.len() as u64 { ", …" } else { "" };
    format!("{noun} {}{more}", some.join(", "))
}

fn failure(scenario: &Scenario, group: &Group) -> Vec<String> {
    let named = names(&group.seeds, group.count);
    let seed = group.shortest.parse().unwrap_or(0);
    let kind = if group.kind == VerdictKind::Stalled { String::new() } else { format!("{} ", group.kind) };
    let mut lines = vec![format!("{kind}{}: {} ({named})", group.cause, count(group.count, "seed"))];
    for (place, reason) in group.evidence.iter().take(REASONS_SHOWN).enumerate() {
        lines.push(format!("  {:<8} {reason}", if place == 0 { "seen" } else { "" }));
    }
    if group.evidence.len() > REASONS_SHOWN {
        lines.push(format!("           and {}", count((group.evidence.len() - REASONS_SHOWN) as u64, "more reason")));
    }
    lines.push(format!("  shortest {}, in {}", command("run", scenario, seed), count(group.shortest_steps, "step")));
    let why = if matches!(group.kind, VerdictKind::Violated | VerdictKind::Stalled) { " --why" } else { "" };
    lines.push(format!("  trace    {}{why}", command("trace", scenario, seed)));
    lines
}
