//! The three data types. Each is a set of concurrent values, and they differ in which values an update replaces.

use super::{Bug, Config};
use crate::families::shared_objects::Object;
use crate::parts::dotted::Dotted;
use splitbrain_core::node::{NodeId, SortedSet};
use splitbrain_families::store::sessions::Action;
use splitbrain_families::store::{Element, Op};
use splitbrain_families::version_vector::Dot;

/// The state of an object. Each value has a logical timestamp, which only registers use.
pub type State = Dotted<(u64, Element)>;

/// Applies an update. Returns its name, or `None` if the data type has no such operation.
pub fn update(state: &mut State, action: Action, me: NodeId, config: &Config) -> Option<Dot> {
    match (config.object, action) {
        (Object::Register, Action::Store(Op::Put(_, value))) => Some(put(state, value, me, config)),
        (Object::Counter, Action::Increment(_, by)) => Some(increment(state, by, me)),
        (Object::Set, Action::Add(_, element)) => Some(add(state, element, me)),
        (Object::Set, Action::Remove(_, element)) => Some(remove(state, element, me)),
        (Object::Register | Object::Counter | Object::Set, _) => None,
    }
}

/// Replaces all values of a register. The new one has a later timestamp than each of them.
fn put(state: &mut State, mut value: Element, me: NodeId, config: &Config) -> Dot {
    if let Some((_, first)) = state.values.values().next()
        && config.bugs.makes(Bug::FirstValueKept)
    {
        value = *first;
    }

    let latest = state.values.values().map(|(time, _)| *time).max().unwrap_or(0);
    state.values.clear();
    state.add(me, (latest + 1, value))
}

/// Replaces this node's share of a counter. No other node changes it, so shares never conflict.
fn increment(state: &mut State, by: Element, me: NodeId) -> Dot {
    let previous = Dot { node: me, counter: state.seen.get(me) };
    let share = state.values.remove(&previous).map_or(0, |(_, share)| share.0);
    state.add(me, (0, Element(share + by.0)))
}

/// Adds an element under a new name, which no earlier removal has seen.
fn add(state: &mut State, element: Element, me: NodeId) -> Dot {
    state.values.retain(|_, (_, other)| *other != element);
    state.add(me, (0, element))
}

/// Removes the additions that this node has seen. The removal has a name too, so other nodes see that they lack it.
fn remove(state: &mut State, element: Element, me: NodeId) -> Dot {
    state.values.retain(|_, (_, other)| *other != element);

    let dot = state.seen.next(me);
    state.seen.add(dot);
    dot
}

/// Merges two states. The result depends neither on their order nor on repetitions.
pub fn merged(own: &State, other: &State, config: &Config) -> State {
    let mut state = own.clone();
    state.merge(other);

    let bugs = &config.bugs;
    let has_conflict = config.object == Object::Register && state.values.len() > 1;
    let time = |state: &State| state.values.values().map(|(time, _)| *time).max();
    if has_conflict && bugs.makes(Bug::LastArrivalWins) {
        state.values = other.values.clone();
    } else if has_conflict && time(own) == time(other) && bugs.makes(Bug::TieKeepsOwnValue) {
        state.values = own.values.clone();
    } else if config.object == Object::Set
        && bugs.makes_if(Bug::SetsMergedByUnion, || own.values.keys().any(|dot| !state.values.contains_key(dot)))
    {
        state.values.extend(own.values.clone());
    }
    state
}

/// Returns what a client reads.
pub fn value(state: &State, object: Object) -> Vec<Element> {
    let elements = state.values.values().map(|(_, element)| *element);
    match object {
        Object::Register => state.values.values().max().map(|(_, value)| *value).into_iter().collect(),
        Object::Counter => elements.reduce(|sum, total| Element(sum.0 + total.0)).into_iter().collect(),
        Object::Set => elements.collect::<SortedSet<_>>().into_iter().collect(),
    }
}
