//! All places that a hunt has covered, with runs that reach them. Each pair of a place and a fault gets one try before
//! any gets a second, and rare places come first. A branch whose failpoint has not struck is no try.

mod handover;

use super::calls::Stake;
use super::cluster::Cluster;
use super::coverage::{Coverage, CoveredPlace, InjectionPoint, InjectionPoints};
use super::faults::{Class, FAULTS_MAX, Lane, PlaceFault, Sequel};
use super::mutation::{end_of, start_of};
use super::pairs::{Aim, Tries};
use super::steps::Step;
use crate::hunt::PlaceCount;
use crate::hunt::job::Job;
use crate::hunt::strategy::{pick, rarity, weighted_index};
use handover::Unseen;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::failpoints::FailpointAction;
use splitbrain_core::node::places::{CallKind, PlaceId};
use splitbrain_core::node::{Nanos, SortedMap, SortedSet, Stream};
use std::collections::VecDeque;
use std::sync::Arc;

/// The number of recent runs that each place remembers.
const ENTRIES_MAX: usize = 8;
const ENTRIES_DRAWN: usize = 4;
/// A place with acknowledged data to lose counts this many times as much as one without.
const WEIGHT_OF_DATA: u64 = 16;

/// Servers have hundreds of places that log and few that rename, so the classes take turns in this order.
#[rustfmt::skip]
const TURNS: [Lane; 20] = {
    use Class::{Log, Metadata, Read, Send, Sync, Write};
    use Lane::{LateErrors, Of, Races};
    [
        Of(Metadata), Of(Sync), Of(Write), Races, Of(Metadata), Of(Sync), Of(Log), Of(Metadata), Races, Of(Send),
        Of(Sync), Of(Read), Of(Metadata), LateErrors, Of(Write), Races, Of(Sync), Of(Log), Of(Metadata), Of(Send),
    ]
};

#[derive(Default)]
pub struct Corpus {
    places: SortedMap<PlaceId, PlaceState>,
    /// The places at which a failpoint has struck.
    injected: SortedSet<PlaceId>,
    branches: u64,
    crash_states: u64,
    /// The index in [`TURNS`] from which the next branch looks for its lane.
    turn: usize,
}

#[derive(Default)]
struct PlaceState {
    about: String,
    summary: CoverageEntry,
    /// By the rank of the fault.
    tries: [Tries; FAULTS_MAX],
    /// The number of its branches for each operation and action that has preceded the call.
    tries_after: SortedMap<String, u64>,
    /// Some runs that reach it, with the newest first.
    entries: VecDeque<Entry>,
    /// That of all entries.
    stake: Stake,
    /// The shortest episode with which a short run has reached it with data, and the number of such runs.
    steps: Vec<Step>,
    short_runs: u64,
    /// That of the entries, or of those of an earlier hunt.
    call: Option<CallKind>,
    /// `None` once this hunt has reached it.
    unseen: Option<Unseen>,
    /// Whether it waits until the other places have had as many turns.
    is_for_other_shard: bool,
}

/// What a run needs to know about a place.
#[derive(Clone, Copy, Default)]
pub struct CoverageEntry {
    /// The number of runs that have reached it, not counting the prefixes of branches.
    pub runs: u64,
    /// The number of its crash states that have been tried.
    pub crash_states: u32,
}

/// A run that passes a place.
pub struct Entry {
    pub job: Arc<Job>,
    pub points: InjectionPoints,
    /// See [`Coverage::pace`].
    pub pace: Option<Nanos>,
    /// The number of its branches whose failpoint has not struck.
    pub misses: u32,
}

impl Entry {
    /// After a failed sync, a plan could restart the server and then cut its power, which hardly any server survives.
    fn allows(&self, fault: PlaceFault, cluster: &Cluster) -> bool {
        let fails_sync = fault.action == FailpointAction::Error && self.points.own.call == CallKind::Sync;
        !fails_sync || self.job.plan == cluster.short
    }

    /// Clients hurry when the faults end. A branch ends them later, so a call that a client has caused would not come.
    fn is_after_faults(&self) -> bool {
        self.job.mutation.as_ref().is_some_and(|mutation| mutation.length <= self.points.own.time)
    }

