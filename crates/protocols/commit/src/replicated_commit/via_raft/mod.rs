//! Commit over consensus in the way of the textbooks: two-phase commit between replicated state machines. The
//! coordinator and each site have their own log, which Raft replicates. The leader of a group acts for it, so a crash
//! blocks a transaction only until a new leader is elected.
//!
//! **The papers.** Gray & Lamport 2006, section 1, on a fault-tolerant coordinator. Corbett et al., *Spanner*
//! (OSDI 2012), section 2: each participant is a group, and its leader acts for it. Ongaro & Ousterhout 2014 for Raft.
//! The groups run the protocol [`raft`](splitbrain_consensus::raft) itself, embedded with
//! [`Hosts`](splitbrain_core::node::Hosts).
//!
//! **Roles.** Group 0 is the coordinator, and group i is site i. Every node has a replica of every group. A leader
//! starts to act for its group after it has applied all entries committed in earlier terms (`Raft::leads_up_to_date`).
//!
//! **Messages.** Leaders send messages to leaders. Each node finds another group's leader through its own replica of
//! that group. If it knows none, it asks all nodes to pass the message on. One that misses the leader is repeated
//! later.
//!
//! - The coordinator's leader starts a transaction for a client's request and asks the sites to prepare
//!   ([`AskSite`](super::Message::AskSite)). A site's leader takes the locks and appends the site's part to its log.
//!   When the entry is committed, every replica executes it and finds the same result: the site has prepared, or it has
//!   voted no. The leader sends the vote ([`SiteVote`](super::Message::SiteVote)).
//! - The coordinator's leader appends the decision to its log. It commits if all votes are yes, and aborts after a no
//!   vote or a timeout. Only the *first* decision in the log counts, whichever leader appended it, and it takes effect
//!   when it is committed. Then the leader answers the client and sends the decision to the sites
//!   ([`SiteDecision`](super::Message::SiteDecision)). They append it to their logs and release their locks.
//! - The coordinator's log contains nothing about a transaction before its decision, so abort is presumed. A new leader
//!   knows no transactions in progress. When a site in doubt asks ([`SiteInquiry`](super::Message::SiteInquiry)) about
//!   an unknown transaction, the leader appends an abort. If the old leader's commit is earlier in the log, the commit
//!   counts.
//!
//! **One commit per request.** The same rule as with Paxos Commit: a site that has prepared or committed a transaction
//! for a request votes no on any other transaction for it. Its vote names the first one, and the coordinator's leader
//! finishes that one.
//!
//! **What is durable** ([`Groups`]). Raft's state for each group, the commands, and how many times the node has
//! started. An entry in Raft's log refers to its command by a unique request id, made of the node's epoch and a
//! counter. The command travels with the entry and is written to disk before it. Everything else is volatile. Decisions
//! and the states of sites return when the log is applied again after a restart. Only leaders have locks. A new leader
//! waits until it has applied the first entry of its own term, so it knows all prepared transactions and locks their
//! keys again.
//!
//! **Facts.** `Prepared`, `VotedNo`, `Decided` and `Finished` are facts about committed entries. Every replica emits
//! them when it applies the entry, and again after a restart, so no crash can hide one. If replicas applied different
//! entries, they would emit contradictory facts. `Logged` carries Raft's own facts, so the log of each group must pass
//! the checks of a replicated log.
//!
//! **What is left out.** Snapshots shorten the logs, but they keep every decision.
//! Groups always include all nodes. There are no membership changes, leadership transfers or lazy appends. A read-only
//! transaction is committed like any other.

mod coordinator;
mod member;
mod site;
mod storage;

pub use member::Member;
pub(crate) use member::{check_config, deadlines};
pub(crate) use storage::check_durable;
pub use storage::{Command, Group, GroupChange, Groups};
