//! Three-phase commit: atomic commitment in which no running site has to wait for a crashed one.
//!
//! **The problem.** In two-phase commit, a site that has voted yes must wait while its coordinator is down. Skeen's
//! theorem says how to avoid this: no site may be uncertain while another one may have committed. A third phase ensures
//! that. First every site learns that all have voted yes, and only then can a site commit.
//!
//! **The papers.** Dale Skeen, *Nonblocking Commit Protocols* (1981), the central site protocol. Dale Skeen and Michael
//! Stonebraker, *A Formal Model of Crash Recovery in a Distributed System* (1983). Philip Bernstein, Vassos Hadzilacos
//! and Nathan Goodman, *Concurrency Control and Recovery in Database Systems* (1987), section 7.5, which describes the
//! termination and election protocols used here.
//!
//! **The assumption.** Nodes can crash, but messages arrive in time: a node that does not answer within `timeout` is
//! considered crashed. Until then, messages are repeated every `resend`, so shorter losses do no harm. If a network
//! partition lasts longer, each side considers the other one crashed and decides on its own. The scenarios
//! `scenarios/three-phase-commit/partition-*.json` show this. No protocol is nonblocking under partitions (Skeen &
//! Stonebraker 1983).
//!
//! **Roles.** The first node is the coordinator and serves the clients. Every other node is a site with a part of the
//! keys.
//!
//! **Messages.**
//!
//! - Phase 1 works as in two-phase commit, with [`Prepare`](Message::Prepare) and [`Vote`](Message::Vote). After its
//!   yes vote, a site is *uncertain*.
//! - Phase 2: if all votes are yes, the coordinator sends [`PreCommit`](Message::PreCommit). A site that receives it
//!   becomes *committable* and answers with [`Ack`](Message::Ack).
//! - Phase 3: when every site has answered or is considered crashed, the coordinator commits. It sends the
//!   [`Decision`](Message::Decision), and the sites answer with [`Done`](Message::Done).
//! - Termination: a site that waits in vain for the coordinator nominates the first site that it does not consider
//!   crashed ([`Nominate`](Message::Nominate)). The nominated site collects the states of the others
//!   ([`StateRequest`](Message::StateRequest), [`StateReport`](Message::StateReport)). If any site has decided, it
//!   adopts that decision. Otherwise, if any site is committable, it makes all sites committable and commits. Otherwise
//!   it aborts. A site that hears from an earlier undecided one gives way, so a lost nomination does no harm.
//! - Recovery: a site that restarts with an undecided transaction takes no part in its termination. It asks the other
//!   nodes until one knows the decision ([`Inquire`](Message::Inquire)). If all sites have crashed, the coordinator's
//!   log decides. Without a pre-commit record, no site can have committed. With one, the coordinator waits until every
//!   site has reported that it has [`Recovered`](Message::Recovered) undecided. Then no site can have aborted, and the
//!   coordinator commits.
//!
//! **What is durable** ([`Disk`]). The same as in two-phase commit, and which transactions are committable. The
//! coordinator records this with the answer to the client before it sends `PreCommit`, and a site before it sends
//! `Ack`.
//!
//! **Files, by phase.** `voting`, `precommit`, `decision`, `termination`, `recovery` and `client`. `state` contains the
//! configuration and the disk, and `message` the messages. `node` dispatches events, `waits` explains why a node makes
//! no progress, and `bugs` lists the planted bugs.
//!
//! **What is left out.** The quorum-based variant (Skeen 1982; Keidar & Dolev 1995), which is safe under partitions but
//! blocks in them. Sites do not record which of them crashed last (Bernstein et al., section 7.5), so after a total
//! failure the coordinator is needed.

mod bugs;
mod client;
mod decision;
mod message;
mod node;
mod precommit;
mod recovery;
mod state;
mod termination;
mod voting;
mod waits;

pub use bugs::Bug;
pub use message::{Message, State};
pub use state::{Change, Committable, Config, Disk, Round, ThreePhaseCommit, Timer, View, Voting, Watch};
