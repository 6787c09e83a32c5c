//! Runs many seeds of one scenario in parallel. The result is identical for any number of workers.

use crate::measured::Measured;
use crate::outcomes::{Outcome, Outcomes, Shown};
pub use crate::repeat::{REPEAT_EVERY, Repeat, Repeated};
use rayon::prelude::*;
use serde::Serialize;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{BugCount, Digest, Nanos, SortedMap};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::{Ending, FaultCount};
use splitbrain_scenario::{Expect, SeedRange, Seeded, Twice, VerdictKind};
use std::collections::BTreeMap;
use std::hash::Hasher;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};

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
    let mut total = Total::new(expect);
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

/// The totals of all seeds so far.
struct Total {
    count: u64,
    /// Whether the caller ended the sweep early.
    stopped: bool,
    passed: u64,
    vacuous: u64,
    /// The first seed that would be vacuous on its own, and the reason.
    first_vacuous: Option<(u64, String)>,
    outcomes: Outcomes,
    steps: u64,
    operations: Operations,
    faults: Vec<FaultCount>,
    bugs: Vec<BugTotal>,
    reached: Vec<u64>,
    sometimes: Sometimes,
    /// For each entry in `reaches`, whether a seed had already reached it when its nodes had started.
    reached_at_start: Vec<bool>,
    groups: SortedMap<(u8, String), Group>,
    twice: Repeated,
    digest: Digest,
}

impl Total {
    fn new(expect: &Expect) -> Self {
        Total {
            count: 0,
            stopped: false,
            passed: 0,
            vacuous: 0,
            first_vacuous: None,
            outcomes: Outcomes::default(),
            steps: 0,
            operations: Operations::default(),
            faults: Vec::new(),
            bugs: Vec::new(),
            reached: vec![0; expect.reaches.len()],
            reached_at_start: vec![false; expect.reaches.len()],
            sometimes: Sometimes::default(),
            groups: SortedMap::new(),
            twice: Repeated::default(),
            digest: Digest::default(),
        }
    }

    /// Adds the result of a seed, and returns its measurements.
    fn add(&mut self, mut result: SeedResult, expect: &Expect) -> Measured {
        let measured = result.measured.clone();
        self.count += 1;
        if let Some(twice) = result.twice.take() {
            self.repeated(result.seed, twice);
        }
        self.sometimes.merge(&result.sometimes);
        self.steps += result.steps;
        self.operations.begun += result.begun;
        self.operations.done += result.done;
        self.operations.latency_sum += result.latency_sum;
        self.operations.longest_gap = self.operations.longest_gap.max(result.longest_gap);
        self.digest.write(result.digest.as_bytes());
        self.faults.resize(result.faults.len(), FaultCount::default());
        for (sum, fault) in self.faults.iter_mut().zip(&result.faults) {
            sum.fault.clone_from(&fault.fault);
            sum.scheduled += fault.scheduled;
            sum.applied += fault.applied;
            sum.effective += fault.effective;
            sum.deferred += fault.deferred;
            sum.withheld += fault.withheld;
            sum.absent += fault.absent;
        }
        for ((count, reach), seen) in self.reached.iter_mut().zip(&expect.reaches).zip(&result.watched) {
            *count += u64::from(*seen >= reach.times);
        }
        for (any, at_start) in self.reached_at_start.iter_mut().zip(&result.reached_at_start) {
            *any |= at_start;
        }
        let new = |bug: &BugCount| BugTotal { bug: bug.bug.clone(), acted: 0, seeds: 0 };
        self.bugs.extend(result.bugs.iter().skip(self.bugs.len()).map(new));
        for (sum, bug) in self.bugs.iter_mut().zip(&result.bugs) {
            sum.acted += bug.acted;
            sum.seeds += u64::from(bug.acted > 0);
        }
        if expect.violates.is_some() {
            self.outcomes.add(result.shown, result.seed, result.steps);
        }
        if result.kind == VerdictKind::Vacuous {
            self.vacuous += 1;
            self.first_vacuous.get_or_insert_with(|| (result.seed, result.cause.clone()));
        }
        // A bug or a rare fact need not appear with every seed. Over many seeds, only what never happened counts as
        // missing.
        match result.kind {
            VerdictKind::Pass | VerdictKind::Vacuous => self.passed += 1,
            VerdictKind::Unmet if result.unmet == Some("violates") => self.passed += 1,
            VerdictKind::Unmet
            | VerdictKind::Violated
            | VerdictKind::Nondeterministic
            | VerdictKind::Stalled
            | VerdictKind::Undecided
            | VerdictKind::Unplayable => self.failed(result),
        }
        measured
    }

    fn repeated(&mut self, seed: u64, twice: Twice) {
        self.twice.seeds += 1;
        let Twice::Differs(difference) = twice else { return };
        self.twice.differing += 1;
        if self.twice.named.len() < SEEDS_NAMED {
            self.twice.named.push(seed.to_string());
        }
        self.twice.difference.get_or_insert(difference);
    }

    fn failed(&mut self, result: SeedResult) {
        let group = self.groups.entry((result.kind.badness(), result.cause.clone())).or_insert_with(|| Group {
            kind: result.kind,
            cause: result.cause.clone(),
            count: 0,
            seeds: Vec::new(),
            shortest: String::new(),
            shortest_steps: u64::MAX,
            evidence: Vec::new(),
        });
        group.count += 1;
        if group.seeds.len() < SEEDS_NAMED {
            group.seeds.push(result.seed.to_string());
        }
        if result.steps < group.shortest_steps {
            group.shortest = result.seed.to_string();
            group.shortest_steps = result.steps;
            group.evidence = result.evidence;
        }
    }

    fn report(mut self, asked: SeedRange, expect: &Expect) -> SweepReport {
        let interrupted = u128::from(self.count) < asked.count() && !self.stopped;
        let mut failures: Vec<Group> = std::mem::take(&mut self.groups).into_values().collect();
        failures.compact_sort_by(|a, b| (a.shortest_steps, &a.cause).cmp(&(b.shortest_steps, &b.cause)));
        let (verdict, reasons) = self.verdict(&failures, asked, expect);
        let reached = expect.reaches.iter().map(ToString::to_string).zip(self.reached).collect();
        SweepReport {
            seeds: match self.count {
                0 => "none".to_owned(),
                count => SeedRange { first: asked.first, last: asked.first + (count - 1) }.to_string(),
            },
            asked,
            interrupted,
            count: self.count,
            passed: self.passed,
            vacuous: self.vacuous,
            found: expect.violates.is_some().then(|| self.outcomes.count(Shown::AsExpected)),
            outcomes: self.outcomes.list(),
            failures,
            steps: self.steps,
            operations: self.operations,
            faults: self.faults,
            bugs: self.bugs,
            reached,
            twice: self.twice,
            digest: self.digest.to_string(),
            verdict,
            reasons,
        }
    }
}
