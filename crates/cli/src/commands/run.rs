//! `run`: runs one seed, or several until the first failure.

mod files;
mod losses;
mod reasons;

use crate::args::{RunArgs, ScenarioArgs, Shown};
use crate::shared::baseline::{with_baseline, without_faults};
use crate::shared::catalog::Catalog;
use crate::shared::compare::what_if;
use crate::shared::doing::doing;
use crate::shared::open::{Opened, no_seed_for_a_schedule, open};
use crate::shared::output::{Failure, is_printing, print, print_data, print_report, say};
use crate::shared::progress::Progress;
use crate::shared::signals::{EXIT_CODE, IfStuck, if_stuck, listen};
use crate::shared::stored_run::warn_of_other_run;
use files::RunFiles;
use losses::count_losses;
use reasons::add_reasons;
use splitbrain_core::node::{Harness, NodeId};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::observe::story::Story;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use splitbrain_engine::run::interrupt;
use splitbrain_explain::examined::Examined;
use splitbrain_explain::explanation::failed_check;
use splitbrain_registry::Entry;
use splitbrain_report::files::json;
use splitbrain_report::text::account::Account;
use splitbrain_report::text::{compare, places, run as text, trace};
use splitbrain_scenario::{Finished, Prepared, Repeat, RunOptions, Scenario, ScenarioFile, Seed, SeedRange};
use splitbrain_search::first::first;
use std::borrow::Cow;

pub(crate) fn run(catalog: &Catalog, args: &RunArgs, quiet: bool) -> Result<u8, Failure> {
    let opened = open(catalog, &as_given(args))?;
    let (entry, scenario) = (opened.entry, &opened.scenario);
    let seeds = prepare(&opened, args, quiet)?;
    if !args.what_if.is_empty() || args.redraw_from.is_some() {
        let seed = args.seed.map_or(seeds.first, |Seed(seed)| seed);
        return what_if(catalog, &args.scenario, (&opened.drawn(seed), seed), &args.what_if, args.redraw_from);
    }
    let baseline = args.compare_without_faults.then(|| without_faults(&opened)).transpose()?;
    let several = seeds.count() > 1;
    let twice = if args.twice { " --twice" } else { "" };
    let mut latest = seeds.first;
    let mut progress = Progress::new(quiet || !several);
    let begins = |seed| {
        progress.count(&scenario.id, seed - seeds.first, seeds.count().try_into().unwrap_or(u64::MAX), "seeds");
        doing(text::command_with("run", scenario, seed, twice));
        latest = seed;
    };
    // Only the last of several seeds needs its story.
    let tells_story = !several && opened.swarm.is_none();
    let run = |seed| run_seed(&opened, args, seed, tells_story);
    let listening = listen();
    let found = first(&scenario.file.expect, seeds, run, begins);
    progress.clear();

    // Use standard error, because standard output may contain only JSON.
    let interrupted =
        |seed| say(&format!("interrupted: none of the seeds {}..{seed} showed what is looked for", seeds.first));
    let Ok((seed, mut finished)) = found.map_err(interrupted) else { return Ok(EXIT_CODE) };
    let Opened { scenario, ready, .. } = opened.drawn(seed);
    crate::shared::scripts::review_run(&ready, seed, &mut finished);
    let is_whole = !interrupt::is_set();
    let verdict = keep_verdict(&scenario, seed, &finished, args.json);
    warn_of_other_run(&scenario, seed, || is_whole.then(|| finished.summary.digest.clone()));
    crate::shared::scripts::warn_of_slips(&finished);
    if !args.json {
        record_violation(&ready, seed, &mut finished);
    }
    let continued = if is_whole { count_losses(&ready, seed, &mut finished) } else { None };
    let account = account_of(entry, &ready, (seed, &finished), tells_story, args);
    // An interrupted run cannot be compared.
    let compared = baseline.filter(|_| is_whole).map(|ready| ready.run(seed, RunOptions::default()));
    let compared = compared.filter(|_| !interrupt::is_set());
    if args.show.contains(&Shown::Places) {
        show_places(&ready, seed);
    }
    // The rest takes little time. But writing a file may block, so from here on an interrupt ends the program.
    drop((listening, verdict));
    show_lines(&finished, &args.show);
    // Print the report before writing files. It must not be lost if the disk is full.
    let shown = several.then_some((seeds, latest));
    let code = show(entry, &scenario, seed, (&finished, &account), args, (shown, compared.as_ref()))?;
    let worse = |compared: Finished| with_baseline(finished.verdict.kind, compared.verdict.kind, &scenario).exit_code();
    let code = compared.map_or(code, worse);
    if let Some(out) = args.out.as_ref().filter(|_| is_whole) {
        let files = RunFiles::claim(out, &ready, seed)?;
        files.write(&scenario, seed, &finished, &as_json(&scenario, seed, &finished, &account), continued)?;
        say_unless(quiet, &format!("written to {}", files.folder.display()));
    }
    Ok(if interrupt::is_set() { EXIT_CODE } else { code })
}

