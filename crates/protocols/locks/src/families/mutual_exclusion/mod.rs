//! Mutual exclusion: clients take turns in a critical section, although each of them may stop at any time.
//!
//! A lock protects a *guarded resource*, which is a node with a counter for each lock. In its critical section, a
//! client reads the counter, works for a while, and writes the next number. If two clients are in the critical
//! section at once, an increment gets lost. The resource therefore shows whether a lock has kept its promise,
//! whatever the lock servers and the clients believe.
//!
//! **Leases.** A crashed client must not keep a lock forever, so every lock expires. A client that is paused for
//! longer than that still believes that it holds the lock, and no lock server can prevent this. The protection must
//! come from the resource: each grant has a *fencing token*, a number that is higher than all earlier ones, and the
//! resource rejects every client whose token is lower than one that it has seen.
//!
//! **Sources.** Leslie Lamport, *A New Solution of Dijkstra's Concurrent Programming Problem* (1974), for the
//! problem. Cary Gray & David Cheriton, *Leases* (1989). Mike Burrows, *The Chubby Lock Service* (2006), section 2.4,
//! calls fencing tokens sequencers. Martin Kleppmann, *How to Do Distributed Locking* (2016).
//!
//! **Checks.** The oracle follows every lock, with its queue, at its servers. It compares the token of each client with
//! the grants to that client, and each lease with the true time. At the resource, it notes for each client whether
//! anyone else has had access since that client entered, and it compares each reply with the stored count. The last
//! check uses only what clients have received: their counts must rise.

mod counters;
mod counts;
mod decisions;
mod endings;
mod facts;
mod failover;
mod holders;
mod invariants;
mod leases;
mod load;
mod oracle;
mod replicas;
mod servers;
mod sessions;
mod snapshots;
mod story;
mod terms;
mod words;

pub use facts::{LockFact, MutualExclusion};
pub(crate) use invariants::checks_of_decisions;
pub use load::Sections;
pub use oracle::LockOracle;
pub use terms::LeaseTerms;
pub use words::{Fence, Lessee, Lock, Op, Owner, Session};
