//! Runs many seeds of one scenario in parallel. The result is identical for any number of workers.

use crate::measured::Measured;
use crate::outcomes::Outcome;
pub use crate::repeat::{REPEAT_EVERY, Repeat, Repeated};
use serde::Serialize;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::FaultCount;
use splitbrain_results::{Journal, Shard};
use splitbrain_scenario::{Expect, SeedRange, Seeded, VerdictKind};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use total::Total;

mod seed;
mod total;
mod verdict;

/// The totals of a planted bug over all seeds.
#[derive(Clone, Debug, Serialize)]
pub struct BugTotal {
    /// The name of the bug.
    pub bug: String,
    /// The number of times that it acted.
    pub acted: u64,
    /// The number of seeds in which it acted.
    pub seeds: u64,
}

/// A number that the checks count in each run, such as that of lost writes.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Counted {
    /// The highest value in any seed.
    pub most: u64,
    /// The number of seeds in which it is not 0.
    pub seeds: u64,
}

/// Seeds that failed in the same way.
#[derive(Clone, Debug, Serialize)]
pub struct Group {
    /// The type of failure.
    pub kind: VerdictKind,
    /// The common cause: the name of an invariant, `stalled`, or what was not reached.
    pub cause: String,
    /// The number of seeds.
    pub count: u64,
    /// The first few of these seeds.
    pub seeds: Vec<String>,
    /// The seed with the fewest steps.
    pub shortest: String,
    /// The number of steps with this seed.
    pub shortest_steps: u64,
    /// The evidence from this seed: one sentence for a violation, several reasons for a stall.
    pub evidence: Vec<String>,
}

/// The totals of client operations over all seeds.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Operations {
    /// The number of operations that began.
    pub begun: u64,
    /// The number of completed operations.
    pub done: u64,
    /// The sum of the latencies of completed operations.
    #[serde(rename = "latency_sum_ns", serialize_with = "nanos")]
    pub latency_sum: Nanos,
    /// The longest time during which operations were open but none was completed, in any seed, before the faults ended.
    #[serde(rename = "longest_gap_ns", serialize_with = "nanos")]
    pub longest_gap: Nanos,
}

fn nanos<S: serde::Serializer>(time: &Nanos, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(time.0)
}

/// The result of a sweep.
#[derive(Clone, Debug, Serialize)]
pub struct SweepReport {
    /// The seeds that were run: the longest prefix of the requested range.
    pub seeds: String,
    /// The requested range.
    #[serde(skip)]
    pub asked: SeedRange,
    /// Whether the user interrupted the sweep before all seeds were run.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub interrupted: bool,
    /// The number of seeds that were run.
    pub count: u64,
    /// The number of seeds that met the expectations.
    pub passed: u64,
    /// The number of these seeds that would be vacuous on their own. A rare fact or fault need not occur with every
    /// seed.
    pub vacuous: u64,
    /// The number of seeds with the expected violation; `None` if the scenario expects no violation.
    pub found: Option<u64>,
    /// The different results of the seeds, with an example of each. Empty if the scenario expects no violation.
    pub outcomes: Vec<Outcome>,
    /// The failures, sorted by their smallest number of steps.
    pub failures: Vec<Group>,
    /// The number of steps over all seeds.
    pub steps: u64,
    /// The operations over all seeds.
    pub operations: Operations,
    /// The totals of each declared fault over all seeds.
    pub faults: Vec<FaultCount>,
    /// The totals of each planted bug over all seeds.
    pub bugs: Vec<BugTotal>,
    /// The numbers that the checks count, by name.
    pub counted: BTreeMap<&'static str, Counted>,
    /// For each fact that must be reached, the number of seeds that reached it.
    pub reached: BTreeMap<String, u64>,
    /// The seeds that were run twice.
    pub twice: Repeated,
    /// A digest of the digests of all seeds.
    pub digest: String,
    /// The verdict on the whole sweep.
    pub verdict: VerdictKind,
    /// The reasons for the verdict, unless it is a pass.
    pub reasons: Vec<String>,
    /// The assertions that must be true in some run.
    #[serde(skip)]
    pub sometimes: Sometimes,
}

/// The maximum number of seeds that are listed for a failure.
const SEEDS_NAMED: usize = 5;
/// The number of seeds that are run at a time. It limits the memory of a long sweep.
const CHUNK: usize = 256;

/// The state of a sweep after a chunk of seeds.
#[derive(Clone, Debug)]
pub struct Progress {
    /// The measurements of the latest runs, in the order of their seeds.
    pub latest: Vec<Measured>,
    /// The number of seeds that have run.
    pub count: u64,
    /// The number of seeds that failed.
    pub failed: u64,
}

/// The parameters of [`sweep_with`].
pub struct Work<'w> {
    /// The scenario or the swarm.
    pub ready: &'w dyn Seeded,
    /// What the runs must show.
    pub expect: &'w Expect,
    /// The seeds to run.
    pub seeds: SeedRange,
    /// Which seeds run twice.
    pub repeat: Repeat,
    /// The number of worker threads.
    pub jobs: usize,
    /// Whether runs take so long that the sweep asks after each seed whether it goes on.
    pub is_slow: bool,
}

/// Runs `seeds` on `jobs` workers, and those that `repeat` selects twice. Calls `goes_on` after each chunk, and stops
/// if it returns `false`. Ends early if `interrupted` is set.
///
/// # Errors
/// Returns an error if the workers cannot be started.
pub fn sweep_with(
    &Work { ready, expect, seeds, repeat, jobs, is_slow }: &Work,
    journal: &mut Journal,
    interrupted: &AtomicBool,
    goes_on: &mut dyn FnMut(Progress, &Journal) -> bool,
) -> Result<SweepReport, String> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build().map_err(|error| error.to_string())?;
    let mut total = Total::new(expect, ready.allows_idle_faults());
    total.twice.all = repeat == Repeat::All;

    // A chunk of a shard ends where a chunk of the whole sweep does, so a shard never stops before the whole sweep
    // would.
    let mut own = journal.own(seeds).peekable();
    'chunks: while own.peek().is_some() && !interrupted.load(Ordering::Relaxed) {
        let chunk: Vec<u64> = own.by_ref().take(if is_slow { pool.current_num_threads() } else { CHUNK }).collect();
        let run = |seed| seed::run(ready, seed, repeat.has(seed), interrupted);
        let results = pool.install(|| journal.results(&chunk, &run));

        // The size of a slow chunk depends on the number of threads, and the end of the sweep must not.
        let mut results = results.into_iter();
        for part in chunk.chunks(if is_slow { 1 } else { CHUNK }) {
            let latest: Vec<Measured> =
                part.iter().zip(&mut results).map(|(seed, record)| total.add(*seed, record, expect)).collect();
            if latest.len() < part.len() || journal.trouble().is_some() {
                break 'chunks;
            }

            let failed = total.groups.values().map(|group| group.count).sum();
            if !goes_on(Progress { latest, count: total.count, failed }, journal) {
                total.stopped = part.last() != chunk.last() || own.peek().is_some();
                break 'chunks;
            }
        }
    }

    let is_whole = journal.shard() == Shard::WHOLE && journal.trouble().is_none();
    if let (Some(difference), Some(seed), true) = (&mut total.twice.difference, total.twice.named.first(), is_whole) {
        let seed = seed.parse().map_err(|_| format!("{seed} is not a seed"))?;
        difference.parting = pool.install(|| ready.find_divergence(seed));
    }
    Ok(total.report(seeds, expect))
}
