//! Seeds that a sweep runs twice, to find nodes that are not deterministic.

use serde::Serialize;
use splitbrain_scenario::Difference;

/// The seeds of a sweep that are run twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repeat {
    /// The multiples of [`REPEAT_EVERY`]. This check of determinism costs 1.6 %.
    Some,
    /// All seeds.
    All,
}

/// Sweeps run the multiples of this number twice.
pub const REPEAT_EVERY: u64 = 64;

impl Repeat {
    /// Returns whether a seed is run twice.
    pub fn has(self, seed: u64) -> bool {
        self == Repeat::All || seed.is_multiple_of(REPEAT_EVERY)
    }
}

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