    fn is_before_faults(&self) -> bool {
        let is_later = |fault| self.points.own.time < start_of(fault);
        self.job.mutation.as_ref().is_some_and(|mutation| mutation.faults.iter().all(is_later))
    }

    /// Further cuts could then leave no majority at all.
    fn is_during_fault(&self) -> bool {
        let InjectionPoint { armed_at, time, .. } = self.points.own;
        let mut faults = self.job.mutation.iter().flat_map(|mutation| &mutation.faults);
        faults.any(|fault| start_of(fault) <= time && armed_at <= end_of(fault))
    }
}

/// The place and the fault of the next branch.
pub struct Target<'a> {
    pub entry: &'a Entry,
    pub fault: PlaceFault,
    pub is_first_try: bool,
    pub aim: Aim,
}

/// How far a place has got through its faults in one lane.
#[derive(Clone, Copy)]
struct Progress {
    lane: Lane,
    /// The number of turns that all of them have had.
    round: u32,
    /// The next one.
    fault: PlaceFault,
    rank: usize,
    /// The number of those before it that the cluster must survive.
    position: usize,
}

impl PlaceState {
    /// Returns `None` unless a branch can reach it.
    fn class(&self) -> Option<Class> {
        self.entries.front().map(|entry| Class::of(entry.points.own.call))
    }

    fn pairs(&self, cluster: &Cluster) -> usize {
        self.call.map_or(0, |call| Class::of(call).faults(cluster).count())
    }

    fn progress(&self, cluster: &Cluster) -> Vec<Progress> {
        let Some(class) = self.class() else { return Vec::new() };
        let in_lane = |lane: Lane| {
            let is_possible = |fault: PlaceFault| self.entries.iter().any(|it| it.allows(fault, cluster));
            let possible = class.faults(cluster).filter(|(_, fault)| fault.lane(class) == lane && is_possible(*fault));
            let (position, (rank, fault)) =
                possible.enumerate().min_by_key(|(_, (rank, _))| self.tries[*rank].round())?;
            Some(Progress { lane, round: self.tries[rank].round(), fault, rank, position })
        };
        [Lane::Of(class), Lane::Races, Lane::LateErrors].into_iter().filter_map(in_lane).collect()
    }

    /// Returns whether its calls go on next to the requests, and are neither a part of them nor of a start.
    fn is_in_background(&self) -> bool {
        let repeats = 2 * self.entries.iter().filter(|entry| entry.points.again.is_some()).count() > self.entries.len();
        self.stake > Stake::Nothing
            && !self.entries.iter().any(|entry| entry.points.is_busy)
            && (repeats || self.entries.iter().any(Entry::is_before_faults))
    }

    /// Returns whether its pairs in a lane come after all others of their round.
    fn is_unlikely(&self, lane: Lane, cluster: &Cluster) -> bool {
        let suits = matches!(lane, Lane::Of(_)) || self.is_in_background();
        !suits || cluster.spares_first_start && self.stake == Stake::Nothing
    }

    /// Notes the result of a branch from the run with this seed.
    fn end_try(&mut self, aim: Aim, seed: u64, has_struck: bool) {
        if let Some(tries) = self.tries.get_mut(aim.rank).filter(|_| aim.stake == self.stake) {
            tries.end(has_struck);
        }

        let parents = self.entries.iter_mut().filter(|it| it.job.seed == seed && it.points.own.time == aim.time);
        parents.for_each(|entry| entry.misses += u32::from(!has_struck));
    }

    /// Rare places come first. So do the few at which every write reaches the disk, because all data depends on them.
    fn promise(&self, position: usize) -> u64 {
        let weight = if self.stake > Stake::Nothing { WEIGHT_OF_DATA } else { 1 };
        let stores = |entry: &Entry| entry.points.is_busy && Class::of(entry.points.own.call).changes_disk();
        let runs = if self.entries.iter().any(stores) { 1 } else { self.summary.runs };
        1 + weight * rarity(runs).isqrt() * 64 / (1 + position as u64).pow(2)
    }

