//! What the family reads from the configuration of a protocol.

use super::Versioning;
use serde::Deserialize;
use serde_json::Value;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::oracle::read_config;
use splitbrain_core::spec::salt::salt_of;

/// The settings that apply to every protocol of the family. Each key is optional.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
#[serde(default)]
pub(super) struct Rules {
    pub versioning: Versioning,
    pub copies: usize,
    pub writes: usize,
    pub sloppy: bool,
    reports_steps: bool,
    /// Whether some nodes have another `timeout` or `anti_entropy`.
    #[serde(default)]
    timers_differ: bool,
    #[serde(skip)]
    pub salt: u64,
    #[serde(skip)]
    pub steps: Option<Steps>,
}

/// The further settings of a protocol with `reports_steps`, which emits all facts about its single steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Steps {
    pub reads: usize,
    pub read_repair: bool,
    pub proxies: u32,
    pub virtual_nodes: u32,
    pub timeout: Nanos,
    pub anti_entropy: Nanos,
    /// The number of ballots that a transaction tries.
    pub attempts: u64,
    pub grace: Option<Nanos>,
    pub membership: Option<Changes>,
}

/// The changes of the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Changes {
    pub changes: u32,
    pub pause: Nanos,
    pub spares: u32,
}

impl Rules {
    /// Returns the options of the steps if their times hold for all nodes.
    pub fn timed_steps(&self) -> Option<Steps> {
        self.steps.filter(|_| !self.timers_differ)
    }

    /// # Panics
    /// Panics if a key has the wrong type, or if a protocol with `reports_steps` lacks one.
    pub fn of(config: Option<&Value>) -> Self {
        let Some(config) = config.filter(|config| !config.is_null()) else { return Rules::default() };
        let rules: Rules = read_config(config);
        Rules { steps: rules.reports_steps.then(|| read_config(config)), salt: salt_of(config), ..rules }
    }

    pub fn has_siblings(&self) -> bool {
        self.versioning == Versioning::VectorClocks
    }

    pub fn has_transactions(&self) -> bool {
        self.versioning == Versioning::Paxos
    }

    pub fn majority(&self) -> usize {
        self.copies / 2 + 1
    }

    /// Returns the number of nodes that may fail while every key stays readable.
    pub fn tolerated_by_reads(&self) -> usize {
        let reads = self.steps.map_or(self.copies, |steps| steps.reads);
        self.copies.saturating_sub(if self.has_transactions() { self.majority() } else { reads })
    }
}
