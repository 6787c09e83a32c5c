//! All places that a hunt has covered, with runs that reach them. Each pair of a place and a fault gets one try before
//! any gets a second, and rare places come first.

use super::blows::{Blow, Class};
use super::calls::Stake;
use super::cluster::Cluster;
use super::coverage::{Coverage, CoveredPlace, InjectionPoint, InjectionPoints};
use super::mutation::{end_of, start_of};
use super::steps::Step;
use crate::hunt::PlaceCount;
use crate::hunt::job::Job;
use crate::hunt::strategy::{pick, rarity, weighted_index};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::places::PlaceId;
use splitbrain_core::node::{Nanos, SortedMap, SortedSet, Stream};
use splitbrain_engine::faults::declared::Kind;
use std::collections::VecDeque;
use std::sync::Arc;

/// The number of recent runs that each place remembers.
const ENTRIES_MAX: usize = 8;
/// A place with acknowledged data to lose counts this many times as much as one without.
const WEIGHT_OF_DATA: u64 = 16;

/// Servers have hundreds of places that log and few that rename, so each class gets a share of the tries.
const SHARES: [Class; 16] = {
    use Class::{Log, Metadata, Read, Send, Sync, Write};
    [Metadata, Metadata, Metadata, Metadata, Metadata, Sync, Sync, Sync, Sync, Write, Write, Log, Log, Send, Send, Read]
};

#[derive(Default)]
pub struct Corpus {
    places: SortedMap<PlaceId, PlaceState>,
    /// The places at which a failpoint has struck.
    injected: SortedSet<PlaceId>,
    branches: u64,
    crash_states: u64,
}

#[derive(Default)]
struct PlaceState {
    about: String,
    summary: Acquaintance,
    /// The number of branches for it. They take its faults in turn.
    tries: usize,
    /// The same for each operation and action that has preceded the call.
    tries_after: SortedMap<String, u64>,
    /// Some runs that reach it, with the newest first.
    entries: VecDeque<Entry>,
    /// That of all entries.
    stake: Stake,
    /// The shortest episode with which a short run has reached it with data, and the number of such runs.
    steps: Vec<Step>,
    short_runs: u64,
}

/// What a run needs to know about a place.
#[derive(Clone, Copy, Default)]
pub struct Acquaintance {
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
}

impl Entry {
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
    pub blow: Blow,
    pub is_first_try: bool,
}

/// How far a place has got through its faults.
#[derive(Clone, Copy)]
struct Progress {
    class: Class,
    /// The number of tries that all of them have had.
    round: usize,
    /// The index of the next one.
    rank: usize,
    faults: usize,
}

impl PlaceState {
    fn progress(&self, cluster: &Cluster) -> Option<Progress> {
        let class = Class::of(self.entries.front()?.points.own.call);
        let faults = class.blows(cluster).count();
        Some(Progress { class, round: self.tries / faults, rank: self.tries % faults, faults })
    }

    /// Rare places come first. So do the few at which every write reaches the disk, because all data depends on them.
    fn promise(&self, rank: usize) -> u64 {
        let weight = if self.stake > Stake::Nothing { WEIGHT_OF_DATA } else { 1 };
        let stores = |entry: &Entry| entry.points.is_busy && Class::of(entry.points.own.call).changes_disk();
        let runs = if self.entries.iter().any(stores) { 1 } else { self.summary.runs };
        1 + weight * rarity(runs).isqrt() * 64 / (1 + rank as u64).pow(2)
    }

    /// Takes the least tried circumstances. The prefix is most of the cost, so the shorter of two wins then.
    fn choose_entry(&mut self, blow: Blow, cluster: &Cluster, draws: &mut Stream) -> &Entry {
        // The faults of a plan go on after a failpoint, and make its branch long.
        let tries = |entry: &Entry| self.tries_after.get(&entry.points.after).copied().unwrap_or(0);
        let hides_loss = |entry @ Entry { points, .. }: &Entry| {
            blow.is_prompt.then_some([points.answered.is_none(), entry.is_during_fault(), !points.is_sole_write])
        };
        let rank = |entry: &Entry| (entry.job.plan != cluster.short, hides_loss(entry), tries(entry));
        let least = self.entries.iter().map(rank).min();
        let fresh: Vec<&Entry> = self.entries.iter().filter(|entry| Some(rank(entry)) == least).collect();

        let entry = std::cmp::min_by_key(pick(&fresh, draws), pick(&fresh, draws), |entry| entry.points.own.time);
        *self.tries_after.entry(entry.points.after.clone()).or_default() += 1;
        entry
    }