    /// Takes the least tried circumstances. The prefix is most of the cost, so the shortest of a few wins then.
    fn choose_entry(&mut self, fault: PlaceFault, cluster: &Cluster, draws: &mut Stream) -> &Entry {
        // The faults of a plan go on after a failpoint, and make its branch long.
        let tries = |entry: &Entry| self.tries_after.get(&entry.points.after).copied().unwrap_or(0);
        let hides_loss = |entry @ Entry { points, .. }: &Entry| {
            fault.needs_open_write().then_some([
                points.answered.is_none(),
                entry.is_during_fault(),
                !points.is_sole_write,
            ])
        };
        let hides_race = |entry: &Entry| fault.sequel == Sequel::Restart && entry.is_during_fault();
        let rank = |it: &Entry| {
            (it.misses, it.job.plan != cluster.short, it.is_after_faults(), hides_race(it), hides_loss(it), tries(it))
        };
        let possible = self.entries.iter().filter(|entry| entry.allows(fault, cluster));
        let least = possible.clone().map(rank).min();
        let fresh: Vec<&Entry> = possible.filter(|entry| Some(rank(entry)) == least).collect();

        let drawn = (0..ENTRIES_DRAWN).map(|_| pick(&fresh, draws));
        let entry = drawn.min_by_key(|entry| entry.points.own.time).expect("some are drawn");
        *self.tries_after.entry(entry.points.after.clone()).or_default() += 1;
        entry
    }

    /// Runs with more at stake displace the others, whose tries no longer count.
    fn add_entry(&mut self, entry: Entry) {
        if entry.points.stake > self.stake {
            self.entries.clear();
            (self.stake, self.tries) = (entry.points.stake, Default::default());
        }
        if entry.points.stake < self.stake {
            return;
        }

        self.call = Some(entry.points.own.call);
        self.entries.push_front(entry);
        if self.entries.len() > ENTRIES_MAX {
            // The only entry for its circumstances stays.
            let alike = |entry: &Entry| self.entries.iter().filter(|it| it.points.after == entry.points.after).count();
            let oldest = self.entries.iter().rposition(|entry| alike(entry) > 1);
            self.entries.remove(oldest.unwrap_or(ENTRIES_MAX));
        }
    }
}

impl Corpus {
    /// Iterates over the places that this hunt has reached.
    fn seen(&self) -> impl Iterator<Item = (&PlaceId, &PlaceState)> {
        self.places.iter().filter(|(_, state)| state.unseen.is_none())
    }

    /// The failpoints of earlier hunts count too.
    pub fn count(&self, cluster: &Cluster) -> PlaceCount {
        let tries = self.seen().flat_map(|(_, state)| state.tries);
        PlaceCount {
            seen: self.seen().count(),
            hit: self.seen().filter(|(place, _)| self.injected.contains(place)).count(),
            branches: self.branches,
            pairs: self.seen().map(|(_, state)| state.pairs(cluster)).sum(),
            pairs_tried: Some(tries.filter(|tries| tries.has_struck()).count()),
            crash_states: self.crash_states,
        }
    }

    /// Describes the places at which no failpoint has struck, with those that change the disk first.
    pub fn never_hit(&self) -> Vec<String> {
        let mut missed = Vec::from_iter(self.seen().filter(|(place, _)| !self.injected.contains(place)));
        missed.compact_sort_by_key(|(_, state)| {
            let changes_disk = state.class().is_some_and(Class::changes_disk);
            (state.entries.is_empty(), !changes_disk, state.stake == Stake::Nothing, state.summary.runs)
        });
        let line = |(place, state): (&PlaceId, &PlaceState)| {
            let remark =
                if state.entries.is_empty() { "; reached only after an error, a failure or the faults" } else { "" };
            format!("{place} {}{remark}", state.about).trim_end().to_owned()
        };
        missed.into_iter().map(line).collect()
    }

    pub fn coverage_entries(&self) -> SortedMap<PlaceId, CoverageEntry> {
        self.seen().map(|(place, state)| (*place, state.summary)).collect()
    }

