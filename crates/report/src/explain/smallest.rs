//! Finds and reports the smallest form of a failing run, for every command that shrinks and for the site.

mod of_hunt;

use crate::explain::account::described;
use crate::explain::explanation::Explanation;
use crate::text::run::{failure, required};
use crate::text::schedule;
use crate::text::steps::Steps;
use crate::text::table::{count, number};
use crate::text::vocabulary::Vocabulary;
use serde_json::{Map, Value, json};
use splitbrain_core::node::SortedSet;
use splitbrain_core::spec::sheet::Sheet;
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_scenario::design::PACE;
use splitbrain_scenario::{Expect, RunOptions, Runnable, Scenario, ScenarioFile, VerdictKind};
use splitbrain_search::shrink::{
    Failure as Found, Form, Load, Part, Phase, Reason, Schedule, Stage, first_failure, parts, smallest_form,
};

/// Receives a line about what shrinking is doing.
pub type Progress<'p> = &'p mut dyn FnMut(&str);

/// The maximum number of lines about steps. Two screens then hold the whole report.
const LINES_MAX: usize = 90;
/// The same for a run that has kept its repetitions. Only its key steps matter.
const CONDENSED_MAX: usize = 28;
/// The same for a timeline of faults and operations, which is long if nothing could be removed.
const TIMELINE_MAX: usize = 60;

/// The smallest run so far.
struct Smallest {
    file: ScenarioFile,
    steps: u64,
    reason: Reason,
    evidence: String,
    /// Whether it is a schedule of which each step is needed.
    is_minimal: bool,
    /// What its steps prove.
    meaning: Option<&'static str>,
    /// Its failure in words, unless servers have run it.
    told: Option<Told>,
    /// The parts of the scenario, if only that was simplified.
    parts: Vec<Part>,
    /// The faults and operations of real servers.
    timeline: Vec<String>,
    /// Whether only its scenario was simplified.
    is_scenario: bool,
    /// The other names of nodes.
    aliases: Option<String>,
    /// What the violated check requires.
    required: Option<String>,
    /// The protocol, with the settings that the failure needs.
    cluster: String,
    /// The planted bugs, with their descriptions.
    bugs: Vec<String>,
}

/// A failure in words.
struct Told {
    /// One sentence, and further reasons.
    answer: (String, Vec<String>),
    explanation: Explanation,
    steps: Steps,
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
            reason,
            evidence: evidence.to_string(),
            is_minimal: false,
            meaning: None,
            told: None,
            parts,
            timeline,
            is_scenario: false,
            aliases: None,
            required: None,
            cluster: String::new(),
            bugs: Vec::new(),
        }
    }

    /// Returns the lengths of the prefix and of the cycle, if the run ends in one.
    fn lasso(&self) -> Option<(usize, usize)> {
        let Told { explanation, .. } = self.told.as_ref()?;
        Some((explanation.steps.len(), explanation.cycle.as_ref()?.len()))
    }
}

/// A failing run and its smallest form.
pub struct Shrunk {
    failed: Found,
    smallest: Smallest,
}

impl Shrunk {
    /// Returns the failure as it was found.
    pub fn original(&self) -> &Found {
        &self.failed
    }

    /// Returns the check that the smallest run fails.
    pub fn check(&self) -> &str {
        &self.smallest.reason.check
    }

    /// Returns what was observed in the smallest run.
    pub fn evidence(&self) -> &str {
        &self.smallest.evidence
    }

    /// Returns the report with the verdict and the steps. `verbose` adds the sizes, and the parts that it needs.
    pub fn text(&self, verbose: bool) -> String {
        let mut sheet = answer(&self.smallest, verbose);
        body(&mut sheet, &self.failed, &self.smallest);
        sheet.text()
    }

    /// Returns the report for a reader who has just been told the failure.
    pub fn sequel(&self, verbose: bool) -> String {
        let mut sheet = Sheet::new(verbose);
        let Smallest { evidence, told, .. } = &self.smallest;
        let answer = told.as_ref().map_or(evidence, |told| &told.answer.0);
        sheet.add("shrunk", (*evidence != *self.failed.evidence).then(|| answer.clone()));
        body(&mut sheet, &self.failed, &self.smallest);
        sheet.text()
    }

    /// Describes the run as JSON, without its scenario.
    pub fn json(&self) -> Value {
        let Shrunk { failed, smallest } = self;
        json!({
            "check": smallest.reason.check,
            "evidence": smallest.evidence,
            "steps_before": failed.steps,
            "steps": smallest.steps,
            "prefix": smallest.lasso().map(|(prefix, _)| prefix),
            "cycle": smallest.lasso().map(|(_, cycle)| cycle),
            "minimal": smallest.is_minimal,
            "interrupted": interrupt::is_set(),
        })
    }

    /// Returns what the smallest scenario expects.
    pub fn expectations(&self) -> &Expect {
        &self.smallest.file.expect
    }

