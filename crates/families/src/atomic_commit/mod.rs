//! Atomic commitment: either all sites of a transaction execute their parts of it, or none does.
//!
//! A *site* holds some of the keys. The coordinator of a transaction asks every site that the transaction touches to
//! *prepare* its part. A prepared site has promised to follow the decision, whatever it is. Until the site learns the
//! decision, it is *in doubt* and must keep its locks. A site is a single node or a group of nodes. A group emits a
//! fact when the fact is durable for the group as a whole. The decision is either a record on the disk of the
//! coordinator, or the result of a consensus protocol.
//!
//! **Sources.** Bernstein, Hadzilacos & Goodman, *Concurrency Control and Recovery in Database Systems* (1987),
//! sections 7.3 and 7.4, define the problem, doubt, blocking and forgetting. See also Gray, *Notes on Data Base
//! Operating Systems* (1978), Skeen, *Nonblocking Commit Protocols* (1981), and Gray & Lamport, *Consensus on
//! Transaction Commit* (2006), section 2. These texts number their conditions differently, so the checks here have
//! names. What transactions may see of each other is defined by Papadimitriou (1979) and, with respect to real time, by
//! Herlihy & Wing (1990). It is checked at the end of a run with the method of Elle (Kingsbury & Alvaro 2020).
//!
//! **Checks.** The oracle has its own copy of the data of every site, implemented as simply as possible. When a site
//! finishes a transaction that it has prepared, the oracle executes the same steps. It therefore knows what each
//! transaction must have read, where transactions are in doubt, and what each client must be told, without asking a
//! node. If the [configuration](splitbrain_core::node::Node::configuration) has `"retries_conflicts": true`, a client
//! may be told "aborted" only if a site could not execute its part.
//!
//! **Workload.** There are three kinds of data. Clients read *lists* and append to them; the complete history of the
//! lists is checked at the end. Transfers move money between *accounts*, and the total must stay the same. Each place
//! in a *ring* refers to the next place. Transactions change the order of three places, and the ring must remain a
//! single circle, as in the Cycle workload of FoundationDB. At the end, clients read everything back.

mod audits;
mod facts;
mod group_logs;
mod in_words;
mod invariants;
mod load;
pub mod losses;
mod model;
mod oracle;
mod picture;
mod progress;
pub mod recorded;
mod requests;
mod story;
pub mod strict_serializable;
mod survivors;
mod votes;
mod words;

pub use facts::{AtomicCommit, CommitFact, IMPOSSIBLE, Part};
pub use invariants::OF_TRANSACTIONS;
pub use load::{OPERATIONS, Transactions};
pub use oracle::CommitOracle;
pub use words::{Decision, Element, Key, OPENING_BALANCE, Op, Reply, Site, Step, Txn, Value};
