//! `hunt`: searches for a failure with many plans of faults, and shrinks it.

mod budget;
mod coverage;
mod known;

use crate::args::HuntArgs;
use crate::shared::campaign::{self, Invocation, Part, Seen, Stops, Work, input};
use crate::shared::catalog::Catalog;
use crate::shared::control::Searcher;
use crate::shared::doing::doing;
use crate::shared::open::{Opened, candidates};
use crate::shared::output::{Failure, print, print_json, print_report, say, warn_once};
use crate::shared::progress::{Progress, deadline};
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::smallest::{as_json, claim_out, show, write};
use crate::shared::workers::{Workers, workers};
use crate::shared::write::{Destination, Kind, claim};
use budget::{Budget, watch};
use coverage::CoverageFile;
use known::Known;
use serde_json::json;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::names::unknown;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::run::interrupt;
use splitbrain_explain::examined::Examined;
use splitbrain_explain::smallest::Shrunk;
use splitbrain_registry::Entry;
use splitbrain_report::text::hunt as text;
use splitbrain_report::text::run::{command, quoted_path};
use splitbrain_report::text::smallest;
use splitbrain_results::jobs::Nightly;
use splitbrain_scenario::{Scenario, SeedRange, VerdictKind, plans};
use splitbrain_search::hunt::{Candidate, Covered, EXPLORE, ForServers, Found, Hunt, Search, Stop};
use splitbrain_search::shrink::Reason;
use std::ops::ControlFlow;

pub(crate) fn run(catalog: &Catalog, args: &HuntArgs, invocation: Invocation, quiet: bool) -> Result<u8, Failure> {
    let (opened, mut candidates) = candidates(catalog, &args.scenario)?;
    let scenario = &opened.scenario;
    skip_plans(&mut candidates, &args.skip_plan, opened.entry)?;
    let servers = ForServers::add_to(&mut candidates, opened.entry, !args.no_failpoints);
    warn_of_idle_options(args, scenario, servers.is_some());

    let coverage = args.coverage.as_ref().map(|folder| CoverageFile::read(folder, &opened)).transpose()?;
    let out = if args.spread.reports_here() { claim_outputs(args)? } else { None };
    let earlier = coverage.as_ref().map(|file| &file.earlier);
    let budget @ Budget { seeds, time } = Budget::of(args, &opened, earlier.map_or(0, Covered::next_seed), invocation);
    let mut session = match campaign::start(&args.spread, invocation, quiet, || work(&opened, seeds, args))? {
        ControlFlow::Continue(session) => session,
        ControlFlow::Break(code) => return Ok(code),
    };

    let pool = workers(args.jobs)?;
    let command = command_of(scenario, args, budget);
    doing(command.clone());
    let shards = session.merges().filter(|shards| *shards > 1).map(|shards| format!("  # in {shards} shards"));
    let command = command + &shards.unwrap_or_default();

    let mut known = Known::read(args, scenario);
    let (kinds, is_late) = (known.kinds(), &deadline(time));
    let stop = Stop { at_first_failure: !args.all, known: &kinds, is_late };
    let search = Search { candidates: &candidates, servers, earlier, aim: None, stop };

    let is_shard = session.is_shard();
    let (_listening, is_merge, journal) = (listen(), session.merges().is_some(), &mut session.journal);
    let mut hunted = pool.install(|| match is_merge {
        true => search.merge(journal),
        false => {
            let mut show = watch(&opened, &kinds, journal.count(seeds), budget, quiet);
            search.run(seeds, journal, &mut |hunt| {
                if !is_shard {
                    known.record(hunt, &opened);
                }
                show(hunt);
            })
        }
    });

    session.sync()?;
    warn_of_snapshots(&hunted);
    hunted.review.doubts.iter().cloned().for_each(warn_once);

    if is_shard {
        hunted.filed = known.look_up(&hunted);
        return session.report_shard(verdict_of_shard(scenario, &hunted), &seen(scenario, &hunted));
    }
    if session.lacks_seeds() {
        return session.report_missing(Some(seen(scenario, &hunted)));
    }
    hunted.is_out_of_time |= is_merge && time.is_some() && args.all && u128::from(hunted.count) < seeds.count();

    // The same command must find the same seeds again, if it is to resume.
    let may_resume = session.has_folder() && hunted.is_interrupted;
    let stored = coverage.as_ref().filter(|_| !may_resume).map_or(Ok(()), |file| file.add(&mut hunted, seeds));
    hunted.filed = known.settle(&hunted, &opened, Searcher { pool: &pool, quiet });
    report((&opened, &search), (&hunted, &command), (args, out.as_ref()), &pool, quiet)?;
    known.check().and(stored)?;

    if interrupt::is_set() {
        say("interrupted: the hunt is not complete");
        session.say_how_to_resume();
        return Ok(EXIT_CODE);
    }
    Ok(text::verdict(scenario, &hunted).exit_code())
}

