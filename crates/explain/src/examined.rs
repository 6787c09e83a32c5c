//! Finds what the machines know about a failed run: the stack of a crash, and what the disks have lost.

use crate::power_failures::PowerFailures;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::external::LogKind;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Finished, Prepared, RunOptions};
use splitbrain_search::shrink::Reason;

/// It is empty unless the nodes run programs.
#[derive(Default)]
pub struct Examined {
    /// What the power failures have lost.
    pub disks: PowerFailures,
    /// The latest crash of a process.
    pub crash: Option<Crash>,
}

/// A process that a signal has killed.
pub struct Crash {
    /// The time of the signal.
    pub time: Nanos,
    /// Its node.
    pub node: NodeId,
    /// The line of the trace about it.
    pub what: String,
    /// The frames of its stack.
    pub frames: Vec<String>,
}

impl Examined {
    /// Examines the run of a seed. `finished` saves repeating it, if it has a recording.
    pub fn of(entry: &Entry, ready: &Prepared, seed: u64, finished: Option<&Finished>) -> Self {
        let expect = &ready.scenario().file.expect;
        let fails = |run: &Finished| Reason::of(&run.summary, expect).is_some();
        let is_undecided = |run: &Finished| matches!(run.summary.ending, Ending::Undecided(_));
        let has_passed = || finished.is_some_and(|run| !fails(run) && !is_undecided(run));
        if !ready.kind().needs_programs || interrupt::is_set() || has_passed() {
            return Self::default();
        }

        let repeated =
            finished.is_none_or(|run| run.recording.is_none()).then(|| ready.run(seed, RunOptions::recording(true)));
        let run = repeated.as_ref().or(finished).expect("it is repeated if it is not given");
        Examined {
            disks: if fails(run) { PowerFailures::of(entry, ready, seed, run) } else { PowerFailures::default() },
            crash: run.recording.as_ref().and_then(|recording| Crash::latest(&recording.lines)),
        }
    }
}

impl Crash {
    fn latest(lines: &[Line]) -> Option<Crash> {
        let text = |line: &Line, kind: LogKind| match &line.what {
            TraceEvent::Logged { line } if line.kind == kind => Some(line.text.clone()),
            _ => None,
        };
        let (place, what) =
            lines.iter().enumerate().rev().find_map(|(place, line)| Some((place, text(line, LogKind::Crash)?)))?;

        let frames = lines[place + 1..].iter().map_while(|line| text(line, LogKind::Frame)).collect();
        Some(Crash { time: lines[place].time, node: lines[place].node?, what, frames })
    }
}
