//! The list of pairs from which one run takes its strikes.
//!
//! Each pair has a *level*, and the lowest is the most urgent. A run cannot choose what its servers do next. So a
//! disturbance waits for one of the most urgent pairs, and the longer it waits, the more of the list it accepts.

use super::cluster::Cluster;
use super::corpus::{Corpus, Pair, PlaceState, Stake};
use super::faults::{Class, PlaceFault, random_disk};
use super::near::Focus;
use super::steps::{Step, are_costly};
use splitbrain_core::node::{Digest, Stream};
use splitbrain_core::programs::places::{CallKind, Place, PlaceId};
use std::sync::Arc;

// What adds to the level of a pair, besides its class and its rank.
/// Each earlier strike. It exceeds all ranks, so every pair gets one try before any gets a second.
const OF_TRY: u32 = 24;
/// Another run of the same round, or another shard, comes first.
const OF_OTHER_RUN: u32 = 6;
/// The place is far from the failure that `replay` looks for.
const OF_DISTANCE: u32 = 3 * OF_TRY;
/// Each disturbance that has waited for its place in vain, and each step of that disturbance. This only keeps others
/// from waiting.
const OF_MISS: u32 = 3;
/// A strike at a place makes up for so many misses.
const MISSES_PER_STRIKE: u32 = 2;

/// A disturbance aims at one of so many pairs, whose levels differ by less than this. Others would take its strike.
pub const MOST_URGENT: usize = 4;
pub const SPREAD_OF_URGENT: u32 = OF_TRY / 4;

/// One of several runs that do not see each other's strikes.
#[derive(Clone, Copy)]
pub struct Share {
    pub index: u64,
    pub count: u64,
}

#[derive(Clone)]
pub struct List {
    /// What the hunt knew before this run, and the strikes of this run.
    pub corpus: Corpus,
    pub share: Share,
    pub focus: Option<Arc<Focus>>,
}

/// The most urgent pair of a place.
#[derive(Clone, Copy)]
pub struct Entry {
    pub level: u32,
    pub pair: Pair,
    pub call: CallKind,
    pub fault: PlaceFault,
    /// Those of its place.
    pub misses: u32,
}

impl List {
    /// Returns the entries of all places that have been reached with this stake. Misses count in their levels.
    pub fn ranking(&self, stake: Stake, cluster: &Cluster, draws: &mut Stream) -> Vec<Entry> {
        let places = self.corpus.places.iter().filter(|(_, state)| state.stake == stake);
        let entries = places.filter_map(|(id, state)| self.best((*id, state), cluster, |_| true, true));
        let mut entries = Vec::from_iter(entries.map(|entry| (entry, draws.next_word())));
        entries.sort_by_key(|(entry, lot)| (entry.level, *lot));
        entries.into_iter().map(|(entry, _)| entry).collect()
    }

    /// Returns the entry of a place that a call has just reached, among the faults that fit the moment.
    pub fn at(
        &mut self,
        place: &Arc<Place>,
        stake: Stake,
        cluster: &Cluster,
        fits: impl Fn(PlaceFault) -> bool,
    ) -> Option<Entry> {
        let state = self.corpus.places.entry(place.id).or_default();
        state.call = Some(place.call);
        state.details.get_or_insert_with(|| place.clone());
        state.raise_stake(stake);

        let state = Some(&self.corpus.places[&place.id]).filter(|state| state.stake == stake)?;
        self.best((place.id, state), cluster, fits, false)
    }

    fn best(
        &self,
        (place, state): (PlaceId, &PlaceState),
        cluster: &Cluster,
        fits: impl Fn(PlaceFault) -> bool,
        counts_misses: bool,
    ) -> Option<Entry> {
        let (call, is_far) = (state.call?, state.details.as_ref().is_some_and(|place| !self.is_near(place)));
        let misses: u32 = state.tries.iter().map(|tries| u32::from(tries.missed)).sum();
        let strikes: u32 = state.tries.iter().map(|tries| u32::from(tries.struck)).sum();
        let in_vain = if counts_misses { misses.saturating_sub(strikes * MISSES_PER_STRIKE) } else { 0 };

        let entry = |(rank, fault): (usize, PlaceFault)| {
            let (tries, Share { index, count }) = (state.tries[rank], self.share);
            let is_own = Digest::fingerprint(&place).wrapping_add(rank as u64) % count == index;
            let level = Class::of(call).handicap()
                + rank as u32
                + OF_TRY * u32::from(tries.struck)
                + OF_OTHER_RUN * u32::from(!is_own)
                + OF_DISTANCE * u32::from(is_far)
                + OF_MISS * in_vain * (1 + state.steps.as_ref().map_or(0, Vec::len) as u32);
            Entry { level, pair: Pair { place, rank, stake: state.stake }, call, fault, misses }
        };
        Class::of(call).faults(cluster).filter(|(_, fault)| fits(*fault)).map(entry).min_by_key(|entry| entry.level)
    }

    pub fn is_near(&self, place: &Place) -> bool {
        self.focus.as_ref().is_none_or(|focus| focus.is_near(place))
    }

    /// Returns whether no cheap way to a place is known.
    pub fn is_rare(&self, place: PlaceId) -> bool {
        self.corpus.places.get(&place).and_then(|state| state.steps.as_deref()).is_none_or(are_costly)
    }

    /// Returns the episode that has led to a place.
    pub fn way_to(&self, place: PlaceId, cluster: &Cluster) -> Vec<Step> {
        let steps = self.corpus.places[&place].steps.iter().flatten();
        steps.filter_map(|step| cluster.fitted(*step)).collect()
    }

    /// Notes a try, and returns its fault. Only the first one has the disk of the table.
    pub fn take(&mut self, Entry { pair, fault, .. }: Entry, draws: &mut Stream) -> PlaceFault {
        let is_first = self.corpus.places[&pair.place].tries[pair.rank].struck == 0;
        self.corpus.end_try(pair, true);
        PlaceFault { disk: if is_first { fault.disk } else { random_disk(draws) }, ..fault }
    }

    pub fn miss(&mut self, pair: Pair) {
        self.corpus.end_try(pair, false);
    }
}
