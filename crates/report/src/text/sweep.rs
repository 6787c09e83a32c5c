//! Reports a sweep over many seeds as text.

use crate::text::run::{command, command_on, command_with, fault_lines, fault_row};
use crate::text::table::{columns, count, number};
use crate::text::told::in_a_row;
use crate::text::twice;
use crate::text::vocabulary::{Vocabulary, check_in_words, listed};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::losses::LOST_WRITES;
use splitbrain_core::spec::pattern::times;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::observe::summary::FaultCount;
use splitbrain_experiment::may_differ;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Scenario, VerdictKind};
use splitbrain_search::outcomes::Outcome;
use splitbrain_search::sweep::{BugTotal, Counted, Group, Operations, Repeated, SweepReport};

/// Formats the report on a sweep: the answer, and each kind of failure with its shortest run and the command to repeat
/// it. `verbose` adds the set-up and all counters.
pub fn text(
    entry: &Entry,
    scenario: &Scenario,
    (report, vocabulary): (&SweepReport, &Vocabulary),
    verbose: bool,
) -> String {
    let (answer, reasons) = answer(scenario, report);
    let mut sheet = Sheet::answering(report.verdict, &answer, verbose);
    let is_told = |reason: &&String| report.failures.iter().any(|group| reason.starts_with(&group.cause));
    sheet.add("", reasons.iter().filter(|reason| verbose || !is_told(reason)).cloned());
    for group in report.failures.iter().filter(|group| group.kind != VerdictKind::Nondeterministic) {
        sheet.gap();
        sheet.block(failure(scenario, group, vocabulary));
    }
    sheet.block(nondeterminism(scenario, &report.twice));

    sheet.gap();
    if let Some(name) = &scenario.file.expect.violates {
        sheet.add("expected", [format!("a violation of {name}, of at least one seed:")]);
        sheet.add("", outcomes(scenario, report));
    }
    let Operations { begun, done, .. } = report.operations;
    sheet.add("clients", (begun > 0).then(|| format!("{} of {} completed", number(done), count(begun, "request"))));
    sheet.block(crate::text::properties::table(&report.sometimes, true));
    sheet.add("unchecked", report.waived.clone());
    details(&mut sheet, entry, scenario, report);

    sheet.add("digest", [format!("{} over all seeds", report.digest)]);
    if report.found == Some(0) && scenario.file.schedule.is_none() {
        sheet.add("try", [command_on("sweep", scenario, &more_seeds(report))]);
    }
    sheet.add("repeat", [repeat(scenario, report)]);
    sheet.text()
}

/// Returns a sentence about all seeds, and the reasons that it leaves out.
fn answer<'r>(scenario: &Scenario, report: &'r SweepReport) -> (String, &'r [String]) {
    let seeds = count(report.count, "seed");
    let failed: u64 = report.failures.iter().map(|group| group.count).sum();
    if failed > 0 {
        let kinds = report.failures.iter().map(|group| format!("{} {}", number(group.count), deed_of(group)));
        let deeds = match &report.failures[..] {
            [only] => deed_of(only),
            _ => format!("failed: {}", listed(kinds)),
        };
        return (format!("{} of {seeds} {deeds}", number(failed)), &report.reasons);
    }
    if let Some((first, rest)) = report.reasons.split_first().filter(|_| report.verdict != VerdictKind::Pass) {
        return match report.count {
            0 => (format!("The sweep has no result: {first}"), rest),
            _ => (format!("Nothing unsafe happened in {seeds}, but the sweep proves too little: {first}"), rest),
        };
    }
    let (expect, timeout) = (&scenario.file.expect, scenario.file.workload.timeout);
    if expect.violates.is_some() || expect.stalls.is_some() {
        return (format!("Each of {seeds} ended as the scenario expects"), &report.reasons);
    }

    let mut caveats = Vec::new();
    if let Some(Counted { seeds: lossy @ 1.., .. }) = report.counted.get(LOST_WRITES) {
        caveats.push(format!("{} of them lost acknowledged writes", number(*lossy)));
    }
    if report.operations.longest_gap >= timeout {
        caveats.push(format!("the longest outage took {}", report.operations.longest_gap.rounded()));
    }
    caveats.extend((report.vacuous > 0).then(|| format!("{} of them tested nothing", number(report.vacuous))));
    let bugs = report.bugs.iter().filter(|bug| bug.seeds > 0);
    caveats.extend(bugs.map(|bug| format!("the planted bug {} took effect in {}", bug.bug, number(bug.seeds))));

    let which = if report.waived.is_empty() { "" } else { " that was checked" };
    let held = format!("Every guarantee{which} held in {seeds}");
    (if caveats.is_empty() { held } else { format!("{held}, but {}", in_a_row(&caveats)) }, &report.reasons)
}

