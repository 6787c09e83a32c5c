//! A *turn* is one disturbance of a cluster that serves: perhaps an episode or lagging nodes, and up to three strikes.

use super::cluster::{CATCH_UP, Cluster, TIMEOUTS_MAX};
use super::corpus::{Pair, Stake};
use super::faults::Position::{After, Before};
use super::faults::{Class, PlaceFault, Sequel, fault};
use super::list::{List, MOST_URGENT, SPREAD_OF_URGENT};
use super::steps::{Form, RESTART, Step};
use super::watch::Watch;
use crate::hunt::strategy::pick;
use splitbrain_core::node::failpoints::FailpointAction::{Error, Pause, Stall};
use splitbrain_core::node::failpoints::{Observed, ObservedCall};
use splitbrain_core::node::places::{CallKind, PlaceId};
use splitbrain_core::node::{Nanos, SortedMap, Stream};
use std::collections::VecDeque;
use std::ops::Range;

/// The second and the third strike hit the recovery. Few failures need more: see `steps`.
pub const STRIKES_MAX: usize = 3;
/// Nodes lag in one of this many turns whose pair does not need that.
const LAGS_ONE_IN: u64 = 6;
/// A stall goes to one of the places among so many of the latest calls.
const RECENT_CALLS: usize = 200;
/// One of this many stalls ends with a restart, and as many do not hold up the next turn.
const SPECIAL_STALL_ONE_IN: u64 = 4;
/// A turn waits twice as long after each miss, but only so often.
const DOUBLINGS_MAX: u32 = 4;

/// What a turn has done. That is enough to do the same at another time.
#[derive(Clone, Default)]
pub struct Turn {
    pub steps: Vec<Step>,
    pub form: Form,
    /// Whether some nodes lag, and then form the only majority with the struck one.
    pub lags: bool,
    /// Whether the next turn begins while its stall lasts.
    pub is_hasty: bool,
    /// The seed of its times and its nodes.
    pub luck: u64,
    pub blows: Vec<Blow>,
    /// The pair for which it has waited in vain.
    pub missed: Option<Pair>,
    pub time: Range<Nanos>,
    /// The number of faults that the run had at its end.
    pub faults: usize,
}

/// A strike, or the call from which it has counted.
#[derive(Clone)]
pub struct Blow {
    pub call: ObservedCall,
    /// That of the call among all of the run.
    pub index: usize,
    pub has_led: bool,
    pub fault: PlaceFault,
    pub pair: Option<Pair>,
    pub change: Option<Change>,
}

/// How a control run changes a blow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// The call succeeds, and only the rest follows.
    NoError,
    /// It strikes at a packet of other code.
    Elsewhere,
}

impl Turn {
    /// Returns the steps that would lead to a call of this turn.
    pub fn way_to(&self, index: usize) -> Vec<Step> {
        let has_restarted = |blow: &Blow| {
            blow.index < index && (!matches!(blow.fault.action, Stall | Pause) || blow.fault.sequel != Sequel::Usual)
        };
        self.steps.iter().copied().chain(self.blows.iter().any(has_restarted).then_some(RESTART)).collect()
    }

    pub fn has_error(&self) -> bool {
        self.blows.iter().any(|blow| blow.fault.action == Error && blow.change.is_none())
    }
}

/// What a hunt wants from a turn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wish {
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

/// The calls for which a turn waits.
#[derive(Clone)]
pub enum Quarry {
    Nothing,
    /// The first level applies at once. If `step` is set, each later one applies that much later than the one before.
    Listed {
        aim: Option<Pair>,
        levels: Vec<u32>,
        step: Option<Nanos>,
    },
    Stall(PlaceId, PlaceFault),
    OutOfRoutine,
    Again(VecDeque<Blow>),
}

/// What a wish is turned into a turn with.
pub struct Moment<'a> {
    pub cluster: &'a Cluster,
    pub watch: &'a Watch,
    pub observed: &'a Observed,
    /// Whether the run has other faults. Further cuts and errors could then break what servers may assume.
    pub is_guest: bool,
}

impl Wish {
    pub fn plan(self, list: &List, moment: &Moment, draws: &mut Stream) -> (Turn, Quarry) {
        let mut turn = Turn { luck: draws.next_word(), ..Turn::default() };
        let quarry = match self {
            Wish::Stall => stall(&mut turn, list, moment, draws),
            Wish::Age => Quarry::OutOfRoutine,
            Wish::Episode { steps, form, strikes } => {
                let quarry = if strikes { listed(&mut Turn::default(), list, moment, draws) } else { Quarry::Nothing };
                (turn.steps, turn.form) = (steps, form);
                quarry.without_patience()
            }
            Wish::FirstStart => listed(&mut Turn::default(), list, moment, draws).without_patience(),
            Wish::Pair => listed(&mut turn, list, moment, draws),
        };
        (turn, quarry)
    }
}

