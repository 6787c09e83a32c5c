//! A sort and a map that compile to little code.
//!
//! Each call of a standard sort, and each type of B-tree, adds about 7 kB of machine code that takes a sixth of a
//! second to optimise. Use those where speed or the order of keys matters, and these elsewhere.

mod lookup;
mod sort;

pub use lookup::Lookup;
pub use sort::CompactSort;
