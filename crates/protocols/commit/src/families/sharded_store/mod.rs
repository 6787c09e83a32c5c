//! A store whose keys are divided into *shards*. Replicated groups serve them, and shards move between groups.
//!
//! Each group has its own oracle of a [replicated log](splitbrain_families::replicated_log). What a group does with its
//! log is a numbered sequence of events, which every replica reports. The first report of an event counts, and all
//! later ones must equal it. From these events the oracle knows which group may serve each key.

mod facts;
mod load;
mod oracle;
mod ownership;
mod words;

pub use facts::{ShardFact, ShardedStore};
pub use words::{Assignment, Group, Placement, Shard};
