//! Copies a value out of the interpreter, or says why that is impossible. Of a view, it copies only what was touched.

use crate::data::{Aliases, Collection, Data, Keys, Kind, Name, Slot, Snapshot, Traits};
use crate::record::Owner;
use crate::shared::{Mark, Shared};
use crate::view::View;
use rquickjs::{Array, Atom, Class, Exception, Filter, Object, Type, Value};
use splitbrain_core::compact::Lookup;
use std::rc::Rc;

/// The maximum number of values in a state or a message.
const VALUES_MAX: usize = 100_000;
const DEPTH_MAX: usize = 100;

/// The reason why there is no copy.
enum Obstacle {
    /// A getter has thrown, or a limit was reached.
    Thrown(rquickjs::Error),
    /// The path leads from the value that cannot be copied to the root.
    Unfit {
        found: String,
        path: Vec<String>,
    },
    TooLarge,
    /// The global object with this name is compared with others.
    Compared(String),
}

impl From<rquickjs::Error> for Obstacle {
    fn from(error: rquickjs::Error) -> Self {
        Obstacle::Thrown(error)
    }
}

impl Obstacle {
    fn unfit(found: impl Into<String>) -> Self {
        Obstacle::Unfit { found: found.into(), path: Vec::new() }
    }

    fn too_deep() -> Self {
        Obstacle::unfit(format!("more than {DEPTH_MAX} levels of objects"))
    }

    fn below(mut self, step: impl FnOnce() -> String) -> Self {
        if let Obstacle::Unfit { path, .. } = &mut self {
            path.push(step());
        }
        self
    }
}

/// Copies a value. Its parts that equal those of `like` share their memory. Errors call the value `name`.
pub(crate) fn copy<'js>(
    shared: &Shared<'js>,
    value: Value<'js>,
    like: &Data,
    (name, owner): (&str, Owner),
) -> rquickjs::Result<Snapshot> {
    let (numbers, objects, aliases) = (Lookup::new(), Vec::new(), None);
    let mut copier = Copier { shared, numbers, objects, parent: None, aliases, repeated: 0, depth: 0, visited: 0 };

    let copied = copier.value(value, like, ROOT, &|| owner);
    shared.pass(copied.as_ref().map_or(copier.visited, |data| data.totals().size))?;

    let why = match copied {
        Ok(data) => return Ok(Snapshot { data, aliases: copier.aliases.map(Rc::new) }),
        Err(Obstacle::Thrown(error)) => return Err(error),
        Err(Obstacle::TooLarge) => format!("`{name}` has more than {VALUES_MAX} values: remove what is finished"),
        Err(Obstacle::Compared(global)) => format!(
            "`{name}` gets a copy of the global `{global}`, which is not the same object in a comparison: use a string \
             or null"
        ),
        Err(Obstacle::Unfit { found, path }) => format!(
            "`{name}{}` cannot be copied: found {found}, expected a number, a string, a boolean, null, or an array, a \
             plain object, a Set or a Map of these",
            path.into_iter().rev().take(8).collect::<String>()
        ),
    };
    Err(Exception::throw_message(shared.ctx(), &why))
}

/// Copies the key of a set or a map. Returns `None` if no long one can have it.
pub(crate) fn copy_key(key: Value) -> rquickjs::Result<Option<Data>> {
    let ctx = key.ctx().clone();
    // A set does not tell 0 from -0.
    let number = key.as_number().filter(|number| !number.is_nan()).map(|number| Data::number(number + 0.0));
    let key = number.or_else(|| (!key.is_object()).then(|| primitive(key, &Data::Undefined).ok())?);
    Shared::of(&ctx).pass(key.as_ref().map_or(0, |key| key.totals().size))?;
    Ok(key)
}

/// The slot of the whole value. No path has it.
const ROOT: Slot = Slot { place: 0, is_value: true };

fn slot(place: usize, is_value: bool) -> Slot {
    Slot { place: place as u32, is_value }
}

struct Copier<'a, 'js> {
    shared: &'a Shared<'js>,
    /// The index of each object in `objects`.
    numbers: Lookup<Value<'js>, usize>,
    objects: Vec<Met>,
    /// The index of the object whose parts are being copied.
    parent: Option<usize>,
    aliases: Option<Aliases>,
    /// The number of objects that have occurred twice.
    repeated: u32,
    depth: usize,
    /// The number of values so far. A long text counts as several.
    visited: usize,
}

