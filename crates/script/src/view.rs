//! A collection of Rust as the script sees it. It hands out a part only when that is read, and keeps the changes apart.
//!
//! The view of an object is an object itself. `prelude/views.js` wraps those of long arrays, sets and maps.

use crate::data::{Collection, Data, Kind, Text};
use crate::record::Owner;
use crate::restore::{Access, restore_part};
use crate::shared::{Key, Shared};
use crate::source::Word;
use rquickjs::class::{ClassKind, JsCell, JsClass, PropertyDescriptor, PropertyName, Trace, Tracer, Writable};
use rquickjs::function::Constructor;
use rquickjs::{Atom, Ctx, Exception, Result, Value};
use splitbrain_core::compact::Lookup;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// An entry has a *place*: its index in the source, or a later one if it was added.
pub(crate) struct View<'js> {
    pub source: Rc<Collection>,
    pub owner: Owner,
    pub access: Access,
    /// Unlike `access`, this does not hold for its parts.
    pub is_frozen: bool,
    /// Whether it is the whole state of a node, of which a property may need only some fields.
    pub is_root: bool,
    /// The values that the script has assigned, and the objects that it has got, by their places.
    pub held: BTreeMap<usize, Value<'js>>,
    /// Whether the script has assigned to an entry, even if only its old value.
    pub is_assigned: bool,
    /// `None` while the keys are those of the source.
    pub changes: Option<Box<Changes>>,
    /// The place of the last key that was found.
    cursor: usize,
    /// For the evidence: the keys that were read in their order, and whether all keys were listed.
    pub read: Vec<Data>,
    pub is_listed: bool,
}

pub(crate) struct Changes {
    added: Vec<Data>,
    places_of_added: Lookup<Data, usize>,
    removed: BTreeSet<usize>,
}

impl<'js> View<'js> {
    pub fn new(source: Rc<Collection>, owner: Owner, access: Access) -> Self {
        let (is_root, held, is_assigned, changes, cursor, read, is_listed) = Default::default();
        let is_frozen = source.traits.is_frozen;
        View { source, owner, access, is_frozen, is_root, held, is_assigned, changes, cursor, read, is_listed }
    }

    pub fn len(&self) -> usize {
        let (added, removed) = self.changes.as_ref().map_or((0, 0), |it| (it.added.len(), it.removed.len()));
        self.source.values.len() + added - removed
    }

    /// Returns the place of a key that is no object. The key of an array is its index as a text.
    pub fn find(&mut self, key: &Data) -> Option<usize> {
        if self.source.kind == Kind::Array {
            let place = key.as_text()?.index? as usize;
            let is_hole = self.source.values.get(place) == Some(&Data::Hole) && !self.held.contains_key(&place);
            return (place < self.len() && !is_hole).then_some(place);
        }

        let place = self.source.keys.find(key, self.cursor);
        self.cursor = place.unwrap_or(self.cursor);
        let Some(changes) = &self.changes else { return place };
        place.filter(|place| !changes.removed.contains(place)).or_else(|| changes.places_of_added.get(key).copied())
    }

    pub fn key_at(&self, place: usize) -> &Data {
        let keys = &self.source.keys.items;
        keys.get(place).unwrap_or_else(|| &self.changes.as_ref().expect("it was added").added[place - keys.len()])
    }

    /// Returns the places of the entries in the order in which JavaScript lists them.
    pub fn places(&self) -> Vec<usize> {
        let Some(changes) = &self.changes else { return (0..self.source.values.len()).collect() };
        let all = 0..self.source.values.len() + changes.added.len();
        let mut places = Vec::from_iter(all.filter(|place| !changes.removed.contains(place)));

        let index_of = |key: &Data| key.as_text().and_then(|text| text.index);
        if self.source.kind == Kind::Object && changes.added.iter().any(|key| index_of(key).is_some()) {
            places.sort_by_key(|place| index_of(self.key_at(*place)).unwrap_or(u32::MAX));
        }
        places
    }

