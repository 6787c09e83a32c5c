//! All places that a hunt has reached, and how often each pair of a place and a fault has been tried.

use super::cluster::Cluster;
use super::coverage::{Coverage, CoveredPlace};
use super::earlier::{EarlierPlace, HUNTS_UNSEEN_MAX};
use super::faults::{Class, FAULTS_MAX};
use super::steps::Step;
use crate::hunt::PlaceCount;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::SortedMap;
use splitbrain_core::programs::places::{CallKind, Place, PlaceId};
use std::sync::Arc;

/// What a fault at a call can destroy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stake {
    #[default]
    Nothing,
    /// The cluster has acknowledged a write.
    #[serde(alias = "data-in-file")]
    Data,
}

/// A fault at a place. Files of results store this, so its keys are fixed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Pair {
    pub place: PlaceId,
    /// The index of the fault among those of the place.
    pub rank: usize,
    pub stake: Stake,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
#[serde(from = "[u16; 2]", into = "[u16; 2]")]
pub struct Tries {
    pub struck: u16,
    /// The number of disturbances that have waited for it in vain.
    pub missed: u16,
}

impl From<[u16; 2]> for Tries {
    fn from([struck, missed]: [u16; 2]) -> Self {
        Tries { struck, missed }
    }
}

impl From<Tries> for [u16; 2] {
    fn from(Tries { struck, missed }: Tries) -> Self {
        [struck, missed]
    }
}

#[derive(Clone, Default)]
pub struct Corpus {
    pub places: SortedMap<PlaceId, PlaceState>,
    /// For each form of an alarm of crash states, the number of ordinary runs that have checked it.
    pub confirmations: SortedMap<String, u32>,
    count: PlaceCount,
}

#[derive(Clone, Default)]
pub struct PlaceState {
    pub about: String,
    /// The results in a file lack this.
    pub details: Option<Arc<Place>>,
    /// `None` unless a strike can reach it.
    pub call: Option<CallKind>,
    /// The most that has been at stake there.
    pub stake: Stake,
    /// By the rank of the fault.
    pub tries: [Tries; FAULTS_MAX],
    /// The shortest episode that has led to it, if any run knows.
    pub steps: Option<Vec<Step>>,
    pub runs: u32,
    pub crash_states: u32,
    is_hit: bool,
    /// `None` once this hunt has reached it.
    unseen: Option<Unseen>,
}

/// What holds for a place of an earlier hunt, until this one reaches it.
#[derive(Clone, Copy)]
struct Unseen {
    is_outdated: bool,
    hunts: u32,
}

impl PlaceState {
    pub fn is_seen(&self) -> bool {
        self.unseen.is_none()
    }

    /// Returns the number of strikes of each of its pairs.
    pub fn strikes(&self, cluster: &Cluster) -> impl Iterator<Item = u16> {
        let faults = self.call.into_iter().flat_map(|call| Class::of(call).faults(cluster));
        faults.map(|(rank, _)| self.tries[rank].struck)
    }

    /// With more at stake, the earlier tries no longer count.
    pub fn raise_stake(&mut self, stake: Stake) {
        if stake > self.stake {
            (self.stake, self.tries, self.steps) = (stake, Default::default(), None);
        }
    }
}

impl Corpus {
    pub fn continuing(earlier: &[EarlierPlace]) -> Corpus {
        let mut corpus = Corpus::default();
        for place in earlier {
            let mut state = PlaceState {
                about: place.name.clone(),
                call: place.call,
                stake: place.stake,
                steps: (place.short_runs > 0).then(|| place.steps.clone()),
                runs: place.runs,
                crash_states: place.crash_states,
                is_hit: place.is_hit,
                unseen: Some(Unseen { is_outdated: place.is_outdated, hunts: place.hunts_unseen }),
                ..PlaceState::default()
            };
            state.tries.iter_mut().zip(&place.tries).for_each(|(tries, earlier)| *tries = *earlier);
            corpus.places.insert(place.id, state);
        }
        corpus
    }

    pub fn for_next_hunt(&self, cluster: &Cluster) -> Vec<EarlierPlace> {
        let place = |(id, state): (&PlaceId, &PlaceState)| EarlierPlace {
            id: *id,
            name: state.about.clone(),
            is_outdated: state.unseen.is_some_and(|it| it.is_outdated),
            hunts_unseen: state.unseen.map_or(0, |it| it.hunts.saturating_add(1)),
            call: state.call,
            pairs: state.strikes(cluster).count() as u8,
            tries: state.tries.to_vec(),
            stake: state.stake,
            is_hit: state.is_hit,
            runs: state.runs,
            crash_states: state.crash_states,
            steps: state.steps.clone().unwrap_or_default(),
            short_runs: state.steps.is_some().into(),
        };
        self.places.iter().map(place).filter(|place| place.hunts_unseen < HUNTS_UNSEEN_MAX).collect()
    }

