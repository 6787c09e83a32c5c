//! Commit over consensus: several nodes store the outcome of a transaction, so no single crash can block it.
//!
//! **The problem.** The same as in two-phase commit: either all sites do their part of a transaction, or none does.
//! There, a site that has voted yes is blocked while the coordinator is down. Here, 2F + 1 nodes reach consensus on
//! everything that the coordinator would know, and F of them may be down.
//!
//! With `via: raft`, the coordinator and the sites are Raft groups; see `via_raft`. The rest of this text describes
//! `via: paxos-commit`.
//!
//! **The paper.** Jim Gray and Leslie Lamport, *Consensus on Transaction Commit* (ACM TODS 31(1), 2006): Paxos Commit,
//! section 4, with the optimization that sites send their own votes in ballot 0.
//!
//! **Roles.** The first `acceptors` nodes, 2F + 1 of them, are *acceptors*. An acceptor that receives a client's
//! request also *leads* the transaction. All other nodes are sites, each with a part of the keys. The paper calls them
//! resource managers.
//!
//! **Messages.** Each site's vote is one instance of Paxos. All instances of a transaction share their leader, ballots
//! and messages.
//!
//! - The leader sends [`Prepare`](Message::Prepare) to the sites. A site locks its keys, prepares its changes without
//!   making them visible, and writes them to disk. Then it sends its vote to all acceptors as a
//!   [`Phase2a`](Message::Phase2a) of ballot 0. Only the site itself proposes in this ballot, so it needs no phase 1.
//! - An acceptor writes the votes to disk. When it has all votes of a transaction, or one vote to abort, it sends a
//!   single [`Phase2b`](Message::Phase2b) to the leader.
//! - The transaction is committed when, for every site, a majority of acceptors has accepted the vote *prepared* in the
//!   same ballot. The leader only learns this and informs the sites with [`Decision`](Message::Decision). One vote to
//!   abort aborts the transaction. In ballot 0 such a vote needs no majority, because nothing else can be chosen there.
//! - A leader that waits in vain for votes starts a higher ballot, in all instances at once:
//!   [`Phase1a`](Message::Phase1a) and [`Phase1b`](Message::Phase1b). So does any acceptor that a site in doubt asks
//!   ([`Inquire`](Message::Inquire)). For each site, the new leader proposes the vote that was accepted in the highest
//!   ballot. If a majority reports no vote, it proposes to abort. Any acceptor can become the leader at any time,
//!   because only progress depends on it. A leader that receives [`Preempted`](Message::Preempted) tries again after a
//!   random time.
//!
//! **Number of messages.** A commit with N sites takes N `Prepare`, N(2F + 1) `Phase2a`, 2F `Phase2b` (the leader is an
//! acceptor itself) and N `Decision`. It takes four message delays after the client's request, and the client does not
//! wait for the last one. The paper counts (N + 1)(F + 3) - 4 messages, compared with 3N - 1 for two-phase commit
//! (section 5). It uses only F + 1 acceptors while nothing fails, and the first acceptor shares a node with a site.
//! With `acceptors: 1`, so F = 0, the protocol is two-phase commit with the votes in the coordinator's log, and it
//! blocks in the same way.
//!
//! **One commit per request.** A client without an answer asks another acceptor, which starts another transaction for
//! the same request. All these transactions touch the same sites, and the sites let at most one of them commit. A site
//! that has prepared or committed one of them votes to abort the others, and its vote names the first one. The leader
//! then finishes that transaction. If it commits, the votes contain the values read, and the leader can answer the
//! client.
//!
//! **Concurrency control** is the same as in two-phase commit: two-phase locking with wait-die, and a transaction that
//! dies is started again. If a site can never do its part, it first records that the request is given up, and then
//! votes.
//!
//! **What is durable** ([`Disk`]).
//!
//! - Leader: how many times it has started, which keeps the names of transactions unique. Its own acceptor is the first
//!   to promise a new ballot, so the leader never uses a ballot twice.
//! - Acceptor: its promises and accepted votes.
//! - Site: the prepared changes, the outcome of each transaction, and the last request of each client.
//!
//! Each record is written before a message that depends on it leaves the node; see
//! [`Node::check_durable`](splitbrain_core::node::Node::check_durable). Ballots in progress, the decisions known to a
//! leader, and locks are volatile. After a restart, a site locks the keys of its prepared transactions again.
//!
//! **Files, by phase.** `client` and `voting` (ballot 0), `acceptor`, `ballots` (phases 1 and 2 of higher ballots),
//! `decision` and `termination` (sites in doubt). `state` contains the configuration and the disk, and `message` the
//! messages. `node` dispatches events and handles restarts, `waits` explains why a node makes no progress, and `bugs`
//! lists the planted bugs. `limits` derives the time limits. `via_raft` contains the other variant.
//!
//! **What is left out.** Acceptors and sites keep everything, so their logs grow. An acceptor could forget a
//! transaction after all sites have carried it out. The set of sites is known when a transaction starts, so there is no
//! registrar (section 6). Acceptors do not send their votes directly to the sites, which would save one delay (Faster
//! Paxos Commit).

mod acceptor;
mod ballots;
mod bugs;
mod client;
mod decision;
mod features;
mod limits;
mod message;
mod node;
mod state;
mod termination;
mod via_raft;
mod voting;
mod waits;

pub use bugs::Bug;
pub use message::{Message, Vote, Why};
pub use state::{Acceptance, Change, Config, Disk, Lead, Phase, ReplicatedCommit, Timer, Via, View};
pub use via_raft::{Command, GroupChange, Groups, Member};