    /// Returns the value at a place. An object is the same one each time.
    pub fn value_at(&mut self, place: usize, field: Option<Word>, shared: &Shared<'js>) -> Result<Value<'js>> {
        if let Some(value) = self.held.get(&place) {
            return Ok(value.clone());
        }
        let data = &self.source.values[place];
        let value = restore_part(shared, data, (self.owner, field), self.access)?;
        if let Data::Collection(_) = data {
            self.held.insert(place, value.clone());
        }
        Ok(value)
    }

    /// Returns whether the key is new. In an array, a new one must be the next index.
    pub fn set(&mut self, key: &Data, value: Value<'js>) -> Result<bool> {
        self.require_access(value.ctx(), key)?;
        let found = self.find(key);
        let place = found.unwrap_or_else(|| {
            let first = self.source.values.len();
            let changes = self.changes();
            let place = first + changes.added.len();
            changes.added.push(key.clone());
            changes.places_of_added.insert(key.clone(), place);
            place
        });
        self.held.insert(place, value);
        self.is_assigned = true;
        Ok(found.is_none())
    }

    /// Returns whether the key has existed.
    pub fn remove(&mut self, ctx: &Ctx, key: &Data) -> Result<bool> {
        let Some(place) = self.find(key) else { return Ok(false) };
        self.require_access(ctx, key)?;
        self.held.remove(&place);
        let changes = self.changes();
        changes.removed.insert(place);
        changes.places_of_added.remove(key);
        Ok(true)
    }

    /// Returns the keys in their order, and notes that they all matter.
    pub fn list(&mut self, shared: &Shared) -> impl Iterator<Item = &str> {
        self.is_listed = true;
        if self.is_root {
            shared.reads.borrow_mut().needs_all = true;
        }
        self.places().into_iter().filter_map(|place| Some(&*self.key_at(place).as_text()?.text))
    }

    fn changes(&mut self) -> &mut Changes {
        let new = || Box::new(Changes { added: Vec::new(), places_of_added: Lookup::new(), removed: BTreeSet::new() });
        self.changes.get_or_insert_with(new)
    }

    fn require_access(&self, ctx: &Ctx, key: &Data) -> Result<()> {
        match self.access {
            Access::Write if self.is_frozen => {
                Err(Exception::throw_type(ctx, &format!("{key:?} cannot change, because its object is frozen")))
            }
            Access::Write => Ok(()),
            Access::Read => Err(Exception::throw_type(ctx, &format!("{key:?} is read-only"))),
        }
    }

    /// Returns whether it has this key from its prototype.
    fn inherits(&self, key: &Key) -> bool {
        key.is_inherited && !self.source.traits.is_bare
    }

    /// Finds a key for a script, whose result then depends on it.
    fn look_up(&mut self, key: &Key, shared: &Shared) -> Option<usize> {
        if self.is_root {
            shared.reads.borrow_mut().note(&key.name);
        }
        // `JSON.stringify` asks every object for that method.
        let is_own = |text: &Text| !key.is_inherited && &*text.text != "toJSON";
        if shared.is_explaining.get() && key.name.as_text().is_some_and(is_own) {
            self.read.push(key.name.clone());
        }
        self.find(&key.name)
    }
}

impl<'js> Trace<'js> for View<'js> {
    fn trace<'a>(&self, tracer: Tracer<'a, 'js>) {
        self.held.values().for_each(|value| value.trace(tracer));
    }
}