/// The first occurrence of an object.
struct Met {
    parent: Option<usize>,
    slot: Slot,
    /// `None` until it is complete.
    data: Option<Data>,
    /// Its number among the objects that occur again.
    alias: Option<u32>,
}

type Copied = Result<Data, Obstacle>;

impl<'js> Copier<'_, 'js> {
    fn value(&mut self, value: Value<'js>, like: &Data, slot: Slot, owner: &dyn Fn() -> Owner) -> Copied {
        self.visited += 1;
        let data = match value.is_object().then(|| self.numbers.get(&value)).flatten() {
            _ if self.visited > 2 * VALUES_MAX => return Err(Obstacle::TooLarge),
            Some(first) => self.alias(*first, slot)?,
            None if value.is_object() => self.first_occurrence(value, like, slot, owner())?,
            None => {
                // The interpreter has a long text once, however often it occurs. Each copy takes new memory.
                let data = primitive(value, like)?;
                self.visited += data.totals().size - 1;
                data
            }
        };
        match data.totals() {
            totals if totals.size > VALUES_MAX => Err(Obstacle::TooLarge),
            totals if totals.depth > DEPTH_MAX => Err(Obstacle::too_deep()),
            _ => Ok(data),
        }
    }

    fn first_occurrence(&mut self, value: Value<'js>, like: &Data, slot: Slot, owner: Owner) -> Copied {
        if self.depth == DEPTH_MAX {
            return Err(Obstacle::too_deep());
        }
        if let Some((_, name)) = self.shared.compared.borrow().iter().find(|(global, _)| *global == value) {
            return Err(Obstacle::Compared(name.clone()));
        }
        let is_frozen = match self.shared.marks.borrow().get(&value) {
            Some(Mark::AlteredBy(function)) => return Err(Obstacle::unfit(format!("an object after `{function}`"))),
            Some(Mark::Frozen) => true,
            None => false,
        };

        let (index, parent) = (self.objects.len(), self.parent);
        self.numbers.insert(value.clone(), index);
        self.objects.push(Met { parent, slot, data: None, alias: None });

        (self.parent, self.depth) = (Some(index), self.depth + 1);
        let data = self.object(value, like.as_collection(), owner)?;
        (self.parent, self.depth) = (parent, self.depth - 1);

        let data = if is_frozen { data.frozen() } else { data };
        let data = if data == *like { like.clone() } else { data };
        Ok(self.objects[index].data.insert(data).clone())
    }

    fn alias(&mut self, first: usize, slot: Slot) -> Copied {
        let Met { parent, slot: first_slot, ref data, alias } = self.objects[first];
        let data = data.clone().ok_or_else(|| Obstacle::unfit("an object that contains itself"))?;
        let number = alias.unwrap_or(self.repeated);
        if alias.is_none() {
            (self.objects[first].alias, self.repeated) = (Some(number), number + 1);
            self.note_alias(parent, first_slot, number);
        }
        self.note_alias(self.parent, slot, number);
        Ok(data)
    }

    fn note_alias(&mut self, mut parent: Option<usize>, mut slot: Slot, number: u32) {
        let mut path = Vec::new();
        while let Some(index) = parent {
            path.push(slot);
            (parent, slot) = (self.objects[index].parent, self.objects[index].slot);
        }
        path.reverse();
        self.aliases.get_or_insert_default().insert(&path, number);
    }

    fn object(&mut self, value: Value<'js>, like: Option<&Collection>, owner: Owner) -> Copied {
        if let Some(long_array) = value.as_proxy() {
            return match long_array.handler()?.get("view")? {
                Some(view) => self.view(&view, owner),
                None => self.object(long_array.target()?.into_value(), like, owner),
            };
        }
        if let Some(object) = value.as_object() {
            if let Some(view) = object.as_class() {
                return self.view(view, owner);
            }
            let prototype = object.get_prototype();
            if !object.is_array() && prototype.as_ref().is_none_or(|prototype| *prototype == self.shared.plain) {
                return self.fields(object, Traits { is_bare: prototype.is_none(), is_frozen: false }, like, owner);
            }
            if object.is_array() && prototype == self.shared.array {
                return self.array(object, like, owner);
            }
        }

        let (found, content): (String, Value) = {
            let unpacked: Array = self.shared.function("unpack")?.call((value,))?;
            (unpacked.get(0)?, unpacked.get(1)?)
        };
        match (&*found, content.as_object()) {
            ("view", Some(view)) => self.view(view.as_class().expect("the prelude has got it as one"), owner),
            ("set", Some(items)) => self.entries(Kind::Set, items, like, owner),
            ("map", Some(entries)) => self.entries(Kind::Map, entries, like, owner),
            _ => Err(Obstacle::unfit(found)),
        }
    }

    fn view(&mut self, view: &Class<'js, View<'js>>, owner: Owner) -> Copied {
        // A getter in one of its parts may use the view, so it must not stay borrowed.
        let (source, held, places) = {
            let view = view.borrow();
            // A handler that keeps a field up to date does its job, even if the value is always the same.
            if view.is_assigned {
                self.shared.record.borrow_mut().acted();
            }
            let places = view.changes.as_ref().map(|_| view.places());
            (view.source.clone(), Vec::from_iter(view.held.clone()), places)
        };
        let (shared, kind, traits) = (self.shared, source.kind, source.traits);
        let key_at = |place| if kind == Kind::Array { Data::Undefined } else { view.borrow().key_at(place).clone() };
        let mut part = |index: usize, place: usize, value: &Value<'js>| {
            let key = key_at(place);
            let owner = || shared.part(owner, shared.word(&key).filter(|_| kind == Kind::Object));
            let like = source.values.get(place).unwrap_or(&Data::Undefined);
            self.value(value.clone(), like, slot(index, true), &owner).map_err(|why| why.below(|| step_to(&key, index)))
        };

        let Some(places) = places else {
            let mut values: Option<Vec<Data>> = None;
            for (place, value) in &held {
                let data = part(*place, *place, value)?;
                if data != source.values[*place] {
                    values.get_or_insert_with(|| source.values.clone())[*place] = data;
                }
            }
            let changed = values.map(|values| Data::with_traits(kind, traits, source.keys.clone(), values));
            return Ok(changed.unwrap_or_else(|| Data::Collection(source.clone())));
        };

        let mut values = Vec::with_capacity(places.len());
        for (index, place) in places.iter().enumerate() {
            values.push(match held.binary_search_by_key(place, |(place, _)| *place) {
                Ok(found) => part(index, *place, &held[found].1)?,
                Err(_) => source.values[*place].clone(),
            });
        }
        let view = view.borrow();
        let keys = || Keys::of(places.iter().map(|place| view.key_at(*place).clone()).collect());
        Ok(Data::with_traits(kind, traits, if kind == Kind::Array { source.keys.clone() } else { keys() }, values))
    }

    fn fields(&mut self, object: &Object<'js>, traits: Traits, like: Option<&Collection>, owner: Owner) -> Copied {
        let (shared, like) = (self.shared, like.filter(|like| like.kind == Kind::Object));
        let (mut names, mut values, mut cursor) = (Vec::new(), Vec::new(), 0);
        for atom in own_keys(object) {
            let atom = atom?;
            let key = shared.key(&atom)?;
            if key.name == Data::Undefined {
                return Err(Obstacle::unfit("a symbol as a key"));
            }
            key.word.into_iter().for_each(|field| shared.record.borrow_mut().wrote(owner, field, false));

            let place = like.and_then(|like| like.keys.find(&key.name, cursor));
            cursor = place.unwrap_or(cursor);
            let like = like.zip(place).map_or(&Data::Undefined, |(like, place)| &like.values[place]);
            let value = self.value(object.get(atom)?, like, slot(values.len(), true), &|| shared.part(owner, key.word));
            values.push(value.map_err(|why| why.below(|| step_to(&key.name, 0)))?);
            names.push(key.name);
        }
        self.refuse_accessors(object)?;
        Ok(Data::with_traits(Kind::Object, traits, keys_like(names, like), values))
    }

    /// A copy would have the value of a getter, and lose its code.
    fn refuse_accessors(&self, object: &Object<'js>) -> Result<(), Obstacle> {
        // The search is slow, and few scripts need it.
        if !self.shared.source.has_accessors {
            return Ok(());
        }
        let key: Option<String> = self.shared.function("accessorOf")?.call((object.clone(),))?;
        key.map_or(Ok(()), |key| Err(Obstacle::unfit("a getter or a setter").below(|| format!(".{key}"))))
    }

    fn array(&mut self, array: &Object<'js>, like: Option<&Collection>, owner: Owner) -> Copied {
        let (shared, length) = (self.shared, length_of(array)?);
        let mut items = Vec::with_capacity(length);
        for index in 0..length {
            let item: Value = array.get(index as u32)?;
            let is_hole = item.is_undefined() && !array.contains_key(index as u32)?;
            // A new item usually has the keys of the one before it.
            let like = like.and_then(|like| like.values.get(index)).or(items.last()).unwrap_or(&Data::Undefined);
            let item = self.value(item, like, slot(index, true), &|| shared.part(owner, None));
            let item = item.map_err(|why| why.below(|| format!("[{index}]")))?;
            items.push(if is_hole { Data::Hole } else { item });
        }

        // Indexes come before all other keys.
        let indexes = items.iter().filter(|item| **item != Data::Hole).count();
        match own_keys(array).nth(indexes).transpose()? {
            Some(key) => Err(Obstacle::unfit(format!("an array with the key `{:?}`", Name(&shared.key(&key)?.name)))),
            None => Ok(Data::collection(Kind::Array, shared.no_keys.clone(), items)),
        }
    }

    /// Copies the items of a set, or the pairs of a map.
    fn entries(&mut self, kind: Kind, entries: &Object<'js>, like: Option<&Collection>, owner: Owner) -> Copied {
        let (shared, mut keys, mut values) = (self.shared, Vec::new(), Vec::new());
        for index in 0..length_of(entries)? {
            let mut part = |value, likes: Option<&Vec<Data>>, is_value| {
                let like = likes.and_then(|likes| likes.get(index)).unwrap_or(&Data::Undefined);
                let part = self.value(value, like, slot(index, is_value), &|| shared.part(owner, None));
                part.map_err(|why| why.below(|| format!("[{index}]")))
            };
            let (of_keys, of_values) = like.map(|like| (&like.keys.items, &like.values)).unzip();
            if kind == Kind::Set {
                keys.push(part(entries.get(index as u32)?, of_keys, false)?);
                values.push(Data::Undefined);
            } else {
                let pair: Array = entries.get(index as u32)?;
                keys.push(part(pair.get(0)?, of_keys, false)?);
                values.push(part(pair.get(1)?, of_values, true)?);
            }
        }
        Ok(Data::collection(kind, keys_like(keys, like), values))
    }
}

