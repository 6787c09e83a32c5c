//! Seeds that a sweep runs twice, to find nodes that are not deterministic.

use serde::Serialize;
use splitbrain_scenario::Difference;

/// The seeds that were run twice.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Repeated {
    /// The number of these seeds.
    pub seeds: u64,
    /// The number of seeds whose two runs differed.
    pub differing: u64,
    /// The first seeds whose runs differed.
    pub named: Vec<String>,
    /// The difference between the two runs of the first such seed.
    #[serde(skip)]
    pub difference: Option<Box<Difference>>,
    /// Whether all seeds were run twice.
    #[serde(skip)]
    pub all: bool,
}
