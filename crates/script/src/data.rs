//! A value of a script, outside of its interpreter.

use std::fmt::{self, Debug, Formatter};
use std::rc::Rc;

/// A value without functions and cycles. Equal parts of consecutive states share their memory.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) enum Data {
    #[default]
    Undefined,
    Null,
    Bool(bool),
    /// The bits of a number. There is only one NaN.
    Number(u64),
    Text(Rc<str>),
    /// An index that an array lacks.
    Hole,
    Array(Rc<[Data]>),
    Object(Rc<[Field]>),
    Set(Rc<[Data]>),
    /// Each item is an array of a key and its value.
    Map(Rc<[Data]>),
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Field {
    pub name: Rc<str>,
    pub value: Data,
}

/// A value, and the places at which it has the same object twice.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct Snapshot {
    pub data: Data,
    /// In ascending order.
    pub aliases: Vec<Alias>,
}

/// An object that has occurred before. Objects are numbered in depth-first order, without the parts of aliases.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Alias {
    pub number: u32,
    pub first: u32,
}

impl Data {
    pub fn number(number: f64) -> Self {
        Data::Number(if number.is_nan() { f64::NAN } else { number }.to_bits())
    }

    pub fn object<const N: usize>(fields: [(&str, Data); N]) -> Self {
        Data::Object(fields.map(|(name, value)| Field { name: name.into(), value }).into())
    }

    /// Returns whether two collections are the same without a look at their content.
    pub fn is(&self, other: &Data) -> bool {
        match (self, other) {
            (Data::Object(one), Data::Object(other)) => Rc::ptr_eq(one, other),
            (Data::Array(one), Data::Array(other))
            | (Data::Set(one), Data::Set(other))
            | (Data::Map(one), Data::Map(other)) => Rc::ptr_eq(one, other),
            _ => false,
        }
    }

    /// Writes the value after a name, as Rust writes a variant: `Vote { term: 1 }`, `Vote(1)` or `Vote`.
    pub fn write_as(&self, name: &str, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Data::Undefined => f.write_str(name),
            Data::Object(fields) if fields.is_empty() => write!(f, "{name} {{}}"),
            Data::Object(fields) => write!(f, "{name} {{ {:?} }}", Items(fields)),
            other => write!(f, "{name}({other:?})"),
        }
    }
}

impl From<Data> for Snapshot {
    fn from(data: Data) -> Self {
        Snapshot { data, aliases: Vec::new() }
    }
}

impl Debug for Data {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Data::Undefined => f.write_str("undefined"),
            Data::Null => f.write_str("null"),
            Data::Bool(value) => write!(f, "{value}"),
            Data::Number(bits) => f.write_str(&f64::from_bits(*bits).to_string().replace("inf", "Infinity")),
            Data::Text(text) => write!(f, "{text:?}"),
            Data::Hole => f.write_str("empty"),
            Data::Array(items) => write!(f, "[{:?}]", Items(items)),
            Data::Object(fields) => write!(f, "{{{:?}}}", Items(fields)),
            Data::Set(items) => write!(f, "Set {{{:?}}}", Items(items)),
            Data::Map(entries) => write!(f, "Map {{{:?}}}", Items(&Vec::from_iter(entries.iter().map(Entry)))),
        }
    }
}

impl Debug for Field {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Field { name, value } = self;
        let is_word = !name.is_empty() && name.chars().all(|letter| letter.is_alphanumeric() || "_#".contains(letter));
        if is_word { write!(f, "{name}: {value:?}") } else { write!(f, "{name:?}: {value:?}") }
    }
}

struct Entry<'d>(&'d Data);

impl Debug for Entry<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Data::Array(pair) = self.0 else { unreachable!("a map consists of pairs") };
        write!(f, "{:?}: {:?}", pair[0], pair[1])
    }
}

/// Values with commas between them.
struct Items<'d, T>(&'d [T]);

impl<T: Debug> Debug for Items<'_, T> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for (place, item) in self.0.iter().enumerate() {
            write!(f, "{}{item:?}", if place > 0 { ", " } else { "" })?;
        }
        Ok(())
    }
}
