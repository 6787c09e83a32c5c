//! How the exhaustive search sees that an option has acted.

use crate::families::placement::PlacementFact;
use crate::hash_ring::{Config, HashRing};
use splitbrain_core::node::sign::Sign;

pub(super) fn signs(config: &Config) -> Vec<Sign<HashRing>> {
    let signs = [Sign::<HashRing>::of("evict_after", config.evict_after.is_some(), "no member was evicted", |step| {
        step.facts.iter().any(|fact| matches!(fact, PlacementFact::Suspected { .. }))
    })];
    signs.into_iter().flatten().collect()
}
