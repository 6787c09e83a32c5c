//! Sweeps, and the other searches that take a scenario.

use super::adapter::Adapter;
use super::convert::{Released, convert_struct};
use super::finished::{Difference, Finished};
use super::recording::Recording;
use super::registry::Entry;
use super::runnable::Seeded;
use super::scenario::{Scenario, ScenarioFile};
use super::shrink::{Failure, Load, loader};
use serde::Serialize;
use splitbrain_core::node::{Nanos, Protocol, StateConstraint};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_engine::observe::summary::FaultCount;
use splitbrain_explore::{Explorable, Exploration, Explored, Limits, Options};
use splitbrain_results::Journal;
use splitbrain_scenario::{Expect, ScenarioError, SeedRange, VerdictKind};
use splitbrain_search as inner;
use splitbrain_search::branches::Branches;
use splitbrain_search::cause::Branching;
use splitbrain_search::crash_points::{CrashPoint, Crashed};
use splitbrain_search::outcomes::Outcome;
use splitbrain_search::sweep::{BugTotal, Counted, Group, Operations, Progress, Repeat, Work, sweep_with};
use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;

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

convert_struct!(SweepReport = inner::sweep::SweepReport {
    seeds, asked, interrupted, count, passed, vacuous, found, outcomes, failures, steps, operations, faults, bugs,
    counted, reached, digest, verdict, reasons;
    twice;
    sometimes
});

/// The seeds that were run twice.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Repeated {
    /// The number of these seeds.
    pub seeds: u64,
    /// The number of seeds whose two runs differed.
    pub differing: u64,
    /// The first seeds whose runs differed.
    pub named: Vec<String>,
    /// The difference between the two runs of the first such seed.
    #[serde(skip)]
    pub difference: Option<Box<Difference>>,
    /// Whether all seeds were run twice.
    #[serde(skip)]
    pub all: bool,
}

convert_struct!(Repeated = inner::sweep::Repeated { seeds, differing, named, all; difference });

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
    let work = Work { ready: &Adapter::new(ready), expect, seeds, repeat, jobs, is_slow: false };
    let report = sweep_with(&work, &mut Journal::none(), interrupted, &mut |progress, _| goes_on(progress))?;
    Ok(SweepReport::from_inner(report))
}

/// Runs `seeds` in order until one shows a failure, or the violation that the scenario expects. If none does, returns
/// the last run that is not vacuous, or the last run if all are vacuous. Calls `begins` with each seed before its run.
/// An interrupt ends the run of a single seed early, and the search among several seeds.
///
/// # Errors
/// Returns the seed at which the search among several seeds was interrupted.
pub fn first(
    expect: &Expect,
    seeds: SeedRange,
    run: impl Fn(u64) -> Finished,
    interrupted: &AtomicBool,
    begins: impl FnMut(u64),
) -> Result<(u64, Finished), u64> {
    let (seed, finished) = inner::first::first(expect, seeds, |seed| run(seed).to_inner(), interrupted, begins)?;
    Ok((seed, Finished::from_inner(finished)))
}

/// Branches a failing run at many steps. `steps` contains the number and the time of each step until the failure, in
/// order. Tries `futures` futures at each. Calls `progress` after each step. An interrupt ends the search early.
pub fn branch(
    load: &Load,
    failure: &Failure,
    steps: &[(u64, Nanos)],
    futures: u64,
    interrupted: &AtomicBool,
    progress: impl FnMut(usize),
) -> Vec<Branching> {
    inner::cause::branch(&loader(load), &failure.to_inner(), steps, futures, interrupted, progress)
}

/// Returns the crash points of a recorded run that take place before `end`. The node restarts at once, or after
/// `down`.
pub fn crash_points(recording: &Recording, end: Nanos, down: Nanos) -> Vec<CrashPoint> {
    inner::crash_points::crash_points(&recording.to_inner(), end, down)
}

/// Runs the scenario once for each crash. The results are in the order of the crashes. An interrupt ends the search
/// early.
pub fn crash_at_each(
    load: &Load,
    file: &ScenarioFile,
    seed: u64,
    points: &[CrashPoint],
    interrupted: &AtomicBool,
) -> Vec<Crashed> {
    inner::crash_points::crash_at_each(&loader(load), &file.to_inner(), seed, points, interrupted)
}

/// Searches the cluster of a scenario. The requests are the first ones that its workload would generate, with the types
/// of operations in turn.
///
/// # Errors
/// Returns an error if the scenario is invalid, or expects something that a search cannot check. Also returns an error
/// if the protocol has no state constraint with the given name.
pub fn explore_scenario<N: Protocol<Family: FamilySpec> + Explorable>(
    scenario: Scenario,
    limits: &Limits,
) -> Result<Exploration, ScenarioError> {
    let mut options = Options::default();
    options.jobs = 1;
    Ok(explore_scenario_with(scenario, limits, &options, N::STATE_CONSTRAINTS)?.exploration)
}

/// Searches like [`explore_scenario`], with options. `limits` selects one of the state constraints, which are usually
/// [`Protocol::STATE_CONSTRAINTS`].
///
/// # Errors
/// Returns an error in the same cases as [`explore_scenario`], and if the options do not fit.
pub fn explore_scenario_with<N: Protocol<Family: FamilySpec> + Explorable>(
    scenario: Scenario,
    limits: &Limits,
    options: &Options,
    constraints: &[StateConstraint<N>],
) -> Result<Explored, ScenarioError> {
    splitbrain_explore::explore_scenario_with(scenario.to_inner(), limits, options, constraints)
}

/// Prepares the run of a scenario for interventions. It becomes [`Branches::TRUNK`].
///
/// # Errors
/// If the scenario is invalid, or a schedule.
pub fn branches(entry: &Entry, scenario: Scenario, seed: u64) -> Result<Branches, ScenarioError> {
    inner::branches::branches(&entry.to_inner(), scenario.to_inner(), seed)
}
