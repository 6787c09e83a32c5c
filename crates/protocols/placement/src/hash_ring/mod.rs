//! A hash ring: keys are distributed over nodes that join and leave, and every node can compute the owner of a key.
//!
//! **The problem.** Which member stores a key? Every node must be able to answer this alone, without a directory. When
//! members join or leave, only a few keys may move, and the load must stay even. Nodes learn of membership changes one
//! after the other, so their views differ for a while. An answer therefore contains the view that it is based on, and
//! it must be correct for that view.
//!
//! **The papers.** David Karger et al., *Consistent Hashing and Random Trees* (STOC 1997), sections 3 and 4: rings and
//! inconsistent views. Giuseppe DeCandia et al., *Dynamo* (SOSP 2007): virtual nodes (4.2), preference lists (4.3), and
//! membership through an administrator and gossip (4.8.1).
//!
//! With `config.placement`, another scheme replaces the ring:
//!
//! - John Lamping and Eric Veach, *A Fast, Minimal Memory, Consistent Hash Algorithm* (2014);
//! - David Thaler and Chinya Ravishankar, *Using Name-Based Mappings to Increase Hit Rates* (1998);
//! - Vahab Mirrokni, Mikkel Thorup and Morteza Zadimoghaddam, *Consistent Hashing with Bounded Loads* (SODA 2018);
//! - the hash modulo the number of members.
//!
//! All schemes are pure functions in [`parts::placement`](crate::parts::placement).
//!
//! **Messages.**
//!
//! - A client asks any node which nodes store a key, or asks for the owners of all keys (a survey). The node answers at
//!   once from its own view.
//! - An administrator asks any node to add or remove a member. "The node that serves the request writes the membership
//!   change and its time of issue to persistent store" (Dynamo, 4.8.1). Instead of the time, this protocol uses the
//!   *incarnation*, a number that grows with each change of a node, as in SWIM (Das, Gupta & Motivala 2002, 4.2).
//! - Gossip: in each `gossip` interval, a node sends its view to another one ([`Push`](Message::Push)). The receiver
//!   answers with its own view if that contains more ([`Pull`](Message::Pull)). A node contacts all others in turn, in
//!   a new random order each round (SWIM, 4.3). So any two nodes exchange their views within two rounds.
//! - With `evict_after`, views also carry heartbeats (van Renesse, Minsky & Hayden 1998). These are counters that only
//!   their owner increments. If a member's counter does not grow for that long, other nodes consider it crashed and
//!   evict it. A running node that learns of its own eviction joins again. Without `evict_after`, crashes do not change
//!   the membership, as in Dynamo.
//!
//! **What is durable** ([`Disk`]): the view. Each change is written before any other node learns of it. With
//! `evict_after`, a node also records how many times it has started, so that its heartbeats keep growing. The placement
//! computed from the view, the heartbeats and the order of gossip are volatile.
//!
//! **Views converge.** A view contains the last change of each node. Of two changes of the same node, the later one
//! wins everywhere. So views only grow, and they are equal after all nodes have exchanged them, within two rounds.
//!
//! **Files.** `lookup` answers clients, `membership` starts and records changes, `gossip` spreads them, and `detector`
//! finds crashed members. `state` contains the configuration and the disk, and `message` the messages. `node`
//! dispatches events. `protocol`, `features`, `workload`, `waits`, `words` and `bugs` describe the protocol to
//! splitbrain, and a reader can skip them.
//!
//! **What is left out.** The data of the keys, which other protocols store and move. Clients with their own copy of the
//! ring. Random tokens that are stored on disk (Dynamo's first strategy, 6.2): here, tokens are computed from the name
//! of the node.

mod bugs;
mod detector;
mod features;
mod gossip;
mod lookup;
mod membership;
mod message;
mod mistakes;
mod node;
mod protocol;
mod signs;
mod state;
mod surveys;
mod turns;
mod waits;
mod words;
mod workload;

pub use bugs::Bug;
pub use message::{Beat, Message};
pub use state::{Change, Config, Disk, HashRing, Look, Timer};
