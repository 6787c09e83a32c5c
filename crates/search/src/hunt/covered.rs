//! What earlier hunts have covered, so that the next one goes on from there. A file stores this, so its keys are fixed.

use super::servers::{CoveredByServers, Totals};
use serde::{Deserialize, Serialize};
use splitbrain_scenario::{Seed, SeedRange};

/// The work of all hunts of one scenario.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Covered {
    /// The number of hunts.
    pub hunts: u32,
    /// The number of their seeds.
    pub seeds: u64,
    /// The highest of those.
    pub last_seed: Option<Seed>,
    /// A fingerprint of the programs of the latest hunt.
    pub build: String,
    /// The seeds of that hunt.
    pub latest: Option<LatestHunt>,
    #[serde(default)]
    pub(super) servers: CoveredByServers,
}

/// Tells a hunt from one whose results are only read again.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LatestHunt {
    /// The seeds that it was given.
    pub seeds: SeedRange,
    /// The number of those that have run.
    pub count: u64,
}

impl Covered {
    /// Returns the first seed that no hunt has had.
    pub fn next_seed(&self) -> u64 {
        self.last_seed.map_or(0, |Seed(last)| last.wrapping_add(1))
    }

    /// Counts the places and their pairs with faults.
    pub fn totals(&self) -> Totals {
        self.servers.totals()
    }

    /// Prepares a hunt of the programs with this fingerprint.
    pub fn for_build(mut self, build: String) -> Self {
        if build != self.build {
            self.servers.forget_ids();
        }
        Covered { build, ..self }
    }
}
