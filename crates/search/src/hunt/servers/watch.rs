//! What a nemesis knows about its run.

use super::cluster::Cluster;
use super::corpus::Stake;
use super::faults::Class;
use super::{MILLISECOND, in_millis};
use splitbrain_core::node::{Nanos, NodeId, SortedMap, SortedSet};
use splitbrain_core::programs::failpoints::{FailpointAction, Milestone, Observed, ObservedCall, Selector, Side};
use splitbrain_core::programs::places::{CallKind, Place, PlaceId};
use splitbrain_engine::faults::declared::{Failpoint, Fault};

/// The number of further writes that clients get acknowledged before a step relies on there being some.
const FEW_WRITES: u64 = 3;
/// The latest time between two writes makes up one of this many parts of their pace.
const MEMORY: u64 = 4;
/// A place with fewer calls in a run is not on the path of a request.
const BUSY_MIN: u64 = 4;
/// Two changes of the disk break the routine if both are this many times as frequent as their sequence.
const ROUTINE: u64 = 8;
/// A sequence that keeps coming is a part of the routine.
const BREAKS_MAX: u64 = 3;
/// This many calls take a small server one or two CPU seconds.
const CALLS_OF_OLD_AGE: u64 = 10_000;

#[derive(Clone, Default)]
pub struct Watch {
    landmarks: usize,
    /// The servers that are not ready, and the time at which the last one has become so.
    pub down: SortedSet<NodeId>,
    pub ready_at: Nanos,
    pub ended_at: SortedMap<NodeId, Nanos>,
    pub leader: Option<NodeId>,
    pub writes: u64,
    last_write: Nanos,
    /// The usual time between two acknowledged writes.
    pace: Option<Nanos>,
    calls: SortedMap<PlaceId, u64>,
    /// For each node, its latest change of the disk. For two such places, how often one has followed the other.
    latest: SortedMap<NodeId, PlaceId>,
    sequences: SortedMap<(PlaceId, PlaceId), u64>,
    /// Whether the latest call is a change of the disk that is new, or comes after another one than usual.
    pub is_out_of_routine: bool,
}

impl Watch {
    /// Reads the new landmarks. Faults have disturbed the writes up to `calm_from`.
    pub fn follow(&mut self, observed: &Observed, calm_from: Nanos) {
        for landmark in &observed.landmarks[std::mem::replace(&mut self.landmarks, observed.landmarks.len())..] {
            let (node, time) = (landmark.node, landmark.time);
            match landmark.event {
                Milestone::Starts => _ = self.down.insert(node),
                Milestone::IsReady => (_, self.ready_at) = (self.down.remove(&node), time),
                Milestone::Ends => _ = (self.down.insert(node), self.ended_at.insert(node, time)),
                Milestone::Leads => self.leader = Some(node),
                Milestone::Acknowledges => {
                    if self.writes > 0 && self.last_write >= calm_from {
                        let gap = time - self.last_write;
                        self.pace = Some(Nanos((self.pace.unwrap_or(gap).0 * (MEMORY - 1) + gap.0) / MEMORY));
                    }
                    (self.writes, self.last_write) = (self.writes + 1, time);
                }
            }
        }
    }

    pub fn count(&mut self, call: &ObservedCall) {
        let place = call.place.id;
        *self.calls.entry(place).or_default() += 1;

        self.is_out_of_routine = false;
        if Class::of(call.place.call).changes_disk()
            && let Some(before) = self.latest.insert(call.node, place)
        {
            let count = self.sequences.entry((before, place)).or_default();
            *count += 1;
            let is_rare = *count <= BREAKS_MAX && *count * ROUTINE <= self.calls[&before].min(self.calls[&place]);
            self.is_out_of_routine = (is_rare || self.calls[&place] == 1) && !self.down.contains(&call.node);
        }
    }

    /// Returns whether the servers have worked for as long as a hunt can afford.
    pub fn is_old(&self) -> bool {
        self.calls.values().sum::<u64>() >= CALLS_OF_OLD_AGE
    }

    /// Returns whether a call is ordinary work: its server is ready, and its place comes with most requests.
    pub fn is_busy(&self, call: &ObservedCall) -> bool {
        !self.down.contains(&call.node) && self.calls[&call.place.id] >= (self.writes / 2).max(BUSY_MIN)
    }

    pub fn stake(&self) -> Stake {
        if self.writes > 0 { Stake::Data } else { Stake::Nothing }
    }

    /// Returns whether the cluster has got over the faults that have ended at `since`. A workload may have no writes.
    pub fn serves(&self, since: Nanos, now: Nanos, cluster: &Cluster) -> bool {
        let since = since.max(self.ready_at);
        self.down.is_empty() && (self.last_write > since || now >= since + cluster.aftermath())
    }

    /// Returns the time of a few writes.
    pub fn few_writes(&self, cluster: &Cluster) -> Nanos {
        let least = Nanos(cluster.timeout.0 / 10);
        let time = self.pace.map_or(least * FEW_WRITES, |pace| pace * FEW_WRITES);
        in_millis(time.clamp(least, cluster.aftermath().max(least))).max(MILLISECOND)
    }
}

/// Returns the conditions that name a place. Unlike its ID, they survive changes of the program.
pub fn selector_of(place: &Place) -> Selector {
    // The characters with a meaning in patterns stand for any one.
    let file = place.subject.replace(['[', ']', '{', '}', '!', '\\'], "?").replace("**", "*");
    let words = place.subject.trim_matches('"');
    Selector {
        place: None,
        call: Some(place.call),
        file: (place.call.is_on_disk() && file != ".").then_some(file),
        line: (place.call == CallKind::Log && !words.is_empty()).then(|| words.to_owned()),
        function: place.function.clone(),
    }
}

/// Returns the failpoint that strikes at the last of these calls. It is armed no earlier than `from`.
pub fn failpoint_at(calls: &[ObservedCall], from: Nanos, action: FailpointAction, side: Side, disk: u32) -> Fault {
    let (own, earlier) = calls.split_last().expect("there is a call");
    let mut selector = selector_of(&own.place);
    if !selector.matches(own) {
        selector = Selector { place: Some(own.place.id), call: selector.call, ..Selector::default() };
    }
    let alike = earlier.iter().rev().filter(|call| call.node == own.node && selector.matches(call));

    // Halfway between two calls, the failpoint still finds the second one when shrinking shifts their times.
    let previous = alike.clone().map(|call| call.time).find(|time| *time < in_millis(own.time)).unwrap_or_default();
    let armed_at = in_millis(Nanos(previous.0.midpoint(own.time.0))).max(from).min(own.time);
    let skip = alike.take_while(|call| call.time >= armed_at).count() as u32;

    let mut failpoint = Failpoint::new(action).side(side);
    let Selector { place, call, file, function, line } = selector;
    (failpoint.place, failpoint.call, failpoint.file, failpoint.function) = (place, call, file, function);
    (failpoint.line, failpoint.skip) = (line, (skip > 0).then_some(skip));
    failpoint.choice = action.is_power_failure().then_some(disk);
    failpoint.on(own.node).at(armed_at)
}
