//! A *disturbance* of a cluster that serves is perhaps an episode or lagging nodes, and up to three strikes.

use super::cluster::{CATCH_UP, Cluster, TIMEOUTS_MAX};
use super::corpus::{Pair, Stake};
use super::faults::Position::{After, Before};
use super::faults::{Class, PlaceFault, Sequel, fault};
use super::list::{List, MOST_URGENT, SPREAD_OF_URGENT};
use super::steps::{Form, RESTART, Step};
use super::watch::Watch;
use crate::hunt::strategy::pick;
use splitbrain_core::node::{Nanos, SortedMap, Stream};
use splitbrain_core::programs::failpoints::FailpointAction::{Error, Pause, Stall};
use splitbrain_core::programs::failpoints::{Observed, ObservedCall};
use splitbrain_core::programs::places::{CallKind, PlaceId};
use std::collections::VecDeque;
use std::ops::Range;

/// The second and the third strike hit the recovery. Few failures need more: see `steps`.
pub const STRIKES_MAX: usize = 3;
/// Nodes lag in one of this many disturbances whose pair does not need that.
const LAGS_ONE_IN: u64 = 6;
/// A stall goes to one of the places among so many of the latest calls.
const RECENT_CALLS: usize = 200;
/// One of this many stalls ends with a restart, and as many do not hold up the next disturbance.
const SPECIAL_STALL_ONE_IN: u64 = 4;
/// A disturbance waits twice as long after each miss, but only so often.
const DOUBLINGS_MAX: u32 = 4;

/// What a disturbance has done. That is enough to do the same at another time.
#[derive(Clone, Default)]
pub struct Disturbance {
    pub steps: Vec<Step>,
    pub form: Form,
    /// Whether some nodes lag, and then form the only majority with the struck one.
    pub lags: bool,
    /// Whether the next disturbance begins while its stall lasts.
    pub is_hasty: bool,
    /// The seed of its times and its nodes.
    pub seed: u64,
    pub strikes: Vec<PlannedStrike>,
    /// The pair for which it has waited in vain.
    pub missed: Option<Pair>,
    pub time: Range<Nanos>,
    /// The number of faults that the run had at its end.
    pub faults: usize,
}

/// A strike, or the call from which it has counted.
#[derive(Clone)]
pub struct PlannedStrike {
    pub call: ObservedCall,
    /// That of the call among all of the run.
    pub index: usize,
    pub has_led: bool,
    pub fault: PlaceFault,
    pub pair: Option<Pair>,
    pub change: Option<Change>,
}

/// How a control run changes a strike.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// The call succeeds, and only the rest follows.
    NoError,
    /// It strikes at a packet of other code.
    Elsewhere,
}

impl Disturbance {
    /// Returns the steps that would lead to a call of this disturbance.
    pub fn way_to(&self, index: usize) -> Vec<Step> {
        let has_restarted = |strike: &PlannedStrike| {
            strike.index < index
                && (!matches!(strike.fault.action, Stall | Pause) || strike.fault.sequel != Sequel::Usual)
        };
        self.steps.iter().copied().chain(self.strikes.iter().any(has_restarted).then_some(RESTART)).collect()
    }

    pub fn has_error(&self) -> bool {
        self.strikes.iter().any(|strike| strike.fault.action == Error && strike.change.is_none())
    }
}

/// What a hunt wants from a disturbance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Goal {
    /// The most urgent pair that the run reaches.
    Pair,
    /// The same in the first start.
    FirstStart,
    /// A thread stalls at any place, and goes on.
    Stall,
    /// The servers grow old undisturbed. The power fails soon after they break their routine, as by omitting a sync.
    Age,
    /// An episode, with or without strikes at the rare places that it reaches.
    Episode { steps: Vec<Step>, form: Form, strikes: bool },
}

/// The calls for which a disturbance waits.
#[derive(Clone)]
pub enum Awaited {
    Nothing,
    /// The first level applies at once. If `step` is set, each later one applies that much later than the one before.
    Listed {
        aim: Option<Pair>,
        levels: Vec<u32>,
        step: Option<Nanos>,
    },
    Stall(PlaceId, PlaceFault),
    OutOfRoutine,
    Again(VecDeque<PlannedStrike>),
}

/// The state of a run, from which a goal becomes a disturbance.
pub struct Moment<'a> {
    pub cluster: &'a Cluster,
    pub watch: &'a Watch,
    pub observed: &'a Observed,
    /// Whether the run has other faults. Further cuts and errors could then break what servers may assume.
    pub has_other_faults: bool,
}

impl Goal {
    pub fn plan(self, list: &List, moment: &Moment, draws: &mut Stream) -> (Disturbance, Awaited) {
        let mut disturbance = Disturbance { seed: draws.next_word(), ..Disturbance::default() };
        let awaited = match self {
            Goal::Stall => stall(&mut disturbance, list, moment, draws),
            Goal::Age => Awaited::OutOfRoutine,
            Goal::Episode { steps, form, strikes } => {
                let awaited =
                    if strikes { listed(&mut Disturbance::default(), list, moment, draws) } else { Awaited::Nothing };
                disturbance.steps = steps;
                disturbance.form = form;
                awaited.without_patience()
            }
            Goal::FirstStart => listed(&mut Disturbance::default(), list, moment, draws).without_patience(),
            Goal::Pair => listed(&mut disturbance, list, moment, draws),
        };
        (disturbance, awaited)
    }
}

