//! Files that consist of replicated chunks, with the guarantees of the Google File System (section 2.7 of its paper).
//!
//! The namespace is linearizable: the oracle executes each request on its own model when a master has logged it. For
//! data, it knows the mutations of each block in the order that primaries gave them. A current replica must have the
//! last acknowledged mutation of a block, or a later one. This is table 1 of the paper. A region is *defined* after a
//! serial write, and *consistent* after concurrent ones. Only failed mutations leave it *inconsistent*.

mod chunks;
mod facts;
mod oracle;
mod words;

pub use facts::{ChunkedFiles, FileFact};
pub use words::{Block, Chunk, Extent, Op, Path, Reply};
