//! A sort, a map and a set that compile to little code, and a wrapper for caches.
//!
//! Each call of a standard sort, and each type of B-tree, adds about 7 kB of machine code that takes a sixth of a
//! second to optimise. Use those for long sorts and for ranges of keys, and these elsewhere.

mod cached;
mod lookup;
mod lookup_set;
mod places;
mod sort;

pub use cached::Cached;
pub use lookup::Lookup;
pub use lookup_set::LookupSet;
pub use sort::CompactSort;
