//! The values that a run consists of: times, names, random numbers and digests. `node` exports most of them.

pub(crate) mod amount;
pub(crate) mod digest;
pub(crate) mod id;
pub mod percentile;
pub(crate) mod random;
pub(crate) mod schema;
pub(crate) mod time;
