//! Says what the power failures of a failed run have lost, and on which file systems that run fails.

use serde_json::{Value, json};
use splitbrain_core::node::external::LogKind;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Finished, RunOptions, Runnable};
use splitbrain_search::shrink::Reason;

const KEY: &str = "file_system";
const FILE_SYSTEMS: [&str; 2] = ["ext4", "xfs"];
/// It allows all that the others do.
const WEAKEST: &str = "posix";

/// A long run can lose thousands of files. The latest losses are nearest to the failure.
const LINES_MAX: usize = 30;

/// What the disks have contributed to a failure. It is empty if they have lost nothing.
#[derive(Default)]
pub(crate) struct PowerFailures {
    losses: Vec<Loss>,
    /// For each file system, whether the same seed fails the same check there.
    fails_on: Vec<(&'static str, bool)>,
}

struct Loss {
    /// That of the crash, or of the restart that has found the loss.
    time: Nanos,
    node: NodeId,
    text: String,
}

impl PowerFailures {
    /// Examines the recorded run of a seed.
    pub fn of(entry: &Entry, ready: &dyn Runnable, seed: u64, run: &Finished) -> Self {
        let file = &ready.scenario().file;
        let check = |run: &Finished| Reason::of(&run.summary, &file.expect).map(|(reason, _)| reason.check);
        let losses: Vec<Loss> = run.recording.iter().flat_map(|recording| Loss::all(&recording.lines)).collect();

        // A schedule fits only the run that it describes.
        let Some(failed) = check(run).filter(|_| !losses.is_empty() && file.schedule.is_none()) else {
            return PowerFailures { losses, fails_on: Vec::new() };
        };

        let fails_on = |name: &'static str| {
            let mut scenario = ready.scenario().clone();
            scenario.file.node_config.values_mut().for_each(|config| _ = config.remove(KEY));
            scenario.file.config.insert(KEY.to_owned(), name.into());

            let is_same = scenario.file == *file;
            let options = RunOptions { snapshots: true, ..RunOptions::default() };
            let fails = is_same || check(&entry.load(scenario).ok()?.run_with(seed, options)).as_ref() == Some(&failed);
            (!interrupt::is_set()).then_some((name, fails))
        };
        let mut fails_on: Vec<_> = FILE_SYSTEMS.into_iter().filter_map(fails_on).collect();
        if fails_on.len() == FILE_SYSTEMS.len() {
            fails_on.push((WEAKEST, true));
        }
        PowerFailures { losses, fails_on }
    }

    pub(crate) fn losses(&self) -> Vec<String> {
        let hidden = self.losses.len().saturating_sub(LINES_MAX);
        let note = (hidden > 0).then(|| format!("{hidden} earlier losses are only in the trace"));
        let line = |Loss { time, node, text }: &Loss| format!("{node}, before {}: {text}", time.rounded());
        note.into_iter().chain(self.losses[hidden..].iter().map(line)).collect()
    }

    pub(crate) fn file_systems(&self) -> Option<String> {
        let names = |fails: bool| {
            let those = self.fails_on.iter().filter(|(_, is_failure)| *is_failure == fails).map(|(name, _)| *name);
            Some(those.collect::<Vec<_>>().join(", ")).filter(|names| !names.is_empty())
        };
        let spared = names(false).map_or(String::new(), |names| format!("; the same seed does not on {names}"));
        names(true).map(|names| format!("it fails on {names}{spared}"))
    }

    pub(crate) fn add_to(&self, report: &mut Value) {
        if self.losses.is_empty() {
            return;
        }

        let loss = |Loss { time, node, text }: &Loss| json!({ "time_ns": time.0, "node": node, "text": text });
        report["lost"] = self.losses.iter().map(loss).collect();
        report["fails_on"] = self.fails_on.iter().copied().collect();
    }
}

impl Loss {
    fn all(lines: &[Line]) -> impl Iterator<Item = Loss> {
        lines.iter().enumerate().filter_map(|(index, line)| Loss::of(line, &lines[..index]))
    }

    fn of(line: &Line, earlier: &[Line]) -> Option<Loss> {
        let text = match &line.what {
            TraceEvent::Logged { line } if line.kind == LogKind::Loss => line.text.clone(),
            // The machine cannot describe these after its restart, because its disk has never had them.
            TraceEvent::Crashed { loss, .. } => {
                let is_write = |it: &&Line| it.node == line.node && matches!(it.what, TraceEvent::Wrote { .. });
                let oldest =
                    earlier.iter().rev().filter(is_write).take((loss.unsynced + loss.claimed) as usize).last()?;
                let since = oldest.time.rounded();
                format!("the crash lost the writes and syncs that had waited for the disk since {since}")
            }
            _ => return None,
        };
        Some(Loss { time: line.time, node: line.node?, text })
    }
}
