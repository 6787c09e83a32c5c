//! Finds the parts of the states that a property has read, from the views that it has got.

use crate::actor::Scripted;
use crate::data::{Data, Kind, Name};
use crate::properties::{HISTORY, Sight};
use crate::shared::Shared;
use crate::view::View;
use rquickjs::{Array, Class, Object, Result, Value};
use splitbrain_core::compact::LookupSet;
use splitbrain_core::node::NodeId;
use splitbrain_simple::{Origin, Reading};
use std::cmp::Reverse;
use std::fmt::{self, Display, Formatter};

/// Of a collection, only so many entries are shown.
pub(crate) const ENTRIES_MAX: usize = 8;

/// The number of characters of a value whose reads cannot be seen.
const LETTERS_MAX: usize = 200;

/// The part of a value that was read.
enum Part {
    Whole(Data),
    /// Some entries of an object, a map or a set, each `None` if it is missing, and whether there are others.
    Fields(Vec<(Data, Option<Part>)>, bool),
    /// A member of a set.
    Member,
    /// Some items with their indexes, and the length of the array.
    Items(Vec<(usize, Part)>, usize),
}

/// Returns the values that a property has read. `given` has what it has got: `memories`, `disks` and `history`.
pub(crate) fn readings(sight: &Sight, given: &Object) -> Result<Vec<Reading<Scripted>>> {
    let mut readings = Vec::new();
    let (in_memory, on_disk) = (Origin::Memory as fn(NodeId) -> Origin, Origin::Disk as _);
    let places = [("memories", &sight.memories, in_memory), ("disks", &sight.disks, on_disk)];
    for (key, states, origin) in places {
        let Some(values) = given.get::<_, Option<Array>>(key)? else { continue };
        for (index, state) in states.iter().enumerate() {
            let Some(state) = state else { continue };
            let part = Part::of(state.data(), &values.get(index)?)?;
            readings.extend(part.into_iter().flat_map(|part| part.readings(origin(NodeId::new(index as u32)))));
        }
    }
    if let Some(history) = given.get::<_, Option<Value>>(HISTORY)? {
        let part = Part::of(&sight.history.data, &history)?.unwrap_or(Part::Whole(sight.history.data.clone()));
        readings.extend(part.readings(Origin::History));
    }
    Ok(readings)
}

impl Part {
    /// Returns `None` for an object of which nothing was read.
    fn of(data: &Data, value: &Value) -> Result<Option<Part>> {
        if let Some(view) = view_of(value)? {
            return Part::of_view(data, &mut view.borrow_mut());
        }
        let array = data.as_collection().filter(|collection| collection.kind == Kind::Array);
        let values = value.as_object();
        let Some((array, values)) = array.zip(values) else { return Ok(Some(Part::Whole(data.clone()))) };

        let mut items = Vec::new();
        for (index, item) in array.values.iter().enumerate().rev() {
            items.extend(Part::of(item, &values.get(index as u32)?)?.map(|part| (index, part)));
        }
        // Nobody has seen which numbers or strings of an ordinary array were read.
        let is_whole = items.iter().all(|(_, part)| matches!(part, Part::Whole(_)));
        Ok(Some(if is_whole { Part::Whole(data.clone()) } else { Part::items(items, array.values.len()) }))
    }

    fn of_view(data: &Data, view: &mut View) -> Result<Option<Part>> {
        let (mut entries, mut seen, kind) = (Vec::new(), LookupSet::new(), view.source.kind);
        for key in view.read.clone().into_iter().rev().filter(|key| seen.insert(key.clone())) {
            let Some(place) = view.find(&key) else {
                entries.push(((usize::MAX, key), None));
                continue;
            };
            let data = &view.source.values[place];
            let part = view.held.get(&place).map(|value| Part::of(data, value)).transpose()?.flatten();
            let whole = || if kind == Kind::Set { Part::Member } else { Part::Whole(data.clone()) };
            entries.push(((place, key), Some(part.unwrap_or_else(whole))));
        }

        if entries.is_empty() {
            return Ok((view.is_listed || kind != Kind::Object).then(|| Part::Whole(data.clone())));
        }
        if kind == Kind::Array {
            let items = entries.into_iter().filter_map(|((place, _), part)| Some((place, part?)));
            return Ok(Some(Part::items(items.collect(), view.len())));
        }
        keep_telling(&mut entries, |part| part.as_ref().map_or(0, Part::reads));
        entries.sort_by_key(|((place, _), _)| *place);
        let has_more = entries.iter().filter(|(_, part)| part.is_some()).count() < view.len();
        Ok(Some(Part::Fields(entries.into_iter().map(|((_, key), part)| (key, part)).collect(), has_more)))
    }