/// The further runs for a report can take long, and an interrupt among them must not lose the verdict.
fn keep_verdict(scenario: &Scenario, seed: u64, finished: &Finished, as_json: bool) -> IfStuck {
    let verdict = &finished.verdict;
    let short = if as_json {
        format!("{:#}\n", serde_json::json!({ "scenario": scenario.id, "seed": seed.to_string(), "verdict": verdict }))
    } else {
        let mut lines = vec![Sheet::line("verdict", verdict.kind)];
        lines.extend(verdict.reasons.iter().map(|reason| Sheet::line("", reason)));
        lines.push(Sheet::line("repeat", text::command("run", scenario, seed)));
        joined(lines)
    };
    if_stuck(move || {
        // Whatever blocks the report would block this too.
        if !is_printing() {
            let _ = print_data(&short);
        }
    })
}

fn say_unless(quiet: bool, text: &str) {
    if !quiet {
        say(text);
    }
}

/// Only a report for people has the reasons, which take further runs.
fn account_of(entry: &Entry, ready: &Prepared, run: (u64, &Finished), is_told: bool, args: &RunArgs) -> Account {
    let (seed, finished) = run;
    let story = story_of(ready, seed, finished, is_told);
    let mut account = Account::of(ready, &finished.summary, &story, Examined::of(entry, ready, seed, Some(finished)));
    if !args.json {
        add_reasons(entry, ready, seed, finished, &mut account);
    }
    account
}

/// Returns the story of a run, which repeats the run unless that has told it.
fn story_of<'f>(ready: &Prepared, seed: u64, finished: &'f Finished, is_told: bool) -> Cow<'f, Story> {
    if is_told || finished.recording.is_some() {
        return Cow::Borrowed(&finished.observations.story);
    }
    Cow::Owned(ready.run(seed, RunOptions { story: true, ..RunOptions::default() }).observations.story)
}

/// Runs one seed. A recorded run tells its story in any case.
fn run_seed(opened: &Opened, args: &RunArgs, seed: u64, tells_story: bool) -> Finished {
    // Both runs of a seed are recorded, so that the report can show the first difference.
    if args.twice {
        return opened.seeded().run(seed, RunOptions { repeat: Repeat::Always, ..RunOptions::recording(true) });
    }
    if opened.ready.may_differ() {
        return opened.seeded().run(seed, RunOptions { repeat: Repeat::IfWorthwhile, ..RunOptions::recording(true) });
    }

    let records = args.out.is_some() || !args.show.is_empty();
    if tells_story {
        return opened.ready.run(seed, RunOptions { story: true, ..RunOptions::recording(records) });
    }
    opened.seeded().run(seed, RunOptions::recording(records))
}

/// Checks the options against the scenario, and returns the seeds to run.
fn prepare(opened: &Opened, args: &RunArgs, quiet: bool) -> Result<SeedRange, Failure> {
    if !quiet {
        note_names(&opened.ready.harness());
    }
    no_seed_for_a_schedule(&opened.scenario, args.seed.is_some() || args.seeds.is_some())?;
    if args.show.contains(&Shown::Places)
        && (!opened.ready.kind().has_places || opened.scenario.file.schedule.is_some())
    {
        return Err(Failure::Bad("--show places needs the protocol `servers`, and no schedule".to_owned()));
    }
    let seeds = seeds(args, &opened.scenario.file);
    if let Some(out) = &args.out {
        RunFiles::check(out, &opened.ready, seeds)?;
    }
    Ok(seeds)
}