/// Aims at one of the most urgent pairs, and gives the disturbance the episode and the lagging nodes that it needs.
fn listed(disturbance: &mut Disturbance, list: &List, moment: &Moment, draws: &mut Stream) -> Awaited {
    let Moment { cluster, watch, has_other_faults, .. } = *moment;
    if watch.stake() == Stake::Nothing && cluster.spares_first_start {
        return Awaited::Nothing;
    }
    let ranking = list.ranking(watch.stake(), cluster, draws);
    let urgent = ranking.partition_point(|entry| entry.level < ranking[0].level + SPREAD_OF_URGENT);
    let first = &ranking[..urgent.min(MOST_URGENT)];
    let Some(last) = first.last() else { return Awaited::Listed { aim: None, levels: vec![u32::MAX], step: None } };
    let aim = pick(first, draws);

    if !has_other_faults {
        disturbance.steps = list.way_to(aim.pair.place, cluster);
        let may_lag = cluster.can_lag() && disturbance.steps.is_empty() && aim.fault.suits_lag();
        disturbance.lags = aim.fault.needs_lag(aim.call, cluster) || may_lag && draws.below(LAGS_ONE_IN) == 0;
    }

    let ranks = std::iter::successors(Some(first.len() * 2), |rank| Some(rank * 2));
    let later = ranks.map_while(|rank| ranking.get(rank)).map(|entry| entry.level);
    let levels = [last.level].into_iter().chain(later).chain([u32::MAX]).collect();
    let step = Nanos((watch.few_writes(cluster).0 / 2) << aim.misses.min(DOUBLINGS_MAX));
    let aim = if has_other_faults { None } else { Some(aim.pair) };
    Awaited::Listed { aim, levels, step: Some(step) }
}

fn stall(disturbance: &mut Disturbance, list: &List, moment: &Moment, draws: &mut Stream) -> Awaited {
    let recent = moment.observed.calls.iter().rev().take(RECENT_CALLS);
    let serving = recent.filter(|call| call.time >= moment.watch.ready_at);
    let places = SortedMap::from_iter(serving.map(|call| (call.place.id, &*call.place)));

    // A place that is near a stored failure counts twice.
    let weighted = places.values().flat_map(|place| std::iter::repeat_n(*place, 1 + usize::from(list.is_near(place))));
    let weighted = Vec::from_iter(weighted);
    if weighted.is_empty() {
        return Awaited::Nothing;
    }

    let place = pick(&weighted, draws);
    let kind = draws.below(SPECIAL_STALL_ONE_IN);
    let may_restart = Class::of(place.call).changes_disk() && !moment.has_other_faults;
    let sequel = if kind == 0 && may_restart { Sequel::Restart } else { Sequel::Usual };
    // The other nodes of a cluster go on anyway.
    disturbance.is_hasty = kind == 1 || kind > 1 && moment.cluster.nodes > 1 && draws.below(SPECIAL_STALL_ONE_IN) != 0;
    Awaited::Stall(place.id, PlaceFault { sequel, ..fault(Stall, pick(&[Before, After], draws)) })
}

impl Awaited {
    fn without_patience(self) -> Awaited {
        match self {
            Awaited::Listed { levels, .. } => Awaited::Listed { aim: None, levels, step: None },
            other => other,
        }
    }

    /// Returns how long a disturbance waits for its first strike, once its episode is over.
    pub fn patience(&self, cluster: &Cluster) -> Nanos {
        match self {
            Awaited::Nothing | Awaited::Listed { step: None, .. } => Nanos::ZERO,
            Awaited::Listed { levels, step: Some(step), .. } => *step * levels.len() as u64 + cluster.timeout,
            Awaited::Stall(..) => cluster.timeout,
            Awaited::OutOfRoutine => cluster.timeout * TIMEOUTS_MAX,
            Awaited::Again(_) => cluster.aftermath(),
        }
    }
}

/// Returns how long a cluster needs after an episode to do what that has made necessary.
pub fn catch_up(cluster: &Cluster, draws: &mut Stream) -> Nanos {
    if cluster.nodes == 1 { Nanos::ZERO } else { cluster.timeout + cluster.time(CATCH_UP, draws) }
}

impl PlannedStrike {
    /// Returns whether a call of another run can take the place of this one. `has_same_past` asks for the very call.
    pub fn fits(&self, observed: &Observed, watch: &Watch, has_same_past: bool) -> bool {
        let call = observed.calls.last().expect("a call has just been made");
        let own = &self.call;
        let is_in_role = match has_same_past {
            true => call.node == own.node && observed.calls.len() > self.index,
            false => watch.down.contains(&call.node) || (watch.leader == Some(call.node)) == self.has_led,
        };
        is_in_role
            && match self.change {
                Some(Change::Elsewhere) => {
                    let is_other_code = own.place.call != CallKind::Send || call.place.function != own.place.function;
                    call.place.call == CallKind::Send && is_other_code
                }
                Some(Change::NoError) | None => call.place.id == own.place.id,
            }
    }
}
