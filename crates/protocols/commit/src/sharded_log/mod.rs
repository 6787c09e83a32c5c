//! Sharded replication: many replicated groups, a configuration service, and shards that move under load.
//!
//! **The sources.** Corbett et al. 2012, *Spanner*, section 2. The labs on sharding of MIT 6.5840 and of DSLabs.
//!
//! **Roles.** Group `g0` is the configuration service (`service`). The other groups serve shards (`shards`). Each group
//! is a state machine on Raft or Multi-Paxos (`logs`, `member`). Every node also routes the requests of its clients
//! (`node`). `limits` derives how long all this may take.
//!
//! **Messages.** A message to a group goes to all its replicas, and the leader appends it to the log. Every decision
//! is made when the entry is applied. Leaders repeat their messages until they see the effect.
//!
//! - Nodes ask the service for new configurations (`Query`, `Configurations`). A group adopts the next one
//!   (`Configure`) after all its moves and transactions have ended.
//! - A shard that leaves is *pushing*, and at its new group it is *pulling*. `Install` carries its values and sessions.
//!   It is then *serving*. After `Installed`, the old copy is *garbage* until `Collect` deletes it
//!   (`moves`).
//! - A request goes to the owner of its first key (`Execute`, `Result`; see `requests`). If it has keys of other
//!   groups, this owner runs two-phase commit (`Prepare`, `Vote`, `Finish`, `Finished`; see `transactions`).
//!
//! **What is durable.** The log and the snapshot of each group, and the number of the node's starts.
//!
//! **What is left out.** Groups keep their nodes. Shards never merge, and move in one message. Reads use the log.

mod bugs;
mod config;
mod limits;
mod logs;
mod member;
mod message;
mod moves;
mod node;
mod requests;
mod service;
mod shards;
mod transactions;

pub use crate::families::sharded_store::Edit;
pub use bugs::Bug;
pub use config::{Config, Via};
pub use node::ShardedLog;
