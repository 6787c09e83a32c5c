//! Chooses the steps that explain a failure, for `trace --why` and `shrink`.

use crate::happened_before::{lines_of, story, story_until};
use crate::repeats::{cycle, is_fault, kind_of, kinds, turning_points, without_repeats};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, SortedMap, SortedSet};
use splitbrain_engine::observe::checks::Violation;
use splitbrain_engine::observe::summary::{Ending, Summary, TOO_FEW};
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_engine::transcript::words::begins_step;
use splitbrain_scenario::{Expect, Finished, Prepared, broken_bounds};
use splitbrain_search::shrink::{Needed, needed_steps};

/// The steps that explain a failure, each as the index of its first line in the trace.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Explanation {
    /// The steps that lead to the failure.
    pub steps: Vec<usize>,
    /// The steps that then repeat, if the cluster has stalled or has served no client for too long.
    pub cycle: Option<Vec<usize>>,
}

/// The limits that a cluster breaks by standing still for a while.
const PAUSES: [&str; 2] = ["unavailable-at-most", "leader-within"];

/// The checks that it violates by standing still since its last fault.
const STANDSTILLS: [&str; 4] = ["progress", "every-kind-served", "in-due-time", "leader-elected"];

/// The maximum number of lines in a schedule of which every step is shown, as after `shrink`.
pub const SCHEDULE_MAX: usize = 1000;

/// The number of steps that `trace --why` may play to find out which ones are needed.
pub const BUDGET: u64 = 3_000_000;

impl Explanation {
    /// Explains the failure of a recorded run from `seed`. Returns `None` if it does not fail. See [`needed_steps`] for
    /// the other parameters.
    pub fn of(
        ready: &Prepared,
        (seed, finished): (u64, &Finished),
        budget: u64,
        progress: &mut dyn FnMut(usize),
    ) -> Option<Self> {
        let (recording, file) = (finished.recording.as_ref()?, &ready.scenario().file);
        let check = failed_check(&finished.summary, &file.expect)?;
        if file.schedule.as_ref().is_some_and(|lines| lines.len() <= SCHEDULE_MAX) {
            return Some(Explanation::by_all_steps(recording));
        }

        // The steps of an external program are too slow to play them thousands of times, and their logs seldom repeat.
        let steps = match ready.kind().is_cheap_to_repeat {
            true => {
                needed_steps(ready, (seed, finished), budget, progress).map(|needed| in_whole_run(recording, &needed))
            }
            false => Some(story(recording)).filter(|story| !story.is_empty()).or_else(|| story_of_history(finished)),
        };
        Some(match steps {
            Some(steps) => Explanation::of_steps(
                steps.into_iter().chain(story(recording)).chain(last_answer(&finished.summary, recording)),
            ),
            None => Explanation::by_condensing(finished, recording, check),
        })
    }

    /// Iterates over the steps, and then over those of the cycle.
    pub fn all_steps(&self) -> impl Iterator<Item = usize> {
        self.steps.iter().chain(self.cycle.iter().flatten()).copied()
    }

    /// Lists every step of a short run.
    pub fn by_all_steps(recording: &Recording) -> Self {
        Explanation::of_steps((0..recording.lines.len()).filter(|line| begins_step(&recording.lines[*line].what)))
    }

    /// Explains a failure of `check` that no schedule repeats, by leaving out the repetitions in the run.
    pub fn by_condensing(finished: &Finished, recording: &Recording, check: &str) -> Self {
        let lines = &recording.lines[..];
        let pause = match &finished.summary.ending {
            Ending::Stalled(_) => Some((time_of_last_change(lines), lines.len())),
            Ending::Violated(violation) if STANDSTILLS.contains(&violation.invariant) => {
                // The faults of that instant only end the period that has failed.
                let end = lines.partition_point(|line| line.time < violation.time);
                Some((time_of_last_change(&lines[..end]), end))
            }
            _ if PAUSES.contains(&check) => longest_pause(lines),
            _ => None,
        };
        let Some((since, end)) = pause else {
            return Explanation::without_cycle(&finished.summary, recording);
        };

        let kinds = kinds(&lines[..end]);
        let cycle = cycle(&lines[..end], &kinds, since);
        let suspects = suspects(&finished.summary.ending);
        // The cycle tells the last steps of its kinds.
        let first = cycle.first().copied().unwrap_or(end);
        let is_suspect = |line: &Line| line.node.is_some_and(|node| suspects.contains(&node));
        let steps = without_repeats(&lines[..first], &kinds, &is_suspect, &cycle);
        Explanation { steps, cycle: Some(cycle) }
    }

