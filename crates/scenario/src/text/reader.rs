//! Converts a JSON value to a type. An error is a [`Problem`] with its kind and the path of its key.
//!
//! A value of the wrong type is read if it has only one meaning: `"3"`, `3.0` and `1e3` are whole numbers, a section
//! without content is empty, and the name of a variant may have letters of any case.

use crate::text::problem::{Problem, ProblemKind};
use crate::text::verbatim::reaches_program;
use serde::de::{self, DeserializeOwned, DeserializeSeed, Deserializer, Error as _, Expected, Unexpected, Visitor};
use serde_json::{Number, Value, json};
use splitbrain_core::text::names::meant;
use std::fmt;

/// Up to this number, a float has all digits of a whole number.
const EXACT_MAX: f64 = 9e15;

pub(crate) fn read<T: DeserializeOwned>(value: &Value) -> Result<T, ReadError> {
    T::deserialize(Reader { value, is_for_program: false })
}

/// Returns the reader of scenarios. A type that contains faults compiles no second reader for them if it uses this one.
pub fn reader(value: &Value) -> impl Deserializer<'_> {
    Reader { value, is_for_program: false }
}

/// It is boxed, so that the results in serde's code stay small.
#[derive(Debug)]
pub(crate) struct ReadError(pub Box<Problem>);

impl ReadError {
    fn under(self, key: &str) -> Self {
        ReadError(Box::new(self.0.under(key)))
    }

    /// serde names only the first key that is missing, so the error lists all.
    fn in_object(mut self, keys: &[&str]) -> Self {
        if matches!(self.0.kind, ProblemKind::MissingKey(_)) && self.0.key.is_empty() && keys.len() > 1 {
            self.0.message += &format!("; this object can have {}", Problem::listed(keys));
        }
        self
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for ReadError {}

impl de::Error for ReadError {
    fn custom<T: fmt::Display>(message: T) -> Self {
        ReadError(Box::new(Problem::at("", message.to_string())))
    }

    fn invalid_type(found: Unexpected, expected: &dyn Expected) -> Self {
        let expected = in_plain_words(expected);
        match found {
            Unexpected::Map => Self::custom(format!("found an object, expected {expected}")),
            Unexpected::Seq => Self::custom(format!("found a list, expected {expected}")),
            Unexpected::Unit => Self::custom(format!("found null, expected {expected}")),
            other => Self::custom(format!("found {other}, expected {expected}")),
        }
    }

    fn invalid_value(found: Unexpected, expected: &dyn Expected) -> Self {
        Self::invalid_type(found, expected)
    }

    fn invalid_length(length: usize, expected: &dyn Expected) -> Self {
        Self::custom(format!("found a list of {length}, expected {}", in_plain_words(expected)))
    }

    fn unknown_field(key: &str, allowed: &'static [&'static str]) -> Self {
        ReadError(Box::new(Problem::unknown_key(key, allowed)))
    }

    fn unknown_variant(name: &str, allowed: &'static [&'static str]) -> Self {
        ReadError(Box::new(Problem::unknown(ProblemKind::UnknownName, "name", name, allowed)))
    }

    fn missing_field(key: &'static str) -> Self {
        ReadError(Box::new(Problem::missing_key(key)))
    }
}

/// Replaces the names of Rust's types.
fn in_plain_words(expected: &dyn Expected) -> String {
    match expected.to_string().as_str() {
        "a sequence" => "a list".to_owned(),
        "a map" => "an object".to_owned(),
        "u32" => "a whole number below 2^32".to_owned(),
        "u64" | "usize" => "a whole number below 2^64".to_owned(),
        other => other.to_owned(),
    }
}

#[derive(Clone, Copy)]
struct Reader<'v> {
    value: &'v Value,
    /// Whether a program gets the value, so that a number can stand for its text.
    is_for_program: bool,
}

