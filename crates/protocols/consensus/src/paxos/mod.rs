//! Paxos: consensus on one value with two phases and intersecting quorums.
//!
//! **The problem.** Clients propose values for a *decree*. One value is chosen, and it never changes. Every client that
//! asks learns this value, even if messages are lost, delayed or repeated and nodes crash and restart. A value is
//! chosen as soon as a quorum of acceptors and one proposer are up and connected, and no other proposer interferes.
//!
//! **The papers.** Leslie Lamport, *Paxos Made Simple* (2001), sections 2.2 to 2.5, which the handlers quote. The
//! invariants come from his TLA+ modules `Voting` and `Paxos`. The quorums of the two phases may differ: Heidi Howard,
//! Dahlia Malkhi and Alexander Spiegelman, *Flexible Paxos: Quorum Intersection Revisited* (2016). There can be any
//! number of decrees. Each is a separate instance of Paxos and shares nothing with the others.
//!
//! **Roles.** *Proposers* run ballots for clients, *acceptors* promise and vote, and *learners* find out which value is
//! chosen. By default, every node has all three roles; [`Roles`] can separate them. Proposers are always learners too,
//! because they answer clients.
//!
//! **Messages.**
//!
//! - Phase 1: a proposer sends [`Prepare`](Message::Prepare) (1a) to the acceptors. They answer with
//!   [`Promise`](Message::Promise) (1b), which contains their last vote, or with [`Nack`](Message::Nack).
//! - Phase 2: the proposer sends [`Accept`](Message::Accept) (2a) to the acceptors. They send
//!   [`Accepted`](Message::Accepted) (2b) to every learner, or `Nack` to the proposer.
//! - A node that knows the chosen value answers with [`Decided`](Message::Decided). Learners ask each other for values
//!   that they have missed ([`CatchUp`](Message::CatchUp)).
//!
//! **What is durable** ([`Disk`]): a proposer's last ballot, so that it never uses one twice; an acceptor's promise and
//! its last vote; and the chosen values that a node has learned. The learned values are the *indelible ink* of
//! Lamport's *Part-Time Parliament* (1998), but a node could also learn them again. Each record is written before a
//! message that depends on it leaves the node; see [`Node::check_durable`](splitbrain_core::node::Node::check_durable).
//! Ballots in progress and the votes counted by learners are volatile.
//!
//! **Leaders.** Any node may consider itself the leader, because safety "is ensured regardless" of the election (2.4).
//! So every proposer that receives a request may propose. With `leaders_by_coin`, only nodes that have tossed heads
//! propose. There may be none, one or several of them, and still only one value is chosen. With
//! `leader_by_first_head`, they toss one after another. Neither option is in the paper.
//!
//! **Liveness.** Two proposers can preempt each other forever (2.4). A preempted proposer therefore waits for a random
//! time from an interval that doubles each time (`backoff`). Without `backoff` it starts the next ballot at once. Then
//! even a thousand ballots may choose nothing (the scenario `paxos/duel-without-backoff`). Multi-Paxos adds a
//! distinguished proposer to prevent this.
//!
//! **Files, by role.** `proposer`, `acceptor` and `learner`. `state` contains the configuration and the disk, `roles`
//! the roles and quorums, and `message` the messages. `node` dispatches events. `protocol`, `features`,
//! `waits`, `words` and `bugs` describe the protocol to splitbrain, and a reader can skip them.
//!
//! **What is left out.** There is no distinguished learner: every acceptor sends its votes to every learner. Acceptors
//! keep the promise and the vote of a decree forever.

mod acceptor;
mod bugs;
mod features;
mod learner;
mod message;
mod node;
mod proposer;
mod protocol;
mod roles;
mod state;
mod waits;
mod words;

pub use bugs::Bug;
pub use message::Message;
pub use roles::{Apart, Roles};
pub use state::{Change, Config, Disk, Paxos, Phase, Promises, Proposal, Timer, View};
