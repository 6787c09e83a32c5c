//! What the page shows: a run, or a recorded history.

use crate::history::linearizability::words;
use crate::text::account::described;
use crate::text::run::{command, failure, required};
use crate::text::schedule;
use crate::text::steps::Steps;
use crate::text::vocabulary::Vocabulary;
use serde_json::{Map, Value, json};
use splitbrain_consistency::format::read_own;
use splitbrain_consistency::history::{End, History, Kind, Operation};
use splitbrain_consistency::linearizable::moments::moments;
use splitbrain_consistency::linearizable::translate::{Model, translate};
use splitbrain_consistency::linearizable::turns::{Limits, Verdict};
use splitbrain_consistency::transactions::is_transactional;
use splitbrain_core::node::{SortedMap, SortedSet};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::transcript::row::{self, number};
use splitbrain_explain::explanation::{BUDGET, Explanation, failed_check};
use splitbrain_explain::happened_before::story;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Finished, Prepared};
use std::collections::BTreeSet;

/// The number of lines about steps with which the page of a failure opens.
const FIRST_SCREEN: usize = 23;

/// When operations may have taken effect, as pairs of requests: the second one was called just before that moment.
/// Also the requests that have no valid order.
#[derive(Default)]
struct Order {
    moments: Vec<[String; 2]>,
    conflicting: Vec<String>,
}

/// Returns a run for the page. `about` describes it: the scenario, the seed, the number of nodes and the verdict.
/// `history` contains the lines of its history.
pub fn of_run(about: &Value, recording: &Recording, history: &[String]) -> Value {
    let mut shown = explained(&story(recording), history);
    shown["run"] = about.clone();
    shown["rows"] = recording.lines.iter().map(row::to_json).collect();
    shown["views"] = recording.views.iter().map(|view| json!([view.line, number(view.node), view.view])).collect();
    shown
}

/// Explains a recorded run for the page, with the same steps and words as `trace --why`. `entry` describes the checks
/// and the planted bugs.
pub fn explanation(ready: &Prepared, seed: u64, finished: &Finished, entry: Option<&Entry>) -> Value {
    let Some(recording) = &finished.recording else { return explained(&[], &finished.history) };
    let Some(explanation) = Explanation::of(ready, (seed, finished), BUDGET, &mut |_| {}) else {
        return explained(&story(recording), &finished.history);
    };

    let (scenario, vocabulary) = (ready.scenario(), Vocabulary::of(&ready.harness()));
    let steps = Steps::of_failure(ready, seed, finished, &explanation);
    let check = failed_check(&finished.summary, &scenario.file.expect).unwrap_or_default();
    let (headline, reasons) = match &finished.summary.ending {
        Ending::Violated(violation) => {
            (vocabulary.spell(&steps.numbers(recording).renumbered(&violation.evidence)), Vec::new())
        }
        _ => failure(finished, &vocabulary, None),
    };
    let bugs = SortedSet::from_iter(steps.rows.iter().flat_map(|row| &row.bugs));
    let bugs = Vec::from_iter(bugs.into_iter().map(|bug| described(bug, entry.map_or(&[], |entry| entry.bugs))));

    let mut shown = explained(&Vec::from_iter(explanation.all_steps()), &finished.history);
    shown["failure"] = json!({
        "check": check,
        "headline": headline,
        "reasons": reasons,
        "required": entry.and_then(|entry| required(entry, check)),
        "cluster": schedule::cluster(&scenario.file, ready.kind().varies_config),
        "bugs": bugs,
        "repeat": command("run", scenario, seed),
        "last": steps.last_step().and_then(|row| row.lines.last()),
        "brief": steps.selection(FIRST_SCREEN),
        "steps": steps,
    });
    shown
}

/// Describes a run for the heading of the page.
pub fn heading(ready: &Prepared, seed: u64, finished: &Finished) -> Value {
    let scenario = ready.scenario();
    let aliases: Map<String, Value> =
        ready.harness().aliases.iter().map(|(node, name)| (node.to_string(), json!(name))).collect();
    // What only the whole history shows belongs to no step.
    let evidence = match &finished.summary.ending {
        Ending::Violated(violation) => Some(format!("{}: {}", violation.invariant, violation.evidence)),
        _ => None,
    };
    json!({
        "scenario": scenario.id,
        "about": scenario.file.about,
        "nodes": scenario.file.nodes,
        // JavaScript would round a large number.
        "seed": scenario.file.schedule.is_none().then(|| seed.to_string()),
        "aliases": aliases,
        "changes": scenario.overrides,
        "verdict": finished.verdict.kind.to_string(),
        "digest": finished.summary.digest,
        "reasons": finished.verdict.reasons,
        "evidence": evidence,
    })
}

/// Returns the lines that explain a failure, together with the order of the operations.
pub fn explained(why: &[usize], history: &[String]) -> Value {
    let order = order_of_run(history).unwrap_or_default();
    json!({ "why": why, "moments": order.moments, "conflicting": order.conflicting })
}

/// Orders the operations of a run. Returns `None` if it consists of transactions or of objects that the check for
/// linearizability does not support.
fn order_of_run(lines: &[String]) -> Option<Order> {
    let text = lines.iter().map(|line| format!("{line}\n")).collect::<String>();
    let history = read_own(&text).ok().filter(|history| !is_transactional(history))?;
    let request = |operation: u32| {
        let line = history.operations[operation as usize].line as usize - 1;
        let line: Value = serde_json::from_str(&lines[line]).ok()?;
        line["request"].as_str().map(str::to_owned)
    };
    let mut order = order(&history, Model::of(&history)?, request)?;
    let first: Value = serde_json::from_str(&lines[0]).ok()?;
    if first["consistency"].is_string() {
        // The store promises less than linearizability, so a conflict is no mistake.
        order.conflicting.clear();
    }
    Some(order)
}

