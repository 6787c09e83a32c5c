//! Two-phase commit: a transaction commits at every site or at none.
//!
//! **The problem.** A transaction changes keys at several sites. Any site may be unable to do its part, and any site
//! may crash and restart. Still, all sites must reach the same decision, and the decision must be permanent.
//!
//! **The papers.** Jim Gray, *Notes on Data Base Operating Systems* (1978). Philip Bernstein, Vassos Hadzilacos and
//! Nathan Goodman, *Concurrency Control and Recovery in Database Systems* (1987), section 7.4, with the cooperative
//! termination protocol. Presumed abort comes from C. Mohan, Bruce Lindsay and Ron Obermarck, *Transaction Management
//! in the R\* Distributed Database Management System* (1986), section 3.
//!
//! **Roles.** The first node is the coordinator and serves the clients. Every other node is a site with a part of the
//! keys. Each node has its own log.
//!
//! **Messages.**
//!
//! - Phase 1, voting: the coordinator sends [`Prepare`](Message::Prepare) to each site that the transaction touches.
//!   The site locks its keys, prepares its changes without making them visible, writes them to disk and answers with a
//!   [`Vote`](Message::Vote). After a yes vote the site is *in doubt* and must wait for the decision. After a no vote
//!   it aborts at once.
//! - Phase 2, decision: if all votes are yes, the coordinator commits. The transaction is decided when the commit
//!   record is on disk. After a no vote or a timeout the coordinator aborts. It sends the
//!   [`Decision`](Message::Decision) to the sites. They carry it out, release their locks, and acknowledge a commit
//!   with [`Ack`](Message::Ack). After the last acknowledgement, the coordinator forgets the transaction.
//! - Termination: a site that has been in doubt for too long asks the coordinator and the other sites
//!   ([`Inquire`](Message::Inquire)). A node that knows the decision answers with it. A site that has not voted yet
//!   aborts at once. A coordinator that does not know the transaction answers with abort, because it would remember a
//!   commit. If all reachable nodes are in doubt too, the site *blocks*. No protocol can avoid this (Skeen &
//!   Stonebraker 1983).
//!
//! **Concurrency control.** Sites use two-phase locking and hold all locks until the decision. Wait-die prevents
//! deadlocks (see [`locks`](crate::parts::locks)). When a transaction dies and its client asks again, the coordinator
//! starts a new transaction with the same age. If a site can never do its part, such as a withdrawal above the balance,
//! it votes no. The client is then told that the transaction is aborted.
//!
//! **What is durable** ([`Disk`]).
//!
//! - Coordinator: its epoch, its commits and the last answer to each client. The epoch increases at every restart, so
//!   the names of transactions are unique. Commits are kept until they are forgotten. The answers ensure that a
//!   repeated request is executed once. Aborts are not logged: a missing record means abort.
//! - Sites: the prepared changes, and the outcome of each transaction.
//!
//! Each record is written before a message that depends on it leaves the node; see
//! [`Node::check_durable`](splitbrain_core::node::Node::check_durable). Votes and locks are volatile. After a restart,
//! a site locks the keys of its prepared transactions again.
//!
//! **Files, by phase.** `voting`, `decision`, `termination` and `client`. `state` contains the configuration and the
//! disk, and `message` the messages. `node` dispatches events and handles restarts. `protocol`, `waits`, `words` and
//! `bugs` describe the protocol to splitbrain, and a reader can skip them.
//!
//! **What is left out.** Sites keep all outcomes, so their logs grow. Read-only sites do not release their locks early.
//! That would require taking all locks before phase 1 (Mohan et al. 1986), but here sites take them during phase 1. A
//! lost `Prepare` is not repeated, so the transaction times out. Coordinators do not form trees.

mod bugs;
mod client;
mod decision;
mod message;
mod mistakes;
mod node;
mod protocol;
mod state;
mod termination;
mod voting;
mod waits;
mod words;

pub use bugs::Bug;
pub use message::Message;
pub use state::{Change, Commit, Config, Disk, Timer, TwoPhaseCommit, View, Voting};
