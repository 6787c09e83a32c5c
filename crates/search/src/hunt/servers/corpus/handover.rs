//! Fills a corpus with the places of earlier hunts, and stores its own for the next.

use super::{Corpus, CoverageEntry, PlaceState};
use crate::hunt::servers::cluster::Cluster;
use crate::hunt::servers::earlier::{EarlierPlace, HUNTS_UNSEEN_MAX};
use splitbrain_core::node::places::PlaceId;
use splitbrain_results::Shard;

/// What holds for a place of an earlier hunt, until this one reaches it.
#[derive(Clone, Copy)]
pub struct Unseen {
    is_outdated: bool,
    hunts: u32,
}

impl Corpus {
    pub fn continuing(earlier: &[EarlierPlace], shard: Shard) -> Corpus {
        let mut corpus = Corpus::default();
        for (place, index) in earlier.iter().zip(0..) {
            let mut state = PlaceState {
                about: place.name.clone(),
                summary: CoverageEntry { runs: place.runs.into(), crash_states: place.crash_states },
                call: place.call,
                stake: place.stake,
                steps: place.steps.clone(),
                short_runs: place.short_runs.into(),
                unseen: Some(Unseen { is_outdated: place.is_outdated, hunts: place.hunts_unseen }),
                // Shards do not see each other's branches, so they divide the places that all of them know.
                is_for_other_shard: index % shard.count != shard.number - 1,
                ..PlaceState::default()
            };
            state.tries.iter_mut().zip(&place.tries).for_each(|(tries, earlier)| *tries = *earlier);

            corpus.places.insert(place.id, state);
            corpus.injected.extend(place.is_hit.then_some(place.id));
        }
        corpus
    }

    /// Gives a place of the former programs the ID under which its name appears now.
    pub(super) fn recognise(&mut self, place: PlaceId, name: &str) {
        let is_former = |state: &PlaceState| state.unseen.is_some_and(|it| it.is_outdated) && state.about == name;
        if self.places.contains_key(&place) {
            return;
        }
        let Some(former) = self.places.iter().find(|(_, state)| is_former(state)).map(|(id, _)| *id) else { return };

        let state = self.places.remove(&former).expect("it was just found");
        self.places.insert(place, state);
        if self.injected.remove(&former) {
            self.injected.insert(place);
        }
    }

    pub fn for_next_hunt(&self, cluster: &Cluster) -> Vec<EarlierPlace> {
        let capped = |count: u64| u32::try_from(count).unwrap_or(u32::MAX);
        let place = |(id, state): (&PlaceId, &PlaceState)| EarlierPlace {
            id: *id,
            name: state.about.clone(),
            is_outdated: state.unseen.is_some_and(|it| it.is_outdated),
            hunts_unseen: state.unseen.map_or(0, |it| it.hunts.saturating_add(1)),
            call: state.call,
            pairs: state.pairs(cluster) as u8,
            tries: state.tries.to_vec(),
            stake: state.stake,
            is_hit: self.injected.contains(id),
            runs: capped(state.summary.runs),
            crash_states: state.summary.crash_states,
            steps: state.steps.clone(),
            short_runs: capped(state.short_runs),
        };
        self.places.iter().map(place).filter(|place| place.hunts_unseen < HUNTS_UNSEEN_MAX).collect()
    }
}
