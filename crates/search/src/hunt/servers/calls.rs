//! The calls of one run, with what clients and actions have done before each.

use super::coverage::{InjectionPoint, InjectionPoints, Name};
use super::faults::Class;
use super::in_millis;
use crate::hunt::job::Job;
use crate::hunt::strategy::pick;
use serde::{Deserialize, Serialize};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::failpoints::{Landmark, Milestone, ObservedCall};
use splitbrain_core::node::places::{CallKind, PlaceId};
use splitbrain_core::node::{Nanos, NodeId, SortedMap, Stream};
use splitbrain_engine::observe::requests::Outcome;
use splitbrain_scenario::{Observations, Runnable};
use std::ops::Range;

/// The number of later calls that still belong to what a place has begun.
const REACH: usize = 64;
/// A place with fewer calls in a run is not on the path of a request.
const BUSY_MIN: usize = 4;

/// What a fault at a call can destroy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stake {
    #[default]
    Nothing,
    /// The cluster has acknowledged a write.
    Data,
    /// It has done so since its node has first changed the file of the call.
    DataInFile,
}

struct Write {
    /// From its arrival to its end.
    open: Range<Nanos>,
    has_succeeded: bool,
    /// A compare-and-set can succeed without that.
    has_changed_data: bool,
    /// The node that its client has asked.
    node: NodeId,
}

pub struct Calls<'a> {
    pub all: &'a [ObservedCall],
    landmarks: &'a [Landmark],
    /// The arrivals of all operations in their order, with their names.
    operations: Vec<(Nanos, &'static str)>,
    pub first_answer: Option<Nanos>,
    all_writes: Vec<Write>,
    /// What is at stake at each call.
    stakes: Vec<Stake>,
    /// The number of acknowledged writes.
    writes: usize,
    /// The time up to which a branch finds the same calls.
    end: Nanos,
    sync_max: Nanos,
}

impl<'a> Calls<'a> {
    /// Takes a run that no hunt has chosen.
    pub fn of_run(drawn: &dyn Runnable, observations: &'a Observations) -> Self {
        Self::of(&Job::default(), drawn, observations)
    }

    pub(super) fn of(job: &Job, drawn: &dyn Runnable, Observations { requests, places, .. }: &'a Observations) -> Self {
        let mut operations = Vec::from_iter(requests.rows.iter().map(|request| (request.arrival, request.kind)));
        operations.compact_sort();

        let acknowledgements = places.landmarks.iter().filter(|landmark| landmark.event == Milestone::Acknowledges);
        let writes = Vec::from_iter(acknowledgements.map(|landmark| landmark.time));
        let first_answer = match drawn.harness().abilities.runs_commands {
            // Their clients begin by asking which commands there are.
            true => writes.first().copied(),
            false => requests.counted().find(|request| request.outcome == Outcome::Ok).map(|request| request.end),
        };

        let stakes = stakes(&places.calls, &writes);

        // Many runs end as their server restarts. It would recover in the same way if the faults went on.
        let mut end = drawn.scenario().file.run.length;
        let served = requests.rows.iter().find(|request| request.outcome == Outcome::Ok && request.arrival >= end);
        // No branch gets beyond a length that the user has set.
        let has_ended_early = job.mutation.as_ref().is_some_and(|it| it.reads_first && it.length == end);
        end = served.filter(|_| has_ended_early).map_or(end, |request| request.end);

        let reading = drawn.harness().abilities.operations.map(|operations| operations.mixed[0]);
        let all_writes = requests.rows.iter().filter(|request| Some(request.kind) != reading);
        let all_writes = all_writes
            .map(|it| {
                let has_succeeded = it.outcome == Outcome::Ok;
                let next_change = writes.get(writes.partition_point(|time| *time < it.arrival));
                let has_changed_data = has_succeeded && next_change.is_some_and(|time| *time <= it.end);
                Write { open: it.arrival..it.end, has_succeeded, has_changed_data, node: it.node }
            })
            .collect();

        // A sync may have to wait for another one.
        let sync_max = drawn.scenario().file.disk.sync.span().max * 2;
        let (all, landmarks) = (&places.calls[..], &places.landmarks[..]);
        let mut calls =
            Calls { all, landmarks, operations, first_answer, all_writes, stakes, writes: writes.len(), end, sync_max };

        // A write seldom shows its client what a read of the disk has returned.
        for index in (0..all.len()).filter(|index| all[*index].place.call == CallKind::Read) {
            if Some(calls.circumstances(index)[0]) != reading {
                calls.stakes[index] = calls.stakes[index].min(Stake::Data);
            }
        }
        calls
    }

    /// Returns the indexes of the calls that meet a condition.
    pub fn by_place(&self, counts: impl Fn(&ObservedCall) -> bool) -> SortedMap<PlaceId, Vec<usize>> {
        let mut by_place: SortedMap<PlaceId, Vec<usize>> = SortedMap::new();
        for (index, call) in self.all.iter().enumerate().filter(|(_, call)| counts(call)) {
            by_place.entry(call.place.id).or_default().push(index);
        }
        by_place
    }

    pub fn is_in_time(&self, call: &ObservedCall) -> bool {
        call.time < self.end
    }

    pub fn has_data(&self, index: usize) -> bool {
        self.stakes[index] > Stake::Nothing
    }

    /// The call itself may send the first acknowledgement.
    pub fn has_data_after(&self, index: usize) -> bool {
        self.has_data(self.following(index).next().unwrap_or(index))
    }

    /// Returns the median time between two acknowledged writes.
    pub fn pace(&self) -> Option<Nanos> {
        let writes = Vec::from_iter(self.landmarks.iter().filter(|it| it.event == Milestone::Acknowledges));
        let mut gaps = Vec::from_iter(writes.windows(2).map(|pair| pair[1].time.saturating_sub(pair[0].time)));
        gaps.compact_sort();
        gaps.get(gaps.len() / 2).copied()
    }

