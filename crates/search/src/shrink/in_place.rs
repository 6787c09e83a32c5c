//! Finds the steps that a violation needs, without changing the scenario. Their numbers thus stay those of the trace.

use crate::shrink::{Reason, shrink_steps};
use splitbrain_core::node::RequestId;
use splitbrain_engine::observe::checks::Violation;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::observe::trace::{Recording, TraceEvent};
use splitbrain_engine::run::schedule::lines_of_steps;
use splitbrain_scenario::{Finished, Prepared, Replay, Replayed};

/// The steps of a run that suffice for its violation.
#[derive(Clone, Debug)]
pub struct Needed {
    /// The trace of these steps alone.
    pub alone: Recording,
    /// For each step, the index of its first line in the trace of the whole run, and in `alone`.
    pub lines: Vec<(usize, usize)>,
}

/// Accepts a violation only in the step in which it has really happened. Fewer steps often show the same mistake
/// earlier, at a place where the trace has none.
struct Pinned<'r> {
    replay: &'r dyn Replay,
    last: Option<usize>,
}

impl Replay for Pinned<'_> {
    fn count(&self) -> usize {
        self.replay.count()
    }

    fn groups(&self) -> Vec<Vec<usize>> {
        self.replay.groups()
    }

    fn play(&self, kept: &[usize], record: bool) -> Replayed {
        let mut played = self.replay.play(kept, record);
        if self.last.is_some_and(|last| played.steps.last() != Some(&last)) {
            played.summary.ending = Ending::Completed;
        }
        played
    }

    fn fails_without_bugs(&self, kept: &[usize]) -> bool {
        self.replay.fails_without_bugs(kept)
    }

    fn causes(&self) -> Vec<Option<usize>> {
        self.replay.causes()
    }

    fn request_of(&self, step: usize) -> Option<RequestId> {
        self.replay.request_of(step)
    }
}

/// Returns the steps that the violation in a recorded run from `seed` needs, or `None` if no schedule repeats it.
///
/// The search plays about `budget` steps at most, and calls `progress` with the number of those that remain.
pub fn needed_steps(
    ready: &Prepared,
    (seed, finished): (u64, &Finished),
    budget: u64,
    progress: &mut dyn FnMut(usize),
) -> Option<Needed> {
    let (Ending::Violated(violation), Some(recording)) = (&finished.summary.ending, &finished.recording) else {
        return None;
    };
    let replay = ready.steps(seed).ok()?;
    let lines = lines_of_steps(recording, ready.scenario().file.nodes);

    // A check of the history has no step. Its last operation takes that role.
    let is_in_step = recording.lines.iter().any(|line| matches!(line.what, TraceEvent::Violated { .. }));
    let request = if is_in_step { None } else { last_request(violation, recording) };
    let whole = replay.play(&(0..replay.count()).collect::<Vec<_>>(), false).steps;
    let pinned = Pinned { replay: &*replay, last: whole.last().copied().filter(|_| is_in_step) };

    let reason = Reason::of_violation(violation);
    let nodes = if is_in_step { violation.evidence.nodes() } else { Default::default() };
    let fails = |summary: &Summary| {
        let Ending::Violated(found) = &summary.ending else { return false };
        Reason::of_violation(found) == reason
            && request.is_none_or(|request| found.evidence.requests().contains(&request))
            && nodes.iter().all(|node| found.evidence.nodes().contains(node))
    };
    let remaining = shrink_steps(&pinned, &fails, budget, progress)?;

    let alone = replay.play(&remaining.steps, true).recording?;
    let in_whole = remaining.steps.iter().filter_map(|step| lines.get(*step).copied());
    let lines = in_whole.zip(lines_of_steps(&alone, ready.scenario().file.nodes)).collect();
    Some(Needed { alone, lines })
}

/// Returns the request of a violation that has ended last before it.
fn last_request(violation: &Violation, recording: &Recording) -> Option<RequestId> {
    let requests = violation.evidence.requests();
    let before = &recording.lines[..recording.lines.partition_point(|line| line.time <= violation.time)];
    before.iter().rev().find_map(|line| match line.what {
        TraceEvent::Answered { request, .. } if requests.contains(&request) => Some(request),
        _ => None,
    })
}