impl<'v> Reader<'v> {
    fn wrong(self, expected: &dyn Expected) -> ReadError {
        let found = match self.value {
            Value::Null => Unexpected::Unit,
            Value::Bool(value) => Unexpected::Bool(*value),
            Value::Number(number) => match number.as_i64() {
                Some(whole) => Unexpected::Signed(whole),
                None => Unexpected::Float(number.as_f64().unwrap_or_default()),
            },
            Value::String(text) => Unexpected::Str(text),
            Value::Array(_) => Unexpected::Seq,
            Value::Object(_) => Unexpected::Map,
        };
        ReadError::invalid_type(found, expected)
    }

    fn number(self) -> Option<Number> {
        let number = self.value.as_number().cloned().or_else(|| self.value.as_str()?.trim().parse().ok())?;
        let float = number.as_f64().filter(|float| number.is_f64() && float.fract() == 0.0 && float.abs() < EXACT_MAX);
        Some(float.map_or(number, |whole| (whole as i64).into()))
    }

    fn children(self) -> Children<'v> {
        let all = match self.value {
            Value::Object(keys) => keys.iter().map(|(key, value)| (Some(key), value)).collect(),
            Value::Array(items) => items.iter().map(|item| (None, item)).collect(),
            _ => Vec::new(),
        };
        Children { all, read: 0, is_for_program: self.is_for_program }
    }
}

fn visit_number<'de, V: Visitor<'de>>(number: &Number, visitor: V) -> Result<V::Value, ReadError> {
    match (number.as_u64(), number.as_i64()) {
        (Some(number), _) => visitor.visit_u64(number),
        (None, Some(number)) => visitor.visit_i64(number),
        (None, None) => visitor.visit_f64(number.as_f64().unwrap_or_default()),
    }
}

/// Lets several methods do what one does.
macro_rules! forward {
    ($to:ident: $($method:ident($($type:ty),*))*) => { $(
        fn $method<V: Visitor<'de>>(self, $(_: $type,)* visitor: V) -> Result<V::Value, ReadError> {
            self.$to(visitor)
        }
    )* };
}

impl<'de> Deserializer<'de> for Reader<'_> {
    type Error = ReadError;

    forward!(deserialize_u64: deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u128());
    forward!(deserialize_u64: deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64());
    forward!(deserialize_u64: deserialize_i128() deserialize_f32() deserialize_f64());
    forward!(deserialize_str: deserialize_char() deserialize_string() deserialize_identifier());
    forward!(deserialize_seq: deserialize_tuple(usize) deserialize_tuple_struct(&'static str, usize));
    forward!(deserialize_any: deserialize_bytes() deserialize_byte_buf() deserialize_ignored_any() deserialize_unit());
    forward!(deserialize_any: deserialize_unit_struct(&'static str));

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match self.value {
            Value::Null => visitor.visit_unit(),
            Value::Bool(value) => visitor.visit_bool(*value),
            Value::Number(number) => visit_number(number, visitor),
            Value::String(text) => visitor.visit_str(text),
            Value::Array(_) => self.deserialize_seq(visitor),
            Value::Object(_) => self.deserialize_map(visitor),
        }
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        let value = self.value.as_bool().or_else(|| self.value.as_str()?.parse().ok());
        let value = value.ok_or_else(|| self.wrong(&visitor))?;
        visitor.visit_bool(value)
    }

    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        let number = self.number().ok_or_else(|| self.wrong(&visitor))?;
        visit_number(&number, visitor)
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match self.value {
            Value::String(text) => visitor.visit_str(text),
            Value::Number(_) | Value::Bool(_) if self.is_for_program => visitor.visit_str(&self.value.to_string()),
            _ => Err(self.wrong(&visitor)),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        if self.value.is_null() {
            return visitor.visit_none();
        }
        visitor.visit_some(self).map_err(|mut error| {
            // The user has tried to switch the option off.
            error.0.message.extend((*self.value == false).then_some(", or null for none"));
            error
        })
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, ReadError> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        if !self.value.is_array() && !self.value.is_null() {
            return Err(self.wrong(&visitor));
        }
        let mut children = self.children();
        let read = visitor.visit_seq(&mut children)?;
        if children.read < children.all.len() {
            return Err(ReadError::invalid_length(children.all.len(), &format!("one of {}", children.read).as_str()));
        }
        Ok(read)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        if !self.value.is_object() && !self.value.is_null() {
            return Err(self.wrong(&visitor));
        }
        visitor.visit_map(&mut self.children())
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        keys: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        de::VariantAccess::struct_variant(self, keys, visitor)
    }

    /// A variant is its name alone, or an object with the name as its only key.
    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        let (name, value) = match (self.value, self.value.as_object().and_then(|keys| keys.iter().next())) {
            (Value::String(name), _) => (name, &Value::Null),
            (Value::Object(keys), Some(only)) if keys.len() == 1 => only,
            _ => return Err(self.wrong(&format!("exactly one of {}", Problem::listed(names)).as_str())),
        };
        let known = meant(name, names).ok_or_else(|| ReadError::unknown_variant(name, names))?;
        visitor.visit_enum(Variant(known, Reader { value, ..self })).map_err(|error| match self.value {
            Value::String(_) => self.wrong(&format!("this name with a value: {{\"{known}\": …}}").as_str()),
            _ => error.under(known),
        })
    }
}

/// The values in a list, or in an object with their keys.
struct Children<'v> {
    all: Vec<(Option<&'v String>, &'v Value)>,
    /// The number of values that have been read.
    read: usize,
    is_for_program: bool,
}