/// Returns the file for the shrunk failure, if the user has named one.
fn claim_outputs(args: &HuntArgs) -> Result<Option<Destination>, Failure> {
    for folder in args.failures.iter().chain(&args.coverage) {
        claim(folder, Kind::Folder)?;
    }
    claim_out(args.out.as_deref())
}

/// Another shard may find the expected violation, or make a bug act.
fn verdict_of_shard(scenario: &Scenario, hunted: &Hunt) -> VerdictKind {
    match text::verdict(scenario, hunted) {
        VerdictKind::Unmet | VerdictKind::Vacuous => VerdictKind::Pass,
        verdict => verdict,
    }
}

fn warn_of_snapshots(hunted: &Hunt) {
    if let Some(seed) = hunted.changed_by_snapshot {
        let risk = "earlier ones may have missed a failure";
        warn_once(format!("a snapshot has changed a run of seed {seed}, so all later runs have started cold; {risk}"));
    }
}

/// Returns the command that repeats a hunt.
fn command_of(scenario: &Scenario, args: &HuntArgs, Budget { seeds, time }: Budget) -> String {
    let mut command = text::command(scenario, seeds, args.all);
    command.extend(time.map(|time| format!(" --time {time}")));
    command.extend(args.no_failpoints.then_some(" --no-failpoints"));
    command.extend(args.skip_plan.iter().map(|plan| format!(" --skip-plan {plan}")));
    command
        .extend(args.coverage.iter().map(|folder| format!(" --coverage {}", quoted_path(&folder.to_string_lossy()))));
    command
}

fn skip_plans(candidates: &mut Vec<Candidate>, skipped: &[String], entry: &Entry) -> Result<(), Failure> {
    let bad = |why: String| Err(Failure::Bad(format!("--skip-plan: {why}")));
    let names: Vec<&str> = plans().iter().map(|plan| plan.name).chain([EXPLORE]).collect();
    let skipped = Vec::from_iter(skipped.iter().map(|name| name.to_ascii_lowercase()));
    for name in &skipped {
        if !names.contains(&name.as_str()) {
            return bad(unknown("plan", name, &names));
        }
        if name == "calm" && entry.kind().has_places {
            return bad("a hunt for `servers` needs `calm`, to which it adds its faults".to_owned());
        }
        if candidates.iter().all(|candidate| candidate.plan != *name) {
            warn_once(format!("--skip-plan {name} has no effect: this hunt does not use that plan"));
        }
    }

    candidates.retain(|candidate| !skipped.contains(&candidate.plan));
    if candidates.is_empty() { bad("no plan is left".to_owned()) } else { Ok(()) }
}

fn warn_of_idle_options(args: &HuntArgs, scenario: &Scenario, is_of_servers: bool) {
    let one = scenario.file.seed.map(|seed| ("seed", SeedRange { first: seed.0, last: seed.0 }));
    if let Some((key, seeds)) = scenario.file.seeds.map(|seeds| ("seeds", seeds)).or(one)
        && args.seeds.is_none()
    {
        warn_once(format!("the scenario's `{key}` has no effect on a hunt: write `--seeds {seeds}`, or use `sweep`"));
    }
    if args.no_failpoints && !is_of_servers {
        warn_once(
            "--no-failpoints has no effect: only a hunt for `servers` without a chosen plan has failpoints".to_owned(),
        );
    }
}

fn work<'w>(opened: &'w Opened, seeds: SeedRange, args: &HuntArgs) -> Work<'w> {
    let scenario = &opened.scenario;
    let mut options: Vec<String> = scenario.overrides.iter().map(|change| format!("--set {change}")).collect();
    options.extend(
        [("--all", args.all), ("--no-failpoints", args.no_failpoints)]
            .iter()
            .filter(|(_, is_given)| *is_given)
            .map(|(option, _)| (*option).to_owned()),
    );
    options.extend(args.skip_plan.iter().map(|plan| format!("--skip-plan {plan}")));

    Work {
        parts: vec![Part { name: scenario.id.clone(), seeds, ready: Some(&*opened.ready), scenario: None }],
        options,
        content: vec![json!(scenario.file).to_string()],
        inputs: vec![input(&args.scenario.scenario, &scenario.origin, &scenario.text)],
        stops: match args.time {
            Some(_) => Stops::InTime,
            None if args.all => Stops::Never,
            None => Stops::EachShard,
        },
        json: args.json,
        nightly: Some(Nightly {
            seeds,
            time: args.time,
            failures: args.failures.clone(),
            coverage: args.coverage.clone(),
        }),
    }
}

