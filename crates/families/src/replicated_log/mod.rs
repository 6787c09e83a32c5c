//! The replicated log: nodes agree on a growing sequence of commands. Every replica applies the same commands in the
//! same order to its copy of a store. Raft and Multi-Paxos solve this problem.
//!
//! **Sources.** Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm* (2014), figure 3 (election
//! safety, leader append-only, log matching, leader completeness, state machine safety) and section 5.4; Ongaro's
//! thesis (2014), chapter 3 and section 6.3 (sessions); raft.tla by the same author.
//!
//! **Checks.** The oracle builds a copy of every node's log from the facts about durable records. It therefore knows
//! the content of every disk without asking a node. One file each covers logs, elections, commitment, application and
//! reads. There are two forms of logs. In Raft, nodes truncate their logs and append to them. In Multi-Paxos, they fill
//! and replace single slots (see `slots.rs`). The cost of a check does not depend on the length of the run.
//!
//! **Compaction and membership.** When a node replaces entries with a snapshot, the oracle keeps the entries. It
//! compares the snapshot with the committed log, and its state with that of every node that has applied the same
//! entries. Configurations are entries of the log, and the oracle reads them there.
//!
//! **In-sync sets.** The key `in_sync_sets` in the configuration adds the rules of primary-backup and chain replication
//! (see `in_sync.rs` and `failover.rs`).

mod applied;
mod committed;
mod configuration;
mod deposed;
mod early;
mod elections;
mod entry;
mod facts;
mod failover;
mod in_sync;
mod in_words;
mod invariants;
mod logs;
mod losses;
mod members;
mod oracle;
mod picture;
mod reads;
mod slots;
mod spares;
mod story;

pub use configuration::{Configuration, NodeSet};
pub use facts::{Command, Entry, Index, LogFact, ReplicatedLog, Term};
pub use oracle::LogOracle;

#[cfg(test)]
mod tests;
