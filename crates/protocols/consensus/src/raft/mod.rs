//! Raft: a replicated log with a strong leader.
//!
//! **The problem.** A cluster of n nodes agrees on a growing log of commands. Every node applies the log to a store, so
//! the cluster behaves like a single server. It is available while a majority of the n nodes is up and connected.
//!
//! **The paper.** Diego Ongaro and John Ousterhout, *In Search of an Understandable Consensus Algorithm (Extended
//! Version)*, 2014. Figure 2 summarizes the algorithm on one page. Extensions follow Ongaro's thesis (*Consensus:
//! Bridging Theory and Practice*, 2014). Section numbers without further details refer to the paper.
//!
//! **Roles.** Every node is a follower, a candidate or a leader ([`Role`]). Time is divided into *terms*, each with at
//! most one leader. A node that sees a higher term adopts it and becomes a follower (5.1). This rule applies to every
//! message, so `node` checks it once, before it dispatches the message.
//!
//! **Messages.**
//!
//! - A candidate sends [`RequestVote`](Message::RequestVote) to all nodes, and they answer with [`Vote`](Message::Vote)
//!   (5.2, 5.4.1).
//! - A leader sends [`AppendEntries`](Message::AppendEntries) to each follower, which answers with
//!   [`AppendResponse`](Message::AppendResponse) (5.3).
//! - If the leader's log no longer contains the entries that a follower needs, the leader sends
//!   [`InstallSnapshot`](Message::InstallSnapshot) (7).
//!
//! Every `heartbeat`, the leader sends `AppendEntries` to all followers, even without new entries. That must be well
//! below the election timeout: a follower that neither hears from a leader nor grants a vote for so long becomes a
//! candidate. Each timeout is drawn at random, because otherwise split votes would repeat (5.2).
//!
//! **What is durable** ([`Disk`]): the current term, the vote in that term, the log, and the snapshot that replaces the
//! start of the log. Each of them is written before a message that depends on it leaves the node;
//! [`Node::check_durable`](splitbrain_core::node::Node::check_durable) lists what each message depends on. Everything
//! else is volatile: the role, the commit index and the state of the store. A restarted node loads its snapshot, learns
//! the commit index from its leader, and applies its log again.
//!
//! **Files.** They follow the phases of the paper:
//!
//! | file | phase | source |
//! |---|---|---|
//! | `election` | leader election | 5.2, 5.4.1 |
//! | `replication` | log replication | 5.3 |
//! | `heartbeats` | heartbeats | 5.2 |
//! | `commit` | commitment and the state machine | 5.4.2 |
//! | `membership` | cluster membership changes | 6 |
//! | `compaction` | log compaction | 7 |
//! | `client` | client interaction | 8; thesis, 6.3 |
//! | `reads` | reads that do not go through the log | thesis, 6.4 |
//! | `disruption` | preventing disruptions | thesis, 4.2.3, 6.2, 9.6 |
//! | `transfer` | leadership transfer | thesis, 3.10 |
//!
//! `message`, `disk` and `state` are the tables of figure 2, and `config` contains the options. `node` dispatches
//! events. `protocol`, `features`, `waits`, `words` and `bugs` describe the protocol to splitbrain, and a reader can
//! skip them.
//!
//! **Assertions** state what a node can know on its own. Safety concerns several nodes, so splitbrain checks it after
//! every step, from the facts that the nodes emit and the replies that clients get.
//!
//! **Additions to figure 2 that are always on.**
//! - A new leader appends a no-op (8). It cannot commit entries of earlier terms by counting replicas (5.4.2), so
//!   without an entry of its own term they might never be committed.
//! - A follower that rejects `AppendEntries` reports where its log ends. The leader then skips the gap at once instead
//!   of moving back one entry at a time.
//! - A message carries up to `batch` entries. A follower that lags behind receives the next batch as soon as it has
//!   acknowledged the previous one. New requests are sent at once, together with all entries that are not
//!   acknowledged yet.
//! - A follower that reports an empty log gets the whole log again, because its disk may have been replaced.
//!
//! **Options in [`Config`].**
//!
//! | key | effect | source |
//! |---|---|---|
//! | `pre_vote` | a node asks whether it would win before it starts an election | thesis, 9.6 |
//! | `check_quorum` | a leader without a majority steps down; its followers ignore candidates | thesis, 6.2, 4.2.3 |
//! | `fast_backtracking` | a rejection contains the conflicting term and its first index | the end of 5.3 |
//! | `max_inflight` | batching with 1, and pipelining with more: each entry is sent once | thesis, 10.2.2 |
//! | `lazy_append` | a leader sends entries before they are on its own disk | thesis, 10.2.1 |
//! | `term_resets_timer`, `monotonic_clock`, `waits_for_disk` | how real servers differ from the paper | etcd, NATS |
//! | `snapshot_every` | snapshots replace the start of the log | 7; thesis, 5 |
//! | `reads` | `read-index` or `lease` instead of reads through the log | thesis, 6.4 |
//! | `voters`, `membership` | joint consensus with learners, or one server at a time | 6; thesis, 4 |
//! | `transfer` | leaders transfer their leadership | thesis, 3.10 |
//!
//! **What is left out.** Snapshots are sent in one piece, not in chunks (7). Followers do not answer reads (thesis,
//! 6.4); they redirect clients to the leader. Nobody outside the cluster changes its members: from time to time, the
//! leader itself starts a change, chosen from the options in the configuration.

mod bugs;
mod client;
mod commit;
mod compaction;
mod config;
mod disk;
mod disruption;
mod election;
mod features;
mod heartbeats;
mod hosted;
mod membership;
pub(crate) mod message;
mod mistakes;
mod node;
mod protocol;
mod reads;
mod replication;
mod signs;
mod state;
mod transfer;
mod waits;
mod words;

pub use bugs::Bug;
pub use config::{Config, Reads};
pub use disk::{Change, Disk};
pub use message::Message;
pub use state::{Extras, Progress, Raft, Role, Timer, View};
