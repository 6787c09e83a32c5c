//! `explore`: searches every order of events in a small cluster.

use crate::args::ExploreArgs;
use crate::shared::catalog::Catalog;
use crate::shared::memory::half_of_free;
use crate::shared::output::{Failure, print, print_json, say, warn_once};
use crate::shared::progress::Progress;
use crate::shared::provenance::stamped;
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::smallest::claim_out;
use crate::shared::workers::threads;
use crate::shared::write::write_files;
use crate::shared::{read, set_aside};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_registry::{Entry, find};
use splitbrain_report::files::scenario;
use splitbrain_report::text::explored::{counterexample, json_with, text_with};
use splitbrain_scenario::VerdictKind::Unmet;
use splitbrain_search::explore::{Ended, Exploration, Explored, Limits, Options};

pub(crate) fn run(catalog: &Catalog, args: &ExploreArgs, quiet: bool) -> Result<u8, Failure> {
    let overrides: Vec<String> = args.planted.as_overrides().into_iter().chain(args.set.iter().cloned()).collect();
    let scenario = read::scenario_of_size(catalog, &args.scenario, &overrides, |entry| entry.explored_size)?;
    let entry = find(catalog.entries, &scenario)?;
    let (limits, options) = (limits(args), options(args));
    let out = claim_out(args.out.as_deref())?;

    // The search skips no impossible line, so the user must learn why a schedule has one.
    if scenario.other_version_of_schedule().is_some() {
        entry.load(scenario.clone())?.warnings().into_iter().for_each(warn_once);
    }

    let listening = listen();
    let mut progress = Progress::new(quiet);
    progress.say(&format!("{}: exploring", scenario.id));
    let explored = entry.explore_with(scenario.clone(), &limits, &options).ok_or_else(|| cannot(catalog, entry))?;
    progress.clear();
    drop(listening);

    let explored = explored?;
    crate::shared::scripts::warn_if_edited(&scenario);
    explored.findings.review.doubts.iter().cloned().for_each(warn_once);
    let mut kept = scenario.file.expect.clone();
    kept.forget_as_written();
    set_aside::warn(&scenario.origin, &scenario.file.expect, &kept, "a search has no time and no workload");

    if scenario.file.schedule.is_some() && !args.after_schedule {
        say("note: the search ignores the schedule; `--after-schedule` begins at its end");
    }

    let (code, verdict) = verdict(&explored, &limits);
    if args.json {
        let mut json = json_with(&scenario, &explored, &options);
        let (kind, reason) = verdict.split_once(": ").unwrap_or_default();
        json["verdict"] = if kind == "expectation not met" { serde_json::json!(Unmet) } else { kind.into() };
        json["reason"] = reason.into();
        print_json(&json)?;
    } else {
        print(&text_with(&scenario, &explored, &options))?;
    }
    let needs_timing = entry.safe_only_in_time || explored.findings.assumes_timing;
    if code == 1 && needs_timing && explored.findings.report.violation.is_some() {
        say(&format!(
            "note: {} is safe only if messages arrive in time, and the search ignores time",
            scenario.file.protocol
        ));
    }
    if explored.findings.reads_clock {
        say("note: a node reads its clock, which stands still in this search although timers fire: use `hunt`");
    }
    if let Some(file) = &out {
        match counterexample(&scenario, &explored.exploration) {
            Some(found) => write_files(&[file.data(&scenario::text(&stamped(found)))])?,
            None => say(&format!("{} was not written, because there is no violation to replay", file.path().display())),
        }
    }
    if !args.json {
        print(&joined([String::new(), Sheet::line("verdict", verdict)]))?;
    }
    Ok(code)
}

fn limits(args: &ExploreArgs) -> Limits {
    let memory = args.memory.unwrap_or_else(half_of_free);
    Limits {
        depth: args.depth,
        states: usize::try_from(args.states).unwrap_or(usize::MAX),
        memory: usize::try_from(memory.0).unwrap_or(usize::MAX),
        crashes: args.crashes,
        requests: args.requests.count,
        constraint: args.constraint.clone(),
        bag: args.bag,
    }
}

