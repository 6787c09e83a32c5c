//! The guided walk: many short runs, most of which return to a rare delivery of an earlier one and go on from there
//! (Ecoffet et al. 2021, "First return, then explore").
//!
//! One seed of a hunt is one such search, with a memory of its own. So its result is the same in any worker and any
//! shard, and a longer hunt needs no more memory.

use super::Candidate;
use super::job::{Job, RunResult, failure_of, usage_of};
use super::strategy::{pick, rarity, weighted_index};
use splitbrain_core::node::{Nanos, Purpose, SortedMap, Stream};
use splitbrain_engine::erased::Mark;
use splitbrain_engine::faults::declared::Kind;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::overrides::Redraw;
use splitbrain_results::Record;
use splitbrain_scenario::swarm::Swarm;
use splitbrain_scenario::{Detour, Prepared, RunOptions};
use std::rc::Rc;

/// The lengths of a new walk, in units of its pace.
const LENGTHS: [u64; 3] = [15, 30, 60];

/// How far a walk goes on from a rare delivery, in units of its pace.
const FURTHER: [u64; 3] = [4, 8, 16];

/// How long before that delivery it may leave the earlier walk, in tenths of the pace.
const EARLIER: [u64; 4] = [0, 0, 5, 30];

/// So many new walks share a cluster, because drawing one costs as much as a walk.
const WALKS_PER_CLUSTER: u64 = 3;

/// Reaching a place counts as so many returns to it.
const REACH: u64 = 4;

/// What the set-up of a walk costs, in steps.
const SET_UP: u64 = 300;

/// The seeds of the clusters of one search are its own seed, followed by so many further places.
const CLUSTERS_MAX: u64 = 10_000;

/// A delivery that walks have made.
struct Place {
    /// How often walks have reached it or returned to it. Returning costs less, so that a rare place gets several
    /// tries.
    visits: u64,
    walk: Rc<Walk>,
    at: Nanos,
}

struct Walk {
    cluster: Rc<Prepared>,
    seed: u64,
    detour: Detour,
}

struct Search<'a> {
    candidate: &'a Candidate,
    seed: u64,
    draws: Stream,
    places: SortedMap<u32, Place>,
    /// Whether the scenario stays valid with a short `run.for`. One of its limits may need more time.
    may_shorten: bool,
    /// The number of walks that have begun at the start, and the latest one.
    fresh: u64,
    latest: Option<Rc<Walk>>,
    /// The clusters of a script, which know what their runs have used.
    watched: Vec<Rc<Prepared>>,
}

/// Walks until a run does not pass, or until so many steps are spent. Returns the result of the last walk.
pub(super) fn search(job: &Job, steps: u64, candidates: &[Candidate]) -> Record<RunResult> {
    let seed = job.seed;
    let draws = Stream::new(seed, Purpose::Swarm, 0);
    let candidate = &candidates[job.plan];
    let may_shorten = may_shorten(&candidate.swarm);
    let mut search = Search {
        candidate,
        seed,
        draws,
        places: SortedMap::new(),
        may_shorten,
        fresh: 0,
        latest: None,
        watched: Vec::new(),
    };

    let warm_up = steps / 8;
    let mut spent = 0;
    let mut acted = Vec::new();
    let last = loop {
        // At first every delivery looks rare. Later, two walks in three return to one.
        let returns = spent > warm_up && search.draws.below(3) > 0;
        let walk =
            if returns && !search.places.is_empty() { search.return_to_rare_place() } else { search.begin_anew() };

        let options = RunOptions { detour: Some(walk.detour.clone()), ..RunOptions::default() };
        let finished = walk.cluster.run(walk.seed, options);
        spent += SET_UP + finished.summary.last_step();
        acted.extend(finished.summary.bugs.iter().filter(|bug| bug.acted > 0).map(|bug| bug.bug.clone()));
        acted.dedup();

        let is_undecided = matches!(finished.summary.ending, Ending::Undecided(_));
        if is_undecided || failure_of(&walk.cluster, &finished).is_some() || spent >= steps {
            break walk;
        }
        search.learn(&walk, &finished.observations.marks);
    };

    // As a scenario of its own, it is reported, shrunk and stored like any other run.
    let Detour { redraw, length } = last.detour.clone();
    let mut record =
        Job { redraw, length: may_shorten.then_some(length), ..Job::new(job.plan, last.seed) }.run(candidates);
    for (bug, has_acted) in &mut record.result.bugs {
        *has_acted |= acted.contains(bug);
    }
    record.result.usage.extend(search.watched.iter().flat_map(|cluster| usage_of(cluster)));
    record
}

