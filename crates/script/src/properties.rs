//! Evaluates a property, unless all that it has read last time is still the same.

use crate::actor::{Scripted, fields_of};
use crate::data::{Aliases, Data, Kind, Slot, Snapshot};
use crate::mistake::Mistake;
use crate::natives::SAVED;
use crate::restore::{Access, restore};
use crate::script::{Function, Program};
use crate::shared::Shared;
use crate::view::View;
use rquickjs::{Array, Result, Value};
use splitbrain_core::node::NodeId;
use splitbrain_simple::{Call, Nodes, Status};
use std::rc::Rc;
use std::sync::Arc;

/// A property that reads more fields of the nodes counts as one that reads all.
const FIELDS_MAX: usize = 16;

/// The name of the history in the paths of its fields.
pub(crate) const HISTORY: &str = "history";
/// The field of a call with the second argument of `cx.reply`.
const RESULT: &str = "result";

/// What a property is about. Memories and disks are indexed by node.
pub(crate) struct Sight {
    pub memories: Vec<Option<Scripted>>,
    pub disks: Vec<Option<Scripted>>,
    pub history: Snapshot,
}

/// What a property has read of its sight.
#[derive(Clone, Default)]
pub(crate) struct Reads {
    /// The fields of whole states, in memories or on disks.
    fields: Vec<Data>,
    pub needs_all: bool,
    needs_disks: bool,
    needs_history: bool,
}

/// The last result of a property.
pub(crate) struct Known {
    pub holds: bool,
    pub sight: Rc<Sight>,
    pub reads: Reads,
}

/// The last time that a property has exceeded a limit. Shrinking repeats such a failure from hundreds of seeds, and
/// each would take as long as the first.
pub(crate) struct Exceeded {
    pub function: Function,
    pub settings: Arc<str>,
    pub known: Known,
    pub mistake: Mistake,
}

/// The history as the last property has seen it. Most of its calls stay the same.
#[derive(Default)]
pub(crate) struct History {
    calls: Vec<Rc<Call<Scripted>>>,
    snapshot: Snapshot,
}

impl Reads {
    pub fn is_empty(&self) -> bool {
        self.fields.is_empty() && !self.needs_all && !self.needs_disks && !self.needs_history
    }

    pub fn note(&mut self, field: &Data) {
        if !self.needs_all && !self.fields.contains(field) {
            self.fields.push(field.clone());
            self.needs_all = self.fields.len() > FIELDS_MAX;
        }
    }

    fn are_same(&self, one: Option<&Scripted>, other: Option<&Scripted>) -> bool {
        let Some((one, other)) = one.zip(other) else { return one.is_none() && other.is_none() };
        let (one, other) = (one.state(), other.state());
        match one.data.as_object().zip(other.data.as_object()) {
            Some((old, new)) if !self.needs_all && !std::ptr::eq(old, new) => {
                // Equal values can be one object or two. Aliases name a field by its place, so the keys matter too.
                let has_same_objects = one.aliases == other.aliases && (one.aliases.is_none() || old.keys == new.keys);
                let is_same = |field| old.get(field) == new.get(field);
                has_same_objects && old.traits == new.traits && self.fields.iter().all(is_same)
            }
            Some(_) | None => one == other,
        }
    }
}

impl Known {
    /// Returns whether the property would read the same again.
    pub fn holds_for(&self, nodes: &Nodes<Scripted>, history: &Snapshot) -> bool {
        let Known { sight, reads, .. } = self;
        let are_same = |id: NodeId| {
            reads.are_same(sight.memories[id.index()].as_ref(), nodes.get(id))
                && (!reads.needs_disks || reads.are_same(sight.disks[id.index()].as_ref(), nodes.saved(id)))
        };
        nodes.ids().all(are_same) && (!reads.needs_history || sight.history == *history)
    }
}

impl Exceeded {
    /// Returns whether this call would read the same, and so end in the same way.
    pub fn recurs(
        &self,
        (program, function): (&Program, Function),
        nodes: &Nodes<Scripted>,
        history: &Snapshot,
    ) -> bool {
        let is_same_call = self.function.0 == function.0 && self.settings == program.settings;
        is_same_call && self.known.sight.memories.len() == nodes.ids().count() && self.known.holds_for(nodes, history)
    }
}

