//! Converts a JSON value to a type, and finds the key of an error.
//!
//! serde_path_to_error does the same, but it wraps every visitor and compiles each struct twice, for objects and for
//! lists. Scenarios and configurations have more than a hundred structs. This reader handles them and the types between
//! them with half the code, and leaves all other types to that crate.

use super::lies_in;
use super::retype::{respell_variant, retyped};
use serde::de::value::{BorrowedStrDeserializer, UsizeDeserializer};
use serde::de::{self, DeserializeOwned, DeserializeSeed, Deserializer, Error as _, Expected, Unexpected, Visitor};
use serde_json::Value;
use serde_path_to_error::Track;
use std::borrow::Cow;
use std::fmt;

/// Reads a value. The names of variants may have letters of any case, and numbers may be in quotes.
pub(crate) fn read<T: DeserializeOwned>(value: &Value) -> Result<T, ReadError> {
    let mut attempt = Attempt { value: Cow::Borrowed(value), wrong_type: None };
    loop {
        match T::deserialize(Reader(&attempt.value)) {
            Ok(read) => return Ok(read),
            Err(error) => attempt.correct(error)?,
        }
    }
}

/// A value with the corrections so far.
struct Attempt<'v> {
    value: Cow<'v, Value>,
    /// The error that has led to the latest change of a type.
    wrong_type: Option<ReadError>,
}

impl Attempt<'_> {
    fn correct(&mut self, error: ReadError) -> Result<(), ReadError> {
        // The other type does not fit either, so describe what the user wrote.
        let is_same_place = |first: &ReadError| first.path().is_empty() || lies_in(error.path(), first.path());
        if let Some(first) = self.wrong_type.take().filter(is_same_place) {
            return Err(first);
        }

        if respell_variant(self.value.to_mut(), &error).is_none() {
            let Some(value) = retyped(&self.value, &error) else { return Err(error) };
            *self = Attempt { value: Cow::Owned(value), wrong_type: Some(error) };
        }
        Ok(())
    }
}

/// An error of serde with the path of its key. It is boxed, so that results stay small.
#[derive(Debug)]
pub(crate) struct ReadError(Box<(String, serde_json::Error)>);

impl ReadError {
    /// Returns the path, such as `faults[2].crash.at`. It is empty for the whole value.
    pub fn path(&self) -> &str {
        self.0.0.strip_prefix('.').unwrap_or(&self.0.0)
    }

    pub fn inner(&self) -> &serde_json::Error {
        &self.0.1
    }

    pub fn into_inner(self) -> serde_json::Error {
        self.0.1
    }

    fn new(error: serde_json::Error) -> Self {
        ReadError(Box::new((String::new(), error)))
    }

    fn tracked(error: serde_json::Error, track: Track) -> Self {
        let mut error = ReadError::new(error);
        for segment in track.path().iter().rev() {
            error = match segment {
                serde_path_to_error::Segment::Seq { index } => error.under(Step::Index(*index)),
                named => error.under(Step::Key(&named.to_string())),
            };
        }
        error
    }

    /// Corrects the error of a struct that was written as a list. A list lacks items, not keys.
    fn in_struct(self, value: &Value) -> Self {
        match value {
            Value::Array(items) if self.path().is_empty() => ReadError::invalid_length(items.len(), &"an object"),
            _ => self,
        }
    }

    /// Adds the way to switch an option off, if the user has tried that with `false`.
    fn in_option(self, value: &Value) -> Self {
        if *value == false { ReadError::custom(format!("{}, or null for none", self.inner())) } else { self }
    }

    fn under(mut self, step: Step) -> Self {
        let (path, _) = &mut *self.0;
        *path = match step {
            Step::Key(key) => format!(".{key}{path}"),
            Step::Index(index) => format!("[{index}]{path}"),
        };
        self
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.path() {
            "" => self.inner().fmt(f),
            path => write!(f, "{path}: {}", self.inner()),
        }
    }
}

impl std::error::Error for ReadError {}

impl de::Error for ReadError {
    fn custom<T: fmt::Display>(message: T) -> Self {
        ReadError::new(de::Error::custom(message))
    }

    fn invalid_type(found: Unexpected, expected: &dyn Expected) -> Self {
        ReadError::new(de::Error::invalid_type(found, expected))
    }

    fn invalid_value(found: Unexpected, expected: &dyn Expected) -> Self {
        ReadError::new(de::Error::invalid_value(found, expected))
    }
}

