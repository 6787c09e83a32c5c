//! The three data types. Each is a set of concurrent values, and they differ in which values an update replaces.

use super::{Bug, Config};
use crate::families::shared_objects::Object;
use crate::parts::dotted::Dotted;
use splitbrain_core::node::{NodeId, SortedSet};
use splitbrain_families::store::Element;
use splitbrain_families::store::Op;
use splitbrain_families::store::sessions::Action;
use splitbrain_families::version_vector::Dot;

/// The state of an object. Each value has a logical timestamp, which only registers use.
pub type State = Dotted<(u64, Element)>;

/// Applies an update. Returns its name, or `None` if the data type has no such operation.
pub fn update(state: &mut State, object: Object, action: Action, me: NodeId) -> Option<Dot> {
    if let (Object::Register, Action::Store(Op::Put(_, value))) = (object, action) {
        let latest = std::mem::take(&mut state.values).values().map(|(time, _)| *time).max();
        Some(state.add(me, (latest.unwrap_or(0) + 1, value)))
    } else if let (Object::Counter, Action::Increment(_, by)) = (object, action) {
        let own = state.values.remove(&Dot { node: me, counter: state.seen.get(me) });
        Some(state.add(me, (0, Element(own.map_or(0, |(_, total)| total.0) + by.0))))
    } else if let (Object::Set, Action::Add(_, element) | Action::Remove(_, element)) = (object, action) {
        let dot = state.add(me, (0, element));
        state
            .values
            .retain(|other, (_, value)| *value != element || *other == dot && matches!(action, Action::Add(..)));
        Some(dot)
    } else {
        None
    }
}

/// Merges two states. The result depends neither on their order nor on repetitions.
pub fn merged(own: &State, other: &State, config: &Config) -> State {
    let mut state = own.clone();
    state.merge(other);
    let (bugs, is_register) = (&config.bugs, config.object == Object::Register);
    let has_conflict = is_register && state.values.len() > 1;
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
