//! A store without a leader whose writes become *versions*, as in Dynamo and Cassandra.
//!
//! With vector clocks, a write replaces the versions that its client has read. Concurrent versions stay side by side as
//! *siblings*. With timestamps, the highest one wins, and the oracle counts the writes that this rule discards.
//!
//! The oracle decides from the clients' requests which versions are *live*, that is, not replaced by any write. It
//! follows every copy and every hint on disk, and reports the step in which a live version disappears.

mod facts;
mod load;
mod oracle;
mod versions;

pub use facts::{Version, VersionFact, VersionedStore, Versioning};