    /// Returns the smallest scenario.
    pub fn file(&self) -> &ScenarioFile {
        &self.smallest.file
    }

    /// Returns the number of steps that remain. For a stall, these are its prefix and one round of its cycle.
    pub fn steps(&self) -> u64 {
        self.smallest.lasso().map_or(self.smallest.steps, |(prefix, cycle)| (prefix + cycle) as u64)
    }
}

/// A run that fails.
pub struct Failing<'e> {
    entry: &'e Entry,
    scenario: Scenario,
    failed: Found,
}

impl<'e> Failing<'e> {
    /// Returns `None` if the run from `seed` does not fail.
    pub fn of(entry: &'e Entry, scenario: &Scenario, seed: u64) -> Option<Self> {
        let read = as_if_read(scenario, &scenario.file)?;
        let failed = first_failure(&|file| loaded(entry, &read, file), &scenario.file, seed)?;
        Some(Failing { entry, scenario: read, failed })
    }

    /// Returns why the run fails.
    pub fn reason(&self) -> &Reason {
        &self.failed.reason
    }

    /// See [`Found::shrinks_to_excerpt`].
    pub fn shrinks_to_excerpt(&self) -> bool {
        self.failed.shrinks_to_excerpt()
    }

    /// Shrinks the run. It becomes a schedule only `by_steps`.
    pub fn shrink(self, by_steps: bool, progress: Progress) -> Shrunk {
        let Failing { entry, scenario, mut failed } = self;
        let load = |file: &ScenarioFile| loaded(entry, &scenario, file);
        let mut start = failed.clone();

        // The size of a schedule is that of its lines, before and after.
        let ready = failed.file.schedule.as_ref().and_then(|_| load(&failed.file));
        failed.steps = ready.and_then(|ready| Some(ready.steps(0).ok()?.count() as u64)).unwrap_or(failed.steps);

        start.file.expect = expecting(&failed.file.expect, &failed).into();
        let mut smallest = shrink(&load, start, by_steps, progress);
        smallest.aliases = load(&smallest.file).and_then(|ready| schedule::other_names(&ready.harness()));
        smallest.required = required(entry, &failed.reason.check);
        let has_settings = load(&smallest.file).is_some_and(|ready| ready.kind().varies_config);
        if has_settings {
            drop_needless_settings(&load, &mut smallest.file);
        }
        smallest.cluster = schedule::cluster(&smallest.file, has_settings);
        if let Some(ready) = load(&smallest.file).filter(|_| smallest.timeline.is_empty()) {
            smallest.told = told(&*ready, &failed.reason.check, smallest.is_scenario);
        }
        let rows = smallest.told.iter().flat_map(|told| &told.steps.rows);
        let bugs = SortedSet::from_iter(rows.flat_map(|row| &row.bugs));
        smallest.bugs = bugs.into_iter().map(|bug| described(bug, entry.bugs)).collect();
        Shrunk { failed, smallest }
    }
}

/// Returns a changed scenario as it is after it was written to a file, which forgets how it has come about.
pub fn as_if_read(scenario: &Scenario, file: &ScenarioFile) -> Option<Scenario> {
    let text = file.to_json().ok()?.to_string();
    Scenario::parse(&text, &scenario.origin, &[]).ok()
}

fn loaded(entry: &Entry, original: &Scenario, file: &ScenarioFile) -> Option<Box<dyn Runnable>> {
    entry.load(original.with_file(file.clone()).ok()?).ok()
}

