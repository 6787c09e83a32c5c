//! Checks that the explanation of a failure lists a step in which the planted bug has acted.

use crate::common::{load, scenario_files};
use rayon::prelude::*;
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, VerdictKind};
use splitbrain_engine::observe::trace::{Recording, TraceEvent};
use splitbrain_explain::explanation::Explanation;
use splitbrain_report::text::trace::begins_step;
use splitbrain_scenario::{Prepared, RunOptions, ScenarioFile};
use splitbrain_search::shrink::{Reason, first_failure, shrink_settings, shrink_steps};
use std::path::{Path, PathBuf};

/// A fifth of the budget of `trace --why`. The longest runs therefore keep more steps here.
const BUDGET: u64 = splitbrain_explain::explanation::BUDGET / 5;

/// The bugs that are listed only after `shrink`. In the whole run, they act long before the steps that show it.
const ONLY_WHEN_SHRUNK: [&str; 2] = ["hash-ring/bugs/modulo-behind-ring", "raft/bugs/direct-switch"];

fn steps_of_bugs(recording: &Recording) -> Vec<usize> {
    let begins = |line: &usize| {
        let what = &recording.lines[*line].what;
        begins_step(what) && !matches!(what, TraceEvent::Violated { .. })
    };
    recording.bugs_acted.iter().map(|(end, _)| (0..*end).rev().find(begins).unwrap()).collect()
}

/// Returns the length of the explanation, and whether it has a step of the bug.
fn explain(ready: &Prepared, seed: u64) -> (usize, bool) {
    let mut finished = ready.run(seed, RunOptions::recording(true));
    let acted = steps_of_bugs(finished.recording.as_ref().unwrap());
    finished.recording.as_mut().unwrap().bugs_acted.clear();

    let found = Explanation::of(ready, (seed, &finished), BUDGET, &mut |_| {}).unwrap();
    let steps = [found.steps, found.cycle.unwrap_or_default()].concat();
    (steps.len(), steps.iter().any(|step| acted.contains(step)))
}

fn shrunk(scenario: &Scenario, ready: &Prepared, seed: u64) -> Box<Prepared> {
    let reason = |summary: &_| Reason::of(summary, &scenario.file.expect).map(|(reason, _)| reason);
    let (replay, whole) = (ready.steps(seed).unwrap(), reason(&ready.run(seed, RunOptions::default()).summary));
    let remaining = shrink_steps(&*replay, &|summary| reason(summary) == whole, u64::MAX, &mut |_| {});
    let recording = replay.play(&remaining.unwrap().steps, true).recording.unwrap();

    let lines = splitbrain_engine::run::schedule::of_recording(&recording, scenario.file.nodes);
    let short = scenario.with_file(ready.scenario().file.clone().played(lines)).unwrap();
    find(&built_in(), &short).unwrap().load(short.clone()).unwrap()
}

/// Returns the length of the explanation for the first failing seed, or the scenario if the bug is not in it.
fn length(path: &Path) -> Result<usize, String> {
    let (scenario, ready) = load(&built_in(), path);
    let seed = (0..400).find(|seed| ready.run(*seed, RunOptions::default()).verdict.kind == VerdictKind::Pass).unwrap();
    let (length, has_bug) = match ONLY_WHEN_SHRUNK.contains(&scenario.id.as_str()) {
        true => explain(&shrunk(&scenario, &ready, seed), 0),
        false => explain(&ready, seed),
    };
    if has_bug { Ok(length) } else { Err(scenario.id) }
}

#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn the_explanation_of_every_planted_bug_has_a_step_in_which_it_acted() {
    let is_bug = |path: &PathBuf| path.components().any(|part| part.as_os_str() == "bugs");
    let found: Vec<_> = scenario_files().into_par_iter().filter(is_bug).map(|path| length(&path)).collect();
    let missed: Vec<&String> = found.iter().filter_map(|length| length.as_ref().err()).collect();
    assert!(missed.is_empty(), "{missed:?}");

    // The whole trace would have the step too.
    let mut lengths: Vec<usize> = found.into_iter().flatten().collect();
    lengths.sort_unstable();
    let (median, most) = (lengths[lengths.len() / 2], lengths[lengths.len() * 4 / 5]);
    assert!(median <= 60 && most <= 200, "median {median}, and four fifths up to {most}");
}

/// One bug for each way to explain: a step that no name in the evidence mentions, a check of the history, a stall, and
/// a limit on time.
#[test]
fn every_kind_of_failure_has_a_short_explanation() {
    let bugs = [
        ("dynamo/bugs/delete-skips-tree", 10),
        ("model-store/bugs/token-ignored", 10),
        ("raft/bugs/identical-timeouts", 40),
        ("raft/bugs/no-check-quorum", 150),
    ];
    for (id, most) in bugs {
        let found = length(&Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("scenarios/{id}.json")));
        assert!(found.as_ref().is_ok_and(|length| *length <= most), "{id}: {found:?}");
    }
}

/// In both runs, the step of the bug looks like an earlier one of a correct node.
#[test]
fn a_simplified_scenario_keeps_the_step_of_its_bug() {
    for id in ["hash-table/bugs/evicted-keeps-copies", "raft/bugs/pre-vote-ignores-leader"] {
        let entries = built_in();
        let (scenario, _) = load(&entries, &Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("scenarios/{id}.json")));
        let entry = find(&entries, &scenario).unwrap();
        let prepare = |file: &ScenarioFile| entry.load(scenario.with_file(file.clone()).ok()?).ok();

        let failure = first_failure(&prepare, &scenario.file, 0).unwrap();
        let simple = shrink_settings(&prepare, failure, |_| {});
        let (length, has_bug) = explain(&prepare(&simple.file).unwrap(), simple.seed());
        assert!(has_bug && length < 100, "{id}: {length} steps");
    }
}
