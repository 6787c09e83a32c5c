//! tikv's [raft-rs](https://docs.rs/raft/0.7.0) as a node of splitbrain.
//!
//! raft-rs contains only the algorithm. The application stores the log, sends the messages and applies the entries.
//! This crate is such an application with a key-value store. It belongs to the family of replicated logs, so it passes
//! the same checks as our own Raft, under the same scenarios and plans.
//!
//! | file | content |
//! |---|---|
//! | `node` | the start, and the dispatch of events |
//! | `ready` | what the library wants to have saved and sent, and the entries to apply |
//! | `members`, `reads` | membership changes and transfers; reads that do not go through the log |
//! | `disk`, `storage` | what is durable, and how the library reads it |
//! | `message`, `convert` | messages and what they rely on; commands as bytes |
//! | `misuse` | planted bugs: wrong uses of the library |
//!
//! **Random timeouts.** raft-rs draws its election timeouts from the generator of the thread. After every call, this
//! crate replaces the timeout with one that the simulator has drawn (`RaftRs::draw_timeout`).
//!
//! `adapters/README.md` lists the bugs and pitfalls of the library that this crate has found.

mod config;
mod convert;
mod disk;
mod members;
mod message;
mod misuse;
mod node;
mod reads;
mod ready;
mod storage;

pub use config::{Config, Reads};
pub use disk::{Batch, Change, Disk};
pub use message::Timer;
pub use misuse::Bug;
pub use node::{RaftRs, View};
