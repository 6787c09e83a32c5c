//! Converts the values of one object to lists of symbols.
//!
//! A store whose `append` concatenates strings can be treated as a store of lists, if strings can be split in only one
//! way. This holds if no written string is a prefix of another one: then every string that was read consists of written
//! strings in at most one way. Otherwise each character is a symbol.

use crate::history::{End, Operation, Value};
use splitbrain_core::compact::Lookup;
use std::collections::BTreeMap;
use std::ops::Bound;

/// The symbols for the values of one object.
#[derive(Debug)]
pub struct Symbols {
    numbers: Lookup<Value, u64>,
    strings: Strings,
    /// Whether every value except nil is one symbol, even a list.
    are_whole: bool,
}

/// How strings are split into symbols.
#[derive(Debug)]
enum Strings {
    /// A string is one symbol.
    Whole,
    /// A string is split into these written strings, which is possible in only one way.
    Pieces(BTreeMap<String, u64>),
    /// A string is split into characters.
    Characters,
}

impl Symbols {
    /// Chooses how to split the strings in these operations.
    pub fn new<'a>(operations: impl Iterator<Item = &'a Operation> + Clone) -> Self {
        let adds_strings = |operation: &Operation| operation.f == "append" && matches!(operation.asked, Value::Text(_));
        let reads_lists = |operation: &Operation| matches!(operation.end, End::Done(Value::List(_)));
        let strings = if operations.clone().any(adds_strings) && !operations.clone().any(reads_lists) {
            pieces(operations).map_or(Strings::Characters, Strings::Pieces)
        } else {
            Strings::Whole
        };
        Symbols { numbers: Lookup::new(), strings, are_whole: false }
    }

    /// Creates the symbols of a register, which never splits a value: `2` differs from `[2]`.
    pub fn whole() -> Self {
        Symbols { numbers: Lookup::new(), strings: Strings::Whole, are_whole: true }
    }

    /// Converts a value to a list. No value, an empty string and an empty list all become the empty list.
    ///
    /// # Panics
    /// Panics if a string cannot be split. This cannot happen for values of the operations passed to [`Symbols::new`].
    pub fn of(&mut self, value: &Value) -> Vec<u64> {
        match value {
            Value::Nil => Vec::new(),
            _ if self.are_whole => vec![self.one(value)],
            Value::List(elements) => elements.iter().map(|element| self.one(element)).collect(),
            Value::Text(text) => match &self.strings {
                _ if text.is_empty() => Vec::new(),
                Strings::Whole => vec![self.one(value)],
                Strings::Characters => text.chars().map(u64::from).collect(),
                Strings::Pieces(pieces) => apart(text, pieces).expect("every string was tried"),
            },
            Value::Bool(_) | Value::Int(_) | Value::Word(_) | Value::Map(_) | Value::Other(_) => vec![self.one(value)],
        }
    }

    /// Converts a value to one symbol.
    pub fn one(&mut self, value: &Value) -> u64 {
        // Greater than the symbols of characters and written strings, which the same object may contain.
        const FIRST: u64 = 1 << 32;
        // Most values are integers, which need no table.
        if let Value::Int(number @ 0..) = *value {
            return 1 << 63 | number as u64;
        }
        let fresh = FIRST + self.numbers.len() as u64;
        match self.numbers.get(value) {
            Some(number) => *number,
            None => *self.numbers.entry(value.clone()).or_insert(fresh),
        }
    }
}

/// Returns the symbols of the written strings, if all strings that were read can be split into them in only one way.
fn pieces<'a>(operations: impl Iterator<Item = &'a Operation> + Clone) -> Option<BTreeMap<String, u64>> {
    let mut pieces: BTreeMap<String, u64> = BTreeMap::new();
    for operation in operations.clone() {
        let fresh = pieces.len() as u64;
        match &operation.asked {
            Value::Text(text) if !text.is_empty() => drop(pieces.entry(text.clone()).or_insert(fresh)),
            // A compare-and-set can name strings that were never written.
            Value::List(_) => return None,
            Value::Text(_)
            | Value::Nil
            | Value::Bool(_)
            | Value::Int(_)
            | Value::Word(_)
            | Value::Map(_)
            | Value::Other(_) => {}
        }
    }
    let neighbours = pieces.keys().zip(pieces.keys().skip(1));
    if neighbours.into_iter().any(|(piece, next)| next.starts_with(piece.as_str())) {
        return None;
    }
    let mut read = operations.filter_map(|operation| match &operation.end {
        End::Done(Value::Text(text)) => Some(text),
        End::Done(_) | End::Failed(_) | End::Unknown => None,
    });
    read.all(|text| apart(text, &pieces).is_some()).then_some(pieces)
}

/// Splits a string into pieces; `None` if that is impossible. Only the greatest piece that is not greater than the
/// string can be its prefix: a smaller piece with this property would be a prefix of the greatest one, too.
fn apart(mut text: &str, pieces: &BTreeMap<String, u64>) -> Option<Vec<u64>> {
    let mut symbols = Vec::new();
    while !text.is_empty() {
        let (piece, symbol) = pieces.range::<str, _>((Bound::Unbounded, Bound::Included(text))).next_back()?;
        text = text.strip_prefix(piece.as_str())?;
        symbols.push(*symbol);
    }
    Some(symbols)
}
