//! A hunt over candidates: selects its strategy, and completes its result.

use super::candidates::{ForServers, swarms};
use super::plans::Plans;
use super::rounds::{Rounds, Stop};
use super::servers::Servers;
use super::strategy::Strategy;
use super::{Candidate, Covered, Found, Hunt};
use rayon::prelude::*;
use splitbrain_results::{Journal, Shard};
use splitbrain_scenario::{Seed, SeedRange};
use std::sync::atomic::Ordering::Relaxed;

/// All that a hunt depends on, except its seeds.
pub struct Search<'a> {
    /// The plans, each with its swarm.
    pub candidates: &'a [Candidate],
    /// Selects the strategy for real servers.
    pub servers: Option<ForServers>,
    /// The hunts that this one continues.
    pub earlier: Option<&'a Covered>,
    /// When the hunt ends early.
    pub stop: Stop<'a>,
}

impl Search<'_> {
    /// Runs the seeds of a journal. A shard of a hunt for servers adapts only to its own runs.
    pub fn run(
        &self,
        seeds: SeedRange,
        journal: &mut Journal,
        progress: &mut dyn FnMut(&Hunt<'static>),
    ) -> Hunt<'static> {
        let mut strategy = self.strategy(journal.shard(), seeds.first);
        let overlap = self.servers.is_none().then(|| Plans::overlap(self.candidates));
        let hunt = Rounds::new(&mut *strategy, self.stop).run(seeds, overlap, journal, progress);
        self.conclude(hunt, &*strategy, journal.shard() == Shard::WHOLE && journal.trouble().is_none())
    }

    /// Combines the recorded runs of all shards into one hunt.
    pub fn merge(&self, journal: &mut Journal) -> Hunt<'static> {
        let mut strategy = self.strategy(Shard::WHOLE, 0);
        let mut hunt = Rounds::new(&mut *strategy, self.stop).merge(journal);
        // The results of earlier releases do not say what their branches have tried.
        hunt.places.iter_mut().for_each(|places| _ = places.pairs_tried.take_if(|tried| *tried == 0));
        self.conclude(hunt, &*strategy, true)
    }

    fn strategy(&self, shard: Shard, first_seed: u64) -> Box<dyn Strategy + '_> {
        match self.servers {
            Some(roles) => Box::new(Servers::new(self.candidates, roles, shard, self.earlier)),
            None => Box::new(Plans::new(self.candidates, first_seed)),
        }
    }

    /// Finds out which features have never acted, unless runs are missing or there is a new failure to report.
    fn conclude(&self, mut hunt: Hunt<'static>, strategy: &dyn Strategy, is_whole: bool) -> Hunt<'static> {
        hunt.covered = self.earlier.map(|earlier| Covered {
            hunts: earlier.hunts.saturating_add(1),
            seeds: earlier.seeds.saturating_add(hunt.count),
            last_seed: earlier.last_seed.map(|Seed(seed)| seed).max(hunt.last_seed).map(Seed),
            ..earlier.clone()
        });
        strategy.conclude(&mut hunt);

        let is_known = |found: &Found| self.stop.known.iter().any(|known| known.accounts_for(&found.kind()));
        if is_whole && hunt.found.iter().all(is_known) && !self.stop.interrupted.load(Relaxed) {
            let swarms = swarms(self.candidates);
            hunt.exercised.comparisons(&swarms).into_par_iter().with_max_len(1).for_each(|compare| compare());
        }
        hunt.is_interrupted = self.stop.interrupted.load(Relaxed);
        hunt
    }
}
