//! Echo, the smallest protocol.

pub mod echo;

use splitbrain_registry::{Entry, explorable_entry};

/// Returns the protocols of this crate.
pub fn entries() -> Vec<Entry> {
    vec![explorable_entry::<echo::Echo>("echo")]
}