/// Adds a recording to a violation, and to any failure with a planted bug. The report refers to earlier steps, which
/// only a recording contains.
fn record_violation(ready: &Prepared, seed: u64, finished: &mut Finished) {
    let Finished { summary, recording, .. } = &*finished;
    let has_mistake = !summary.bugs.is_empty() && failed_check(summary, &ready.scenario().file.expect).is_some();
    if (matches!(summary.ending, Ending::Violated(_)) || has_mistake) && recording.is_none() {
        // A node that is not deterministic may behave differently this time.
        let again = ready.run(seed, RunOptions { words: true, ..RunOptions::recording(true) });
        if again.summary.digest == finished.summary.digest {
            finished.recording = again.recording;
            finished.observations = again.observations;
        }
    }
}

/// Says which nodes a program knows by other names than the report, and which one does not run it.
fn note_names(Harness { names, helpers, .. }: &Harness) {
    let pairs = names.iter().zip((0..).map(NodeId::new)).filter(|(name, node)| **name != node.to_string());
    let pairs: Vec<String> = pairs.map(|(name, node)| format!("{name} is {node}")).collect();
    if !pairs.is_empty() {
        say(&format!("note: in reports and faults, the program's {}", pairs.join(", ")));
    }
    if *helpers > 0 {
        say(&format!("note: the additional node {} runs the services", NodeId::new(names.len() as u32)));
    }
}

/// Returns the scenario with all overrides.
fn as_given(args: &RunArgs) -> ScenarioArgs {
    let mut given = args.scenario.clone();
    given.changes.settings.set.extend(args.lenient.then(|| "lenient=true".to_owned()));
    given
}

/// Returns the seeds to run.
fn seeds(args: &RunArgs, file: &ScenarioFile) -> SeedRange {
    match (&args.seed, &args.seeds) {
        _ if file.schedule.is_some() => SeedRange::only(0),
        (Some(Seed(seed)), _) => SeedRange::only(*seed),
        (None, Some(seeds)) => *seeds,
        (None, None) => file.seeds_to_run(),
    }
}

fn show(
    entry: &Entry,
    scenario: &Scenario,
    seed: u64,
    (finished, account): (&Finished, &Account),
    args: &RunArgs,
    (seeds, compared): (Option<(SeedRange, u64)>, Option<&Finished>),
) -> Result<u8, Failure> {
    if args.json {
        let mut report = as_json(scenario, seed, finished, account);
        if let Some(without) = compared {
            report["without_faults"] = compare::as_json(without);
        }
        print_data(&format!("{report:#}\n"))?;
    } else {
        print_report(&text::text_with(entry, scenario, seed, (finished, account), seeds, args.verbose))?;
        if let Some(without) = compared {
            print(&format!("\n{}", compare::of_runs(finished, without)))?;
        }
    }
    Ok(finished.verdict.kind.exit_code())
}

fn as_json(scenario: &Scenario, seed: u64, finished: &Finished, account: &Account) -> serde_json::Value {
    let mut report = json::run(scenario, seed, finished);
    account.add_to(&mut report);
    report
}

fn show_places(ready: &Prepared, seed: u64) {
    let finished = ready.run(seed, RunOptions { places: true, ..RunOptions::default() });
    for line in places::table(&finished.observations.places.calls) {
        say(&line);
    }
}

fn show_lines(finished: &Finished, shown: &[Shown]) {
    let is_shown = |line: &&Line| match line.what {
        TraceEvent::Logged { .. } => shown.contains(&Shown::Logs),
        TraceEvent::Sent { .. } | TraceEvent::Replied { .. } => shown.contains(&Shown::Sent),
        TraceEvent::Delivered { .. } | TraceEvent::Requested { .. } => shown.contains(&Shown::Received),
        _ => false,
    };
    for line in finished.recording.iter().flat_map(|recording| &recording.lines).filter(is_shown) {
        say(&format!("{} {}", trace::seconds(line.time), trace::entry(line)));
    }
}
