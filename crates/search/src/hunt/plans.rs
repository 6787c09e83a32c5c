//! Spreads the seeds of a hunt over its plans, unless it is one for real servers.

use super::job::Job;
use super::{Candidate, Hunt, Method, Tally, choose, rarity};
use splitbrain_core::node::{Nanos, Stream};
use splitbrain_engine::overrides::Redraw;

/// The plans that find the most planted bugs on their own: see docs/find-failures.md.
const BROAD: [&str; 2] = ["default", "priorities"];

/// The number of rounds in which these plans get more seeds, in turn with plans that test a feature of the protocol.
/// Afterwards, only those do.
const BROAD_ROUNDS: u64 = 10;

/// Returns the plans that get more seeds in a round.
pub(super) fn favourites(candidates: &[Candidate], round: u64) -> Vec<usize> {
    let with =
        |test: fn(&Candidate) -> bool| Vec::from_iter((0..candidates.len()).filter(|place| test(&candidates[*place])));
    let aimed = with(|candidate| candidate.swarm.tests_a_feature());
    let is_turn_of_broad = round < BROAD_ROUNDS && (round % 4 == 1 || aimed.is_empty());
    if is_turn_of_broad { with(|candidate| BROAD.contains(&candidate.plan.as_str())) } else { aimed }
}

impl Hunt {
    /// Returns the runs of a round. In even rounds, each plan gets one run. Odd rounds have the same number of runs,
    /// and half of them go to the `favourites`, if there are any. The others are chosen at random, more often if the
    /// runs of a plan reach rarer situations. In odd rounds, a guided hunt returns to rare situations.
    pub(super) fn jobs(
        &self,
        (seeds, favourites, first_plan): (&[u64], &[usize], usize),
        method: Method,
        mut draws: Stream,
        round: u64,
    ) -> Vec<Job> {
        let (count, seeds) = (self.tallies.len(), seeds.iter().copied().enumerate());
        if round.is_multiple_of(2) {
            return seeds.map(|(place, seed)| Job::new((first_plan + place) % count, seed)).collect();
        }
        let of_plan = |tally: &Tally| 1 + tally.rare / tally.seeds.max(1);
        let weights: Vec<u64> = self.tallies.iter().map(of_plan).collect();
        let situations: Vec<u64> =
            self.reached.iter().map(|(count, _)| if *count == 0 { 0 } else { rarity(*count) }).collect();
        let job = |(place, seed): (usize, u64)| {
            if let (true, Some(origin)) = (method.guided, &self.reached[choose(&situations, &mut draws)].1) {
                let from = Nanos(draws.below(origin.length.0.max(1)));
                let mut job = origin.job.clone();
                job.redraw.retain(|redraw| redraw.from < from);
                job.redraw.push(Redraw { from, seed });
                return job;
            }
            let plan = match favourites.get(place / 2 % favourites.len().max(1)) {
                Some(plan) if place.is_multiple_of(2) || round > 2 * BROAD_ROUNDS => *plan,
                _ => choose(&weights, &mut draws),
            };
            Job::new(plan, seed)
        };
        seeds.map(job).collect()
    }
}
