//! Methods to assign keys to the members of a cluster, so that few keys move when members join or leave.
//!
//! - [`Ring`]: consistent hashing, by David Karger et al., *Consistent Hashing and Random Trees* (STOC 1997). Virtual
//!   nodes and preference lists follow Giuseppe DeCandia et al., *Dynamo* (SOSP 2007), sections 4.2 and 4.3.
//! - [`BoundedLoad`]: a ring that limits how many keys a member owns, by Vahab Mirrokni, Mikkel Thorup and Morteza
//!   Zadimoghaddam, *Consistent Hashing with Bounded Loads* (SODA 2018).
//! - [`Buckets`]: jump hashing, by John Lamping and Eric Veach, *A Fast, Minimal Memory, Consistent Hash Algorithm*
//!   (2014), and the plain modulo for comparison.
//! - [`Rendezvous`]: rendezvous hashing, by David Thaler and Chinya Ravishankar, *Using Name-Based Mappings to Increase
//!   Hit Rates* (1998).
//! - [`Placed`]: all of them behind one interface.
//!
//! The result depends only on the members and a salt, and all computations use integers. [`hash()`] never changes,
//! which its tests ensure. Members belong to zones, and the copies of a key are distributed over the zones (see
//! [`Zones::spread`]).

mod bounded;
mod buckets;
mod hash;
mod placed;
mod rendezvous;
mod ring;
mod zones;

pub use bounded::BoundedLoad;
pub use buckets::{Buckets, Row, jump};
pub use hash::{Salt, hash, hash_key, hash_virtual_node};
pub use placed::Placed;
pub use rendezvous::Rendezvous;
pub use ring::{Point, Ring};
pub use zones::{Member, Zones};
