//! Brings a value into the interpreter. Objects and long collections become views, and short ones are copied at once.

use crate::data::{Aliases, Collection, Data, Kind, Slot, Snapshot};
use crate::evidence::ENTRIES_MAX;
use crate::record::Owner;
use crate::shared::{Mark, Shared};
use crate::source::Word;
use crate::sys::prevent_extensions;
use crate::view::View;
use rquickjs::{Array, Class, Ctx, Result, Value};
use std::collections::BTreeMap;
use std::rc::Rc;

/// An array, a set or a map with more values gets a view. The methods of a copy are several times as fast.
const SHORT: usize = 100;

/// What a script may do with a value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    Read,
    Write,
}

/// Returns a new value, in which an object that the snapshot has at several places is one object again.
pub(crate) fn restore<'js>(shared: &Shared<'js>, value: &Snapshot, owner: Owner, access: Access) -> Result<Value<'js>> {
    Restorer::new(shared, access).value(&value.data, &|| owner, value.aliases.as_deref())
}

/// Returns the value in a field of an owner.
pub(crate) fn restore_part<'js>(
    shared: &Shared<'js>,
    data: &Data,
    (owner, field): (Owner, Option<Word>),
    access: Access,
) -> Result<Value<'js>> {
    Restorer::new(shared, access).value(data, &|| shared.part(owner, field), None)
}

/// Returns all that the view of a long collection has now, as an ordinary one.
pub(crate) fn whole<'js>(shared: &Shared<'js>, view: &mut View<'js>) -> Result<Value<'js>> {
    let (kind, items) = (view.source.kind, Array::new(shared.ctx().clone())?);
    for (index, place) in view.places().into_iter().enumerate() {
        if kind == Kind::Array && view.source.values.get(place) == Some(&Data::Hole) && !view.held.contains_key(&place)
        {
            continue;
        }
        let key = || restore_part(shared, view.key_at(place), (view.owner, None), view.access);
        let key = (kind != Kind::Array).then(key).transpose()?;
        items.set(index, item(kind, key, view.value_at(place, None, shared)?)?)?;
    }
    Restorer::new(shared, view.access).ordinary(kind, items, view.len())
}

struct Restorer<'a, 'js> {
    shared: &'a Shared<'js>,
    access: Access,
    /// The objects that occur at several places, by their numbers.
    objects: BTreeMap<u32, Value<'js>>,
}

impl<'a, 'js> Restorer<'a, 'js> {
    fn new(shared: &'a Shared<'js>, access: Access) -> Self {
        Restorer { shared, access, objects: BTreeMap::new() }
    }

    fn value(&mut self, data: &Data, owner: &dyn Fn() -> Owner, aliases: Option<&Aliases>) -> Result<Value<'js>> {
        let Data::Collection(collection) = data else { return primitive(self.shared.ctx(), data) };
        let number = aliases.and_then(|aliases| aliases.object);
        if let Some(value) = number.and_then(|number| self.objects.get(&number)) {
            return Ok(value.clone());
        }