    /// Chooses one of these calls, with the most at stake. Rare circumstances are as likely as common ones.
    pub fn choose(&self, indexes: &[usize], draws: &mut Stream) -> usize {
        let highest = indexes.iter().map(|index| self.stakes[*index]).max();
        let best = indexes.iter().filter(|index| Some(self.stakes[**index]) == highest);

        let mut by_circumstances: SortedMap<_, Vec<usize>> = SortedMap::new();
        best.for_each(|index| by_circumstances.entry(self.circumstances(*index)).or_default().push(*index));
        let alike = pick(&Vec::from_iter(by_circumstances.values()), draws);
        pick(alike, draws)
    }

    /// Returns the latest operation before a call, and the latest action.
    fn circumstances(&self, index: usize) -> [&'static str; 2] {
        let time = self.all[index].time;
        let operation = self.operations[..self.operations.partition_point(|(arrival, _)| *arrival <= time)].last();
        let action = self.latest(time, |it| if let Milestone::Acts(name) = it.event { Some(name) } else { None });
        [operation.map_or("", |(_, name)| name), action.unwrap_or_default()]
    }

    fn latest<T>(&self, time: Nanos, select: impl Fn(&Landmark) -> Option<T>) -> Option<T> {
        self.landmarks[..self.landmarks.partition_point(|landmark| landmark.time <= time)].iter().rev().find_map(select)
    }

    /// Returns the next calls of the same node, without its reads.
    fn following(&self, first: usize) -> impl Iterator<Item = usize> {
        let in_time = (first + 1..self.all.len()).take_while(|index| self.is_in_time(&self.all[*index]));
        let counts = move |call: &ObservedCall| call.node == self.all[first].node && call.place.call != CallKind::Read;
        in_time.filter(move |index| counts(&self.all[*index])).take(REACH)
    }

    /// Returns the first sync of its node from a call on.
    pub fn next_sync(&self, first: usize) -> Option<usize> {
        [first].into_iter().chain(self.following(first)).find(|index| self.all[*index].place.call == CallKind::Sync)
    }

    /// Samples the calls of one place.
    pub fn points_among(&self, indexes: &[usize], draws: &mut Stream) -> InjectionPoints {
        let first = self.choose(indexes, draws);
        let following: Vec<usize> = self.following(first).collect();
        let open = self.all_writes.iter().filter(|it| it.has_changed_data && it.open.contains(&self.all[first].time));
        let answered = open.min_by_key(|write| write.open.end);
        let leader = self.latest(self.all[first].time, |it| (it.event == Milestone::Leads).then_some(it.node));
        let own = &self.all[first];
        let is_repetition = |call: &&ObservedCall| (call.node, call.place.id) == (own.node, own.place.id);
        InjectionPoints {
            own: self.point(first),
            sync: self.next_sync(first).map(|index| self.point(index)),
            later: (!following.is_empty()).then(|| self.point(pick(&following, draws))),
            again: self.all[first + 1..].iter().find(is_repetition).map(|call| call.time),
            stake: self.stakes[first],
            is_busy: indexes.iter().filter(|index| self.has_data(**index)).count() >= (self.writes / 2).max(BUSY_MIN),
            after: self.circumstances(first).join(" "),
            leader: leader.or(answered.map(|write| write.node)),
            answered: answered.map(|write| write.open.end),
            is_sole_write: answered.is_some_and(|write| self.is_sole(&write.open)),
        }
    }

    /// A server may still work on the write before this one, if its client has given up.
    fn is_sole(&self, write: &Range<Nanos>) -> bool {
        let overlapping = self.all_writes.iter().filter(|it| it.open.start <= write.end && write.start <= it.open.end);
        let previous = self.all_writes.iter().filter(|it| it.open.start < write.start).max_by_key(|it| it.open.start);
        overlapping.count() == 1 && previous.is_none_or(|previous| previous.has_succeeded)
    }

    pub fn point(&self, index: usize) -> InjectionPoint {
        let ObservedCall { time, node, ref place, .. } = self.all[index];
        let name = Name::of(place);
        let is_alike =
            |other: &ObservedCall| other.place.id == place.id || other.place.call == place.call && name.fits(other);
        let same = self.all[..index].iter().rev().filter(|other| other.node == node && is_alike(other));

        // Halfway between two calls, the failpoint still finds the second one when shrinking shifts their times.
        let previous = same.clone().map(|other| other.time).find(|other| *other < in_millis(time)).unwrap_or_default();
        let armed_at = in_millis(Nanos(previous.0.midpoint(time.0)));
        assert!(armed_at <= time, "a failpoint is armed before its call");

        let skip = same.take_while(|other| other.time >= armed_at).count() as u32;
        InjectionPoint {
            place: place.id,
            call: place.call,
            node,
            time,
            armed_at,
            skip,
            sync_max: self.sync_max,
            name: Some(name),
        }
    }
}

/// `writes` has the times of the acknowledgements, in their order.
fn stakes<'a>(calls: &'a [ObservedCall], writes: &[Nanos]) -> Vec<Stake> {
    let mut first_changes = SortedMap::new();
    let stake = |call: &'a ObservedCall| {
        let file = (call.node, &call.path);
        if Class::of(call.place.call).changes_disk() {
            first_changes.entry(file).or_insert(call.time);
        }

        match (writes[..writes.partition_point(|write| *write < call.time)].last(), first_changes.get(&file)) {
            (None, _) => Stake::Nothing,
            (Some(write), Some(change)) if change <= write => Stake::DataInFile,
            (Some(_), _) => Stake::Data,
        }
    };
    calls.iter().map(stake).collect()
}