impl<'js> JsClass<'js> for View<'js> {
    const NAME: &'static str = "Object";
    const KIND: ClassKind = ClassKind::Exotic;
    type Mutable = Writable;

    fn constructor(_: &Ctx<'js>) -> Result<Option<Constructor<'js>>> {
        Ok(None)
    }

    fn exotic_get_property(this: &JsCell<'js, Self>, ctx: &Ctx<'js>, atom: Atom<'js>, _: Value) -> Result<Value<'js>> {
        let shared = Shared::of(ctx);
        let (key, mut view) = (shared.key(&atom)?, this.borrow_mut());
        let value = view.look_up(&key, &shared).map(|place| view.value_at(place, key.word, &shared)).transpose()?;
        if value.is_none() && view.inherits(&key) {
            return if key.is_prototype() { Ok(shared.plain.clone().into_value()) } else { shared.plain.get(atom) };
        }
        // A name of the language is no slip, even if an object without a prototype lacks it.
        if let Some(field) = key.word.filter(|_| value.is_some() || !key.is_inherited) {
            shared.note_read(view.owner, field, value.is_some());
        }
        Ok(value.unwrap_or_else(|| Value::new_undefined(ctx.clone())))
    }

    fn exotic_set_property(
        this: &JsCell<'js, Self>,
        ctx: &Ctx<'js>,
        atom: Atom<'js>,
        receiver: Value<'js>,
        value: Value<'js>,
    ) -> Result<bool> {
        let shared = Shared::of(ctx);
        let (key, mut view) = (shared.key(&atom)?, this.borrow_mut());
        if key.is_prototype() && view.inherits(&key) && view.find(&key.name).is_none() {
            return Err(Exception::throw_message(ctx, "found `__proto__` as a key, expected another key or a Map"));
        }

        // An object that inherits from the view gets its own field, unless a frozen one is in the way.
        let receiving = receiver.as_object().and_then(|receiver| receiver.as_class::<View>());
        if !receiving.is_some_and(|receiving| std::ptr::eq(receiving.get_cell(), this)) {
            let is_fixed = view.is_frozen && view.find(&key.name).is_some();
            drop(view);
            if is_fixed || !shared.function("setOwn")?.call((receiver, atom.to_value()?, value))? {
                return Err(Exception::throw_type(ctx, &format!("{:?} cannot change here", key.name)));
            }
            return Ok(true);
        }

        if key.name == Data::Undefined {
            return Err(Exception::throw_message(ctx, "found a symbol as a key, expected a string or a number"));
        }
        let is_new = view.set(&key.name, value)?;
        if is_new {
            shared.pass(key.name.totals().size)?;
        }
        if let (true, Some(field)) = (is_new, key.word) {
            shared.record.borrow_mut().wrote(view.owner, field, true);
        }
        Ok(true)
    }

    fn exotic_delete_property(this: &JsCell<'js, Self>, ctx: &Ctx<'js>, atom: Atom<'js>) -> Result<bool> {
        let shared = Shared::of(ctx);
        let (key, mut view) = (shared.key(&atom)?, this.borrow_mut());
        let has_existed = view.remove(ctx, &key.name)?;
        if let Some(field) = key.word {
            shared.note_read(view.owner, field, has_existed);
        }
        Ok(true)
    }

    fn exotic_has_property(this: &JsCell<'js, Self>, ctx: &Ctx<'js>, atom: Atom<'js>) -> Result<bool> {
        let shared = Shared::of(ctx);
        let (key, mut view) = (shared.key(&atom)?, this.borrow_mut());
        let is_found = view.look_up(&key, &shared).is_some();
        if let Some(field) = key.word.filter(|_| is_found || !key.is_inherited) {
            shared.note_read(view.owner, field, is_found);
        }
        Ok(is_found || view.inherits(&key))
    }

    fn exotic_get_own_property(
        this: &JsCell<'js, Self>,
        ctx: &Ctx<'js>,
        atom: Atom<'js>,
    ) -> Result<Option<PropertyDescriptor<'js>>> {
        let shared = Shared::of(ctx);
        let (key, mut view) = (shared.key(&atom)?, this.borrow_mut());
        let Some(place) = view.look_up(&key, &shared) else { return Ok(None) };
        let value = view.value_at(place, key.word, &shared)?;
        let can_change = !view.is_frozen;
        Ok(Some(PropertyDescriptor::new_value(value, can_change, true, can_change)))
    }

    fn exotic_get_own_property_names(this: &JsCell<'js, Self>, ctx: &Ctx<'js>) -> Result<Vec<PropertyName<'js>>> {
        let name = |key| Ok(PropertyName { atom: Atom::from_str(ctx.clone(), key)?, is_enumerable: true });
        this.borrow_mut().list(&Shared::of(ctx)).map(name).collect()
    }
}
