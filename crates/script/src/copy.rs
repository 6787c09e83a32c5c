//! Copies a value out of the interpreter, or says why that is impossible.

use crate::data::{Alias, Data, Field, Snapshot};
use rquickjs::{Array, Atom, Exception, Function, Object, Type, Value};
use splitbrain_core::compact::Lookup;
use std::rc::Rc;

/// The maximum number of values in a state or a message. A text counts once for so many bytes.
const VALUES_MAX: usize = 100_000;
const BYTES_PER_VALUE: usize = 16;
const DEPTH_MAX: usize = 100;

/// The helpers of `prelude/sandbox.js`.
#[derive(Clone, Copy)]
pub(crate) struct Tools<'a, 'js>(pub &'a Object<'js>);

impl<'js> Tools<'_, 'js> {
    pub fn function(self, name: &str) -> rquickjs::Result<Function<'js>> {
        self.0.get(name)
    }
}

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

    fn below(mut self, step: impl FnOnce() -> String) -> Self {
        if let Obstacle::Unfit { path, .. } = &mut self {
            path.push(step());
        }
        self
    }
}

/// Copies a value. Its parts that equal those of `like` share their memory. Errors call the value `name`.
pub(crate) fn copy<'js>(
    tools: Tools<'_, 'js>,
    value: Value<'js>,
    like: &Data,
    name: &str,
) -> rquickjs::Result<Snapshot> {
    let mut copier = Copier {
        tools,
        plain: tools.0.get_prototype(),
        numbers: Lookup::new(),
        objects: Vec::new(),
        aliases: Vec::new(),
        size: 0,
    };

    let why = match copier.value(value, like, 0) {
        Ok(data) => return Ok(Snapshot { data, aliases: copier.aliases }),
        Err(Obstacle::Thrown(error)) => return Err(error),
        Err(Obstacle::TooLarge) => format!("`{name}` has more than {VALUES_MAX} values: remove what is finished"),
        Err(Obstacle::Unfit { found, path }) => format!(
            "`{name}{}` cannot be copied: found {found}, expected a number, a string, a boolean, null, or an array, a \
             plain object, a Set or a Map of these",
            path.into_iter().rev().take(8).collect::<String>()
        ),
    };
    Err(Exception::throw_message(tools.0.ctx(), &why))
}

struct Copier<'a, 'js> {
    tools: Tools<'a, 'js>,
    /// `Object.prototype`.
    plain: Option<Object<'js>>,
    /// The number of the first occurrence of each object.
    numbers: Lookup<Value<'js>, u32>,
    /// The objects by their numbers. `None` for an alias, and until an object is complete.
    objects: Vec<Option<Copied>>,
    aliases: Vec<Alias>,
    size: usize,
}

#[derive(Clone)]
struct Copied {
    data: Data,
    size: usize,
}