fn options(args: &ExploreArgs) -> Options {
    let mut options = Options::default();
    options.jobs = threads(args.jobs);
    options.symmetry = args.symmetry;
    options.histories = args.histories;
    options.crashes_in_steps = args.crashes_in_steps;
    options.eventually = args.eventually;
    options.fair_restarts = args.fair_restarts;
    options.losses = args.losses.unwrap_or(0);
    options.in_flight = args.in_flight;
    options.skips_ignored = args.skip_ignored;
    options.after_schedule = args.after_schedule;
    let needs_bound = args.after_schedule && args.constraint.is_none() && !args.eventually;
    options.timers = args.timers.or(needs_bound.then_some(1));
    options.requests_at.clone_from(&args.requests_at);
    options.requests.clone_from(&args.requests.listed);
    options
}

fn cannot(catalog: &Catalog, entry: &Entry) -> Failure {
    let able: Vec<&str> =
        catalog.entries.iter().filter(|entry| entry.is_explorable()).map(|entry| entry.name).collect();
    let why = entry.not_explored.map_or_else(String::new, |why| format!(": {why}"));
    Failure::Bad(format!("explore does not support {}{why} (supported: {})", entry.name, able.join(", ")))
}

/// Returns the exit code and the reason for it. The code is never 0 if a part of the search was skipped.
fn verdict(Explored { exploration, findings, .. }: &Explored, limits: &Limits) -> (u8, String) {
    let report = &exploration.report;
    match (&report.violation, &exploration.expects) {
        (Some(found), Some(expected)) if found.invariant == *expected => {
            return (0, format!("pass: {expected} is violated, as expected"));
        }
        (Some(found), _) => return (1, format!("violated: {}", found.invariant)),
        (None, _) => {}
    }
    if let Some(fact) = &exploration.ruled_out {
        return (1, format!("expectation not met: `{fact}` was reached, and `at-most` rules it out"));
    }
    let undecided = |what: &str| (4, format!("undecided: {what}; no violation was found before"));
    if let (Ended::Exhausted, Some(why)) = (report.ended, &findings.undecided) {
        return (4, format!("undecided: {why}"));
    }
    match report.ended {
        Ended::Interrupted => (EXIT_CODE, "undecided: interrupted; no violation was found before".to_owned()),
        Ended::Depth => undecided("the search stopped at the --depth limit"),
        Ended::States => undecided("the search stopped at the --states limit"),
        Ended::Memory => undecided("the search stopped at the --memory limit"),
        Ended::Choices => undecided("a step can choose in too many ways"),
        Ended::Violation | Ended::Exhausted if !report.beyond_start => {
            (5, vacuous(exploration, findings.bounds.timers, limits))
        }
        Ended::Violation | Ended::Exhausted => match &exploration.expects {
            Some(expected) => {
                (1, format!("expectation not met: no violation of {expected} exists within the state constraint"))
            }
            None if exploration.vacuous.is_empty() && findings.bounds.timers.is_some() => {
                (0, "pass: no violation within the bounds".to_owned())
            }
            None if exploration.vacuous.is_empty() => (0, "pass: no violation within the state constraint".to_owned()),
            None => (5, format!("vacuous: {}", exploration.vacuous.join("; "))),
        },
    }
}

/// Explains why the search proves nothing.
fn vacuous(exploration: &Exploration, timers: Option<u32>, limits: &Limits) -> String {
    let advice = match limits.requests {
        0 if timers == Some(0) => "no timer fired and no client asked; use `--timers 1` or `--requests 1`".to_owned(),
        requests if timers == Some(0) => {
            format!("no timer fired; use `--timers 1`, or more than `--requests {requests}`")
        }
        0 => "no client asked for anything; use `--requests 1`".to_owned(),
        requests => format!("use more than `--requests {requests}`, or another `--constraint`"),
    };
    let expected =
        exploration.expects.as_ref().map_or(String::new(), |name| format!("; a violation of {name} is expected"));
    format!("vacuous: nothing happened after the start: {advice}{expected}")
}
