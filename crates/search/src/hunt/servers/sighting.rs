//! What a hunt keeps of the thousands of calls in a run: for each place, a few moments at which a branch can strike.

use super::{in_millis, pick};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::failpoints::{FailpointAction, Observed, Strike, Visit};
use splitbrain_core::node::places::{CallKind, PlaceId};
use splitbrain_core::node::{Nanos, NodeId, Stream};
use std::collections::BTreeMap;
use std::ops::Range;

/// The number of later calls that still belong to what a place has begun.
const REACH: usize = 64;

#[derive(Default, Serialize, Deserialize)]
pub struct Sighting {
    pub first_answer: Option<Nanos>,
    pub places: Vec<Seen>,
    pub hits: Vec<Hit>,
    /// See [`Observed::unsynced`].
    pub unsynced: usize,
}

#[derive(Serialize, Deserialize)]
pub struct Seen {
    pub place: PlaceId,
    /// `None` if all its calls were in the prefix of a branch, or after the faults.
    pub moments: Option<Moments>,
}

/// One call at a place, and two that follow on its node. The damage that a rare call prepares often happens at a common
/// one.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Moments {
    pub own: Moment,
    /// The first sync from then on.
    pub sync: Option<Moment>,
    pub later: Option<Moment>,
}

/// A call, as a failpoint finds it again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Moment {
    pub place: PlaceId,
    pub call: CallKind,
    pub node: NodeId,
    pub time: Nanos,
    pub armed_at: Nanos,
    pub skip: u32,
}

#[derive(Serialize, Deserialize)]
pub struct Hit {
    pub place: PlaceId,
    pub action: FailpointAction,
    pub text: String,
}

impl Sighting {
    /// Only the calls within `window` become moments.
    pub fn of(observed: &Observed, window: Range<Nanos>, first_answer: Option<Nanos>, mut draws: Stream) -> Sighting {
        let visits = &observed.visits;
        let mut by_place: BTreeMap<PlaceId, Vec<usize>> = BTreeMap::new();
        for (index, visit) in visits.iter().enumerate() {
            by_place.entry(visit.place.id).or_default().extend(window.contains(&visit.time).then_some(index));
        }

        let seen = |(place, indexes): (PlaceId, Vec<usize>)| {
            // Before the first answer, there is nothing to lose.
            let early = indexes.partition_point(|index| Some(visits[*index].time) < first_answer);
            let indexes = if early < indexes.len() { &indexes[early..] } else { &indexes };
            let first = (!indexes.is_empty()).then(|| pick(indexes, &mut draws));
            Seen { place, moments: first.map(|first| moments(visits, first, window.end, &mut draws)) }
        };
        let hit = |strike @ Strike { visit, action, .. }: &Strike| {
            let text = format!("{} at {}: {}", visit.node, visit.time.rounded(), strike.describe());
            Hit { place: visit.place.id, action: *action, text }
        };

        let (places, hits) = (by_place.into_iter().map(seen).collect(), observed.strikes.iter().map(hit).collect());
        Sighting { first_answer, places, hits, unsynced: observed.unsynced }
    }
}

fn moments(visits: &[Visit], first: usize, end: Nanos, draws: &mut Stream) -> Moments {
    let in_time = (first..visits.len()).take_while(|index| visits[*index].time < end);
    let near: Vec<usize> = in_time.filter(|index| visits[*index].node == visits[first].node).take(REACH).collect();

    let sync =
        near.iter().find(|index| visits[**index].place.call == CallKind::Sync).map(|index| moment(visits, *index));
    Moments {
        own: moment(visits, first),
        sync,
        later: (near.len() > 1).then(|| moment(visits, pick(&near[1..], draws))),
    }
}

fn moment(visits: &[Visit], index: usize) -> Moment {
    let Visit { time, node, ref place } = visits[index];
    let same = visits[..index].iter().rev().filter(|other| other.node == node && other.place.id == place.id);

    // Halfway between two calls, the failpoint still finds the second one when shrinking shifts their times.
    let previous = same.clone().map(|other| other.time).find(|other| *other < in_millis(time)).unwrap_or_default();
    let armed_at = in_millis(Nanos(previous.0.midpoint(time.0)));
    let skip = same.take_while(|other| other.time >= armed_at).count() as u32;
    Moment { place: place.id, call: place.call, node, time, armed_at, skip }
}
