//! The rounds of a hunt. Each chooses its runs from the results of all earlier rounds, and then runs them in parallel.

use super::job::{Care, Job, Ran};
use super::plans::favourites;
use super::servers::{ForServers, Guide};
use super::{Candidate, Hunt, Method};
use crate::shrink::Reason;
use rayon::prelude::*;
use splitbrain_core::node::{Purpose, Stream};
use splitbrain_results::{Journal, Record, Shard};
use splitbrain_scenario::SeedRange;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

/// A hunt for servers looks for nondeterminism in its first two runs, and then in one of this many.
const WARY_EVERY: u64 = 32;
/// A check hides others if it fails in at least three runs, and in one of this many.
const FREQUENT: u64 = 16;

/// All that a hunt depends on, except its seeds.
#[doc(hidden)]
pub struct Search<'a> {
    pub candidates: &'a [Candidate],
    pub method: Method,
    pub servers: Option<ForServers>,
    /// The failures that do not end the hunt.
    pub known: &'a [Reason],
    /// Tells whether the time of the user is over. That decides how many seeds run, but never what they do.
    pub is_late: &'a (dyn Fn() -> bool + Sync),
    pub interrupted: &'a AtomicBool,
}

impl Search<'_> {
    /// Runs the seeds of a journal. Each of several shards is a hunt of its own, which adapts only to its own runs.
    pub fn run(&self, seeds: SeedRange, journal: &mut Journal, progress: &mut dyn FnMut(&Hunt)) -> Hunt {
        // Shards with fewer seeds than plans must not all begin with the same plans.
        let shard = u64::from(journal.shard().number - 1);
        let plans = self.candidates.len().max(1) as u64;
        let first_plan = (shard * (journal.count(seeds) % plans) % plans) as usize;

        let (mut hunt, mut own) = (self.begin(shard), journal.own(seeds));
        'rounds: for round in 0.. {
            let draws = Stream::new(seeds.first, Purpose::Swarm, shard).part(round);
            let size = hunt.guide.as_ref().map_or(self.candidates.len(), Guide::round_size);
            let seeds: Vec<u64> = own.by_ref().take(size).collect();
            if seeds.is_empty() {
                break;
            }

            let jobs = match self.servers {
                Some(_) => hunt.jobs_of_servers(&seeds, draws),
                None => hunt.jobs((&seeds, &favourites(self.candidates, round), first_plan), self.method, draws, round),
            };

            // Slow runs report in smaller batches. Threads wait for each other at the end of each.
            let batch = if self.servers.is_some() { 7 * rayon::current_num_threads() - 6 } else { size };
            for (seeds, jobs) in seeds.chunks(batch).zip(jobs.chunks(batch)) {
                let goes_on = self.play(&mut hunt, seeds, jobs, journal);
                journal.flush();
                progress(&hunt);
                if !goes_on || journal.trouble().is_some() {
                    break 'rounds;
                }
            }
        }

        if journal.shard() == Shard::WHOLE && journal.trouble().is_none() {
            hunt.conclude(self.candidates, self.interrupted);
        }
        hunt.is_interrupted = self.interrupted.load(Relaxed);
        hunt
    }

    /// Combines the recorded runs of all shards into one hunt, in the order of their seeds.
    pub fn merge(&self, journal: &mut Journal) -> Hunt {
        let mut hunt = self.begin(0);
        while let Some(seed) = journal.next_recorded().filter(|_| !self.interrupted.load(Relaxed)) {
            Ran::recorded(journal, seed, self.candidates)
                .into_iter()
                .for_each(|record| hunt.add(self.candidates, record));
        }
        hunt.conclude(self.candidates, self.interrupted);
        hunt.is_interrupted = self.interrupted.load(Relaxed);
        hunt
    }

    fn begin(&self, shard: u64) -> Hunt {
        Hunt::new(self.candidates, self.servers.map(|roles| Guide::new(self.candidates, roles, shard as usize)))
    }

    fn ends_with(&self, record: &Record<Ran>) -> bool {
        let Some((check, (form, _))) = record.failure.as_ref().zip(record.result.evidence.as_ref()) else {
            return false;
        };
        self.method.first && !self.known.iter().any(|known| known.check == *check && known.form == *form)
    }

    /// Runs the jobs that are not recorded yet, and adds all results in order. Each job uses up one of the `seeds`.
    /// Returns whether the hunt goes on.
    fn play(&self, hunt: &mut Hunt, seeds: &[u64], jobs: &[Job], journal: &mut Journal) -> bool {
        let recorded: Vec<_> = seeds.iter().map(|seed| Ran::recorded(journal, *seed, self.candidates)).collect();
        let fresh = self.run_missing(hunt, jobs, &recorded);

        for ((seed, recorded), mut fresh) in seeds.iter().zip(recorded).zip(fresh) {
            if let Some(record) = &mut fresh {
                hunt.exercised.keep_news(&mut record.result.signs);
                journal.record(*seed, record);
            }
            let Some(record) = recorded.or(fresh) else {
                hunt.is_out_of_time = (self.is_late)();
                return false;
            };

            let ends = self.ends_with(&record);
            hunt.add(self.candidates, record);
            if ends {
                return false;
            }
        }
        true
    }

    fn run_missing(&self, hunt: &Hunt, jobs: &[Job], recorded: &[Option<Record<Ran>>]) -> Vec<Option<Record<Ran>>> {
        let found: Vec<Reason> = hunt.found.iter().map(|found| found.reason.clone()).collect();
        let (is_of_servers, observes_places) = (hunt.guide.is_some(), hunt.places().is_some());

        // Seeds after the first failure need not run. They do not count, so the result is always the same.
        let last = recorded.iter().position(|record| record.as_ref().is_some_and(|record| self.ends_with(record)));
        let (last, next) = (AtomicUsize::new(last.unwrap_or(usize::MAX)), AtomicUsize::new(0));
        let results: Vec<OnceLock<Record<Ran>>> = jobs.iter().map(|_| OnceLock::new()).collect();

        (0..jobs.len()).into_par_iter().with_max_len(1).for_each(|_| {
            // The jobs begin in their order, so that little is wasted when the hunt ends.
            let place = next.fetch_add(1, Relaxed);
            let number = hunt.count + place as u64;
            let is_over =
                place > last.load(Relaxed) || self.interrupted.load(Relaxed) || (number > 0 && (self.is_late)());
            if is_over || recorded[place].is_some() {
                return;
            }

            let is_wary = !is_of_servers || number < 2 || number.is_multiple_of(WARY_EVERY);
            let record =
                jobs[place].run(self.candidates, Care { is_of_servers, observes_places, is_wary, found: &found });
            if self.ends_with(&record) {
                last.fetch_min(place, Relaxed);
            }
            if !self.interrupted.load(Relaxed) {
                let _ = results[place].set(record);
            }
        });
        results.into_iter().map(OnceLock::into_inner).collect()
    }
}

impl Hunt {
    fn jobs_of_servers(&mut self, seeds: &[u64], mut draws: Stream) -> Vec<Job> {
        let frequent =
            self.found.iter().filter(|found| found.by_plan.iter().sum::<u64>() >= (self.count / FREQUENT).max(3));
        let mut checks: Vec<String> =
            frequent.filter(|found| found.reason.lets_run_go_on()).map(|found| found.reason.check.clone()).collect();
        checks.dedup();

        let guide = self.guide.as_mut().expect("the hunt is one for servers");
        let job = |seed: &u64| {
            let job = guide.next(*seed, &mut draws);
            // One check can fail in several ways, so some runs keep it.
            if draws.below(4) == 0 || !job.except.is_empty() { job } else { Job { except: checks.clone(), ..job } }
        };
        seeds.iter().map(job).collect()
    }
}
