//! Records failures in files, and repeats them.

use crate::catalog::Catalog;
use crate::export::resolved;
use crate::files::in_folder;
use crate::open::{Opened, failing_seed, playable};
use crate::output::{Failure, print, say, warn_once};
use crate::provenance::stamped;
use crate::write::{NewFile, write_files};
use crate::{executables, read};
use serde_json::Value;
use splitbrain_core::spec::escape::joined;
use splitbrain_registry::find;
use splitbrain_report::failure::FailureFile;
use splitbrain_report::json::ENGINE;
use splitbrain_report::table::number;
use splitbrain_scenario::{Problem, Runnable, Scenario, VerdictKind, json_of};
use splitbrain_search::shrink::Reason;
use std::path::{Path, PathBuf};

/// The number of seeds in which `replay` looks for a failure of programs whose run has changed.
const OTHER_SEEDS: u64 = 20;

/// Repeats all failures in a folder, and prints the results: to standard error if standard output is for data.
pub(crate) fn replay_all(catalog: &Catalog, folder: &Path, is_data: bool) -> Result<(), Failure> {
    let mut lines = Vec::new();
    for path in in_folder(folder).unwrap_or_default() {
        lines.push(replay(catalog, &path, &text_of(&path)?, false)?.line);
    }
    match is_data {
        true => lines.iter().for_each(|line| say(line)),
        false if lines.is_empty() => {}
        false => print(&joined(lines.into_iter().chain([String::new()])))?,
    }
    Ok(())
}

/// What has become of a recorded failure.
pub(crate) struct Replayed {
    pub fails: bool,
    pub line: String,
    pub json: serde_json::Value,
}

/// Repeats one failure.
pub(crate) fn replay(catalog: &Catalog, path: &Path, text: &str, update: bool) -> Result<Replayed, Failure> {
    let name = path.display();
    if json_of::<Value>(text).is_ok_and(|file| file.get("protocol").is_some()) {
        return replay_scenario(catalog, path, text, update);
    }
    let mut file: FailureFile = json_of(text).map_err(|error| {
        let why = Problem::in_json(&error);
        Failure::Bad(format!("{name}: this is not a failure file or a scenario: {why}"))
    })?;
    let scenario = Scenario::parse(text, &name.to_string(), &[]).map_err(Failure::Scenario)?;
    let entry = find(catalog.entries, &scenario).map_err(Failure::Scenario)?;
    let ready = entry.load(scenario).map_err(Failure::Scenario)?;
    ready.try_start(catalog.progress)?;
    ready.warnings().into_iter().for_each(warn_once);
    let finished = ready.run(file.seed.0, true);
    let mut reason = Reason::of(&finished.summary, &ready.scenario().file.expect);
    let recording = finished.recording.unwrap_or_default();
    let mut place = match file.differs(&recording) {
        // A later version can add facts for its checks to the trace. The digest leaves them out.
        Some(_) if finished.summary.digest == file.digest => "the run is the same, only its trace differs".to_owned(),
        Some((from, to)) if from >= to => format!("the run differs from step {} on", number(to)),
        Some((from, to)) => format!("the run first differs between steps {} and {}", number(from), number(to)),
        None => "the run is the same".to_owned(),
    };

    let is_alike = reason.as_ref().is_some_and(|(reason, _)| reason.check == file.check);
    if !is_alike && ready.is_external() && finished.summary.digest != file.digest {
        let (found, words) = in_other_seeds(ready.as_ref(), file.seed.0, &file.check);
        place += &format!(", because the programs or the machine model have changed; {words}");
        reason = found.or(reason);
    }

    let fails = reason.as_ref().is_some_and(|(reason, _)| reason.check == file.check);
    let (state, detail) = match (&reason, fails) {
        (Some(_), true) if file.fixed.is_some() => ("fails again", place),
        (Some(_), true) => ("still fails", place),
        (Some((reason, evidence)), false) => ("fails differently", format!("{}: {evidence}; {place}", reason.check)),
        (None, _) => ("no longer fails", place),
    };
    let version = if file.engine == ENGINE { String::new() } else { format!("; found by {}", file.engine) };
    let changes = executables::changes(&file.executables, ready.as_ref());
    let line = format!("{name}: {state}: {} ({detail}{version}{changes})", file.check);
    let json = serde_json::json!({
        "file": name.to_string(),
        "check": file.check,
        "fails": reason.is_some(),
        "state": state,
        "details": format!("{detail}{version}{changes}"),
    });
    let fixed = reason.is_none().then(|| file.fixed.clone().unwrap_or_else(|| ENGINE.to_owned()));
    if update && fixed != file.fixed {
        file.fixed = fixed;
        write(path.to_owned(), &file)?;
    }
    Ok(Replayed { fails: reason.is_some(), line, json })
}

/// Looks for the failure of a check in the seeds after this one. Returns it with its evidence, and a remark.
///
/// Any change of a program or of the machine model shifts all timing, so one seed that passes proves little.
fn in_other_seeds(ready: &dyn Runnable, seed: u64, check: &str) -> (Option<(Reason, String)>, String) {
    for other in (1..=OTHER_SEEDS).map(|step| seed.wrapping_add(step)) {
        let found = Reason::of(&ready.run(other, false).summary, &ready.scenario().file.expect);
        if found.as_ref().is_some_and(|(reason, _)| reason.check == check) {
            return (found, format!("seed {other} shows it now"));
        }
    }
    (None, format!("{OTHER_SEEDS} other seeds do not show it either"))
}