    /// `items` begins with the one that was read last.
    fn items(mut items: Vec<(usize, Part)>, length: usize) -> Part {
        keep_telling(&mut items, Part::reads);
        items.sort_by_key(|(index, _)| *index);
        Part::Items(items, length)
    }

    /// Returns the number of values that were read within it.
    fn reads(&self) -> usize {
        match self {
            Part::Whole(_) | Part::Member => 0,
            Part::Fields(fields, _) => fields.iter().map(|(_, part)| 1 + part.as_ref().map_or(0, Part::reads)).sum(),
            Part::Items(items, _) => items.iter().map(|(_, part)| 1 + part.reads()).sum(),
        }
    }

    /// Returns one reading for each field of a whole state.
    fn readings(self, origin: Origin) -> Vec<Reading<Scripted>> {
        let (whole, prefix) = match origin {
            Origin::Memory(_) => ("node", ""),
            Origin::Disk(_) => ("saved", "saved."),
            Origin::History => (HISTORY, ""),
        };
        let reading = |text: String, part: Part| Reading {
            origin,
            text,
            is_in: Box::new(move |state: &Scripted| part.is_in(state.data())),
        };
        let Part::Fields(fields, _) = self else { return vec![reading(format!("{whole} = {self}"), self)] };

        let of_field = |(key, part): (Data, Option<Part>)| {
            let value = part.as_ref().map_or("undefined".to_owned(), Part::to_string);
            reading(format!("{prefix}{:?} = {value}", Name(&key)), Part::Fields(vec![(key, part)], true))
        };
        fields.into_iter().map(of_field).collect()
    }

    fn is_in(&self, data: &Data) -> bool {
        match self {
            Part::Whole(whole) => whole == data,
            Part::Member => true,
            Part::Fields(fields, _) => data.as_collection().is_some_and(|object| {
                fields.iter().all(|(key, part)| match (part, object.get(key)) {
                    (Some(part), Some(value)) => part.is_in(value),
                    (part, value) => part.is_none() && value.is_none(),
                })
            }),
            Part::Items(items, length) => data.as_collection().is_some_and(|array| {
                array.values.len() == *length && items.iter().all(|(index, part)| part.is_in(&array.values[*index]))
            }),
        }
    }
}

/// Returns the view behind an object or a long collection, unless a method has needed the whole.
fn view_of<'js>(value: &Value<'js>) -> Result<Option<Class<'js, View<'js>>>> {
    if let Some(long_array) = value.as_proxy() {
        return long_array.handler()?.get("view");
    }
    let Some(object) = value.as_object().filter(|object| !object.is_array()) else { return Ok(None) };
    match object.as_class() {
        Some(view) => Ok(Some(view.clone())),
        None => Shared::of(value.ctx()).function("viewOf")?.call((value,)),
    }
}

/// Shortens entries that begin with the last one read. That stays, because a loop ends at the one that decides. Of the
/// others, those stay that the property has looked at most closely.
fn keep_telling<K, P>(entries: &mut Vec<(K, P)>, reads: impl Fn(&P) -> usize) {
    if let [_, earlier @ ..] = &mut entries[..] {
        earlier.sort_by_key(|(_, part)| Reverse(reads(part)));
    }
    entries.truncate(ENTRIES_MAX);
}

impl Display for Part {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        const MORE: &str = "…";
        match self {
            Part::Whole(data) => {
                let text = format!("{data:?}");
                let end = text.char_indices().nth(LETTERS_MAX).map(|(end, _)| end);
                write!(f, "{}{}", &text[..end.unwrap_or(text.len())], end.map_or("", |_| MORE))
            }
            Part::Member => Ok(()),
            Part::Fields(fields, has_more) => {
                let field = |(key, part): &(Data, Option<Part>)| match part {
                    Some(Part::Member) => format!("{key:?}"),
                    Some(part) => format!("{:?}: {part}", Name(key)),
                    None => format!("no {:?}", Name(key)),
                };
                let all = Vec::from_iter(fields.iter().map(field).chain(has_more.then(|| MORE.to_owned())));
                write!(f, "{{{}}}", all.join(", "))
            }
            Part::Items(items, length) => {
                let (mut all, mut next) = (Vec::new(), 0);
                for (index, part) in items {
                    all.extend((*index > next).then(|| MORE.to_owned()));
                    all.push(part.to_string());
                    next = index + 1;
                }
                all.extend((next < *length).then(|| MORE.to_owned()));
                write!(f, "[{}]", all.join(", "))
            }
        }
    }
}