impl<'v> Children<'v> {
    fn next(&mut self) -> Reader<'v> {
        let (key, value) = self.all[self.read];
        self.read += 1;
        Reader { value, is_for_program: self.is_for_program || key.is_some_and(|key| reaches_program(key)) }
    }

    fn locate(&self, index: usize, error: ReadError) -> ReadError {
        error.under(&self.all[index].0.cloned().unwrap_or_else(|| format!("[{index}]")))
    }
}

impl<'de> de::MapAccess<'de> for Children<'_> {
    type Error = ReadError;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, ReadError> {
        let Some((key, _)) = self.all.get(self.read) else { return Ok(None) };
        let key = seed.deserialize(Reader { value: &json!(key), is_for_program: false });
        key.map(Some).map_err(|error| self.locate(self.read, error))
    }

    // One copy per type of field, and not one per field.
    #[inline(never)]
    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, ReadError> {
        seed.deserialize(self.next()).map_err(|error| self.locate(self.read - 1, error))
    }
}

impl<'de> de::SeqAccess<'de> for Children<'_> {
    type Error = ReadError;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, ReadError> {
        (self.read < self.all.len()).then(|| de::MapAccess::next_value_seed(self, seed)).transpose()
    }
}

/// The name of a variant, and its content.
struct Variant<'v>(&'v str, Reader<'v>);

impl<'de, 'v> de::EnumAccess<'de> for Variant<'v> {
    type Error = ReadError;
    type Variant = Reader<'v>;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Reader<'v>), ReadError> {
        Ok((seed.deserialize(de::value::StrDeserializer::new(self.0))?, self.1))
    }
}

impl<'de> de::VariantAccess<'de> for Reader<'_> {
    type Error = ReadError;

    fn unit_variant(self) -> Result<(), ReadError> {
        if self.value.is_null() { Ok(()) } else { Err(self.wrong(&"this name without a value")) }
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, ReadError> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, ReadError> {
        self.deserialize_seq(visitor)
    }

    /// serde would also take a list, and give its items to the keys in their order.
    fn struct_variant<V: Visitor<'de>>(self, keys: &'static [&'static str], visitor: V) -> Result<V::Value, ReadError> {
        if !self.value.is_object() && !self.value.is_null() {
            return Err(self.wrong(&"an object"));
        }
        self.deserialize_map(visitor).map_err(|error| error.in_object(keys))
    }
}
