//! Consistent hashing, a replicated hash table and a load balancer.

pub mod families;
pub mod hash_ring;
pub mod hash_table;
pub mod load_balancer;
pub mod parts;
mod percent;
mod sources;

pub use sources::SOURCES;
use splitbrain_registry::{Entry, entry, explorable_entry};

/// Returns the protocols of this crate.
pub fn entries() -> Vec<Entry> {
    vec![
        explorable_entry::<hash_ring::HashRing>("hash-ring"),
        explorable_entry::<hash_table::HashTable>("hash-table"),
        entry::<load_balancer::LoadBalancer>("load-balancer"),
    ]
}
