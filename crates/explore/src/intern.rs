//! Assigns small numbers to values. Equal values get the same number, and each number has a fingerprint of its value.

use crate::room::{self, Measurer};
use crate::table::Table;
use splitbrain_core::node::{Digest, mix};
use splitbrain_engine::cluster::panics::accuse;
use std::any::Any;
use std::hash::Hash;

/// The type of a part. Equal contents of different types have different fingerprints.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Part {
    Local,
    Item,
    Judgement,
    Observations,
}

/// Returns the fingerprint of a part of a state. It depends only on the content, not on the order of discovery.
///
/// The fingerprint of a state is the sum of those of its parts, so each of them must look random. For this reason, the
/// digest of a few words is mixed again.
fn mixed(part: Part, digest: u128) -> u128 {
    let digest = Digest::of(&(part, digest));
    let (high, low) = ((digest >> 64) as u64, digest as u64);
    u128::from(mix(high ^ low.rotate_left(32))) << 64 | u128::from(mix(low))
}

/// A part of a state, of any type.
pub(super) struct AnyValue(Box<dyn Value>);

trait Value: Any {
    fn measure(&self, measurer: &mut Measurer);
    fn equals(&self, other: &AnyValue) -> bool;
}

impl<T: Any + Eq + Hash> Value for T {
    fn measure(&self, measurer: &mut Measurer) {
        self.hash(measurer);
    }

    fn equals(&self, other: &AnyValue) -> bool {
        self == other.get::<T>()
    }
}

impl AnyValue {
    pub fn new<T: Any + Eq + Hash>(value: T) -> Self {
        AnyValue(Box::new(value))
    }

    pub fn get<T: Any>(&self) -> &T {
        let value: &dyn Any = &*self.0;
        value.downcast_ref().expect("each part of a state has one type")
    }
}

/// Numbers for values. They start at 0 and follow the order in which the values are first seen.
pub(super) struct Interner {
    part: Part,
    numbers: Table<u32>,
    values: Vec<AnyValue>,
    prints: Vec<u128>,
    /// The approximate size of the values in bytes, including the data behind pointers.
    content: usize,
}

impl Interner {
    pub fn new(part: Part) -> Self {
        Interner { part, numbers: Table::new(), values: Vec::new(), prints: Vec::new(), content: 0 }
    }

    /// Returns the number of a value. For a new value, it equals the previous length.
    pub fn number(&mut self, value: AnyValue) -> u32 {
        let mut measurer = Measurer::default();
        value.0.measure(&mut measurer);
        let fingerprint = mixed(self.part, measurer.digest.value());
        if let Some(number) = self.numbers.get(fingerprint) {
            if !self.values[number as usize].0.equals(&value) {
                mistaken(self.part);
            }
            return number;
        }
        let number = u32::try_from(self.values.len()).expect("fewer than 2^32 distinct values fit into memory");
        self.numbers.insert(fingerprint, number);
        self.content += size_of_val(&*value.0) + measurer.bytes();
        self.values.push(value);
        self.prints.push(fingerprint);
        number
    }

    pub fn len(&self) -> usize {
        self.values.len()
    }

    /// Returns the size in bytes.
    #[inline]
    pub fn bytes(&self) -> usize {
        self.numbers.bytes() + room::of_list(&self.values, 1) + room::of_list(&self.prints, 1) + self.content
    }

    pub fn value(&self, number: u32) -> &AnyValue {
        &self.values[number as usize]
    }

    #[inline]
    pub fn fingerprint(&self, number: u32) -> u128 {
        self.prints[number as usize]
    }

    pub fn fingerprints(&self) -> &[u128] {
        &self.prints
    }
}

/// Reports a hand-written `Hash` that is wrong as an error of the node.
#[cold]
fn mistaken(part: Part) -> ! {
    accuse(format!(
        "two different values of the kind {part:?} have the same hash: derive `Hash`, a hand-written one must not \
         leave out a field"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_engine::cluster::panics::{Origin, catch_panic};

    #[derive(Hash)]
    #[expect(clippy::derived_hash_with_manual_eq, reason = "this is the mistake")]
    struct Different;
    impl PartialEq for Different {
        fn eq(&self, _: &Self) -> bool {
            false
        }
    }
    impl Eq for Different {}

    #[test]
    fn different_values_with_one_hash_are_never_taken_for_one() {
        let mut interner = Interner::new(Part::Local);
        assert_eq!(interner.number(AnyValue::new(Different)), 0);
        let panic = catch_panic(|| interner.number(AnyValue::new(Different))).expect_err("it is noticed");
        assert!(panic.to_string().contains("have the same hash") && panic.origin() == Origin::Elsewhere, "{panic}");
    }

    #[test]
    fn equal_values_get_one_number_and_equal_contents_of_different_kinds_different_prints() {
        let (mut locals, mut items) = (Interner::new(Part::Local), Interner::new(Part::Item));
        assert_eq!(["a", "b", "a"].map(|value| locals.number(AnyValue::new(value))), [0, 1, 0]);
        items.number(AnyValue::new("a"));
        assert_ne!(locals.fingerprint(0), items.fingerprint(0));
        assert_eq!((locals.len(), *locals.value(1).get::<&str>()), (2, "b"));
    }
}