    /// Condenses a run that goes wrong without standing still.
    fn without_cycle(summary: &Summary, recording: &Recording) -> Self {
        // A run goes on after it has exceeded a time limit, but nothing later can explain that.
        let end = match &summary.ending {
            Ending::Violated(violation) => recording.lines.partition_point(|line| line.time <= violation.time),
            _ => recording.lines.len(),
        };
        let lines = &recording.lines[..end];

        // What is wrong before a fault can be right after it, such as a vote while there is a leader.
        let fault = lines.iter().find(|line| line.time > Nanos::ZERO && is_fault(&line.what));
        let is_earlier = |line: &Line| fault.is_some_and(|fault| line.time < fault.time);

        let of_requests = match &summary.ending {
            Ending::Violated(it) if !it.evidence.requests().is_empty() => story_until(recording, end, &it.evidence),
            _ => story(recording),
        };
        let last = without_repeats(lines, &kinds(lines), &is_earlier, &[]);
        Explanation::of_steps([last, turning_points(recording, end), of_requests].concat())
    }

    fn of_steps(steps: impl IntoIterator<Item = usize>) -> Self {
        Explanation { steps: steps.into_iter().collect::<SortedSet<_>>().into_iter().collect(), cycle: None }
    }

    /// Returns the lines of the steps that lead to the failure, with the violation.
    pub fn lines<'r>(&self, recording: &'r Recording) -> Vec<&'r Line> {
        let violation = recording.lines.iter().rposition(|line| matches!(line.what, TraceEvent::Violated { .. }));
        let missing = violation.filter(|line| !self.steps.contains(line));
        lines_of(recording, &[&self.steps[..], missing.as_slice()].concat())
    }

    /// Returns the lines of the cycle, if there is one.
    pub fn lines_of_cycle<'r>(&self, recording: &'r Recording) -> Option<Vec<&'r Line>> {
        self.cycle.as_ref().map(|cycle| lines_of(recording, cycle))
    }
}

/// Returns at most `most` of these lines: the beginnings of the steps with these numbers, of those with the first
/// faults, and of the last ones.
pub fn abridged<'r>(lines: &[&'r Line], suspects: &[u64], most: usize) -> Vec<&'r Line> {
    if lines.len() <= most {
        return lines.to_vec();
    }
    let steps = lines.chunk_by(|_, next| !begins_step(&next.what));
    let steps: Vec<&[&Line]> = steps.map(|step| &step[..step.len().min(most / 4)]).collect();

    // A failpoint has the number of the step that reaches it.
    let faults = lines.iter().filter(|line| line.time > Nanos::ZERO && is_fault(&line.what));
    let struck: SortedSet<u64> = faults.map(|line| line.step).collect();
    let mut first = (0..steps.len()).filter(|place| struck.contains(&steps[*place][0].step));
    let mut suspects = (0..steps.len()).rev().filter(|place| suspects.contains(&steps[*place][0].step));

    let (mut kept, mut used) = (SortedSet::new(), 0);
    for (places, limit) in [
        (&mut suspects as &mut dyn Iterator<Item = usize>, most / 3),
        (&mut first, most * 2 / 3),
        (&mut (0..steps.len()).rev(), most),
    ] {
        for place in places {
            let more = if kept.contains(&place) { 0 } else { steps[place].len() };
            if used + more > limit {
                break;
            }
            used += more;
            kept.insert(place);
        }
    }
    kept.into_iter().flat_map(|place| steps[place]).copied().collect()
}

/// Returns the nodes that have left something undone in a stall, such as one that keeps a copy.
fn suspects(ending: &Ending) -> SortedSet<NodeId> {
    let Ending::Stalled(reasons) = ending else { return SortedSet::new() };
    match reasons.first() {
        // Nodes that are gone are not to blame, and a client may wait at any node.
        Some(reason) if reason.kind() != TOO_FEW && reason.requests().is_empty() => reason.nodes(),
        _ => SortedSet::new(),
    }
}

/// Returns the story of a violation that only the whole history shows.
fn story_of_history(Finished { summary, recording, .. }: &Finished) -> Option<Vec<usize>> {
    let (Ending::Violated(violation), Some(recording)) = (&summary.ending, recording) else { return None };
    let end = recording.lines.partition_point(|line| line.time <= violation.time);
    let is_about_operations = violation.node.is_none() && !PAUSES.contains(&violation.invariant);
    is_about_operations.then(|| story_until(recording, end, &violation.evidence))
}

/// Returns the step that sent the answer with which a history became wrong. Without the other steps, a later request
/// can get the wrong answer instead, so the needed steps may lack this one.
fn last_answer(summary: &Summary, recording: &Recording) -> Option<usize> {
    let Ending::Violated(violation @ Violation { node: None, .. }) = &summary.ending else { return None };
    let lines = &recording.lines[..recording.lines.partition_point(|line| line.time <= violation.time)];
    let answered =
        lines.iter().rev().take_while(|line| line.time == violation.time).find_map(|line| match line.what {
            TraceEvent::Answered { request, .. } => Some(request),
            _ => None,
        })?;

    let is_reply =
        |line: &Line| matches!(line.what, TraceEvent::Replied { request, done: true, .. } if request == answered);
    lines[..lines.iter().rposition(is_reply)?].iter().rposition(|line| begins_step(&line.what))
}

