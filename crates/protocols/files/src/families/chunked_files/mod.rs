//! Files that consist of replicated chunks, with the guarantees of the Google File System (section 2.7 of its paper).
//!
//! The namespace is linearizable: the oracle executes each request on its own model when a master has logged it. For
//! data, it knows the mutations of each block in the order that primaries gave them. A current replica must have the
//! last acknowledged mutation of a block, or a later one. This is table 1 of the paper. A region is *defined* after a
//! serial write, and *consistent* after concurrent ones. Only failed mutations leave it *inconsistent*.
//!
//! A read may be stale only as far as its location is: one from a cache within its timeout, from a shadow master, or
//! from a master that has not learned of its successor. The log of the masters has the checks of replicated logs.

mod checks;
mod chunks;
mod facts;
mod freshness;
mod leases;
mod load;
mod masters;
mod namespace;
mod oracle;
mod replicas;
mod replies;
mod rules;
mod story;
mod words;

pub use facts::{ChunkedFiles, FileFact};
pub(crate) use masters::check_silence;
pub(crate) use oracle::FileOracle;
pub use words::{Block, Chunk, Extent, Op, Path, Reply};