/// Removes the keys of `config` without which the run is exactly the same. That must also hold for correct nodes,
/// because a planted bug may be to ignore a key.
fn drop_needless_settings(load: &Load, file: &mut ScenarioFile) {
    let run = |file: &ScenarioFile| {
        let summary = load(file)?.run(file.seeds_to_run().first, false).summary;
        Some((summary.digest, summary.ending))
    };
    let result = |file: &ScenarioFile| {
        let correct = file.without_bugs().map(|correct| ScenarioFile { lenient: file.schedule.is_some(), ..correct });
        Some((run(file)?, correct.as_ref().and_then(run)))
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

fn shrink(load: &Load, start: Found, by_steps: bool, progress: Progress) -> Smallest {
    let is_excerpt = start.shrinks_to_excerpt();
    match smallest_form(load, start, by_steps, interrupt::flag(), &mut |stage| progress(&in_words(stage))) {
        Form::Steps(Schedule { failure, all_needed }) => {
            let meaning = match failure.reason.is_stall() {
                true if failure.assumes.no_loss => {
                    Some("after these steps nothing fails, but the nodes do not recover")
                }
                true => Some("other messages are lost; then nothing fails, but the nodes do not recover"),
                false if is_excerpt => Some("an excerpt: the other steps of the run leave the evidence as it is"),
                false => all_needed.then_some("without any one of these steps, the violation disappears"),
            };
            Smallest { is_minimal: all_needed, meaning, ..Smallest::of(failure) }
        }
        Form::Scenario(simple) => {
            let parts = if interrupt::is_set() { Vec::new() } else { parts(load, &simple) };
            Smallest { parts, is_scenario: true, ..Smallest::of(simple) }
        }
        Form::Timeline(simple) => {
            let recording = load(&simple.file).and_then(|ready| ready.run(simple.seed(), true).recording);
            Smallest {
                timeline: recording.as_ref().map(schedule::timeline).unwrap_or_default(),
                ..Smallest::of(simple)
            }
        }
    }
}

fn in_words(stage: Stage) -> String {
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

fn told(ready: &dyn Runnable, check: &str, is_scenario: bool) -> Option<Told> {
    // The steps would be those of a run that is cut short.
    if (is_scenario || !ready.kind().is_cheap_to_repeat) && interrupt::is_set() {
        return None;
    }
    let seed = if is_scenario { ready.scenario().file.seeds_to_run().first } else { 0 };
    let finished = ready.run_with(seed, RunOptions { words: true, ..RunOptions::recording(true) });
    let explanation = match is_scenario {
        true => Explanation::by_condensing(&finished, finished.recording.as_ref()?, check),
        false => Explanation::by_all_steps(finished.recording.as_ref()?),
    };
    let steps = Steps::of_failure(ready, seed, &finished, &explanation);
    let rows = steps.numbers(finished.recording.as_ref()?);
    let (answer, reasons) = failure(&finished, &Vocabulary::of(&ready.harness()), Some(&rows));
    Some(Told { answer: (answer, reasons), explanation, steps })
}

fn answer(smallest: &Smallest, verbose: bool) -> Sheet {
    let verdict = if smallest.reason.is_stall() { VerdictKind::Stalled } else { VerdictKind::Violated };
    let plain = || (format!("The run {}", schedule::failure(&smallest.reason, &smallest.evidence)), Vec::new());
    let (answer, further) = smallest.told.as_ref().map_or_else(plain, |told| told.answer.clone());
    let mut sheet = Sheet::answering(verdict, &answer, verbose);
    sheet.add("", further);
    sheet.add("required", smallest.required.clone());
    sheet
}

fn body(sheet: &mut Sheet, failed: &Found, smallest: &Smallest) {
    sheet.add("cluster", [smallest.cluster.clone()]);
    sheet.add("bug", smallest.bugs.clone());
    sheet.add("names", smallest.aliases.clone());
    sheet.detail("before", [schedule::size(&failed.file, failed.steps)]);
    sheet.detail("now", [schedule::size(&smallest.file, smallest.steps)]);
    if let Some((prefix, cycle @ 1..)) = smallest.lasso() {
        let prefix = count(prefix as u64, "step");
        sheet.detail("", [format!("without repetitions: a prefix of {prefix}, and a cycle of {cycle}")]);
    }

    sheet.gap();
    if let Some(Told { steps, .. }) = &smallest.told {
        let meaning =
            smallest.meaning.or(smallest.is_scenario.then_some("the faults, and the last steps of each kind"));
        sheet.block([format!("steps      {}", meaning.unwrap_or_default()).trim_end().to_owned()]);
        sheet.block(steps.text(if smallest.is_scenario && !sheet.is_verbose { CONDENSED_MAX } else { LINES_MAX }));
    }
    if !smallest.timeline.is_empty() {
        sheet.block(section("timeline", &smallest.timeline, TIMELINE_MAX));
    }
    if sheet.is_verbose {
        sheet.block(schedule::parts(&smallest.parts));
    }
}

/// Returns the last lines of a story, below a label.
fn section(label: &str, story: &[String], most: usize) -> Vec<String> {
    let hidden = story.len().saturating_sub(most);
    let earlier = count(hidden as u64, "earlier line");
    let heading = if hidden > 0 { format!("{label:11}{earlier} not shown") } else { label.to_owned() };
    [&[heading], &story[hidden..]].concat()
}

/// Returns the scenario as JSON, without values that are the defaults.
pub fn concise(scenario: &Scenario, Shrunk { failed, smallest }: &Shrunk) -> Value {
    let mut file = smallest.file.clone();
    let check = file.expect.violates.as_deref().map_or("stalls".to_owned(), |name| format!("violates {name}"));
    let what = if file.schedule.is_some() { "schedule" } else { "scenario" };
    file.about = format!("The smallest {what} found that {check}, shrunk from {}", scenario.id);
    let bare = ScenarioFile::from_json(&json!({ "about": "", "protocol": "", "nodes": 0 }));
    match (file.to_json(), bare.and_then(|bare| bare.to_json())) {
        (Ok(Value::Object(file)), Ok(Value::Object(mut default))) => {
            // Scripts read which checks count.
            default["expect"]["holds"] = Value::Null;
            // A design has its own defaults for these, unless a schedule decides.
            for key in PACE.into_iter().filter(|_| failed.is_design && smallest.file.schedule.is_none()) {
                default["workload"][key] = Value::Null;
            }
            Value::Object(without_defaults(file, &default))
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