/// Says what the seeds of a group did.
fn deed_of(group: &Group) -> String {
    match group.kind {
        VerdictKind::Violated => format!("violated {}", check_in_words(&group.cause)),
        VerdictKind::Stalled => "stalled".to_owned(),
        VerdictKind::Unmet => format!("missed the expectation {}", group.cause),
        VerdictKind::Nondeterministic => "did not give the same run twice".to_owned(),
        other => format!("had the verdict {other}"),
    }
}

fn details(sheet: &mut Sheet, entry: &Entry, scenario: &Scenario, report: &SweepReport) {
    let nodes = match scenario.drawn {
        Some(_) => "a different variant for each seed".to_owned(),
        None => count(u64::from(scenario.file.nodes), "node"),
    };
    sheet.detail("scenario", [format!("{}: {}", scenario.id, scenario.file.about)]);
    sheet.detail("protocol", [format!("{} ({}), {nodes}", entry.name, entry.family.name)]);
    sheet.detail(
        "seeds",
        [format!("{} ({}): {} as expected", report.seeds, number(report.count), number(report.passed))],
    );
    if report.failures.is_empty() && report.count >= 100 && scenario.file.expect.violates.is_none() {
        let most = may_differ(report.count as usize) * 100.0;
        // A large sweep must not claim that 0.00 % fail.
        let decimals = (report.count.ilog10() as usize).saturating_sub(1).max(2);
        sheet.detail("", [format!("so at most {most:.decimals$} % of all seeds fail, with 95 % confidence")]);
    }
    if report.vacuous > 0 {
        let what = "would be vacuous on their own, because something in the scenario was not used";
        sheet.detail("", [format!("{} {what}", number(report.vacuous))]);
    }
    let Operations { begun, done, .. } = report.operations;
    let (steps, begun) = (count(report.steps, "step"), count(begun, "operation"));
    sheet.detail("ran", [format!("{steps}, {begun} of which {} done", number(done))]);

    let in_seeds = |seeds: u64| format!("in {} of {} seeds", number(seeds), number(report.count));
    let fault = |fault: &FaultCount| {
        let absent = (fault.absent > 0).then(|| format!("not in {}", count(fault.absent, "seed")));
        fault_row(fault).into_iter().chain(absent).collect()
    };
    sheet.detail("faults", fault_lines(report.faults.iter().map(fault).collect()));
    let bug = |bug: &BugTotal| vec![bug.bug.clone(), format!("took effect {}", times(bug.acted)), in_seeds(bug.seeds)];
    sheet.detail("bugs", columns(&Vec::from_iter(report.bugs.iter().map(bug))));
    let counted = report.counted.iter().map(|(name, Counted { most, seeds })| match seeds {
        0 => format!("{name}: 0"),
        _ => format!("{name}: up to {}, {}", number(*most), in_seeds(*seeds)),
    });
    sheet.detail("counted", counted);
    sheet.detail("reached", report.reached.iter().map(|(reach, seeds)| format!("{reach} {}", in_seeds(*seeds))));

    if let Repeated { seeds: seeds @ 1.., differing, all, .. } = &report.twice
        && (*all || sheet.is_verbose)
    {
        let came = match differing {
            0 => "the same each time".to_owned(),
            _ => format!("{} of them gave different runs", number(*differing)),
        };
        sheet.add("twice", [format!("{} run twice: {came}", count(*seeds, "seed"))]);
    }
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
    lines.push(Sheet::item("repeat", command_with("run", scenario, seed, " --twice")));
    lines
}

/// Formats each outcome with the number of its seeds and a command that shows it.
fn outcomes(scenario: &Scenario, report: &SweepReport) -> Vec<String> {
    let row = |outcome: &Outcome| {
        let command = command("run", scenario, outcome.seed.parse().unwrap_or(0));
        vec![count(outcome.count, "seed"), outcome.shown.to_string(), command]
    };
    let rows: Vec<Vec<String>> = report.outcomes.iter().map(row).collect();
    columns(&rows)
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

fn failure(scenario: &Scenario, group: &Group, vocabulary: &Vocabulary) -> Vec<String> {
    let named = names(&group.seeds, group.count);
    let seed = group.shortest.parse().unwrap_or(0);
    let kind = if group.kind == VerdictKind::Stalled { String::new() } else { format!("{} ", group.kind) };
    let mut lines = vec![format!("{kind}{}: {} ({named})", group.cause, count(group.count, "seed"))];
    for (place, reason) in group.evidence.iter().take(REASONS_SHOWN).enumerate() {
        lines.push(Sheet::item(if place == 0 { "seen" } else { "" }, vocabulary.spell(reason)));
    }
    if group.evidence.len() > REASONS_SHOWN {
        lines.push(Sheet::line(
            "",
            format!("and {}", count((group.evidence.len() - REASONS_SHOWN) as u64, "more reason")),
        ));
    }
    lines.push(format!("  shortest {}, in {}", command("run", scenario, seed), count(group.shortest_steps, "step")));
    let why = if matches!(group.kind, VerdictKind::Violated | VerdictKind::Stalled) { " --why" } else { "" };
    lines.push(Sheet::item("trace", format!("{}{why}", command("trace", scenario, seed))));
    lines
}
