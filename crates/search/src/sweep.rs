//! Runs many seeds of one scenario in parallel. The result is identical for any number of workers.

use crate::measured::Measured;
use crate::outcomes::Outcome;
pub use crate::repeat::Repeated;
use crate::seeds::{self, CHUNK};
use serde::Serialize;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::FaultCount;
use splitbrain_results::{Journal, Shard};
use splitbrain_scenario::{Expect, Repeat, SeedRange, Seeded, VerdictKind};
use std::cell::RefCell;
use std::collections::BTreeMap;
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
    /// What the verdict comes from.
    #[serde(skip)]
    record: splitbrain_scenario::Record,
    /// A line for each reason for which some checks have not counted.
    pub waived: Vec<String>,
    /// The assertions that must be true in some run.
    #[serde(skip)]
    pub sometimes: Sometimes,
}

/// The maximum number of seeds that are listed for a failure.
const SEEDS_NAMED: usize = 5;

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

/// The parameters of [`sweep`].
pub struct Work<'w> {
    /// The scenario or the swarm.
    pub ready: &'w dyn Seeded,
    /// What the runs must show.
    pub expect: &'w Expect,
    /// The seeds to run.
    pub seeds: SeedRange,
    /// Whether all seeds run twice, instead of [a few](Repeat::of_seed).
    pub repeats_all: bool,
    /// The number of worker threads.
    pub jobs: usize,
    /// Whether runs take so long that the sweep asks after each seed whether it goes on.
    pub is_slow: bool,
}

/// Runs the seeds on `jobs` workers. Calls `goes_on` after each chunk, and stops if it returns `false`. An interrupt
/// ends the sweep early.
///
/// # Errors
/// Returns an error if the workers cannot be started.
pub fn sweep(
    &Work { ready, expect, seeds, repeats_all, jobs, is_slow }: &Work,
    journal: &mut Journal,
    goes_on: &mut dyn FnMut(Progress, &Journal) -> bool,
) -> Result<SweepReport, String> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build().map_err(|error| error.to_string())?;
    let mut total = Total::new(expect, ready);
    total.twice.all = repeats_all;

    let own = journal.own(seeds);
    let mut remaining = journal.own(seeds).peekable();
    let journal = RefCell::new(journal);
    let run = |seed| seed::run(ready, seed, if repeats_all { Repeat::Always } else { Repeat::of_seed(seed) });
    let run_chunk = |chunk: &[u64]| {
        let journal = &mut **journal.borrow_mut();
        pool.install(|| journal.results(chunk, &run))
    };

    // A chunk of a shard ends where a chunk of the whole sweep does, so a shard never stops before the whole sweep
    // would. A slow sweep can stop after each seed, so that its end does not depend on the number of threads.
    let at_once = if is_slow { pool.current_num_threads() } else { CHUNK };
    let between_stops = if is_slow { 1 } else { CHUNK };
    let mut latest = Vec::new();
    for (seed, record) in seeds::results(own, at_once, run_chunk) {
        latest.push(total.add(seed, record, expect));
        remaining.next();
        let has_more = remaining.peek().is_some();
        if latest.len() < between_stops && has_more {
            continue;
        }

        let journal = journal.borrow();
        if journal.trouble().is_some() {
            break;
        }
        let failed = total.groups.values().map(|group| group.count).sum();
        if !goes_on(Progress { latest: std::mem::take(&mut latest), count: total.count, failed }, &journal) {
            total.stopped = has_more;
            break;
        }
    }

    let journal = journal.into_inner();
    let is_whole = journal.shard() == Shard::WHOLE && journal.trouble().is_none();
    if let (Some(difference), Some(seed), true) = (&mut total.twice.difference, total.twice.named.first(), is_whole) {
        let seed = seed.parse().map_err(|_| format!("{seed} is not a seed"))?;
        difference.parting = pool.install(|| ready.find_divergence(seed));
    }
    Ok(total.report(seeds, expect))
}
