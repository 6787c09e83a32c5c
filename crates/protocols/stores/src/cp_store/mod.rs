//! A store that stays linearizable during partitions: only the side with a majority answers.
//!
//! **The problem.** A node that cannot reach a majority does not know whether its values are current. This store then
//! refuses or stays silent. [`ap_store`](super::ap_store) makes the other choice, and has the same clients.
//!
//! **The papers.** Gilbert & Lynch 2002, section 3. Ongaro & Ousterhout 2014, section 8. The registers are the state
//! machine of [`raft`](splitbrain_consensus::raft), which runs inside each node.
//!
//! **Messages.** Clients can use any node. A follower sends the request to its leader (`Forward`), which answers with
//! `Result`. A client therefore gets an answer only if its own node is connected to a leader with a majority.
//!
//! **What is durable.** The term, vote, log and snapshot of Raft.
//!
//! **Checks.** The log passes all checks of replicated logs, as in the protocol `raft`.
//!
//! **What is left out.** Changes of the members.

mod bugs;
mod node;

pub use bugs::Bug;
pub use node::{Config, CpStore};
