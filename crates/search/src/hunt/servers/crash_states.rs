//! After a run, restarts single nodes from the disks that a crash at one of its places would have left.
//!
//! That shows only whether a server starts, and it may fail just because it is alone. So an ordinary run must
//! confirm each alarm.

use super::cluster::Cluster;
use super::corpus::Corpus;
use super::coverage::Calls;
use super::faults::{Class, random_disk};
use crate::hunt::strategy::{pick, rarity};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{SortedMap, Stream};
use splitbrain_core::programs::failpoints::{Observed, ObservedCall, Restart, Side};
use splitbrain_core::programs::places::{CallKind, PlaceId};
use std::collections::BTreeMap;

/// The first states of each place: that of a kill, and the `choice`s of a power failure that keep only data, only
/// names, and all changes but one, on both file systems.
const FIRST_STATES: [Option<u32>; 7] = [None, Some(1), Some(2), Some(3), Some(10), Some(9), Some(11)];

/// The work of the restarts, in sixteenths of that of their run: for places that it is the first to reach, for others
/// that have had no state, for their other first states, and for all further states.
const SHARE_OF_NEW: u64 = 16;
const SHARE_OF_UNTRIED: u64 = 8;
const SHARE_OF_FIRST: u64 = 3;
const SHARE_OF_REST: u64 = 2;
/// The number of later calls that still belong to what a place has begun.
const REACH: usize = 64;
/// Drawing a state is not free, even if it turns out to be a known one.
const DRAWS_MAX: usize = 200;

#[derive(Default, Serialize, Deserialize)]
pub struct Restarts {
    /// The number of different disks.
    pub count: u64,
    /// For each place, the number of its states that have been tried by now.
    pub tried: BTreeMap<PlaceId, u32>,
    pub alarms: Vec<Alarm>,
}

/// A state from which a server has not started.
#[derive(Serialize, Deserialize)]
pub struct Alarm {
    /// The index of its call.
    #[serde(skip)]
    pub call: usize,
    pub side: Side,
    pub choice: Option<u32>,
    /// Equal for alarms whose logs give the same cause.
    pub form: String,
}

/// A place of the run.
struct Candidate {
    place: PlaceId,
    /// The index of one of its calls.
    call: usize,
    weight: u64,
    is_new: bool,
    tried: u32,
}

impl Candidate {
    fn share(&self) -> u64 {
        match self.tried as usize {
            tried if tried >= FIRST_STATES.len() => SHARE_OF_REST,
            _ if self.is_new => SHARE_OF_NEW,
            0 => SHARE_OF_UNTRIED,
            _ => SHARE_OF_FIRST,
        }
    }

    fn next_choice(&self, is_durable: bool, draws: &mut Stream) -> Option<u32> {
        let random = Some(random_disk(draws));
        let choice = FIRST_STATES.get(self.tried as usize).copied().unwrap_or(pick(&[None, random, random], draws));
        choice.filter(|_| is_durable)
    }
}

fn candidates(calls: &Calls, known: &Corpus, cluster: &Cluster, draws: &mut Stream) -> Vec<Candidate> {
    let (all, first_write) = (&calls.observed.calls, calls.first_write());
    let has_data = |index: usize| first_write.is_some_and(|time| time < all[index].time);

    let mut by_place: SortedMap<PlaceId, Vec<usize>> = SortedMap::new();
    for index in calls.open_to_strikes().filter(|index| Class::of(all[*index].place.call).changes_disk()) {
        if has_data(index) || !cluster.spares_first_start {
            by_place.entry(all[index].place.id).or_default().push(index);
        }
    }

    let mut candidates = Vec::new();
    for (place, indexes) in by_place {
        let without_data = indexes.partition_point(|index| !has_data(*index));
        let call = pick(&indexes[without_data % indexes.len()..], draws);
        let (runs, tried) = known.places.get(&place).map_or((0, 0), |state| (state.runs, state.crash_states));

        // The runs of a round know the same, so chance must keep them from trying the same.
        let of_class = if all[call].place.call == CallKind::Write { 1 } else { 2 };
        let weight =
            rarity(runs.into()).isqrt() * of_class * if has_data(call) { 4 } else { 1 } * (64 + draws.below(192));
        let is_new = runs == 0 && has_data(call) && !known.places.is_empty();
        candidates.push(Candidate { place, call, weight, is_new, tried });
    }
    candidates
}

/// Returns the first sync of its node from a call on, if that still belongs to the work of the call.
fn next_sync(all: &[ObservedCall], first: usize) -> Option<usize> {
    let own = (first..all.len()).filter(|index| all[*index].node == all[first].node);
    let mut following = own.filter(|index| all[*index].place.call != CallKind::Read).take(REACH);
    following.find(|index| all[*index].place.call == CallKind::Sync)
}

/// Tries the most promising states of a run, until their share of the work is used up.
pub fn try_some(calls: &Calls, known: &Corpus, cluster: &Cluster, draws: &mut Stream) -> Restarts {
    let (mut restarts, mut spent) = (Restarts::default(), 0_u64);
    let Observed { calls: all, disks: Some(disks), work, .. } = calls.observed else { return restarts };
    let mut candidates = candidates(calls, known, cluster, draws);

    for _ in 0..DRAWS_MAX {
        // At least half of the next restart must fit.
        let needed = spent + spent / restarts.count.max(1) / 2;
        let affordable = candidates.iter_mut().filter(|candidate| needed * 16 < work * candidate.share());
        let Some(candidate) = affordable.max_by_key(|it| it.weight / u64::from(1 + it.tried)) else { break };
        let choice = candidate.next_choice(cluster.is_durable, draws);
        candidate.tried += 1;
        restarts.tried.insert(candidate.place, candidate.tried);

        // A power failure can lose the most just before a sync.
        let sync = next_sync(all, candidate.call).filter(|sync| choice.is_some() && all[*sync].time < calls.end);
        let (call, side) = sync.map_or((candidate.call, Side::After), |sync| (sync, Side::Before));
        let Some(Restart { failure, work }) = disks.restart(call, side, choice) else { continue };
        restarts.count += 1;
        spent += work;

        let form = failure.map(|failure| failure.kind().to_owned());
        if let Some(form) = form.filter(|form| restarts.alarms.iter().all(|alarm| alarm.form != *form)) {
            restarts.alarms.push(Alarm { call, side, choice, form });
        }
    }
    restarts
}
