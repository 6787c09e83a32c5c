//! A replicated hash table on a ring: any node serves reads and writes for any key while the ring changes.
//!
//! **The problem.** Each key has copies on several nodes. Nodes join, leave and crash, and running nodes may be
//! considered crashed by mistake, so keys must move. Still, W - 1 crashes lose no acknowledged write. A read returns
//! the latest completed write or a concurrent one, so each key is a *regular* register (Lamport 1986). The store is not
//! linearizable, because a read does not write back what it has seen. With `write_back` it does, and the store is
//! linearizable as long as no client repeats a write or gives one up.
//!
//! **The papers.** Giuseppe DeCandia et al., *Dynamo: Amazon's Highly Available Key-value Store* (2007), sections 4.2
//! to 4.9: the ring with virtual nodes, preference lists, N, R and W, anti-entropy, administrators and transfers. Two
//! things differ from Dynamo:
//!
//! - Quorums are strict, because Dynamo's sloppy quorums need not intersect.
//! - The versions of a key have a total order, and a write takes a version above all copies in a read quorum. This
//!   follows Hagit Attiya, Amotz Bar-Noy & Danny Dolev, *Sharing Memory Robustly in Message-Passing Systems* (1995).
//!   [`parts::register`](crate::parts::register) describes the versions, and why clients may repeat requests.
//!
//! Gossip with heartbeats detects failures: Robbert van Renesse, Yaron Minsky & Mark Hayden, *A Gossip-Style Failure
//! Detection Service* (1998).
//!
//! **Roles.** Every node is a *coordinator* for the clients that ask it. The keys are divided into partitions, and
//! every node is an *owner* of some of them (section 6.2 of Dynamo, strategy 3). One node is the *master*, which
//! decides about the ring.
//!
//! **Messages.**
//!
//! - A coordinator sends [`Read`](Message::Read) to the owners and merges the first R answers
//!   ([`ReadReply`](Message::ReadReply)). For a write, it then sends [`Write`](Message::Write) and waits for W answers
//!   ([`Written`](Message::Written)). Owners with an outdated copy receive [`Repair`](Message::Repair).
//! - Every node gossips heartbeats and the version of its ring ([`Gossip`](Message::Gossip)). A node with an older ring
//!   reports it ([`Behind`](Message::Behind)) and receives the new one ([`Ring`](Message::Ring)).
//! - A new owner sends [`Pull`](Message::Pull) to the old owners, and they answer with [`Transfer`](Message::Transfer).
//!   When it has enough copies, it sends [`Complete`](Message::Complete) to the master.
//! - Owners compare their copies with [`Digest`](Message::Digest) and [`Sync`](Message::Sync).
//!
//! **Why quorums intersect while the ring changes.** The master numbers the versions of the ring. A node never returns
//! to an earlier version, and it writes a new version to disk before it uses it. Owners answer only coordinators with
//! the same version.
//!
//! Suppose that a partition moves from the owners A to the owners B, each a list of N nodes. This takes two versions.
//! In the *joint* version, a read needs R answers from A and R from B, and a write needs W from each. In the *final*
//! version, only B counts. Before the master issues the final version, each new owner in B must copy the data of
//! `N - min(R, W) + 1` nodes of A that already use the joint version. This number is the *fence*. Now consider a read
//! that starts after a completed write:
//!
//! - *Both use the same version, or versions with a common list.* W and R nodes of this list intersect in some node. If
//!   that node answered the write first, the read sees the write. Otherwise it answered the read under an earlier
//!   version, before it answered the write. Then the read started before the write was complete, and it may return
//!   either value.
//! - *The write came before the joint version, and the read uses the final one.* W nodes of A had stored the write
//!   before they used the joint version. The fence includes one of them, so each new owner has the write. At most N - W
//!   nodes of A lack it, so W nodes of B have it, and R nodes of B intersect them.
//! - *The read came before the joint version, and the write uses the final one.* The read would need R nodes of A that
//!   still use an earlier version. After the fence, fewer than R of them are left.
//!
//! An old owner deletes its copies when it learns of the final version. The master can replace a change that is still
//! in the joint version by another one. A still counts, and the new owners start again.
//!
//! **False suspicions are harmless.** A running node that is considered crashed loses its partitions as if it had left,
//! and then joins again. Correct suspicions are needed only for progress.
//!
//! **What is durable** ([`Disk`]):
//!
//! - the copies of keys;
//! - the ring with its version;
//! - the version in which the node has received all data that it gains;
//! - the number of starts, which keeps heartbeats growing after a restart;
//! - the members that the administrator wants.
//!
//! Open requests, heartbeats and the progress of transfers are volatile. After a crash, a new owner asks for its data
//! again.
//!
//! **Files.** `client` is the coordinator, `replica` the owner, `transfer` moves partitions, `gossip` spreads news, and
//! `master` decides about the ring. `message`, `state` and `config` contain the data types. `node` dispatches events.
//! `protocol`, `features`, `constraints`, `waits`, `words` and `bugs` describe the protocol to splitbrain, and a reader
//! can skip them.
//!
//! **What is left out.** The master is a single node. While it is down, the ring stays the same, but reads and writes
//! continue. A replicated log could replace it. Sloppy quorums and hinted handoff, which never refuse a write but give
//! up the guarantees above. Merkle trees: owners send all hashes. Tombstones are never removed, so no deleted key
//! returns. Transfers are sent in one piece.

mod bugs;
mod client;
mod config;
mod constraints;
mod features;
mod gossip;
mod master;
mod message;
mod mistakes;
mod node;
mod protocol;
mod replica;
mod signs;
mod state;
mod transfer;
mod waits;
mod words;

pub use bugs::Bug;
pub use config::{Administrator, Config};
pub use message::{Message, Value};
pub use state::{Change, Disk, HashTable, Heard, Pending, Phase, RingView, Timer, View};
