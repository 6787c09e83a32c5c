//! What the family reads from the configuration of a protocol.

use super::load::{Object, Program};
use serde::Deserialize;
use serde_json::Value;
use splitbrain_core::node::{Nanos, Span};
use splitbrain_core::spec::oracle::read_setting;

/// The keys of the configuration. A protocol may leave out each of them.
#[derive(Default)]
pub(super) struct Settings {
    pub object: Object,
    pub program: Program,
    /// The strongest model that the protocol guarantees.
    pub promises: Option<String>,
    pub design: Option<Design>,
}

impl Settings {
    /// Reads the settings.
    ///
    /// # Panics
    /// Panics if a key has a value of the wrong type.
    pub fn of(config: Option<&Value>) -> Self {
        let Some(config) = config else { return Settings::default() };
        Settings {
            object: read_setting::<Option<Object>>(config, "object").unwrap_or_default(),
            program: read_setting::<Option<Program>>(config, "program").unwrap_or_default(),
            promises: read_setting(config, "promises"),
            design: read_setting(config, "store_design"),
        }
    }
}

/// How a store works. Without this knowledge, the oracle cannot say which value a single reply must have.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Design {
    pub model: Model,
    /// The guarantees of the model `session`.
    #[serde(default)]
    pub guarantees: Vec<Guarantee>,
    /// The time between two rounds of gossip, or between two repetitions of a message.
    pub period: Option<Nanos>,
    /// Whether a node sends each update at once.
    #[serde(default)]
    pub push: bool,
    /// The time for which a write stays in a store buffer.
    pub buffered: Option<Span>,
    /// The number of entries after which a node with a log takes a snapshot.
    pub snapshot_every: Option<u64>,
}

/// The algorithms that the oracle knows, under the names of `model-store`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Model {
    Linearizable,
    LinearizableLog,
    Sequential,
    Causal,
    Pram,
    Session,
    Eventual,
    None,
    SharedMemory,
    StoreBuffers,
}

/// A session guarantee (Terry et al. 1994, section 3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Guarantee {
    ReadYourWrites,
    MonotonicReads,
    MonotonicWrites,
    WritesFollowReads,
}

impl Design {
    /// Returns whether nodes gossip.
    pub fn gossips(&self) -> bool {
        matches!(self.model, Model::Causal | Model::Pram | Model::Session | Model::Eventual | Model::None)
    }
}