    /// Iterates over the places that this hunt has reached.
    pub fn seen(&self) -> impl Iterator<Item = &PlaceState> + Clone {
        self.places.values().filter(|state| state.is_seen())
    }

    /// The pairs of earlier hunts count too.
    pub fn count(&self, cluster: &Cluster) -> PlaceCount {
        let strikes = Vec::from_iter(self.seen().flat_map(|state| state.strikes(cluster)));
        PlaceCount {
            seen: self.seen().count(),
            hit: self.seen().filter(|state| state.is_hit).count(),
            pairs: strikes.len(),
            pairs_tried: Some(strikes.iter().filter(|count| **count > 0).count()),
            ..self.count
        }
    }

    pub fn has_untried_pairs(&self, stake: Stake, cluster: &Cluster) -> bool {
        self.seen().filter(|state| state.stake == stake).any(|state| state.strikes(cluster).any(|count| count == 0))
    }

    /// Describes the places at which no failpoint has struck, with those that change the disk first.
    pub fn never_hit(&self) -> Vec<String> {
        let mut missed = Vec::from_iter(self.places.iter().filter(|(_, state)| state.is_seen() && !state.is_hit));
        missed.sort_by_key(|(_, state)| {
            let changes_disk = state.call.is_some_and(|call| Class::of(call).changes_disk());
            (state.call.is_none(), !changes_disk, state.stake == Stake::Nothing, state.runs)
        });
        let line = |(place, state): (&PlaceId, &PlaceState)| {
            let remark =
                if state.call.is_none() { "; reached only after an error, a failure or the faults" } else { "" };
            format!("{place} {}{remark}", state.about).trim_end().to_owned()
        };
        missed.into_iter().map(line).collect()
    }

    pub fn add(&mut self, coverage: &Coverage) {
        coverage.places.iter().for_each(|place| self.add_place(place));
        for injection in &coverage.injections {
            self.places.entry(injection.place).or_default().is_hit = true;
        }
        coverage.missed.iter().for_each(|pair| self.end_try(*pair, false));
        coverage.tried.iter().for_each(|pair| self.end_try(*pair, true));

        // The runs of a round begin with the same counts.
        for (place, count) in &coverage.restarts.tried {
            let tried = &mut self.places.entry(*place).or_default().crash_states;
            *tried = (*tried).max(*count);
        }
        for alarm in &coverage.restarts.alarms {
            *self.confirmations.entry(alarm.form.clone()).or_default() += 1;
        }
        self.count.branches += u64::from(!coverage.injections.is_empty());
        self.count.strikes += coverage.injections.len() as u64;
        self.count.stalls += coverage.stalls;
        self.count.crash_states += coverage.restarts.count;
    }

    pub fn end_try(&mut self, Pair { place, rank, stake }: Pair, has_struck: bool) {
        let state = self.places.get_mut(&place).filter(|state| state.stake == stake);
        let Some(tries) = state.and_then(|state| state.tries.get_mut(rank)) else { return };
        let count = if has_struck { &mut tries.struck } else { &mut tries.missed };
        *count = count.saturating_add(1);
    }

    fn add_place(&mut self, CoveredPlace { place, about, details, reach }: &CoveredPlace) {
        about.iter().for_each(|name| self.recognise(*place, name));
        let state = self.places.entry(*place).or_default();
        state.unseen = None;
        about.iter().for_each(|about| state.about.clone_from(about));
        state.details.clone_from(details);

        let Some(reach) = reach else { return };
        state.raise_stake(reach.stake);
        (state.call, state.runs) = (Some(reach.own.call), state.runs.saturating_add(1));
        let is_shorter = |steps: &&Vec<Step>| state.steps.as_ref().is_none_or(|known| steps.len() <= known.len());
        if let Some(steps) = reach.steps.as_ref().filter(is_shorter).filter(|_| reach.stake == state.stake) {
            state.steps = Some(steps.clone());
        }
    }

    /// Gives a place of the former programs the ID under which its name appears now.
    fn recognise(&mut self, place: PlaceId, name: &str) {
        let is_former = |state: &PlaceState| state.unseen.is_some_and(|it| it.is_outdated) && state.about == name;
        let former = self.places.iter().find(|(_, state)| is_former(state)).map(|(id, _)| *id);
        if let Some(state) = former.filter(|_| !self.places.contains_key(&place)).and_then(|id| self.places.remove(&id))
        {
            self.places.insert(place, state);
        }
    }
}
