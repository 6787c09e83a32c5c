//! Collections that are deterministic and small: sorted vectors, hash tables that hide their order, and caches.
//!
//! Each type of B-tree adds about 7 kB of machine code that takes a sixth of a second to optimise. Use B-trees for
//! ranges of keys, and these elsewhere.

mod cached;
pub mod interned;
mod lookup;
mod lookup_set;
pub(crate) mod sorted;

pub use cached::Cached;
pub use lookup::Lookup;
pub use lookup_set::LookupSet;
