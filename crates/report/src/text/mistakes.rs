//! Says what a planted bug has changed in one step, by comparing it with the step of a correct node.

use crate::text::told::{Action, ActionKind, Teller, in_a_row, is_step};
use serde_json::{Map, Value};
use splitbrain_core::node::NodeId;
use splitbrain_core::node::correction::Replaced;
use splitbrain_engine::observe::plain::without_braces;
use splitbrain_engine::observe::trace::{Line, Recording};
use splitbrain_explain::correction::Corrected;
use splitbrain_scenario::Prepared;

/// The maximum number of actions that are named for each of the two nodes.
const ACTIONS_MAX: usize = 2;
/// A longer value is no part of a sentence.
const VALUE_MAX: usize = 70;

/// Returns sentences about the mistake in the step that begins with this line. The first one says the most.
pub(crate) fn correction(ready: &Prepared, seed: u64, faulty: &Teller, line: usize) -> Vec<String> {
    let sentences = of_step(ready, seed, faulty, line);
    if !sentences.is_empty() {
        return sentences;
    }
    // The run may end before the effect. If the step repeats, its last repetition has the time to show it.
    repetition_before(faulty, line).map(|earlier| of_step(ready, seed, faulty, earlier)).unwrap_or_default()
}

/// Returns the last step before this one in which its node has made the same mistakes on the same event.
fn repetition_before(faulty: &Teller, line: usize) -> Option<usize> {
    let (lines, mistakes) = (&faulty.recording.lines, faulty.step(line).mistakes);
    (0..line)
        .rev()
        .find(|earlier| is_same_event(&lines[*earlier], &lines[line]) && faulty.step(*earlier).mistakes == mistakes)
}

fn of_step(ready: &Prepared, seed: u64, faulty: &Teller, line: usize) -> Vec<String> {
    let Line { step, node: Some(node), .. } = faulty.recording.lines[line] else { return Vec::new() };
    let Some(Corrected { recording, replaced }) = Corrected::from_step(ready, seed, step) else {
        return Vec::new();
    };
    let correct = Teller::of(&recording, faulty.vocabulary);

    // Once the events differ, so may the actions of correct nodes.
    let is_same =
        |(one, other): &(usize, usize)| is_same_event(&faulty.recording.lines[*one], &recording.lines[*other]);
    let mut pairs = steps_from(faulty.recording, step).zip(steps_from(&recording, step)).take_while(is_same);
    let Some(first) = pairs.next() else { return Vec::new() };
    let difference = |(one, other): (usize, usize)| {
        difference(faulty.recording.lines[one].node?, &faulty.actions(one), &correct.actions(other))
    };

    let value = replaced.first().and_then(|it| wrong_value(node, it));
    let value = value.map(|text| faulty.vocabulary.spell(&text));
    match difference(first) {
        Some(deed) => [deed].into_iter().chain(value).collect(),
        None => {
            let state = value.or_else(|| wrong_field(node, (faulty, first.0), (&correct, first.1)));
            let state = state
                .or(replaced.first().map(|it| format!("{node} computes another `{}` than a correct node", it.name)));
            let later = |deed: String| format!("the effect shows later: {deed}");
            let plain = Vec::from_iter(state.into_iter().chain(pairs.find_map(difference).map(later)));
            if !plain.is_empty() {
                return plain;
            }

            let fine = fine_difference(node, (faulty, first.0), (&correct, first.1));
            Vec::from_iter(fine.or_else(|| other_event(faulty, &recording, step).map(later)))
        }
    }
}

/// Compares two steps that have the same actions in words. Their order can still differ, or a value that words omit.
fn fine_difference(node: NodeId, faulty: (&Teller, usize), correct: (&Teller, usize)) -> Option<String> {
    let deeds = |(teller, line): (&Teller, usize)| {
        let deed = |line: usize| Some((teller.action(line)?.text, teller.recording.lines[line].what.clone()));
        Vec::from_iter(teller.effects(line).filter_map(deed))
    };
    let (wrong, right) = (deeds(faulty), deeds(correct));
    let place = wrong.iter().zip(&right).position(|(own, other)| own != other)?;
    let (own, other) = (&wrong[place].0, &right[place].0);
    if own == other {
        return Some(format!("{node} {own}, but with other data than a correct node"));
    }
    let comes_later = right[place..].iter().any(|(text, _)| text == own);
    comes_later.then(|| format!("{node} {own} too early: a correct node first {other}"))
}

