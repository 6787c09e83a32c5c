//! The pairs of one place with its faults, and how often each has been tried.

use super::calls::Stake;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Nanos;
use splitbrain_core::node::places::PlaceId;

/// A branch that has missed is replaced only this often, or one pair could keep all others from their second try.
const RETRIES_MAX: u32 = 3;

/// What a branch is meant to try. Files of results store this, so its keys are fixed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Aim {
    pub place: PlaceId,
    /// The index of the fault among those of the place.
    pub rank: usize,
    pub stake: Stake,
    /// That of the place's call in the earlier run.
    pub time: Nanos,
}

/// The branches for one pair, or for one kind of alarm.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
#[serde(from = "[u16; 2]", into = "[u16; 2]")]
pub struct Tries {
    /// With those whose results are due.
    chosen: u32,
    struck: u32,
    missed: u32,
}

impl Tries {
    /// Returns the number of turns that the pair has had.
    pub fn round(self) -> u32 {
        // A merge learns of branches that it has not chosen.
        self.chosen.saturating_sub(self.missed.min(RETRIES_MAX))
    }

    /// Only then does the report count the pair.
    pub fn has_struck(self) -> bool {
        self.struck > 0
    }

    pub fn begin(&mut self) {
        self.chosen += 1;
    }

    pub fn end(&mut self, has_struck: bool) {
        if has_struck { self.struck += 1 } else { self.missed += 1 }
    }
}

/// A file has only the branches that have ended.
impl From<Tries> for [u16; 2] {
    fn from(Tries { struck, missed, .. }: Tries) -> Self {
        [struck, missed].map(|count| u16::try_from(count).unwrap_or(u16::MAX))
    }
}

impl From<[u16; 2]> for Tries {
    fn from(counts: [u16; 2]) -> Self {
        let [struck, missed] = counts.map(u32::from);
        Tries { chosen: struck + missed, struck, missed }
    }
}
