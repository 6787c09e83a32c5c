//! Rare branches of replicated logs: what a node may do at any time, but usually does not.
//!
//! A node that takes a snapshot after every thousand entries does so at few moments in a run. Taken at random moments,
//! the same branch meets elections, crashes and late messages. This is the idea of `BUGGIFY` in FoundationDB (Zhou et
//! al. 2021).

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Chance;

/// The probabilities of the rare branches.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Sometimes {
    /// How often a node takes a snapshot after it has applied entries, whatever `snapshot_every` says.
    pub snapshot_now: Chance,
    /// How often a message carries a single entry although more are waiting.
    pub single_entry: Chance,
}

impl Sometimes {
    /// Returns whether all probabilities are 0, the default.
    pub fn is_never(&self) -> bool {
        *self == Sometimes::default()
    }
}
