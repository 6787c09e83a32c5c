//! Dynamo, both sides of CAP, and a store for each consistency model.

pub mod ap_store;
pub mod cp_store;
pub mod dynamo;
pub mod families;
pub mod model_store;
pub mod parts;

use splitbrain_registry::{Entry, entry, explorable_entry};

/// Returns the protocols of this crate.
pub fn entries() -> Vec<Entry> {
    vec![
        explorable_entry::<ap_store::ApStore>("ap-store").losing_writes(),
        explorable_entry::<cp_store::CpStore>("cp-store"),
        entry::<dynamo::Dynamo>("dynamo"),
        entry::<model_store::ModelStore>("model-store"),
    ]
}
