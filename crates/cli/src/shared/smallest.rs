//! Finds and reports the smallest form of a failing run, for every command that shrinks.

use crate::shared::open::load;
use crate::shared::output::{Failure, print, print_report};
use crate::shared::progress::Progress;
use crate::shared::provenance::stamped;
use crate::shared::write::{NewFile, write_files};
use serde_json::{Map, Value, json};
use splitbrain_core::spec::escape::joined;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::{interrupt, schedule};
use splitbrain_registry::Entry;
use splitbrain_report::run::{program, quoted_path, required};
use splitbrain_report::why::Explanation;
use splitbrain_report::{scenario::text, shrunk, table::count, table::number};
use splitbrain_scenario::{Expect, Scenario, ScenarioFile};
use splitbrain_search::shrink::{
    Failure as Found, Load, Part, Reason, alternatives, first_failure, freeze_faults, parts, shrink_settings,
    shrink_steps, shrink_timed,
};
use std::path::Path;

/// The maximum number of lines about steps. After an interrupt, there can be thousands.
const LINES_MAX: usize = 300;
/// The same for a timeline of faults and operations, which is long if nothing could be removed.
const TIMELINE_MAX: usize = 60;

/// The smallest run so far.
struct Smallest {
    file: ScenarioFile,
    steps: u64,
    evidence: String,
    /// The trace, and whether each of its steps is needed. `None` if only the scenario was simplified.
    schedule: Option<(Recording, bool)>,
    /// The parts of the scenario, if only that was simplified.
    parts: Vec<Part>,
    /// The faults and operations of real servers.
    timeline: Vec<String>,
    /// The run without its repetitions, if only the scenario was simplified.
    condensed: Option<(Recording, Explanation)>,
    /// The other names of nodes.
    aliases: Option<String>,
    /// What the violated check requires, and the settings that the failure needs.
    notes: Vec<String>,
}

impl Smallest {
    fn of(Found { mut file, steps, evidence, reason, .. }: Found) -> Self {
        if reason.is_stall() {
            file.expect.stalls = file.expect.stalls.take().or_else(|| phrase(&evidence));
        }
        let (parts, timeline) = Default::default();
        Smallest {
            file,
            steps,
            evidence,
            schedule: None,
            parts,
            timeline,
            condensed: None,
            aliases: None,
            notes: Vec::new(),
        }
    }

    /// Returns the lengths of the prefix and of the cycle, if the run ends in one.
    fn lasso(&self) -> Option<(usize, usize)> {
        let (_, explanation) = self.condensed.as_ref()?;
        Some((explanation.steps.len(), explanation.cycle.as_ref()?.len()))
    }
}

/// A failing run and its smallest form.
pub(crate) struct Shrunk {
    failed: Found,
    smallest: Smallest,
}

impl Shrunk {
    /// Returns what the smallest scenario expects.
    pub fn expectations(&self) -> &Expect {
        &self.smallest.file.expect
    }

    /// Returns the number of steps that remain. For a stall, these are its prefix and one round of its cycle.
    pub fn steps(&self) -> u64 {
        self.smallest.lasso().map_or(self.smallest.steps, |(prefix, cycle)| (prefix + cycle) as u64)
    }
}

/// Shrinks the run from `seed`. Returns `None` if it does not fail.
pub(crate) fn shrink_seed(
    entry: &Entry,
    scenario: &Scenario,
    seed: u64,
    by_steps: bool,
    quiet: bool,
) -> Option<Shrunk> {
    let load = |file: &ScenarioFile| load(entry, scenario, file);
    let failed = first_failure(&load, &scenario.file, seed)?;
    let mut start = failed.clone();
    start.file.expect = expecting(&scenario.file.expect, &failed).into();
    let mut progress = Progress::new(quiet);
    let mut smallest = shrink(&load, start, by_steps, &mut progress);
    smallest.aliases = load(&smallest.file).and_then(|ready| shrunk::aliases(&ready.harness()));
    smallest.notes.extend(required(entry, &failed.reason.check));
    if entry.kind().varies_config {
        drop_needless_settings(&load, &mut smallest.file);
        let settings = shrunk::settings(&smallest.file);
        smallest.notes.extend((!settings.is_empty()).then(|| format!("settings   {}", settings.join(", "))));
    }
    progress.clear();
    Some(Shrunk { failed, smallest })
}

/// Removes the keys of `config` without which the run is exactly the same.
fn drop_needless_settings(load: &Load, file: &mut ScenarioFile) {
    let result = |file: &ScenarioFile| {
        let summary = load(file)?.run(file.seeds_to_run().first, false).summary;
        Some((summary.digest, summary.ending))
    };
    let Some(wanted) = result(file).filter(|_| !interrupt::is_set()) else { return };

    for key in file.config.clone().keys() {
        let mut fewer = file.clone();
        fewer.config.remove(key);
        if result(&fewer).as_ref() == Some(&wanted) {
            *file = fewer;
        }
    }
}

