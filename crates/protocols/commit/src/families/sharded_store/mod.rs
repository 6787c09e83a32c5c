//! A store whose keys are divided into *shards*. Replicated groups serve them, and shards move between groups.
//!
//! Each group has its own oracle of a [replicated log](splitbrain_families::replicated_log). What a group does with its
//! log is a numbered sequence of events, which every replica reports. The first report of an event counts, and all
//! later ones must equal it. From these events the oracle knows which group may serve each key.
//!
//! Each configuration must be what the service was asked for. Every request of a client must pass the checks of
//! [atomic commitment](splitbrain_families::atomic_commit), which compare each value with a model of the key. Replies
//! are compared with this model if the configuration has `"reports_transactions": true`.

mod changes;
mod commands;
mod facts;
mod invariants;
mod load;
mod oracle;
mod ownership;
mod ranges;
mod story;
mod transactions;
mod words;

pub use commands::{CommandId, Edit, GroupCommand, Stage};
pub use facts::{ShardFact, ShardedStore};
pub use words::{Assignment, Group, Placement, Shard};
