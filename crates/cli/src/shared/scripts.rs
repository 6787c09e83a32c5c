//! Reports the slips in a script, and compares the one that a stored run carries with the file that it came from.

use crate::shared::link::is_link;
use crate::shared::output::{say, warn_once};
use serde_json::{Value, json};
use splitbrain_engine::run::interrupt;
use splitbrain_report::text::run::{program, quoted_path};
use splitbrain_scenario::design::{SCRIPT, ScriptFile};
use splitbrain_scenario::{Finished, Prepared, RunOptions, Scenario, VerdictKind, json_of};
use std::path::Path;

/// Returns the script as it is now: at its recorded path, or else next to the stored run.
fn current(carried: &ScriptFile, stored_at: &Path) -> Option<ScriptFile> {
    let recorded = Path::new(&carried.file);
    let paths = [recorded.to_owned(), stored_at.with_file_name(recorded.file_name()?)];
    // A stored run can come from anybody, and must not make us read anything but a script.
    let path = paths.iter().find(|path| path.is_file() && ScriptFile::is_named_by(&carried.file))?;
    ScriptFile::read(path).ok()
}

/// Warns if a run ignores the user's edits.
pub(crate) fn warn_if_edited(scenario: &Scenario) {
    let Some(carried) = ScriptFile::in_scenario(&scenario.file).filter(|_| !is_link(&scenario.origin)) else { return };
    let Some(now) = current(&carried, Path::new(&scenario.origin)) else { return };
    if now.source != carried.source && now.file != scenario.origin {
        let (origin, replay) = (&scenario.origin, format!("{} replay {}", program(), quoted_path(&scenario.origin)));
        warn_once(format!(
            "{origin} runs its own copy of {}, which has changed since: `{replay}` tests the file",
            now.file
        ));
    }
}

/// Warns of the slips that the verdict of a run does not name. One of them may be why it has failed.
pub(crate) fn warn_of_slips(finished: &Finished) {
    let slips = finished.observations.slips.iter();
    slips.filter(|slip| !finished.verdict.reasons.contains(slip)).cloned().for_each(warn_once);
}

/// Returns the slips of a script that a probe cannot clear. A command asks for them before it reports a pass. If the
/// scenario has not run itself, because its seeds were drawn or recorded, it runs from `seed`.
pub(crate) fn probed_slips(ready: &Prepared, seed: u64) -> Vec<String> {
    let (harness, file) = (ready.harness(), &ready.scenario().file);
    // A slip can hide a failure, but takes nothing from one that has happened.
    let Some(watcher) = harness.watcher().filter(|_| !interrupt::is_set() && !file.expect.expects_failure()) else {
        return Vec::new();
    };
    if watcher.usage().is_empty() {
        ready.run(seed, RunOptions::default());
    }
    watcher.slips(&watcher.usage(), file.nodes)
}

/// Makes a run that has passed vacuous if its script has a slip.
pub(crate) fn review_run(ready: &Prepared, seed: u64, finished: &mut Finished) {
    if finished.verdict.kind == VerdictKind::Pass {
        finished.verdict.note_slips(&finished.summary.ending, &probed_slips(ready, seed));
    }
}

/// Does the same for a measurement, and returns its verdict.
pub(crate) fn review_measurement<'p>(
    verdict: VerdictKind,
    measured: impl IntoIterator<Item = &'p Prepared>,
) -> VerdictKind {
    let mut unrefuted = measured.into_iter().filter(|_| verdict == VerdictKind::Pass);
    let Some(slip) = unrefuted.find_map(|ready| probed_slips(ready, 0).into_iter().next()) else { return verdict };
    say(&format!("vacuous: {slip}"));
    VerdictKind::Vacuous
}

/// A stored run that `replay` has brought up to date.
pub(crate) struct Updated {
    pub text: String,
    /// Clauses that say which script it has.
    pub remark: String,
    /// The path of the script, if it has been edited.
    pub edited: Option<String>,
}

/// Puts the current script into a failure file or a scenario, because only that can have been fixed.
pub(crate) fn with_current_script(text: &str, path: &Path) -> Option<Updated> {
    let mut stored: Value = json_of(text).ok()?;
    let scenario = if stored.get("protocol").is_some() { &mut stored } else { stored.get_mut("scenario")? };
    let script = scenario.get_mut("config")?.get_mut(SCRIPT)?;
    let carried: ScriptFile = serde_json::from_value(script.clone()).ok()?;

    let (remark, edited) = match current(&carried, path) {
        None => (format!("; `{}` is not here, so the stored copy has run", carried.file), None),
        Some(now) if now.source == carried.source => return None,
        Some(now) => {
            *script = json!(now);
            (format!("; `{}` differs from the recorded file", now.file), Some(now.file))
        }
    };
    Some(Updated { text: format!("{stored:#}\n"), remark, edited })
}