/// One step of a path.
#[derive(Clone, Copy)]
enum Step<'v> {
    Key(&'v str),
    Index(usize),
}

fn wrong_type(value: &Value, expected: &dyn Expected) -> ReadError {
    let found = match value {
        Value::Null => Unexpected::Unit,
        Value::Bool(value) => Unexpected::Bool(*value),
        Value::Number(number) => match (number.as_u64(), number.as_i64()) {
            (Some(number), _) => Unexpected::Unsigned(number),
            (None, Some(number)) => Unexpected::Signed(number),
            (None, None) => Unexpected::Float(number.as_f64().unwrap_or(f64::NAN)),
        },
        Value::String(text) => Unexpected::Str(text),
        Value::Array(_) => Unexpected::Seq,
        Value::Object(_) => Unexpected::Map,
    };
    ReadError::invalid_type(found, expected)
}

struct Reader<'v>(&'v Value);

/// Implements methods for values that contain no others.
macro_rules! leaves {
    ($($method:ident)*) => { $(
        fn $method<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, ReadError> {
            self.0.$method(visitor).map_err(ReadError::new)
        }
    )* };
}

/// Implements methods through serde_path_to_error.
macro_rules! tracked {
    ($($method:ident($($name:ident: $type:ty),*))*) => { $(
        fn $method<V: Visitor<'v>>(self, $($name: $type,)* visitor: V) -> Result<V::Value, ReadError> {
            let mut track = Track::new();
            let read = serde_path_to_error::Deserializer::new(self.0, &mut track).$method($($name,)* visitor);
            read.map_err(|error| ReadError::tracked(error, track))
        }
    )* };
}

impl<'v> Deserializer<'v> for Reader<'v> {
    type Error = ReadError;

    leaves! {
        deserialize_bool deserialize_char deserialize_str deserialize_string deserialize_identifier deserialize_unit
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128 deserialize_f32 deserialize_f64
        deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128 deserialize_ignored_any
    }

    tracked! {
        deserialize_any() deserialize_map() deserialize_bytes() deserialize_byte_buf() deserialize_tuple(length: usize)
        deserialize_unit_struct(name: &'static str) deserialize_newtype_struct(name: &'static str)
        deserialize_tuple_struct(name: &'static str, length: usize)
    }

    fn deserialize_option<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, ReadError> {
        let value = self.0;
        if value.is_null() {
            visitor.visit_none()
        } else {
            visitor.visit_some(self).map_err(|error| error.in_option(value))
        }
    }

    fn deserialize_seq<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, ReadError> {
        if !self.0.is_array() {
            return Err(wrong_type(self.0, &visitor));
        }
        let mut children = Children::of(self.0);
        let read = visitor.visit_seq(&mut children)?;
        children.end()?;
        Ok(read)
    }

    fn deserialize_struct<V: Visitor<'v>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        check_struct(self.0, fields, &visitor)?;
        visitor.visit_map(&mut Children::of(self.0)).map_err(|error| error.in_struct(self.0))
    }

    fn deserialize_enum<V: Visitor<'v>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        visitor.visit_enum(Variant::of(self.0)?)
    }
}

/// Checks that a value can be a struct. As in serde_json, a list gives the fields in their order.
fn check_struct(value: &Value, fields: &[&str], expected: &dyn Expected) -> Result<(), ReadError> {
    match value {
        Value::Object(_) => Ok(()),
        Value::Array(items) if items.len() <= fields.len() => Ok(()),
        _ => Err(wrong_type(value, expected)),
    }
}

/// The values in an object or a list.
struct Children<'v> {
    all: Vec<(Step<'v>, &'v Value)>,
    /// The number of values that have been read.
    read: usize,
}

impl<'v> Children<'v> {
    fn of(value: &'v Value) -> Self {
        let all = match value {
            Value::Object(map) => map.iter().map(|(key, value)| (Step::Key(key), value)).collect(),
            Value::Array(items) => (0..).map(Step::Index).zip(items).collect(),
            _ => Vec::new(),
        };
        Children { all, read: 0 }
    }