/// Prints a shrunk run, and writes it to a file if the user wants that.
pub(crate) fn show(scenario: &Scenario, shrunk: &Shrunk, out: Option<&Path>) -> Result<(), Failure> {
    print_report(&report(&shrunk.failed, &shrunk.smallest))?;
    if let Some(path) = out {
        write(scenario, shrunk, path)?;
        let path = quoted_path(&path.display().to_string());
        print(&joined([format!("written    {path}: `{} run {path}` repeats it", program())]))?;
    }
    Ok(())
}

/// Writes a shrunk run as a scenario.
pub(crate) fn write(scenario: &Scenario, shrunk: &Shrunk, path: &Path) -> Result<(), Failure> {
    write_files(&[NewFile::data(path.to_owned(), &text(&concise(scenario, &shrunk.smallest)))])
}

/// Describes a shrunk run as JSON, with the scenario that repeats it.
pub(crate) fn as_json(scenario: &Scenario, Shrunk { failed, smallest }: &Shrunk) -> Value {
    json!({
        "check": failed.reason.check,
        "evidence": smallest.evidence,
        "steps_before": failed.steps,
        "steps": smallest.steps,
        "prefix": smallest.lasso().map(|(prefix, _)| prefix),
        "cycle": smallest.lasso().map(|(_, cycle)| cycle),
        "minimal": smallest.schedule.as_ref().is_some_and(|(_, all_needed)| *all_needed),
        "interrupted": interrupt::is_set(),
        "file": concise(scenario, smallest),
    })
}

/// Returns the expectation that the run fails as it does.
fn expecting(expect: &Expect, found: &Found) -> Expect {
    let (violates, stalls) = match found.reason.is_stall() {
        true => (None, expect.stalls.clone()),
        false => (Some(found.reason.check.clone()), None),
    };
    Expect { violates, stalls, reaches: Vec::new(), ..expect.clone() }
}

/// Returns the longest phrase of a reason that contains no names and numbers.
fn phrase(evidence: &str) -> Option<String> {
    let words: Vec<&str> = evidence.split(' ').collect();
    let phrases = words.split(|word| !word.chars().all(char::is_alphabetic)).map(|phrase| phrase.join(" "));
    phrases.max_by_key(String::len).filter(|phrase| !phrase.is_empty())
}

fn shrink(load: &Load, start: Found, by_steps: bool, progress: &mut Progress) -> Smallest {
    let interrupted = interrupt::flag();
    if start.file.schedule.is_none() && load(&start.file).is_some_and(|ready| ready.kind().shrinks_by_time) {
        return with_fixed_times(load, start, progress);
    }
    let simple = match start.file.schedule {
        Some(_) => start,
        None => shrink_settings(load, start, interrupted, |found| {
            progress.say(&format!("simplifying the scenario: {}", shrunk::size(&found.file, found.steps)));
        }),
    };
    let candidates = match simple.file.schedule {
        _ if !by_steps || simple.reason.is_stall() => Vec::new(),
        Some(_) => vec![simple.clone()],
        None => alternatives(load, simple.clone()),
    };
    let schedules = candidates.iter().filter_map(|found| as_schedule(load, found, progress));
    schedules.min_by_key(|smallest| smallest.steps).unwrap_or_else(|| {
        let simple = freeze_faults(load, simple, interrupted);
        let parts = if interrupt::is_set() { Vec::new() } else { parts(load, &simple) };
        Smallest { parts, condensed: condensed(load, &simple), ..Smallest::of(simple) }
    })
}

fn condensed(load: &Load, found: &Found) -> Option<(Recording, Explanation)> {
    let finished = load(&found.file).filter(|_| !interrupt::is_set())?.run(found.seed(), true);
    let explanation = Explanation::by_condensing(&finished, finished.recording.as_ref()?, &found.reason.check);
    Some((finished.recording?, explanation))
}

fn with_fixed_times(load: &Load, start: Found, progress: &mut Progress) -> Smallest {
    let simple = shrink_timed(load, start, interrupt::flag(), &mut |found| {
        progress.say(&format!("removing faults and operations: {}", shrunk::size(&found.file, found.steps)));
    });
    let recording = load(&simple.file).and_then(|ready| ready.run(simple.seed(), true).recording);
    let timeline = recording.as_ref().map(shrunk::timeline).unwrap_or_default();
    Smallest { timeline, ..Smallest::of(simple) }
}

/// Turns the run into a schedule without needless steps. Returns `None` if no schedule repeats the failure.
fn as_schedule(load: &Load, found: &Found, progress: &mut Progress) -> Option<Smallest> {
    let ready = load(&found.file)?;
    let replay = ready.steps(found.seed()).ok()?;
    let fails = |summary: &Summary| Reason::of(summary, &found.file.expect).is_some_and(|(why, _)| why == found.reason);
    let remaining = shrink_steps(replay.as_ref(), &fails, u64::MAX, interrupt::flag(), &mut |steps| {
        progress.say(&format!("removing steps: {} left", number(steps as u64)));
    })?;
    let recording = replay.play(&remaining.steps, true).recording?;
    let file = found.file.clone().played(schedule::of_recording(&recording, found.file.nodes));
    // Steps for syncs are needed only if the failure depends on unsynced records.
    let simpler = with_immediate_disks(&file).and_then(|simpler| first_failure(load, &simpler, 0));
    let simpler = simpler.filter(|simpler| simpler.reason == found.reason);
    if let Some(smallest) = simpler.and_then(|simpler| as_schedule(load, &simpler, progress)) {
        return Some(smallest);
    }
    // The schedule must also fail outside of this search.
    let finished = load(&file)?.run(0, true);
    let (reason, evidence) = Reason::of(&finished.summary, &file.expect)?;
    let schedule = Some((finished.recording?, remaining.all_needed));
    let steps = remaining.steps.len() as u64;
    (reason == found.reason).then(|| Smallest { file, steps, evidence, schedule, ..Smallest::of(found.clone()) })
}

