//! What a hunt for servers hands on to the next one. A file stores this, so its keys are fixed.
//!
//! It has no runs, because those repeat only until the next edit. The next hunt reaches the places again by itself.

use super::corpus::{Stake, Tries};
use super::steps::Step;
use serde::{Deserialize, Serialize};
use splitbrain_core::programs::places::{CallKind, PlaceId};
use std::collections::BTreeMap;

/// A place that so many hunts in a row have not reached is probably gone.
pub const HUNTS_UNSEEN_MAX: u32 = 30;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct CoveredByServers {
    /// The basic episodes that have had a run.
    pub episodes: Vec<Vec<Step>>,
    /// The number of seeds of each plan.
    pub plans: BTreeMap<String, u64>,
    pub places: Vec<EarlierPlace>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EarlierPlace {
    pub id: PlaceId,
    /// Its call, its file and its functions. Unlike its ID, these survive an edit.
    pub name: String,
    /// Whether the programs have changed since a hunt has reached it, so that it may now have another ID.
    pub is_outdated: bool,
    pub hunts_unseen: u32,
    /// `None` if no strike could reach it.
    pub call: Option<CallKind>,
    /// The number of faults that a hunt can try there.
    pub pairs: u8,
    /// By the rank of the fault.
    pub tries: Vec<Tries>,
    pub stake: Stake,
    pub is_hit: bool,
    pub runs: u32,
    pub crash_states: u32,
    /// The shortest episode that has led there, and the number of runs in which one has.
    pub steps: Vec<Step>,
    pub short_runs: u32,
}

/// How far all hunts have come.
#[derive(Clone, Copy, Serialize)]
pub struct Totals {
    /// The number of places that were reached.
    pub places: usize,
    /// The number of pairs of a place and a fault.
    pub pairs: usize,
    /// The number of those whose failpoint has struck.
    pub pairs_tried: usize,
}

impl CoveredByServers {
    pub fn totals(&self) -> Totals {
        let tries = self.places.iter().flat_map(|place| &place.tries);
        Totals {
            places: self.places.len(),
            pairs: self.places.iter().map(|place| usize::from(place.pairs)).sum(),
            pairs_tried: tries.filter(|tries| tries.struck > 0).count(),
        }
    }

    pub fn forget_ids(&mut self) {
        self.places.iter_mut().for_each(|place| place.is_outdated = true);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tries_of_a_place_are_read_as_they_are_written() {
        let tries: Vec<Tries> = splitbrain_scenario::json_of("[[2,1],[0,0]]").unwrap();
        assert_eq!((tries[0].struck, tries[0].missed), (2, 1));
        assert_eq!(serde_json::to_string(&tries).unwrap(), "[[2,1],[0,0]]");
    }
}