impl<'js> Copier<'_, 'js> {
    fn grow(&mut self, values: usize) -> Result<(), Obstacle> {
        self.size = self.size.saturating_add(values);
        if self.size > VALUES_MAX { Err(Obstacle::TooLarge) } else { Ok(()) }
    }

    fn value(&mut self, value: Value<'js>, like: &Data, depth: usize) -> Result<Data, Obstacle> {
        self.grow(1)?;
        if let Some(number) = value.as_number() {
            return Ok(Data::number(number));
        }
        if value.is_object() {
            return self.shared(value, like, depth);
        }

        Ok(match value.type_of() {
            Type::Undefined => Data::Undefined,
            Type::Null => Data::Null,
            Type::Bool => Data::Bool(value.as_bool() == Some(true)),
            Type::String => {
                let like = if let Data::Text(text) = like { Some(text) } else { None };
                Data::Text(self.text(rquickjs::String::from_value(value)?, like)?)
            }
            Type::BigInt => return Err(Obstacle::unfit("a BigInt")),
            _ => return Err(Obstacle::unfit("a symbol")),
        })
    }

    fn text(&mut self, text: rquickjs::String<'js>, like: Option<&Rc<str>>) -> Result<Rc<str>, Obstacle> {
        let text = match text.to_cstring().and_then(rquickjs::CString::validate) {
            Err(rquickjs::Error::Utf8(_)) => return Err(Obstacle::unfit("a string with half of a surrogate pair")),
            text => text?,
        };
        self.grow(text.len() / BYTES_PER_VALUE)?;
        Ok(like.filter(|like| ***like == *text.as_str()).cloned().unwrap_or_else(|| text.as_str().into()))
    }

    /// Copies an object, unless it has occurred before.
    fn shared(&mut self, value: Value<'js>, like: &Data, depth: usize) -> Result<Data, Obstacle> {
        let number = self.objects.len() as u32;
        self.objects.push(None);
        if let Some(first) = self.numbers.get(&value).copied() {
            let earlier = self.objects[first as usize].clone();
            let Copied { data, size } = earlier.ok_or_else(|| Obstacle::unfit("an object that contains itself"))?;
            self.aliases.push(Alias { number, first });
            return self.grow(size).map(|()| data);
        }
        if depth == DEPTH_MAX {
            return Err(Obstacle::unfit(format!("more than {DEPTH_MAX} levels of objects")));
        }

        self.numbers.insert(value.clone(), number);
        let before = self.size;
        let data = self.object(Object::from_value(value)?, like, depth + 1)?;
        let data = if data == *like { like.clone() } else { data };
        self.objects[number as usize] = Some(Copied { data: data.clone(), size: self.size - before });
        Ok(data)
    }

    fn object(&mut self, object: Object<'js>, like: &Data, depth: usize) -> Result<Data, Obstacle> {
        let prototype = object.get_prototype();
        if prototype == self.plain || prototype.is_none() {
            return self.fields(&object, like, depth);
        }

        let likes = match like {
            Data::Array(items) | Data::Set(items) | Data::Map(items) => &items[..],
            _ => &[],
        };
        if object.is_array() && prototype == Some(self.tools.0.get("arrayPrototype")?) {
            return Ok(Data::Array(self.items(Array::from_value(object.into_value())?, likes, depth)?));
        }

        // A set and a map become arrays. Anything else becomes its description.
        let unpacked: Object = self.tools.function("unpack")?.call((object,))?;
        match (unpacked.get("set")?, unpacked.get("map")?) {
            (Some(items), _) => Ok(Data::Set(self.items(items, likes, depth)?)),
            (None, Some(entries)) => Ok(Data::Map(self.items(entries, likes, depth)?)),
            (None, None) => Err(Obstacle::unfit(unpacked.get::<_, String>("found")?)),
        }
    }

    fn fields(&mut self, object: &Object<'js>, like: &Data, depth: usize) -> Result<Data, Obstacle> {
        let mut likes = if let Data::Object(fields) = like { &fields[..] } else { &[] };
        let keys = object.keys::<Atom>();
        let mut fields = Vec::with_capacity(keys.len().min(VALUES_MAX));

        for key in keys {
            let key = key?;
            let name = self.text(key.to_js_string()?, likes.first().map(|like| &like.name))?;
            // A step seldom adds or removes more than one field.
            let place = likes.iter().take(2).position(|like| like.name == name);
            let like = place.map_or(&Data::Undefined, |place| &likes[place].value);
            likes = &likes[place.map_or(0, |place| place + 1)..];

            let value = self.value(object.get(key)?, like, depth).map_err(|why| why.below(|| format!(".{name}")))?;
            fields.push(Field { name, value });
        }
        Ok(Data::Object(fields.into()))
    }

    fn items(&mut self, array: Array<'js>, likes: &[Data], depth: usize) -> Result<Rc<[Data]>, Obstacle> {
        // `Array::len` accepts only small lengths.
        let length = array.as_object().get::<_, f64>("length")? as usize;
        if length > VALUES_MAX {
            return Err(Obstacle::TooLarge);
        }

        let mut items = Vec::with_capacity(length);
        for index in 0..length {
            let item: Value = array.get(index)?;
            let is_hole = item.is_undefined() && !array.as_object().contains_key(index as u32)?;
            let item = self.value(item, likes.get(index).unwrap_or(&Data::Undefined), depth);
            let item = item.map_err(|why| why.below(|| format!("[{index}]")))?;
            items.push(if is_hole { Data::Hole } else { item });
        }

        // Indexes come before all other keys.
        let indexes = items.iter().filter(|item| **item != Data::Hole).count();
        match array.as_object().keys::<Atom>().nth(indexes).transpose()? {
            Some(key) => Err(Obstacle::unfit(format!("an array with the key `{}`", key.to_string_lossy()?))),
            None => Ok(items.into()),
        }
    }
}
