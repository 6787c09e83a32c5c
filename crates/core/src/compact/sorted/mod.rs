//! Maps and sets in the order of their keys, each in one sorted vector.
//!
//! They have the interface of [`BTreeMap`](std::collections::BTreeMap) and [`BTreeSet`](std::collections::BTreeSet), as
//! far as protocols and checks need it. For the tens of entries that a node holds, a sorted vector is faster, and it
//! compiles to a tenth of the code. With some two hundred types of maps, B-trees took a quarter of the build time.
//!
//! Inserting and removing move all entries behind the place. A map of many thousands of entries that changes at its
//! front should therefore be a [`BTreeMap`](std::collections::BTreeMap).

mod map;
mod set;

pub use map::{Entry, SortedMap};
pub use set::SortedSet;
