//! After a run, restarts single nodes from the disks that a crash at one of its places would have left.
//!
//! That shows only whether a server starts, and it may fail just because it is alone. So an ordinary branch must
//! confirm each alarm.

use super::branch::RANDOM_DISKS;
use super::calls::Calls;
use super::cluster::Cluster;
use super::corpus::CoverageEntry;
use super::coverage::InjectionPoint;
use super::faults::Class;
use crate::hunt::strategy::{pick, rarity};
use crate::shrink::Reason;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::failpoints::{Observed, Restart, Side};
use splitbrain_core::node::places::{CallKind, PlaceId};
use splitbrain_core::node::{SortedMap, Stream};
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
/// Drawing a state is not free, even if it turns out to be a known one.
const DRAWS_MAX: usize = 200;

#[derive(Default, Serialize, Deserialize)]
pub struct Restarts {
    /// The number of different disks.
    pub count: u64,
    /// The new values of [`CoverageEntry::crash_states`].
    pub tried: BTreeMap<PlaceId, u32>,
    pub alarms: Vec<Alarm>,
}

/// A state from which a server has not started.
#[derive(Serialize, Deserialize)]
pub struct Alarm {
    pub point: InjectionPoint,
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
        let random = Some(RANDOM_DISKS.start + draws.below(RANDOM_DISKS.len() as u64) as u32);
        let choice = FIRST_STATES.get(self.tried as usize).copied().unwrap_or(pick(&[None, random, random], draws));
        choice.filter(|_| is_durable)
    }
}

fn candidates(calls: &Calls, known: &SortedMap<PlaceId, CoverageEntry>, draws: &mut Stream) -> Vec<Candidate> {
    let mut all = Vec::new();
    for (place, indexes) in calls.by_place(|call| Class::of(call.place.call).changes_disk() && calls.is_in_time(call)) {
        let call = calls.choose(&indexes, draws);
        let has_data = calls.has_data(call);
        let CoverageEntry { runs, crash_states } = known.get(&place).copied().unwrap_or_default();

        // The runs of a round know the same, so chance must keep them from trying the same.
        let of_class = if calls.all[call].place.call == CallKind::Write { 1 } else { 2 };
        let weight = rarity(runs).isqrt() * of_class * if has_data { 4 } else { 1 } * (64 + draws.below(192));
        all.push(Candidate {
            place,
            call,
            weight,
            is_new: runs == 0 && has_data && !known.is_empty(),
            tried: crash_states,
        });
    }
    all
}

/// Tries the most promising states of a run, until their share of the work is used up.
pub fn try_some(
    (calls, Observed { disks, work, .. }): (&Calls, &Observed),
    known: &SortedMap<PlaceId, CoverageEntry>,
    &Cluster { is_durable, spares_first_start, .. }: &Cluster,
    draws: &mut Stream,
) -> Restarts {
    let (mut restarts, mut spent) = (Restarts::default(), 0_u64);
    let Some(disks) = disks else { return restarts };
    let mut candidates = candidates(calls, known, draws);
    candidates.retain(|candidate| !spares_first_start || calls.has_data(candidate.call));

    for _ in 0..DRAWS_MAX {
        // At least half of the next restart must fit.
        let needed = spent + spent / restarts.count.max(1) / 2;
        let affordable = candidates.iter_mut().filter(|candidate| needed * 16 < work * candidate.share());
        let Some(candidate) = affordable.max_by_key(|it| it.weight / u64::from(1 + it.tried)) else { break };
        let choice = candidate.next_choice(is_durable, draws);
        candidate.tried += 1;
        restarts.tried.insert(candidate.place, candidate.tried);

        // A power failure can lose the most just before a sync.
        let sync = calls.next_sync(candidate.call).filter(|_| choice.is_some());
        let (call, side) = sync.map_or((candidate.call, Side::After), |sync| (sync, Side::Before));
        let Some(Restart { failure, work }) = disks.restart(call, side, choice) else { continue };
        restarts.count += 1;
        spent += work;

        let form = failure.map(|failure| Reason::of_exit(&failure).form);
        if let Some(form) = form.filter(|form| restarts.alarms.iter().all(|alarm| alarm.form != *form)) {
            restarts.alarms.push(Alarm { point: calls.point(call), side, choice, form });
        }
    }
    restarts
}