/// Aims at one of the most urgent pairs, and gives the turn the episode and the lagging nodes that it needs.
fn listed(turn: &mut Turn, list: &List, moment: &Moment, draws: &mut Stream) -> Quarry {
    let Moment { cluster, watch, is_guest, .. } = *moment;
    if watch.stake() == Stake::Nothing && cluster.spares_first_start {
        return Quarry::Nothing;
    }
    let ranking = list.ranking(watch.stake(), cluster, draws);
    let urgent = ranking.partition_point(|entry| entry.level < ranking[0].level + SPREAD_OF_URGENT);
    let first = &ranking[..urgent.min(MOST_URGENT)];
    let Some(last) = first.last() else { return Quarry::Listed { aim: None, levels: vec![u32::MAX], step: None } };
    let aim = pick(first, draws);

    if !is_guest {
        turn.steps = list.way_to(aim.pair.place, cluster);
        let may_lag = cluster.can_lag() && turn.steps.is_empty() && aim.fault.suits_lag();
        turn.lags = aim.fault.needs_lag(aim.call, cluster) || may_lag && draws.below(LAGS_ONE_IN) == 0;
    }

    let ranks = std::iter::successors(Some(first.len() * 2), |rank| Some(rank * 2));
    let later = ranks.map_while(|rank| ranking.get(rank)).map(|entry| entry.level);
    let levels = [last.level].into_iter().chain(later).chain([u32::MAX]).collect();
    let step = Nanos((watch.few_writes(cluster).0 / 2) << aim.misses.min(DOUBLINGS_MAX));
    Quarry::Listed { aim: Some(aim.pair).filter(|_| !is_guest), levels, step: Some(step) }
}

fn stall(turn: &mut Turn, list: &List, moment: &Moment, draws: &mut Stream) -> Quarry {
    let recent = moment.observed.calls.iter().rev().take(RECENT_CALLS);
    let serving = recent.filter(|call| call.time >= moment.watch.ready_at);
    let places = SortedMap::from_iter(serving.map(|call| (call.place.id, &*call.place)));

    // A place that is near a stored failure counts twice.
    let weighted = places.values().flat_map(|place| std::iter::repeat_n(*place, 1 + usize::from(list.is_near(place))));
    let weighted = Vec::from_iter(weighted);
    if weighted.is_empty() {
        return Quarry::Nothing;
    }

    let (place, kind) = (pick(&weighted, draws), draws.below(SPECIAL_STALL_ONE_IN));
    let may_restart = Class::of(place.call).changes_disk() && !moment.is_guest;
    let sequel = if kind == 0 && may_restart { Sequel::Restart } else { Sequel::Usual };
    // The other nodes of a cluster go on anyway.
    turn.is_hasty = kind == 1 || kind > 1 && moment.cluster.nodes > 1 && draws.below(SPECIAL_STALL_ONE_IN) != 0;
    Quarry::Stall(place.id, PlaceFault { sequel, ..fault(Stall, pick(&[Before, After], draws)) })
}

impl Quarry {
    fn without_patience(self) -> Quarry {
        match self {
            Quarry::Listed { levels, .. } => Quarry::Listed { aim: None, levels, step: None },
            other => other,
        }
    }

    /// Returns how long a turn waits for its first strike, once its episode is over.
    pub fn patience(&self, cluster: &Cluster) -> Nanos {
        match self {
            Quarry::Nothing | Quarry::Listed { step: None, .. } => Nanos::ZERO,
            Quarry::Listed { levels, step: Some(step), .. } => *step * levels.len() as u64 + cluster.timeout,
            Quarry::Stall(..) => cluster.timeout,
            Quarry::OutOfRoutine => cluster.timeout * TIMEOUTS_MAX,
            Quarry::Again(_) => cluster.aftermath(),
        }
    }
}

/// Returns how long a cluster needs after an episode to do what that has made necessary.
pub fn catch_up(cluster: &Cluster, draws: &mut Stream) -> Nanos {
    if cluster.nodes == 1 { Nanos::ZERO } else { cluster.timeout + cluster.time(CATCH_UP, draws) }
}

impl Blow {
    /// Returns whether a call of another run can take the place of this one. `has_same_past` asks for the very call.
    pub fn fits(&self, observed: &Observed, watch: &Watch, has_same_past: bool) -> bool {
        let (call, own) = (&observed.calls[observed.calls.len() - 1], &self.call);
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
