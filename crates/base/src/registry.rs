//! Protocols by name. After this point, the rest of the program handles them without knowing their types.

pub use crate::v1::registry::{
    Entry, actor_entry, entry, explorable_entry, find, named, replayed_entry, scenario_schema,
};
pub use splitbrain_registry::FamilyInfo;
