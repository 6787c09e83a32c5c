//! Placement: which member of a cluster stores which key, while members join and leave.
//!
//! Every node has a *view*: the members as far as it knows. A view is named by the membership changes that it includes
//! (see [`View`]), so two views with the same name are identical. A node answers from its own view and says which one
//! it used. The view may be older than that of other nodes, but the answer must be correct for it.
//!
//! **Sources.** David Karger et al., *Consistent Hashing and Random Trees* (STOC 1997), section 4, define balance and
//! *monotonicity*: when members are added, "an item may move from an old bucket to a new bucket, but not from one old
//! bucket to another". Giuseppe DeCandia et al., *Dynamo* (SOSP 2007): preference lists of distinct physical nodes
//! (4.3), membership (4.8.1). John Lamping and Eric Veach, *A Fast, Minimal Memory, Consistent Hash Algorithm* (2014):
//! buckets are added and removed only at the end. David Thaler and Chinya Ravishankar, *Using Name-Based Mappings to
//! Increase Hit Rates* (1998): rendezvous hashing. Vahab Mirrokni, Mikkel Thorup and Morteza Zadimoghaddam, *Consistent
//! Hashing with Bounded Loads* (SODA 2018): the maximum load.
//!
//! **Checks.** The oracle reads each node's view from the records on disk. It compares every answer with a reference
//! implementation that scans all points and shares no code with the protocols. Other checks would find mistakes in the
//! reference too: all nodes must give the same answer for the same members, and if two sets of members differ by one
//! node, keys may move only to or from this node. Evictions and rounds of gossip must keep their configured times.

mod answers;
mod balance;
mod configured;
mod expected;
mod facts;
mod in_words;
mod load;
mod measures;
mod oracle;
mod ownership_snapshot;
mod picture;
mod silence;
mod story;
mod views;
mod words;

pub(crate) use expected::{ExpectedOwners, Traits, key_position, point_position};
pub use facts::{Placement, PlacementFact};
pub use load::Lookups;
pub use oracle::PlacementOracle;
pub use ownership_snapshot::{OwnershipSnapshot, ownership_snapshots};
pub use words::{Answer, Op, Rules, Said, Scheme, Standing, Status, View};