pub(crate) fn text_of(path: &Path) -> Result<String, Failure> {
    read::text(path).map_err(|why| Failure::Bad(format!("{}: {why}", path.display())))
}

/// Repeats a scenario or a schedule. The failure that it records is the one that it expects.
fn replay_scenario(catalog: &Catalog, path: &Path, text: &str, update: bool) -> Result<Replayed, Failure> {
    let name = path.display().to_string();
    let scenario = Scenario::parse_so_far(text, &name, &[])?;
    let entry = find(catalog.entries, &scenario)?;
    let ready = entry.load(scenario)?;
    ready.try_start(catalog.progress)?;
    ready.warnings().into_iter().for_each(warn_once);
    if update {
        warn_once(format!("{name} is not a failure file, so --update leaves it as it is"));
    }

    let opened = Opened { entry, scenario: ready.scenario().clone(), ready, swarm: None };
    let seed = failing_seed(&opened, None).unwrap_or_default();
    let finished = opened.ready.run(seed, false);
    playable(&opened.scenario, &finished)?;

    let expect = &opened.scenario.file.expect;
    let expected = expect.violates.as_deref().or(expect.stalls.as_ref().map(|_| "stalled"));
    let is_fixed = matches!(finished.verdict.unmet, Some("violates" | "stalls"));
    let (mut reason, mut search) = (Reason::of(&finished.summary, expect), String::new());

    let has_seeds = opened.ready.is_external() && opened.scenario.file.schedule.is_none();
    let missing = expected.filter(|check| reason.as_ref().is_none_or(|(reason, _)| reason.check != *check));
    if let Some(check) = missing.filter(|_| has_seeds) {
        let (found, words) = in_other_seeds(opened.ready.as_ref(), seed, check);
        search = format!("; seed {seed} does not show it, perhaps because the programs have changed; {words}");
        reason = found.or(reason);
    }

    let (check, evidence) = reason.map(|(reason, evidence)| (reason.check, evidence)).unzip();
    let (state, fails) = match (check.as_deref(), expected, finished.verdict.kind) {
        (Some(found), Some(expected), _) if found == expected => ("still fails", true),
        (Some(_), Some(_), _) => ("fails differently", true),
        (Some(_), None, _) => ("fails", true),
        (None, _, _) if is_fixed => ("no longer fails", false),
        (None, _, VerdictKind::Pass | VerdictKind::Vacuous) => ("does not fail", false),
        (None, _, VerdictKind::Undecided) => ("is undecided", true),
        (None, _, _) => ("misses an expectation", true),
    };

    let details =
        evidence.or(finished.verdict.reasons.first().cloned()).unwrap_or_else(|| "all checks hold".to_owned())
            + &search;
    let check = check.as_deref().or(expected);
    let line = format!("{name}: {state}{} ({details})", check.map_or(String::new(), |check| format!(": {check}")));
    let json = serde_json::json!({ "file": name, "check": check, "fails": fails, "state": state, "details": details });
    Ok(Replayed { fails, line, json })
}

fn write(path: PathBuf, file: &FailureFile) -> Result<(), Failure> {
    let text = serde_json::to_string_pretty(file).map_err(|error| Failure::Internal(error.to_string()))?;
    write_files(&[NewFile::data(path, &format!("{text}\n"))])
}

/// Returns the failures of a scenario that a folder has, and that are not marked as fixed.
pub(crate) fn known(folder: &Path, scenario: &Scenario) -> Vec<Reason> {
    let files = in_folder(folder)
        .unwrap_or_default()
        .into_iter()
        .filter_map(|path| json_of::<FailureFile>(&read::text(&path).ok()?).ok());
    let open = files.filter(|file| file.id == scenario.id && file.fixed.is_none());
    open.map(|file| Reason::new(&file.check, &file.evidence)).collect()
}

/// Notes the failure of a seed in a folder. Returns a line about it, or `None` if the seed does not fail.
pub(crate) fn record(folder: &Path, opened: &Opened, seed: u64) -> Result<Option<String>, Failure> {
    let drawn = opened.swarm.as_ref().map(|swarm| swarm.draw(seed));
    record_run(folder, drawn.as_deref().unwrap_or(opened.ready.as_ref()), seed)
}

/// Notes a failure in a folder: writes a file about it, unless there is one about the same kind of failure.
pub(crate) fn record_run(folder: &Path, ready: &dyn Runnable, seed: u64) -> Result<Option<String>, Failure> {
    let scenario = ready.scenario();
    let finished = ready.run(seed, true);
    let Some((reason, evidence)) = Reason::of(&finished.summary, &scenario.file.expect) else { return Ok(None) };
    for path in in_folder(folder).unwrap_or_default() {
        let text = read::text(&path).unwrap_or_default();
        let Ok(mut known) = json_of::<FailureFile>(&text) else { continue };
        if known.id != scenario.id || Reason::new(&known.check, &known.evidence) != reason {
            continue;
        }
        let name = path.display().to_string();
        if known.fixed.take().is_none() {
            return Ok(Some(format!("ongoing    {name}")));
        }
        write(path, &known)?;
        return Ok(Some(format!("regressed  {name}")));
    }
    let recording = finished.recording.unwrap_or_default();
    let whole = serde_json::from_str(&resolved(ready)).map_err(|error| Failure::Internal(error.to_string()))?;
    let run = (scenario.id.as_str(), seed, finished.summary.digest.as_str());
    let mut file = FailureFile::new(stamped(whole), run, (&reason, &evidence), &recording);
    file.executables = executables::hashes(ready);
    let path = folder.join(file.name());
    write(path.clone(), &file)?;
    Ok(Some(format!("new        {}", path.display())))
}