        // A view cannot keep a key that is an object, and the wrapper of a long collection cannot be frozen.
        let has_alias_in_key = aliases.is_some_and(|aliases| aliases.parts.iter().any(|(slot, _)| !slot.is_value));
        let needs_copy = has_alias_in_key || collection.traits.is_frozen;
        // Only a view tells the evidence which entries were read.
        let is_long = match self.shared.is_explaining.get() {
            true => collection.values.len() > ENTRIES_MAX,
            false => data.totals().size > SHORT,
        };
        let value = if collection.kind == Kind::Object || is_long && !needs_copy {
            self.view(collection, owner(), aliases)?
        } else {
            self.copy(collection, owner(), aliases)?
        };
        self.objects.extend(number.map(|number| (number, value.clone())));
        Ok(value)
    }

    fn view(&mut self, source: &Rc<Collection>, owner: Owner, aliases: Option<&Aliases>) -> Result<Value<'js>> {
        let (shared, mut view) = (self.shared, View::new(source.clone(), owner, self.access));

        // The next copy finds an alias again only if the script has got both of its ends.
        for (Slot { place, .. }, aliases) in aliases.iter().flat_map(|aliases| &aliases.parts) {
            let place = *place as usize;
            let field = (source.kind == Kind::Object).then(|| shared.word(&source.keys.items[place])).flatten();
            view.held.insert(place, self.value(&source.values[place], &|| shared.part(owner, field), Some(aliases))?);
        }

        let view = Class::instance_proto(view, shared.plain.clone())?;
        if source.traits.is_bare {
            view.set_prototype(None)?;
        }
        // The interpreter does not tell a view of a definition, so no copy would have its field.
        prevent_extensions(&view);

        let view = view.into_value();
        match source.kind {
            Kind::Object => Ok(view),
            Kind::Array => shared.function("longArray")?.call((view, source.values.len(), shared.is_explaining.get())),
            Kind::Set => shared.function("longSet")?.call((view,)),
            Kind::Map => shared.function("longMap")?.call((view,)),
        }
    }

    fn copy(&mut self, source: &Collection, owner: Owner, aliases: Option<&Aliases>) -> Result<Value<'js>> {
        let (shared, items) = (self.shared, Array::new(self.shared.ctx().clone())?);
        for (place, value) in source.values.iter().enumerate().filter(|(_, value)| **value != Data::Hole) {
            let mut part = |data, is_value| {
                let aliases = aliases.and_then(|aliases| aliases.at(Slot { place: place as u32, is_value }));
                self.value(data, &|| shared.part(owner, None), aliases)
            };
            let key = source.keys.items.get(place).map(|key| part(key, false)).transpose()?;
            items.set(place, item(source.kind, key, part(value, true)?)?)?;
        }
        let value = self.ordinary(source.kind, items, source.values.len())?;
        if !source.traits.is_frozen {
            return Ok(value);
        }
        shared.mark(value.clone(), Mark::Frozen);
        shared.function("freezeFields")?.call((value,))
    }

    /// Makes an ordinary collection of its items.
    fn ordinary(&self, kind: Kind, items: Array<'js>, length: usize) -> Result<Value<'js>> {
        let value = match kind {
            Kind::Set => self.shared.function("toSet")?.call((items,))?,
            Kind::Map => self.shared.function("toMap")?.call((items,))?,
            Kind::Array | Kind::Object => {
                // It may end with holes.
                if items.len() < length {
                    items.as_object().set("length", length)?;
                }
                items.into_value()
            }
        };
        if self.access == Access::Read { self.shared.function("freeze")?.call((value,)) } else { Ok(value) }
    }
}

/// Returns an entry as the constructor of its collection takes it.
fn item<'js>(kind: Kind, key: Option<Value<'js>>, value: Value<'js>) -> Result<Value<'js>> {
    let Some(key) = key else { return Ok(value) };
    if kind == Kind::Set {
        return Ok(key);
    }
    let pair = Array::new(key.ctx().clone())?;
    pair.set(0, key)?;
    pair.set(1, value)?;
    Ok(pair.into_value())
}

fn primitive<'js>(ctx: &Ctx<'js>, data: &Data) -> Result<Value<'js>> {
    Ok(match data {
        Data::Undefined | Data::Hole => Value::new_undefined(ctx.clone()),
        Data::Null => Value::new_null(ctx.clone()),
        Data::Bool(value) => Value::new_bool(ctx.clone(), *value),
        // As an integer, -0 would lose its sign.
        Data::Number(bits) if *bits == (-0.0_f64).to_bits() => Value::new_float(ctx.clone(), -0.0),
        Data::Number(bits) => Value::new_number(ctx.clone(), f64::from_bits(*bits)),
        Data::Text(text) => rquickjs::String::from_str(ctx.clone(), &text.text)?.into_value(),
        Data::Collection(_) => unreachable!("it is no collection"),
    })
}