/// Returns the schedule without its syncs, for disks that take no time. Returns `None` if it has no syncs.
fn with_immediate_disks(file: &ScenarioFile) -> Option<ScenarioFile> {
    let is_sync = |line: &String| line.split(' ').find(|word| !word.starts_with('@')) == Some("sync");
    let mut simpler = file.clone();
    simpler.schedule.as_mut()?.retain(|line| !is_sync(line));
    simpler.disk.sync = Default::default();
    (simpler.schedule != file.schedule).then_some(simpler)
}

fn report(failed: &Found, smallest: &Smallest) -> String {
    let check = &failed.reason.check;
    let verdict = if failed.reason.is_stall() { check.clone() } else { format!("violated {check}") };
    let mut lines = vec![
        format!("verdict    {verdict}: {}", smallest.evidence),
        format!("before     {}", shrunk::size(&failed.file, failed.steps)),
        format!("now        {}", shrunk::size(&smallest.file, smallest.steps)),
    ];
    if smallest.schedule.as_ref().is_some_and(|(_, all_needed)| *all_needed) {
        lines.push("           without any one of these steps, the violation disappears".to_owned());
    }
    if let Some((prefix, cycle)) = smallest.lasso() {
        lines.push(format!(
            "           without repetitions: a prefix of {}, and a cycle of {cycle}",
            count(prefix as u64, "step")
        ));
    }
    lines.extend(smallest.notes.iter().cloned());
    lines.extend(smallest.aliases.iter().map(|aliases| format!("names      {aliases}")));

    let nodes = smallest.file.nodes;
    if let Some((recording, _)) = &smallest.schedule {
        lines.extend(section("steps", &shrunk::story(recording, nodes), LINES_MAX));
    } else if let Some((recording, explanation)) = &smallest.condensed {
        let roles = if explanation.cycle.is_none() { ", and the last changes of roles" } else { "" };
        lines.push(format!("steps      the faults, the first step of each kind{roles}"));
        lines.extend(shrunk::story_of(&explanation.lines(recording), nodes));
        if let Some(cycle) = explanation.lines_of_cycle(recording) {
            lines.push(format!("cycle      {}", explanation.about_cycle()));
            lines.extend(shrunk::story_of(&cycle, nodes));
        }
    } else if !smallest.timeline.is_empty() {
        lines.extend(section("timeline", &smallest.timeline, TIMELINE_MAX));
    }
    lines.extend(shrunk::parts(&smallest.parts));
    lines.push(String::new());
    joined(lines)
}

/// Returns the last lines of a story, below a label.
fn section(label: &str, story: &[String], most: usize) -> Vec<String> {
    let hidden = story.len().saturating_sub(most);
    let earlier = count(hidden as u64, "earlier line");
    let heading = if hidden > 0 { format!("{label:11}{earlier} not shown") } else { label.to_owned() };
    [&[heading], &story[hidden..]].concat()
}

/// Returns the scenario as JSON, without values that are the defaults.
fn concise(scenario: &Scenario, smallest: &Smallest) -> Value {
    let mut file = smallest.file.clone();
    let check = file.expect.violates.as_deref().map_or("stalls".to_owned(), |name| format!("violates {name}"));
    let what = if file.schedule.is_some() { "schedule" } else { "scenario" };
    file.about = format!("The smallest {what} found that {check}, shrunk from {}", scenario.id);
    let bare = ScenarioFile::from_json(&json!({ "about": "", "protocol": "", "nodes": 0 }));
    match (file.to_json(), bare.and_then(|bare| bare.to_json())) {
        (Ok(Value::Object(file)), Ok(Value::Object(mut default))) => {
            // Scripts read which checks count.
            default["expect"]["holds"] = Value::Null;
            stamped(Value::Object(without_defaults(file, &default)))
        }
        (file, _) => file.unwrap_or_default(),
    }
}

fn without_defaults(file: Map<String, Value>, default: &Map<String, Value>) -> Map<String, Value> {
    let kept = file.into_iter().filter(|(key, value)| default.get(key) != Some(value));
    let inner = |(key, value): (String, Value)| match (value, default.get(&key)) {
        (Value::Object(inner), Some(Value::Object(default))) => (key, Value::Object(without_defaults(inner, default))),
        (value, _) => (key, value),
    };
    kept.map(inner).collect()
}
