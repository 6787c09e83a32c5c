//! Runs many seeds of one scenario in parallel. The result is identical for any number of workers.

use crate::measured::Measured;
use crate::outcomes::{Outcome, Shown};
pub use crate::repeat::{REPEAT_EVERY, Repeat, Repeated};
use rayon::prelude::*;
use serde::Serialize;
use splitbrain_core::node::{BugCount, Nanos};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::{Ending, FaultCount};
use splitbrain_scenario::{Expect, SeedRange, Seeded, Twice, VerdictKind};
use std::collections::BTreeMap;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};
use total::Total;

mod total;
mod verdict;

/// The result of one seed.
#[derive(Clone, Debug)]
struct SeedResult {
    seed: u64,
    kind: VerdictKind,
    measured: Measured,
    /// The cause of a failure, by which seeds are grouped: the name of an invariant, `stalled`, or what was not
    /// reached.
    cause: String,
    evidence: Vec<String>,
    steps: u64,
    digest: String,
    faults: Vec<FaultCount>,
    done: u64,
    begun: u64,
    latency_sum: Nanos,
    longest_gap: Nanos,
    watched: Vec<u64>,
    reached_at_start: Vec<bool>,
    bugs: Vec<BugCount>,
    counted: Vec<(&'static str, u64)>,
    /// The expectation that was not met, if there is one.
    unmet: Option<&'static str>,
    shown: Shown,
    sometimes: Sometimes,
    twice: Option<Twice>,
}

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
}

/// The maximum number of seeds that are listed for a failure.
const SEEDS_NAMED: usize = 5;
/// The number of seeds that are run at a time. It limits the memory of a long sweep.
const CHUNK: u64 = 256;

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

/// Runs `seeds` on `jobs` workers, and those that `repeat` selects twice. Calls `goes_on` after each chunk, and stops
/// if it returns `false`. Ends early if `interrupted` is set.
///
/// # Errors
/// Returns an error if the workers cannot be started.
pub fn sweep(
    ready: &dyn Seeded,
    expect: &Expect,
    seeds: SeedRange,
    repeat: Repeat,
    jobs: usize,
    interrupted: &AtomicBool,
    mut goes_on: impl FnMut(Progress) -> bool,
) -> Result<SweepReport, String> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build().map_err(|error| error.to_string())?;
    let mut total = Total::new(expect, ready.allows_idle_faults());
    total.twice.all = repeat == Repeat::All;
    let mut next = Some(seeds.first);
    while let Some(start) = next
        && !interrupted.load(Ordering::Relaxed)
    {
        let end = start.saturating_add(CHUNK - 1).min(seeds.last);
        // The results are in the order of the seeds, whichever worker ran them. After an interrupt, they are `None`.
        let run = |seed| one(ready, seed, repeat.has(seed), interrupted);
        let chunk: Vec<u64> = (start..=end).collect();
        let results: Vec<Option<SeedResult>> =
            pool.install(|| chunk.into_par_iter().with_max_len(1).map(run).collect());
        let finished = results.into_iter().map_while(|result| result);
        let latest: Vec<Measured> = finished.map(|result| total.add(result, expect)).collect();
        let whole = latest.len() as u64 > end - start;
        next = end.checked_add(1).filter(|next| whole && *next <= seeds.last);
        let failed = total.groups.values().map(|group| group.count).sum();
        total.stopped = whole && !goes_on(Progress { latest, count: total.count, failed }) && next.is_some();
        next = next.filter(|_| !total.stopped);
    }
    if let (Some(difference), Some(seed)) = (&mut total.twice.difference, total.twice.named.first()) {
        let seed = seed.parse().map_err(|_| format!("{seed} is not a seed"))?;
        difference.parting = pool.install(|| ready.find_parting(seed));
    }
    Ok(total.report(seeds, expect))
}

/// Prints the seed if its run panics because of an error in splitbrain itself.
struct Named(u64);
impl Drop for Named {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let _ = writeln!(std::io::stderr(), "this happened with seed {}", self.0);
        }
    }
}

/// Runs one seed. Returns `None` after an interrupt, which may have ended the run early.
fn one(ready: &dyn Seeded, seed: u64, twice: bool, interrupted: &AtomicBool) -> Option<SeedResult> {
    if interrupted.load(Ordering::Relaxed) {
        return None;
    }
    let _named = Named(seed);
    let finished = if twice { ready.run_twice(seed, false) } else { ready.run(seed, false) };
    if interrupted.load(Ordering::Relaxed) {
        return None;
    }
    let summary = finished.summary;
    let shown = Shown::of(&finished.verdict, &summary);
    let reasons = finished.verdict.reasons;
    let (cause, evidence) = match (&finished.verdict.kind, &summary.ending) {
        (VerdictKind::Nondeterministic, _) => ("two runs with the same seed differ".to_owned(), reasons),
        (VerdictKind::Vacuous, _) => (reasons.join("; "), Vec::new()),
        (_, Ending::Violated(violation)) => (violation.invariant.to_owned(), vec![violation.evidence.clone()]),
        (VerdictKind::Stalled, _) => ("stalled".to_owned(), reasons),
        (VerdictKind::Unmet, _) => (finished.verdict.unmet.unwrap_or("expectation").to_owned(), reasons),
        (_, _) => (reasons.join("; "), Vec::new()),
    };
    Some(SeedResult {
        seed,
        measured: Measured::of(seed, finished.verdict.kind, &cause, &summary),
        shown,
        reached_at_start: summary.reached_at_start,
        bugs: summary.bugs,
        counted: summary.counted,
        sometimes: summary.sometimes,
        kind: finished.verdict.kind,
        cause,
        evidence,
        steps: summary.steps,
        digest: summary.digest,
        faults: summary.faults,
        done: summary.clients.done,
        begun: summary.clients.begun,
        latency_sum: summary.clients.latencies.iter().fold(Nanos::ZERO, |sum, took| sum + *took),
        longest_gap: summary.clients.longest_gap.0,
        watched: summary.watched,
        unmet: finished.verdict.unmet,
        twice: finished.twice,
    })
}
