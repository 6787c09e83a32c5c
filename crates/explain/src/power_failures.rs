//! Finds what the power failures of a failed run have lost, and on which file systems that run fails.

use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::external::LogKind;
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Finished, Prepared, RunOptions};
use splitbrain_search::shrink::Reason;

const KEY: &str = "file_system";
const FILE_SYSTEMS: [&str; 2] = ["ext4", "xfs"];
/// It allows all that the others do.
const WEAKEST: &str = "posix";

/// What the disks have contributed to a failure. It is empty if they have lost nothing.
#[derive(Default)]
pub struct PowerFailures {
    /// The losses, in their order.
    pub losses: Vec<Loss>,
    /// For each file system, whether the same seed fails the same check there.
    pub fails_on: Vec<(&'static str, bool)>,
}

/// Data that a power failure has lost.
pub struct Loss {
    /// The time of the crash, or of the restart that has found the loss.
    pub time: Nanos,
    /// The node.
    pub node: NodeId,
    /// The data.
    pub what: Lost,
}

/// What is known about lost data.
pub enum Lost {
    /// The machine has logged this line about it.
    Logged(String),
    /// All writes and syncs that had waited for the disk since this time.
    WaitingSince(Nanos),
}

impl PowerFailures {
    /// Examines the recorded run of a seed.
    pub fn of(entry: &Entry, ready: &Prepared, seed: u64, run: &Finished) -> Self {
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
            let fails = is_same || check(&entry.load(scenario).ok()?.run(seed, options)).as_ref() == Some(&failed);
            (!interrupt::is_set()).then_some((name, fails))
        };
        let mut fails_on: Vec<_> = FILE_SYSTEMS.into_iter().filter_map(fails_on).collect();
        if fails_on.len() == FILE_SYSTEMS.len() {
            fails_on.push((WEAKEST, true));
        }
        PowerFailures { losses, fails_on }
    }
}

impl Loss {
    fn all(lines: &[Line]) -> impl Iterator<Item = Loss> {
        lines.iter().enumerate().filter_map(|(index, line)| Loss::of(line, &lines[..index]))
    }

    fn of(line: &Line, earlier: &[Line]) -> Option<Loss> {
        let what = match &line.what {
            TraceEvent::Logged { line } if line.kind == LogKind::Loss => Lost::Logged(line.text.clone()),
            // The machine cannot describe these after its restart, because its disk has never had them.
            TraceEvent::Crashed { loss, .. } => {
                let is_write = |it: &&Line| it.node == line.node && matches!(it.what, TraceEvent::Wrote { .. });
                let oldest =
                    earlier.iter().rev().filter(is_write).take((loss.unsynced + loss.claimed) as usize).last()?;
                Lost::WaitingSince(oldest.time)
            }
            _ => return None,
        };
        Some(Loss { time: line.time, node: line.node?, what })
    }
}
