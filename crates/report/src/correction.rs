//! Finds out what a correct node would have done, by playing the same steps without the planted bugs.

use crate::told::{Action, Teller};
use splitbrain_engine::observe::trace::Recording;
use splitbrain_scenario::Runnable;
use splitbrain_search::shrink::Needed;

/// The maximum number of actions that are named for each of the two nodes.
const ACTIONS_MAX: usize = 3;

/// The first step in which a correct node does something else.
#[derive(Clone, Debug)]
pub struct Correction {
    /// The index of its first line in the trace.
    pub line: usize,
    /// A sentence about the difference.
    pub text: String,
}

impl Correction {
    /// Compares the run of a schedule with that of correct nodes.
    pub fn of_schedule(ready: &dyn Runnable, recording: &Recording) -> Option<Self> {
        ready.scenario().file.without_bugs()?;
        let replay = ready.steps(0).ok()?;
        let correct = replay.play_without_bugs(&(0..replay.count()).collect::<Vec<_>>(), true)?;
        Correction::between(recording, &correct.recording?)
    }

    /// Compares only the steps that the violation in the `whole` run needs.
    pub fn of_needed(needed: &Needed, whole: &Recording) -> Option<Self> {
        let Correction { line: alone, text } = Correction::between(&needed.alone, needed.correct.as_ref()?)?;
        let (line, _) = *needed.lines.iter().find(|(_, other)| *other == alone)?;

        // Without the other steps, the node may have used other terms or values than the trace shows.
        let is_same = Teller::of(whole, None).actions_in(line) == Teller::of(&needed.alone, None).actions_in(alone);
        is_same.then_some(Correction { line, text })
    }

    fn between(faulty: &Recording, correct: &Recording) -> Option<Self> {
        let (ours, theirs) = (Teller::of(faulty, None), Teller::of(correct, None));
        let mut steps = ours.actions().zip(theirs.actions());
        let is_same_event = |one: usize, other: usize| faulty.lines[one].what == correct.lines[other].what;

        // Once the events differ, so may the actions of correct nodes.
        let ((line, wrong), (other, right)) =
            steps.find(|((one, wrong), (other, right))| !is_same_event(*one, *other) || wrong != right)?;
        if !is_same_event(line, other) {
            return None;
        }

        // Messages mostly follow from the changes of state, so they are named only if no such change differs.
        let instead = |ours, theirs| only(ours, theirs, false).or_else(|| other_messages(ours, theirs));
        let text = match (instead(&right, &wrong), instead(&wrong, &right)) {
            (None, None) => return None,
            (None, Some(wrong)) => format!("a correct node does none of this: {wrong}"),
            (Some(right), None) => format!("a correct node also {right}"),
            (Some(right), Some(wrong)) => format!("a correct node {right}; this one {wrong}"),
        };
        Some(Correction { line, text })
    }
}

/// Lists the messages, or the other actions, that are not among the others.
fn only(actions: &[Action], others: &[Action], is_message: bool) -> Option<String> {
    let only = actions.iter().filter(|action| action.is_message == is_message && !others.contains(action));
    let mut only: Vec<&str> = only.map(|action| action.text.as_str()).collect();
    only.dedup();
    only.truncate(ACTIONS_MAX);
    (!only.is_empty()).then(|| only.join(", "))
}

/// Lists the messages that are not among the others. If those include a change of state, a message with the same verb
/// only differs because of it.
fn other_messages(actions: &[Action], others: &[Action]) -> Option<String> {
    let verb = |action: &Action| action.text.split(' ').next().map(str::to_owned);
    let has_change = only(others, actions, false).is_some();
    let is_echo = |action: &&Action| has_change && others.iter().any(|other| verb(other) == verb(action));

    let rest: Vec<Action> = actions.iter().filter(|action| !is_echo(action)).cloned().collect();
    only(&rest, others, true)
}
