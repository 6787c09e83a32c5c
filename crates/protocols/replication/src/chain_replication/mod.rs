//! Chain replication: updates pass along a chain of servers, and reads are answered at its end.
//!
//! **The problem.** Clients use a store that survives the failure of all servers but one, with a high throughput.
//!
//! **The papers.** Robbert van Renesse & Fred B. Schneider, *Chain Replication for Supporting High Throughput and
//! Availability* (2004); Jeff Terrace & Michael J. Freedman, *Object Storage on CRAQ* (2009), for `apportioned`.
//!
//! **How it works.** The first server, the *head*, puts the updates in order. Each server copies the log of its
//! predecessor ([`Chain`]). When the last one, the *tail*, has an update, all servers have it: the tail commits it and
//! answers the client. The news of the commit passes back along the chain. Clients may ask any server, which passes the
//! request on to the head or the tail. [`views`](super::views) describes the messages; the view servers are the paper's
//! master.
//!
//! **Failures** (section 3 of the paper). A new view leaves out the failed server. If it was the head or the tail, its
//! neighbour takes its place. Otherwise, its successor asks its predecessor for the updates that it lacks. A new server
//! first copies the log of the tail and then becomes the new tail.
//!
//! **Reads.** The paper assumes *fail-stop* servers: a server that was removed from the chain has crashed. A tail that
//! is only paused or cut off does not know that it was removed, and returns old values. By default, the tail therefore
//! asks the other servers before each read whether the chain is still the same. With `fail_stop`, it does as in the
//! paper. With `apportioned` (CRAQ), every server answers reads. If it has an uncommitted update of the key, it asks
//! the tail for the latest version.
//!
//! **What is left out.** CRAQ's weaker consistency levels, and its chains over several data centres.

mod bugs;
mod config;
mod features;
mod layout;

pub use bugs::Bug;
pub use config::Config;
pub use layout::{Chain, ChainReplication};