    fn next(&mut self) -> Reader<'v> {
        self.read += 1;
        Reader(self.all[self.read - 1].1)
    }

    /// Adds the place of the value that was read last to its error.
    fn locate(&self, error: ReadError) -> ReadError {
        error.under(self.all[self.read - 1].0)
    }

    fn end(self) -> Result<(), ReadError> {
        if self.read < self.all.len() {
            return Err(ReadError::invalid_length(self.all.len(), &"fewer elements in array"));
        }
        Ok(())
    }
}

impl<'v> de::MapAccess<'v> for Children<'v> {
    type Error = ReadError;

    fn next_key_seed<S: DeserializeSeed<'v>>(&mut self, seed: S) -> Result<Option<S::Value>, ReadError> {
        let Some(&(step, _)) = self.all.get(self.read) else { return Ok(None) };
        let key: Result<_, ReadError> = match step {
            Step::Key(key) => seed.deserialize(BorrowedStrDeserializer::new(key)),
            Step::Index(index) => seed.deserialize(UsizeDeserializer::new(index)),
        };
        key.map(Some).map_err(|error| error.under(step))
    }

    // One copy per type of field, and not one per field.
    #[inline(never)]
    fn next_value_seed<S: DeserializeSeed<'v>>(&mut self, seed: S) -> Result<S::Value, ReadError> {
        seed.deserialize(self.next()).map_err(|error| self.locate(error))
    }
}

impl<'v> de::SeqAccess<'v> for Children<'v> {
    type Error = ReadError;

    fn next_element_seed<S: DeserializeSeed<'v>>(&mut self, seed: S) -> Result<Option<S::Value>, ReadError> {
        if self.read == self.all.len() {
            return Ok(None);
        }
        de::MapAccess::next_value_seed(self, seed).map(Some)
    }
}

/// A variant of an enum: its name alone, or an object with the name as its only key.
#[derive(Clone, Copy)]
struct Variant<'v> {
    name: &'v str,
    content: Option<&'v Value>,
}

impl<'v> Variant<'v> {
    fn of(value: &'v Value) -> Result<Self, ReadError> {
        match value {
            Value::String(name) => Ok(Variant { name, content: None }),
            Value::Object(map) => match map.iter().next() {
                Some((name, content)) if map.len() == 1 => Ok(Variant { name, content: Some(content) }),
                _ => Err(ReadError::invalid_value(Unexpected::Map, &"map with a single key")),
            },
            other => Err(wrong_type(other, &"string or map")),
        }
    }

    /// Returns the content of a variant of this kind, which must pass the test `fits`.
    fn content(self, kind: &str, fits: fn(&Value) -> bool) -> Result<Reader<'v>, ReadError> {
        match self.content {
            Some(content) if fits(content) => Ok(Reader(content)),
            Some(content) => Err(self.locate(wrong_type(content, &kind))),
            None => {
                let expected = format!("this name with a value: {{\"{}\": …}}", self.name);
                Err(self.locate(ReadError::invalid_type(Unexpected::Str(self.name), &expected.as_str())))
            }
        }
    }

    fn locate(self, error: ReadError) -> ReadError {
        error.under(Step::Key(self.name))
    }
}

impl<'v> de::EnumAccess<'v> for Variant<'v> {
    type Error = ReadError;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'v>>(self, seed: S) -> Result<(S::Value, Self), ReadError> {
        Ok((seed.deserialize(BorrowedStrDeserializer::<ReadError>::new(self.name))?, self))
    }
}

impl<'v> de::VariantAccess<'v> for Variant<'v> {
    type Error = ReadError;

    fn unit_variant(self) -> Result<(), ReadError> {
        self.content.map_or(Ok(()), read).map_err(|error| self.locate(error))
    }

    fn newtype_variant_seed<S: DeserializeSeed<'v>>(self, seed: S) -> Result<S::Value, ReadError> {
        seed.deserialize(self.content("newtype variant", |_| true)?).map_err(|error| self.locate(error))
    }

    fn tuple_variant<V: Visitor<'v>>(self, _: usize, visitor: V) -> Result<V::Value, ReadError> {
        self.content("tuple variant", Value::is_array)?.deserialize_seq(visitor).map_err(|error| self.locate(error))
    }

    fn struct_variant<V: Visitor<'v>>(self, _: &'static [&'static str], visitor: V) -> Result<V::Value, ReadError> {
        let Reader(content) = self.content("struct variant", Value::is_object)?;
        visitor.visit_map(&mut Children::of(content)).map_err(|error| self.locate(error))
    }
}

#[cfg(test)]
mod tests;