fn primitive(value: Value, like: &Data) -> Copied {
    if let Some(number) = value.as_number() {
        // It comes from a missing value, and makes every comparison false.
        return if number.is_nan() { Err(Obstacle::unfit("NaN")) } else { Ok(Data::number(number)) };
    }
    match value.type_of() {
        Type::Undefined => Ok(Data::Undefined),
        Type::Null => Ok(Data::Null),
        Type::Bool => Ok(Data::Bool(value.as_bool() == Some(true))),
        Type::String => match rquickjs::String::from_value(value)?.to_cstring().and_then(rquickjs::CString::validate) {
            Ok(text) if like.as_text().is_some_and(|like| *like.text == *text.as_str()) => Ok(like.clone()),
            Ok(text) => Ok(Data::text(text.as_str())),
            Err(rquickjs::Error::Utf8(_)) => Err(Obstacle::unfit("a string with half of a surrogate pair")),
            Err(error) => Err(error.into()),
        },
        Type::BigInt => Err(Obstacle::unfit("a BigInt")),
        _ => Err(Obstacle::unfit("a symbol")),
    }
}

fn own_keys<'js>(object: &Object<'js>) -> impl Iterator<Item = rquickjs::Result<Atom<'js>>> {
    object.own_keys(Filter::new().string().symbol().enum_only())
}

/// `Array::len` accepts only small lengths.
fn length_of(array: &Object) -> Result<usize, Obstacle> {
    let length = array.get::<_, f64>(rquickjs::atom::PredefinedAtom::Length)? as usize;
    if length > VALUES_MAX { Err(Obstacle::TooLarge) } else { Ok(length) }
}

fn keys_like(items: Vec<Data>, like: Option<&Collection>) -> Rc<Keys> {
    like.filter(|like| like.keys.items == items).map_or_else(|| Keys::of(items), |like| like.keys.clone())
}

/// Returns the part of a path that leads to an entry.
fn step_to(key: &Data, index: usize) -> String {
    key.as_text().map_or_else(|| format!("[{index}]"), |name| format!(".{}", name.text))
}
