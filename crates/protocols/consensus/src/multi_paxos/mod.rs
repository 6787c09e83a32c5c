//! Multi-Paxos: a replicated log with a distinguished proposer and one instance of Paxos per slot.
//!
//! **The problem.** A cluster of n nodes agrees on a growing log of commands. Every node applies the log to a store, so
//! the cluster behaves like a single server. It is available while a majority of the n nodes is up and connected. Raft
//! solves the same problem and passes the same checks. But in Multi-Paxos the slots of the log are independent. They
//! can be filled in any order. If a command may have been chosen in a slot, a new leader proposes it again *in that
//! slot*.
//!
//! **The papers.**
//!
//! - Robbert van Renesse and Deniz Altınbüken, *Paxos Made Moderately Complex* (2015; PMMC). Its replicas, leaders
//!   (with scouts and commanders) and acceptors are one node here.
//! - Tushar Chandra, Robert Griesemer and Joshua Redstone, *Paxos Made Live* (2007), sections 4 and 5.
//! - Leslie Lamport, *Paxos Made Simple* (2001), section 3.
//!
//! **Ballots are terms.** Each node owns every n-th term, and only the owner can lead in a term. Two nodes therefore
//! never lead in the same term, which is *election safety*.
//!
//! **Messages.**
//!
//! - A node that hears from no leader for an election timeout becomes a candidate (a *scout*). It sends one
//!   [`Prepare`](Message::Prepare) (P1a) for all slots after its commit index. Each acceptor answers with
//!   [`Promise`](Message::Promise) (P1b), which contains what it has accepted in these slots.
//! - A candidate with promises from a majority is the leader. In each reported slot it proposes the command with the
//!   highest term again. It fills the gaps between them with no-ops, and then proposes the requests of clients.
//! - A leader (its *commanders*) sends [`Accept`](Message::Accept) (P2a) with one or more slots to all nodes. They
//!   answer with [`Accepted`](Message::Accepted) (P2b). `Accept` is also the heartbeat: it contains the leader's commit
//!   index and repeats all slots that the receiver has not acknowledged.
//! - A node that has promised a higher term answers with [`Preempted`](Message::Preempted).
//! - A node that lags behind sends [`CatchUp`](Message::CatchUp). The answer is [`Decision`](Message::Decision), or
//!   [`Snapshot`](Message::Snapshot) if the sender no longer has the slots.
//! - For reads that do not go through the log, a leader sends [`Confirm`](Message::Confirm), and the others answer with
//!   [`Confirmed`](Message::Confirmed).
//!
//! **What is durable** ([`Disk`]): the promised term and the accepted entry of each slot. The commit index is written
//! lazily, so that a restarted node can apply the log up to there.
//! [`Node::check_durable`](splitbrain_core::node::Node::check_durable) lists what must be on disk before each message
//! is sent.
//!
//! **Files, by phase.** `election` (phase 1), `replication` (phase 2), `learning` (chosen slots, catching up and the
//! state machine), `reconfiguration` (which nodes decide in which slot), `compaction`, `reads` and `client`. `message`,
//! `state`, `config` and `configurations` contain the data types. `node` dispatches events. `protocol`, `features`,
//! `waits`, `words` and `bugs` describe the protocol to splitbrain, and a reader can skip them.
//!
//! **Options in [`Config`].** With `snapshot_every`, snapshots replace applied slots, and promises report which slots
//! an acceptor no longer has. `reads` selects reads through the log, or from the leader's store with a quorum round or
//! a lease. With `voters` or `membership`, commands in the log change the members, and each change takes effect α slots
//! after its command (`alpha`; see `reconfiguration`). The log then starts with an entry of term t0 that contains the
//! first members and counts as chosen.
//!
//! **What is left out.** If the members can change, all reads go through the log. The quorum for another kind of read
//! would depend on slots that the leader has not filled yet.

mod bugs;
mod client;
mod compaction;
mod config;
mod configurations;
mod election;
mod features;
mod hosted;
mod learning;
pub(crate) mod message;
mod mistakes;
mod node;
mod protocol;
mod reads;
mod reconfiguration;
mod replication;
mod signs;
mod state;
mod waits;
mod words;

pub use bugs::Bug;
pub use config::{Config, Reads};
pub use configurations::Configurations;
pub use message::Message;
pub use state::{Change, Disk, MultiPaxos, Phase1, Role, Snapshot, Timer, View};
