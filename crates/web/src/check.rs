//! Checks a script as the command `hunt` does, after it has repeated the last failure.

use crate::{check_size, entries, in_words, on_progress, on_status, read};
use serde_json::{Value, json};
use splitbrain_core::text::sheet::Sheet;
use splitbrain_explain::smallest::{Failing, Shrunk};
use splitbrain_registry::{Entry, find};
use splitbrain_report::files::smallest::concise;
use splitbrain_report::text::hunt::{text, verdict};
use splitbrain_report::text::smallest;
use splitbrain_scenario::{Scenario, SeedRange, VerdictKind, WrittenBy};
use splitbrain_search::hunt::{Candidate, Hunt, Method, candidates, hunt};
use wasm_bindgen::prelude::wasm_bindgen;

/// Those of the command.
const SEEDS: SeedRange = SeedRange { first: 0, last: 999 };

/// Returns JSON with the `verdict` and its `report`. After a failure, it also has a `scenario` with the shrunk steps,
/// and the `failures` to pass to the next check.
///
/// # Errors
/// If the script is invalid.
#[wasm_bindgen]
pub fn check(text: &str, origin: &str, failures: &str) -> Result<String, String> {
    let (entries, scenario) = (entries(), read(text, origin)?);
    let entry = find(&entries, &scenario).map_err(in_words)?;
    check_size(&scenario)?;
    let candidates = entry.swarm(scenario.clone()).and_then(|swarm| candidates(entry, swarm)).map_err(in_words)?;

    let failures: Vec<Value> = serde_json::from_str(failures).unwrap_or_default();
    on_status("repeating the last failure");
    if let Some((failing, first_line)) = repeat(entry, &scenario, &failures) {
        let shrunk = failing.shrink(true, &mut |stage| on_status(&smallest::progress(stage)));
        return Ok(failure(&scenario, &shrunk, first_line));
    }

    let gone = if failures.is_empty() { "" } else { "The last failure is gone. " };
    on_status(&format!("{gone}Searching"));
    let method = Method { first: true };
    let progress = |hunt: &Hunt| on_progress(hunt.count as f64, SEEDS.count() as f64);
    let hunt = hunt(&candidates, SEEDS, method, progress);
    let Some(found) = hunt.found.first() else { return Ok(no_failure(entry, &scenario, &candidates, &hunt, gone)) };

    let shrunk = Shrunk::of_hunt(entry, &candidates, found, &mut |stage| on_status(&smallest::progress(stage)));
    let shrunk = shrunk.ok_or_else(|| format!("seed {} failed only once: {}", found.seed, found.evidence))?;
    Ok(failure(&scenario, &shrunk, &format!("{gone}Run {} fails.", found.after)))
}

/// Returns a run of the last failure in which the present script fails too, and says whether its reason is the same.
fn repeat<'e>(entry: &'e Entry, now: &Scenario, failures: &[Value]) -> Option<(Failing<'e>, &'static str)> {
    let mut other = None;
    for file in failures {
        let Some(failing) = again(entry, now, file.clone()) else { continue };
        let former = as_recorded(entry, file, &now.id);
        if former.is_some_and(|former| former.reason() == failing.reason()) {
            return Some((failing, "The last failure is still there."));
        }
        other.get_or_insert(failing);
    }
    Some((other?, "The last failure is gone, but its steps lead to a new one."))
}

/// Repeats a failure with the script that it carries.
fn as_recorded<'e>(entry: &'e Entry, file: &Value, origin: &str) -> Option<Failing<'e>> {
    let scenario = Scenario::parse(&file.to_string(), origin, &[]).ok()?;
    Failing::of(entry, &scenario, scenario.file.seeds_to_run().first)
}

/// Repeats a failure with the present script, if it still fails.
fn again<'e>(entry: &'e Entry, now: &Scenario, mut file: Value) -> Option<Failing<'e>> {
    (file["protocol"], file["config"]) = (json!(now.file.protocol), json!(now.file.config));
    let is_schedule = file.get("schedule").is_some_and(Value::is_array);
    if is_schedule {
        file["lenient"] = json!(true);
    }
    file["expect"] = json!({ "except": now.file.expect.except });

    let scenario =
        Scenario::parse(&file.to_string(), &now.id, &[]).ok().filter(|it| it.file.nodes == now.file.nodes)?;
    let failing = Failing::of(entry, &scenario, scenario.file.seeds_to_run().first)?;
    // The steps of an excerpt break the assumptions, so even a correct script may fail in them.
    (!(is_schedule && failing.shrinks_to_excerpt())).then_some(failing)
}

fn failure(scenario: &Scenario, shrunk: &Shrunk, first_line: &str) -> String {
    let mut small = concise(scenario, shrunk);
    small["written_by"] = json!(WrittenBy { version: WrittenBy::own_version().to_owned(), command: None });
    // The page and the command should say that it fails, and not that this is expected.
    small["expect"].as_object_mut().map(|expect| expect.remove("violates"));
    let verdict = if shrunk.file().expect.violates.is_none() { VerdictKind::Stalled } else { VerdictKind::Violated };
    let report = format!("{first_line}\n{}", smallest::text(shrunk, false));
    let failures = json!([small, shrunk.original.file.to_json().unwrap_or_default()]).to_string();
    json!({ "verdict": verdict, "report": report, "scenario": small.to_string(), "failures": failures }).to_string()
}

fn no_failure(entry: &Entry, scenario: &Scenario, candidates: &[Candidate], hunt: &Hunt, first_line: &str) -> String {
    let mut lines = Vec::new();
    if !first_line.is_empty() {
        lines.push(first_line.trim_end().to_owned());
    }
    lines.push(text(entry, scenario, candidates, (hunt, &[]), (false, false), None).trim_end().to_owned());
    // The command prints these to its standard error.
    lines.extend(hunt.review.doubts.iter().map(|doubt| Sheet::line("warning", doubt)));
    json!({ "verdict": verdict(scenario, hunt), "report": lines.join("\n") }).to_string()
}