impl Sight {
    pub fn of(nodes: &Nodes<Scripted>, history: Snapshot) -> Rc<Self> {
        let memories = nodes.ids().map(|id| nodes.get(id).cloned()).collect();
        Rc::new(Sight { memories, disks: nodes.ids().map(|id| nodes.saved(id).cloned()).collect(), history })
    }

    /// Returns the frozen states, with a hole for each that is missing.
    pub fn show_memories<'js>(&self, shared: &Shared<'js>) -> Result<Array<'js>> {
        show(shared, &self.memories, Scripted::owner)
    }

    pub fn show_disks<'js>(&self, shared: &Shared<'js>) -> Result<Array<'js>> {
        shared.reads.borrow_mut().needs_disks = true;
        show(shared, &self.disks, |_| SAVED)
    }

    pub fn show_history<'js>(&self, shared: &Shared<'js>) -> Result<Value<'js>> {
        shared.reads.borrow_mut().needs_history = true;
        restore(shared, &self.history, shared.root(HISTORY), Access::Read)
    }
}

fn show<'js>(shared: &Shared<'js>, states: &[Option<Scripted>], owner: fn(&Scripted) -> &str) -> Result<Array<'js>> {
    let values = Array::new(shared.ctx().clone())?;
    for (place, state) in states.iter().enumerate() {
        let show = |state: &Scripted| restore(shared, state.state(), shared.root(owner(state)), Access::Read);
        let value = state.as_ref().map(show).transpose()?;
        if let Some(view) = value.as_ref().and_then(|value| value.as_object()?.as_class::<View>()) {
            view.borrow_mut().is_root = true;
        }
        values.set(place, value)?;
    }
    Ok(values)
}

impl History {
    /// Returns the calls as an array of objects.
    pub fn update(&mut self, calls: &[Rc<Call<Scripted>>]) -> Snapshot {
        let is_same = |place: usize| self.calls.get(place).is_some_and(|known| Rc::ptr_eq(known, &calls[place]));
        let known = self.snapshot.data.as_collection();
        if known.is_none() || self.calls.len() != calls.len() || !(0..calls.len()).all(is_same) {
            let item = |place: usize| match known.filter(|_| is_same(place)) {
                Some(known) => known.values[place].clone(),
                None => describe(&calls[place]),
            };
            let data = Data::collection(Kind::Array, Rc::default(), (0..calls.len()).map(item).collect());
            self.snapshot = Snapshot { aliases: aliases_of(calls, &data), data };
            self.calls = calls.to_vec();
        }
        self.snapshot.clone()
    }
}

/// Returns the objects that a result has at several places. `history` has the description of each call.
fn aliases_of(calls: &[Rc<Call<Scripted>>], history: &Data) -> Option<Rc<Aliases>> {
    let slot = |place: usize| Slot { place: place as u32, is_value: true };
    let (mut parts, mut next) = (Vec::new(), 0);
    for (place, call) in calls.iter().enumerate() {
        let Some(aliases) = result_of(call).and_then(|result| result.aliases.as_ref()) else { continue };
        let field = history.as_collection()?.values[place].as_object()?.keys.find(&Data::text(RESULT), 0)?;
        let result = aliases.renumbered(next, &mut next);
        parts.push((slot(place), Aliases { object: None, parts: vec![(slot(field), result)] }));
    }
    (!parts.is_empty()).then(|| Rc::new(Aliases { object: None, parts }))
}

fn result_of(call: &Call<Scripted>) -> Option<&Snapshot> {
    call.result.as_ref().filter(|_| matches!(call.status, Status::Replied(..))).map(|result| result.state())
}

fn describe(call: &Call<Scripted>) -> Data {
    let Call { id, request, asked, status, .. } = call;
    let (word, answer) = match *status {
        Status::Open => ("open", None),
        Status::Replied(node, at) => ("replied", Some((node, at))),
        Status::Refused(node, at) => ("refused", Some((node, at))),
    };

    let mut fields = fields_of(*id, *request);
    fields.extend([
        ("client", Data::text(&id.client.to_string())),
        ("status", Data::text(word)),
        (RESULT, result_of(call).map_or(Data::Undefined, |result| result.data.clone())),
        ("node", answer.map_or(Data::Null, |(node, _)| Data::text(&node.to_string()))),
        ("asked", Data::number((*asked).into())),
        ("answered", Data::number(answer.map_or(f64::INFINITY, |(_, at)| at.into()))),
    ]);
    Data::object(fields)
}