fn seen(scenario: &Scenario, hunted: &Hunt) -> Vec<Seen> {
    let seen = |found: &Found| Seen {
        what: format!("{}: {}", scenario.id, found.reason.check),
        seeds: found.by_plan.iter().sum(),
        repeat: Some(command("run", found.drawn.scenario(), found.seed)),
    };
    hunted.found.iter().map(seen).collect()
}

/// Prints the report, and shrinks the first new failure. `command` repeats the hunt.
fn report(
    (opened, search): (&Opened, &Search),
    (hunted, command): (&Hunt, &str),
    (args, out): (&HuntArgs, Option<&Destination>),
    pool: &Workers,
    quiet: bool,
) -> Result<(), Failure> {
    let (entry, scenario, candidates) = (opened.entry, &opened.scenario, search.candidates);
    let examine = |found: &Found| Examined::of(entry, &found.drawn, found.seed, None);
    let examined: Vec<Examined> = hunted.found.iter().map(examine).collect();

    let is_new = |found: &Found| !search.stop.known.iter().any(|known| known.accounts_for(&found.kind()));
    let counting = || (0..hunted.found.len()).filter(|index| !hunted.is_allowed(*index));
    let first = counting().find(|index| is_new(&hunted.found[*index])).or(counting().next());
    let (first, may_shrink) =
        (first.unwrap_or(0), first.is_some() && !args.all && !args.no_shrink && !interrupt::is_set());
    let found = hunted.found.get(first).filter(|found| may_shrink && found.reason != Reason::nondeterminism());

    let mut json = args.json.then(|| text::json(entry, scenario, candidates, (hunted, &examined)));
    // The smallest form tells a failure best, unless the user would have to wait minutes for it.
    let is_told_once = |found: &Found| hunted.found.len() == 1 && !found.drawn.kind().shrinks_by_time;
    let begins_with_hunt = args.verbose || !found.is_some_and(is_told_once);
    let mut files = text::files(hunted);
    let print_hunt = |files: &mut Vec<String>, shrunk: Option<usize>| {
        print_report(&text::text(entry, scenario, candidates, (hunted, &examined), (args.all, args.verbose), shrunk))?;
        let repeat = (args.verbose || hunted.found.is_empty()).then(|| ["".to_owned(), Sheet::line("repeat", command)]);
        print(&joined(files.drain(..).chain(repeat.into_iter().flatten())))
    };
    if args.json {
        files.drain(..).for_each(|line| say(&line));
    } else if begins_with_hunt {
        print_hunt(&mut files, found.map(|_| first))?;
    }

    let mut written = Ok(());
    if let Some(found) = found {
        let drawn = found.drawn.scenario();
        let shrunk = pool.install(|| {
            let mut progress = Progress::new(quiet);
            Shrunk::of_hunt(entry, candidates, found, &mut |stage| progress.say(&smallest::progress(stage)))
        });
        match (shrunk, &mut json) {
            (None, _) if !interrupt::is_set() => {
                return Err(Failure::Internal(format!("seed {} failed only once", found.seed)));
            }
            // An interrupt has ended the run that was to be shrunk, but the hunt knows its failure.
            (None, None) if !begins_with_hunt => print_hunt(&mut files, None)?,
            (None, _) => {}
            (Some(shrunk), Some(json)) => {
                json["shrunk"] = as_json(drawn, &shrunk);
                written = out.into_iter().try_for_each(|file| write(drawn, &shrunk, file));
            }
            (Some(shrunk), None) if begins_with_hunt => {
                show(drawn, &shrunk, &format!("\n{}", smallest::sequel(&shrunk, args.verbose)), out)?
            }
            (Some(shrunk), None) => show(drawn, &shrunk, &smallest::text(&shrunk, false), out)?,
        }
        print(&joined(files))?;
    }
    // The report must not be lost if the disk is full.
    json.iter().try_for_each(print_json).and(written)
}