    /// Runs with more at stake displace the others, whose tries no longer count.
    fn add_entry(&mut self, entry: Entry) {
        if entry.points.stake > self.stake {
            self.entries.clear();
            (self.stake, self.tries) = (entry.points.stake, 0);
        }
        if entry.points.stake < self.stake {
            return;
        }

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
    pub fn count(&self, cluster: &Cluster) -> PlaceCount {
        let faults = self.places.values().filter_map(|state| Some((state.tries, state.progress(cluster)?.faults)));
        PlaceCount {
            seen: self.places.len(),
            hit: self.injected.len(),
            branches: self.branches,
            pairs: faults.clone().map(|(_, faults)| faults).sum(),
            pairs_tried: Some(faults.map(|(tries, faults)| tries.min(faults)).sum()),
            crash_states: self.crash_states,
        }
    }

    /// Describes the places at which no failpoint has struck, with those that change the disk first.
    pub fn never_hit(&self) -> Vec<String> {
        let mut missed = Vec::from_iter(self.places.iter().filter(|(place, _)| !self.injected.contains(place)));
        missed.compact_sort_by_key(|(_, state)| {
            let changes_disk = state.entries.front().is_some_and(|it| Class::of(it.points.own.call).changes_disk());
            (state.entries.is_empty(), !changes_disk, state.stake == Stake::Nothing, state.summary.runs)
        });
        let line = |(place, state): (&PlaceId, &PlaceState)| {
            let remark =
                if state.entries.is_empty() { "; reached only after an error, a failure or the faults" } else { "" };
            format!("{place} {}{remark}", state.about).trim_end().to_owned()
        };
        missed.into_iter().map(line).collect()
    }

    pub fn acquaintances(&self) -> SortedMap<PlaceId, Acquaintance> {
        self.places.iter().map(|(place, state)| (*place, state.summary)).collect()
    }

    /// Returns whether the run has reached a new place.
    pub fn add(&mut self, job: &Job, coverage: &Coverage, has_passed: bool) -> bool {
        self.injected.extend(coverage.injections.iter().map(|injection| injection.place));
        self.branches += u64::from(job.prefix().is_some());
        self.crash_states += coverage.restarts.count;

        // A failpoint that has missed would strike in a longer run, and take the call of the next one.
        let faults = job.mutation.iter().flat_map(|mutation| &mutation.faults);
        let has_missed = faults.filter(|it| matches!(it.kind, Kind::Failpoint(_))).count() > coverage.injections.len();
        let can_branch = has_passed && coverage.allows_injection() && !has_missed;
        let short_run = job.mutation.as_ref().filter(|mutation| mutation.prefix.is_none());
        let (job, known) = (Arc::new(job.clone()), self.places.len());

        for CoveredPlace { place, points, about } in &coverage.places {
            let state = self.places.entry(*place).or_default();
            about.iter().for_each(|about| state.about.clone_from(about));
            let Some(points) = points.clone() else { continue };
            state.summary.runs += 1;

            let has_data = points.stake > Stake::Nothing;
            if can_branch {
                state.add_entry(Entry { job: job.clone(), points, pace: coverage.pace });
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
        self.places.values().any(|state| state.progress(cluster).is_some_and(|progress| progress.round == 0))
    }

    /// Chooses a place and a fault for a branch, unless the corpus is empty.
    pub fn next_target(&mut self, cluster: &Cluster, draws: &mut Stream) -> Option<Target<'_>> {
        let all = self.places.iter().filter_map(|(place, state)| Some((*place, state, state.progress(cluster)?)));
        let round = all.clone().map(|(.., progress)| progress.round).min()?;
        let due = Vec::from_iter(all.filter(|(.., progress)| progress.round == round));

        let exists = |class: &Class| due.iter().any(|(.., progress)| progress.class == *class);
        let class = pick(&Vec::from_iter(SHARES.into_iter().filter(exists)), draws);

        // Chance decides only between places that are nearly equal.
        let of_class = due.into_iter().filter(|(.., progress)| progress.class == class);
        let scored =
            of_class.map(|(place, state, it)| (state.promise(it.rank) * (64 + draws.below(64)), place, it.rank));
        let (_, place, rank) = scored.max()?;

        let state = self.places.get_mut(&place)?;
        state.tries += 1;
        let blow = class.blows(cluster).nth(rank)?;
        Some(Target { entry: state.choose_entry(blow, cluster, draws), blow, is_first_try: round == 0 })
    }

    /// Chooses an episode that has made a server do something rare to its files, such as installing a snapshot.
    pub fn rare_episode(&self, draws: &mut Stream) -> Option<Vec<Step>> {
        let weight = |state: &PlaceState| match state.entries.front().map(|entry| Class::of(entry.points.own.call)) {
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