impl Search<'_> {
    fn begin_anew(&mut self) -> Rc<Walk> {
        let (cluster, seed) = match &self.latest {
            Some(latest) if !self.fresh.is_multiple_of(WALKS_PER_CLUSTER) => (latest.cluster.clone(), latest.seed),
            Some(_) | None => {
                let seed = self.seed.wrapping_mul(CLUSTERS_MAX).wrapping_add(self.fresh / WALKS_PER_CLUSTER);
                let cluster: Rc<Prepared> = self.candidate.swarm.draw(seed).into();
                self.watched.extend(cluster.harness().watcher().map(|_| cluster.clone()));
                (cluster, seed)
            }
        };
        self.fresh += 1;

        let length = pace_of(&cluster) * pick(&LENGTHS, &mut self.draws);
        let walk = self.walk(cluster, seed, Vec::new(), (Nanos::ZERO, length));
        self.latest.insert(walk).clone()
    }

    fn return_to_rare_place(&mut self) -> Rc<Walk> {
        assert!(!self.places.is_empty(), "no walk has reached a place");
        let weights = Vec::from_iter(self.places.values().map(|place| rarity(place.visits)));
        let index = weighted_index(&weights, &mut self.draws);
        let place = self.places.values_mut().nth(index).expect("each weight has a place");
        place.visits += 1;

        let (Walk { cluster, seed, detour }, at) = (&*place.walk, place.at);
        let (cluster, seed, pace) = (cluster.clone(), *seed, pace_of(cluster));
        let furthest_back = pace.0 / 10 * pick(&EARLIER, &mut self.draws);
        let back = self.draws.below(furthest_back + 1);
        let from = (at + Nanos(1)).saturating_sub(Nanos(back));
        let shared = detour.redraw.iter().filter(|redraw| redraw.from < from).copied().collect();

        let length = at + pace * pick(&FURTHER, &mut self.draws);
        self.walk(cluster, seed, shared, (from, length))
    }

    /// Returns a walk that draws anew `from` a time, and ends at about `length`.
    fn walk(
        &mut self,
        cluster: Rc<Prepared>,
        seed: u64,
        mut redraw: Vec<Redraw>,
        (from, length): (Nanos, Nanos),
    ) -> Rc<Walk> {
        redraw.push(Redraw { from, seed: self.draws.below(1_000_000) });

        // A scenario is invalid if one of its faults begins after the end.
        let file = &cluster.scenario().file;
        let last_fault = file.faults.iter().filter_map(|fault| Some(fault.timing.at?.max)).max().unwrap_or_default();
        let length = Nanos((length.max(last_fault).0 + 1).next_multiple_of(1_000_000));
        let length = if self.may_shorten { length.min(file.run.length) } else { file.run.length };
        Rc::new(Walk { cluster, seed, detour: Detour { redraw, length } })
    }

    fn learn(&mut self, walk: &Rc<Walk>, marks: &[Mark]) {
        let end = walk.cluster.scenario().file.run.length.saturating_sub(walk.cluster.base_timeout());
        for &Mark { signature, at } in marks.iter().filter(|mark| mark.at < end.min(walk.detour.length)) {
            let visits = self.places.get(&signature).map_or(0, |place| place.visits) + REACH;
            self.places.insert(signature, Place { visits, walk: walk.clone(), at });
        }
    }
}

fn may_shorten(swarm: &Swarm) -> bool {
    let shortest = format!("run.for={}", pace_of(swarm.plain()) * FURTHER[0]);
    swarm.plain_with(&[&swarm.declared().overrides[..], &[shortest]].concat()).is_some()
}

fn pace_of(cluster: &Prepared) -> Nanos {
    let mut kinds = cluster.scenario().file.faults.iter().map(|fault| &fault.kind);
    let pace = kinds.find_map(|kind| if let Kind::Walk(walk) = kind { Some(walk.pace) } else { None });
    pace.unwrap_or_else(|| cluster.base_timeout())
}