/// Tells the first event that a correct node would have changed, as by a timer of another length.
fn other_event(faulty: &Teller, correct: &Recording, step: u64) -> Option<String> {
    let mut others = steps_from(correct, step).map(|line| &correct.lines[line]);
    let lines = &faulty.recording.lines;
    let is_new = |line: &usize| others.next().is_none_or(|other| !is_same_event(&lines[*line], other));
    let line = steps_from(faulty.recording, step).find(is_new)?;

    let event = faulty.step(line).event.sentence(lines[line].node.as_slice());
    Some(format!("{event}; with a correct node, that does not happen then"))
}

fn is_same_event(one: &Line, other: &Line) -> bool {
    (one.node, &one.what) == (other.node, &other.what)
}

fn steps_from(recording: &Recording, step: u64) -> impl Iterator<Item = usize> {
    let first = recording.lines.partition_point(|line| line.step < step);
    (first..recording.lines.len()).filter(|line| is_step(&recording.lines[*line].what))
}

fn difference(node: NodeId, wrong: &[Action], right: &[Action]) -> Option<String> {
    let only = |own: &[Action], other: &[Action]| Vec::from_iter(own.iter().filter(|it| !other.contains(it)).cloned());
    let (wrong, right) = (only(wrong, right), only(right, wrong));
    Some(match (gravest(&wrong, &right), gravest(&right, &wrong)) {
        (None, None) => return None,
        (Some(wrong), None) => format!("{node} {wrong}; a correct node does not"),
        (None, Some(_)) => {
            // What is left out is often the record of a change.
            let (change, sync) = (ActionKind::Change, ActionKind::Sync);
            let right = of_kinds(&right, &[change, sync]).or_else(|| gravest(&right, &[]))?;
            format!("{node} leaves something out: a correct node also {right}")
        }
        (Some(wrong), Some(right)) => format!("{node} {wrong}, but a correct node {right}"),
    })
}

/// Lists the actions of the kind that says the most. Messages and timers mostly follow from the changes of state.
fn gravest(actions: &[Action], others: &[Action]) -> Option<String> {
    let verb = |action: &Action| action.text.split(' ').next().map(str::to_owned);
    let has_change = others.iter().any(|other| other.kind == ActionKind::Change);
    let is_echo = |action: &Action| match action.kind {
        ActionKind::Message => has_change && others.iter().any(|other| verb(other) == verb(action)),
        ActionKind::Timer => others.iter().any(|other| other.kind != ActionKind::Timer),
        ActionKind::Change | ActionKind::Sync => false,
    };
    let own = Vec::from_iter(actions.iter().filter(|action| !is_echo(action)).cloned());
    let kinds = [ActionKind::Change, ActionKind::Sync, ActionKind::Message, ActionKind::Timer];
    kinds.into_iter().find_map(|kind| of_kinds(&own, &[kind]))
}

fn of_kinds(actions: &[Action], kinds: &[ActionKind]) -> Option<String> {
    let mut texts = Vec::from_iter(actions.iter().filter(|it| kinds.contains(&it.kind)).map(|it| it.text.as_str()));
    texts.dedup();
    texts.truncate(ACTIONS_MAX);
    (!texts.is_empty()).then(|| in_a_row(&texts))
}

fn wrong_value(node: NodeId, Replaced { name, wrong, right }: &Replaced) -> Option<String> {
    let plain = |value: &str| {
        let inner = value.strip_prefix("Some(").and_then(|rest| rest.strip_suffix(')'));
        without_braces(inner.unwrap_or(if value == "None" { "nothing" } else { value }))
    };
    let (wrong, right) = (plain(wrong), plain(right));
    (wrong.len().max(right.len()) <= VALUE_MAX)
        .then(|| format!("{node} computes `{name}` as {wrong} instead of {right}"))
}

/// Names the first field of the node's view that differs after the step.
fn wrong_field(node: NodeId, faulty: (&Teller, usize), correct: (&Teller, usize)) -> Option<String> {
    let view = |(teller, line): (&Teller, usize)| {
        let end = teller.effects(line).end;
        let latest = teller.recording.views.iter().rfind(|view| view.node == node && view.line <= end)?;
        serde_json::from_str::<Map<String, Value>>(&latest.view).ok()
    };
    let plain = |value: &Value| match value {
        Value::Null => "nothing".to_owned(),
        other => faulty.0.vocabulary.spell(&other.to_string().replace('"', "")),
    };
    let (wrong, right) = (view(faulty)?, view(correct)?);
    wrong.iter().find_map(|(name, value)| {
        let (wrong, right) = (plain(value), plain(right.get(name).filter(|other| *other != value)?));
        (wrong.len().max(right.len()) <= VALUE_MAX)
            .then(|| format!("{node} has {wrong} as its `{name}` instead of {right}"))
    })
}
