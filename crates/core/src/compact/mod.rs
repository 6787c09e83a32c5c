//! A hash map and a hash set that hide their order, and a wrapper for caches.
//!
//! Each type of B-tree adds about 7 kB of machine code that takes a sixth of a second to optimise. Use B-trees for
//! ranges of keys, and these elsewhere.

mod cached;
mod lookup;
mod lookup_set;

pub use cached::Cached;
pub use lookup::Lookup;
pub use lookup_set::LookupSet;
