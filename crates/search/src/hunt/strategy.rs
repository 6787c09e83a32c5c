//! What distinguishes one kind of hunt from another, and the random choices that strategies share.

use super::job::{Job, RunResult};
use super::{Candidate, Hunt};
use splitbrain_core::node::Stream;
use splitbrain_results::Record;
use splitbrain_scenario::Prepared;

/// The rarity of something that a single run has reached. It is large, so that integers can hold its fractions.
const RAREST: u64 = 1 << 20;

/// What a strategy offers if its runs need nothing but their candidates, so that its rounds can overlap.
#[derive(Clone, Copy)]
pub(super) struct Overlap<'a> {
    pub candidates: &'a [Candidate],
    /// A round is chosen without the results of so many runs before it.
    pub runs_ahead: usize,
}

/// Chooses and judges the runs of a hunt. Its choices must follow from the seeds and from earlier rounds alone, so that
/// a hunt can resume from its recorded results.
pub(super) trait Strategy: Sync {
    /// Returns the hunt before its first run.
    fn begin(&self) -> Hunt;

    /// Returns the name of the plan with this index.
    fn plan(&self, index: usize) -> &str;

    /// Returns the number of seeds in the next round.
    fn round_size(&self) -> usize;

    /// Returns the number of runs after which the threads wait for each other and report, even within a round.
    fn batch_size(&self) -> usize {
        usize::MAX
    }

    /// Returns one job for each seed of the round with this number, or no jobs to skip the round.
    fn choose(&mut self, round: u64, seeds: &[u64], hunt: &Hunt, draws: &mut Stream) -> Vec<Job>;

    /// Returns the scenario of a job.
    fn draw(&self, job: &Job) -> Box<Prepared>;

    /// Runs a job, on any thread. `number` counts the runs of the hunt from 0.
    fn run(&self, job: &Job, number: u64, hunt: &Hunt) -> Record<RunResult>;

    /// Sees each result in the order of the seeds, and updates the figures that only this strategy knows.
    fn learn(&mut self, _record: &Record<RunResult>, _hunt: &mut Hunt) {}

    /// Adds what only the final report needs.
    fn conclude(&self, _hunt: &mut Hunt) {}
}

/// Returns how rare something is that `count` runs have reached, in parts of [`RAREST`].
pub(super) fn rarity(count: u64) -> u64 {
    RAREST / count.max(1)
}

pub(super) fn pick<T: Clone>(values: &[T], draws: &mut Stream) -> T {
    values[draws.below(values.len() as u64) as usize].clone()
}

/// Chooses an index in proportion to its weight, or the last one if all weights are 0.
pub(super) fn weighted_index(weights: &[u64], draws: &mut Stream) -> usize {
    let mut left = draws.below(weights.iter().sum::<u64>().max(1));
    for (index, weight) in weights.iter().enumerate() {
        if left < *weight {
            return index;
        }
        left -= weight;
    }
    weights.len() - 1
}