/// Returns the needed steps as steps of the whole run.
///
/// Without the other steps, a node may do something earlier or later than it really did, such as truncating its log.
/// The nearest steps in which it really did so are then listed too.
fn in_whole_run(recording: &Recording, needed: &Needed) -> Vec<usize> {
    let changes = |recording: &Recording, step: usize| -> Vec<String> {
        let lines = lines_of(recording, &[step]).into_iter();
        let changes = lines.filter(|line| matches!(line.what, TraceEvent::Wrote { .. } | TraceEvent::Fact { .. }));
        changes.filter_map(|line| kind_of(&line.what)).collect()
    };
    let mut doing: Lookup<(Option<NodeId>, String), Vec<usize>> = Lookup::new();
    for step in Explanation::by_all_steps(recording).steps {
        for change in changes(recording, step) {
            doing.entry((recording.lines[step].node, change)).or_default().push(step);
        }
    }

    let mut steps = Vec::new();
    for (step, alone) in needed.lines.iter().copied() {
        steps.push(step);
        for change in changes(&needed.alone, alone) {
            let Some(real) = doing.get(&(recording.lines[step].node, change)) else { continue };
            if let Err(next) = real.binary_search(&step) {
                steps.extend(&real[next.saturating_sub(1)..real.len().min(next + 1)]);
            }
        }
    }
    steps.extend(earlier_duplicates(&recording.lines, needed));
    steps
}

/// If the failure needs a message twice, it may really have come from another duplicate that has the same effect.
/// Returns the last few duplicates of that kind which the node has received, each with its original.
fn earlier_duplicates(lines: &[Line], needed: &Needed) -> Vec<usize> {
    const DUPLICATES_MAX: usize = 3;
    let message = |step: usize| match &lines[step].what {
        TraceEvent::Delivered { from, text, .. } => Some((lines[step].node, *from, text)),
        _ => None,
    };

    let (mut seen, mut kinds) = (SortedSet::new(), SortedMap::new());
    for (step, _) in &needed.lines {
        if message(*step).is_some_and(|message| !seen.insert(message)) {
            kinds.insert((lines[*step].node, kind_of(&lines[*step].what)), *step);
        }
    }

    let mut steps = Vec::new();
    for ((node, kind), last) in kinds {
        let (mut originals, mut pairs) = (SortedMap::new(), Vec::new());
        for step in (0..last).filter(|step| lines[*step].node == node) {
            let Some(message) = message(step) else { continue };
            let original = *originals.entry(message).or_insert(step);
            if original != step && kind_of(&lines[step].what) == kind {
                pairs.push([original, step]);
            }
        }
        steps.extend(pairs.into_iter().rev().take(DUPLICATES_MAX).flatten());
    }
    steps
}

/// Returns the name of the check or limit that a run has failed, or `stalled`.
pub fn failed_check(summary: &Summary, expect: &Expect) -> Option<&'static str> {
    match &summary.ending {
        Ending::Violated(violation) => Some(violation.invariant),
        Ending::Stalled(_) => Some("stalled"),
        Ending::Completed => broken_bounds(summary, expect).first().map(|(key, _)| *key),
        Ending::Undecided(_) | Ending::Unplayable(_) => None,
    }
}

/// Returns the time of the last fault, or of the last answer to a client. Answers that go on until the end are a part
/// of the stall: only some kinds of request are served then.
fn time_of_last_change(lines: &[Line]) -> Nanos {
    let last = |is_it: fn(&TraceEvent) -> bool| {
        lines.iter().rfind(|line| is_it(&line.what)).map_or(Nanos::ZERO, |line| line.time)
    };
    let (fault, answer) = (last(is_fault), last(|what| matches!(what, TraceEvent::Answered { .. })));

    let end = last(|_| true);
    let go_on = answer >= fault && (end - answer) * 10 < end - fault;
    if go_on { fault } else { fault.max(answer) }
}

/// Returns the start of the longest time without an answer to a client, and the index of the line that ends it.
fn longest_pause(lines: &[Line]) -> Option<(Nanos, usize)> {
    let is_answer = |line: &usize| matches!(lines[*line].what, TraceEvent::Answered { .. });
    let ends: Vec<usize> =
        [0].into_iter().chain((0..lines.len()).filter(is_answer)).chain(lines.len().checked_sub(1)).collect();
    let longest = ends.windows(2).max_by_key(|pair| lines[pair[1]].time - lines[pair[0]].time)?;
    Some((lines[longest[0]].time, longest[1]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_engine::observe::trace::FaultNote;

    #[test]
    fn an_abridged_trace_keeps_an_early_fault_a_suspect_and_the_end() {
        let mut recording = Recording::default();
        for step in 1..=200 {
            recording.add(Nanos(step), step, None, TraceEvent::Fired { timer: "work".to_owned() });
            if step == 7 {
                recording.add(Nanos(step), step, None, TraceEvent::Fault { note: FaultNote::Remark(String::new()) });
            }
        }

        let lines: Vec<&Line> = recording.lines.iter().collect();
        let steps: Vec<u64> = abridged(&lines, &[50], 6).iter().map(|line| line.step).collect();
        assert_eq!(steps, [7, 7, 50, 198, 199, 200]);
    }
}