fn order(history: &History, model: Model, request: impl Fn(u32) -> Option<String>) -> Option<Order> {
    let (checked, moments) = moments(&translate(history, model).ok()?, Limits::BRIEF);
    let pair = |operation, after| Some([request(operation)?, request(after)?]);
    let moments = moments.iter().filter_map(|moment| pair(moment.operation, moment.after_call_of)).collect();
    let conflicting = match checked.verdict {
        Verdict::Violated(evidence) => evidence.conflicting.iter().filter_map(|place| request(*place)).collect(),
        Verdict::Holds | Verdict::Undecided(_) => Vec::new(),
    };
    Some(Order { moments, conflicting })
}

/// Returns a recorded history for the page. `about` describes it as for a run, without nodes. `violation` is the report
/// of `check`, if the history violates its model.
pub fn of_history(about: &Value, history: &History, model: Option<Model>, violation: Option<&Value>) -> Value {
    let lines = violation.map(lines_in).unwrap_or_default();
    let is_timed = history.events.iter().all(|event| event.time.is_some());
    let (names, has_lines) = (names(history), history.events.is_sorted_by(|one, next| one.line < next.line));
    let wrong = |operation: &Operation| {
        lines.contains(&operation.line) || operation.end_line.is_some_and(|line| lines.contains(&line))
    };
    // Without a shortest prefix that has no valid order, the violation is complete when the last operation ends.
    let prefix = violation.and_then(|report| report["evidence"]["prefix_ends_on_line"].as_u64());
    let ends_of_wrong =
        history.operations.iter().filter(|each| wrong(each)).map(|each| each.end_line.unwrap_or(each.line));
    let mut last_wrong = prefix.map(|line| line as u32).or_else(|| ends_of_wrong.max());
    let transactional = model.is_none() && is_transactional(history);
    let (mut rows, mut why) = (Vec::new(), Vec::new());
    let (mut open, mut called) = (SortedMap::new(), 0..);
    for (event, number) in history.events.iter().zip(1..) {
        if event.kind == Kind::Invoke {
            open.insert(event.process, called.next().unwrap_or_default());
        }
        let place: usize = open[&event.process];
        // A step of the page is a line, unless the events share lines or come in another order.
        let step = if has_lines { event.line } else { number };
        let operation = &history.operations[place];
        let (kind, text) = match (event.kind, &operation.end) {
            (Kind::Invoke, _) if transactional => ("begin", format!("T{} {}", place + 1, words(operation))),
            (Kind::Invoke, _) => ("begin", words(operation)),
            (Kind::Ok, End::Done(result)) => ("answer", format!("returns {result}")),
            (Kind::Fail, _) => ("refuse", "fails".to_owned()),
            _ => ("give-up", "has an unknown outcome".to_owned()),
        };
        if event.kind == Kind::Invoke && wrong(operation) {
            why.push(rows.len());
        }
        let time = if is_timed { event.time.unwrap_or_default() } else { i64::from(step) * 1_000_000_000 };
        rows.push(json!([kind, time, step, 0, text, names[place]]));
        let is_last = event.kind != Kind::Invoke || operation.end_line.is_none();
        if last_wrong.take_if(|line| *line == event.line && is_last).is_some() {
            rows.push(json!([
                "violation",
                time,
                step,
                0,
                format!("VIOLATED {}", about["reasons"][0].as_str().unwrap_or_default())
            ]));
        }
    }
    let model = model.or_else(|| Model::of(history)).filter(|_| !transactional);
    let order = model.and_then(|model| order(history, model, |place| names.get(place as usize).cloned()));
    let conflicting: Vec<&String> =
        history.operations.iter().zip(&names).filter(|(each, _)| wrong(each)).map(|(_, name)| name).collect();
    let mut about = about.clone();
    about["step"] = json!(if has_lines { "line" } else { "event" });
    about["isTimed"] = json!(is_timed);
    json!({
        "run": about,
        "rows": rows,
        "views": [],
        "why": why,
        "moments": order.unwrap_or_default().moments,
        "conflicting": conflicting,
    })
}

/// Names each operation after its process, and numbers it: `p3#1`.
fn names(history: &History) -> Vec<String> {
    let mut counts: SortedMap<u64, u64> = SortedMap::new();
    let mut name = |operation: &Operation| {
        let count = counts.entry(operation.process).or_default();
        *count += 1;
        format!("p{}#{count}", operation.process)
    };
    history.operations.iter().map(&mut name).collect()
}

/// Returns all line numbers in the report of a violation.
fn lines_in(report: &Value) -> BTreeSet<u32> {
    fn gather(value: &Value, name: &str, found: &mut BTreeSet<u32>) {
        match value {
            Value::Object(fields) => fields.iter().for_each(|(name, value)| gather(value, name, found)),
            Value::Array(values) => values.iter().for_each(|value| gather(value, name, found)),
            Value::Number(number) if matches!(name, "line" | "end_line" | "lines") => {
                found.extend(number.as_u64().map(|line| line as u32));
            }
            _ => {}
        }
    }
    let mut found = BTreeSet::new();
    gather(report, "", &mut found);
    found
}