    /// Returns whether the run has reached a new place.
    pub fn add(&mut self, job: &Job, coverage: &Coverage, has_passed: bool) -> bool {
        for CoveredPlace { place, about, .. } in &coverage.places {
            about.iter().for_each(|name| self.recognise(*place, name));
        }
        self.injected.extend(coverage.injections.iter().map(|injection| injection.place));
        self.branches += u64::from(job.prefix().is_some());
        self.crash_states += coverage.restarts.count;

        if let Some(aim) = job.mutation.as_ref().and_then(|mutation| mutation.aim)
            && let Some(state) = self.places.get_mut(&aim.place)
        {
            state.end_try(aim, job.seed, !coverage.has_missed);
        }

        let can_branch = has_passed && coverage.allows_injection();
        let short_run = job.mutation.as_ref().filter(|mutation| mutation.prefix.is_none());
        let (job, known) = (Arc::new(job.clone()), self.places.len());

        for CoveredPlace { place, points, about } in &coverage.places {
            let state = self.places.entry(*place).or_default();
            state.unseen = None;
            about.iter().for_each(|about| state.about.clone_from(about));
            let Some(points) = points.clone() else { continue };
            state.summary.runs += 1;

            let has_data = points.stake > Stake::Nothing;
            if can_branch {
                state.add_entry(Entry { job: job.clone(), points, pace: coverage.pace, misses: 0 });
            }
            if has_data && let Some(short_run) = short_run {
                if state.short_runs == 0 || short_run.steps.len() <= state.steps.len() {
                    state.steps.clone_from(&short_run.steps);
                }
                state.short_runs += 1;
            }
        }

        // The runs of a round begin with the same counts.
        for (place, count) in &coverage.restarts.tried {
            let tried = &mut self.places.entry(*place).or_default().summary.crash_states;
            *tried = (*tried).max(*count);
        }
        self.places.len() > known
    }

    /// Returns whether a pair of a place and a fault has had no try.
    pub fn has_untried_pairs(&self, cluster: &Cluster) -> bool {
        self.places.values().any(|state| state.progress(cluster).iter().any(|progress| progress.round == 0))
    }

    /// Returns whether one of those has acknowledged data to lose.
    pub fn has_untried_pairs_with_data(&self, cluster: &Cluster) -> bool {
        let with_data = self.places.values().filter(|state| state.stake > Stake::Nothing);
        with_data.flat_map(|state| state.progress(cluster)).any(|progress| progress.round == 0)
    }

    /// Chooses a place and a fault for a branch, unless the corpus is empty.
    pub fn next_target(&mut self, cluster: &Cluster, draws: &mut Stream) -> Option<Target<'_>> {
        let all = self
            .places
            .iter()
            .flat_map(|(place, state)| state.progress(cluster).into_iter().map(move |it| (*place, state, it)));
        let all = Vec::from_iter(all);
        let urgency = |(_, state, progress): &(_, &PlaceState, Progress)| {
            (progress.round, state.is_unlikely(progress.lane, cluster), state.is_for_other_shard)
        };
        let first @ (round, ..) = all.iter().map(urgency).min()?;
        let due = Vec::from_iter(all.into_iter().filter(|it| urgency(it) == first));

        let exists = |lane: &Lane| due.iter().any(|(.., progress)| progress.lane == *lane);
        let (turn, lane) = TURNS.into_iter().enumerate().cycle().skip(self.turn).find(|(_, lane)| exists(lane))?;
        self.turn = turn + 1;

        // Chance decides only between places that are nearly equal.
        let in_lane = due.into_iter().filter(|(.., progress)| progress.lane == lane);
        let scored = in_lane.map(|(place, state, it)| (state.promise(it.position) * (64 + draws.below(64)), place, it));
        let (_, place, Progress { fault, rank, .. }) = scored.max_by_key(|(score, ..)| *score)?;

        let state = self.places.get_mut(&place)?;
        let is_first_try = round == 0;
        state.tries[rank].begin();
        let entry = state.choose_entry(fault, cluster, draws);
        let aim = Aim { place, rank, stake: entry.points.stake, time: entry.points.own.time };
        Some(Target { entry, fault, is_first_try, aim })
    }

    /// Chooses an episode that has made a server do something rare to its files, such as installing a snapshot.
    pub fn rare_episode(&self, draws: &mut Stream) -> Option<Vec<Step>> {
        let weight = |state: &PlaceState| match state.call.map(Class::of) {
            Some(Class::Metadata | Class::Sync) if !state.steps.is_empty() => rarity(state.short_runs),
            _ => 0,
        };
        let weights: Vec<u64> = self.places.values().map(weight).collect();
        if weights.iter().all(|weight| *weight == 0) {
            return None;
        }
        Some(self.places.values().nth(weighted_index(&weights, draws))?.steps.clone())
    }
}
