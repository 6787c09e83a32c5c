//! Runs a scenario on one type of node. This is the entry point of the library.

use super::availability::Availability;
use super::convert::Released;
use super::finished::{Finished, Parting, Twice};
use super::recording::Recording;
use super::runnable::{Replay, Runnable, Seeded, runnable_by_inner, seeded_by_inner};
use super::scenario::Scenario;
use splitbrain_core::node::{Harness, Nanos, Node, Protocol};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::History;
use splitbrain_core::spec::measure::{Arguments, MeasureInfo};
use splitbrain_engine::observe::story::Story;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_scenario::{
    self as inner, AnyRun, Prepared, ProtocolType, RunOptions, Runnable as _, ScenarioError, Seeded as _, Verdict,
};
use std::fmt;
use std::marker::PhantomData;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::path::Path;
use std::sync::OnceLock;

/// A scenario with nodes of type `N`, ready to run.
pub struct Simulation<N: Node<Family: FamilySpec>> {
    inner: Box<Prepared>,
    scenario: OnceLock<Scenario>,
    seed: u64,
    record: bool,
    nodes: PhantomData<fn() -> N>,
}

// The trait object in `Prepared` hides that it contains only the configuration.
impl<N: Node<Family: FamilySpec, Config: UnwindSafe>> UnwindSafe for Simulation<N> {}
impl<N: Node<Family: FamilySpec, Config: RefUnwindSafe>> RefUnwindSafe for Simulation<N> {}

/// A completed run.
pub struct Run<N: Node<Family: FamilySpec>> {
    /// How the run ended, compared with the expectations of the scenario.
    pub verdict: Verdict,
    /// Counters, times and the ending of the run.
    pub summary: Summary,
    /// The operations of the clients with their results.
    pub history: History<N::Family>,
    /// The trace of the run. `None` unless the run was recorded.
    pub recording: Option<Recording>,
}

impl<N: Node<Family: FamilySpec>> fmt::Debug for Simulation<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Simulation")
            .field("scenario", &self.inner.scenario().id)
            .field("seed", &self.seed)
            .finish_non_exhaustive()
    }
}

impl<N: Node<Family: FamilySpec>> fmt::Debug for Run<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (verdict, summary) = (&self.verdict, &self.summary);
        f.debug_struct("Run").field("verdict", verdict).field("summary", summary).finish_non_exhaustive()
    }
}

impl<N: Protocol<Family: FamilySpec>> Simulation<N> {
    /// Reads a scenario file. Ignores its `protocol`, because `N` decides that.
    ///
    /// # Errors
    /// If the file cannot be read or contains an error.
    pub fn from_file(path: impl AsRef<Path>) -> Result<Self, ScenarioError> {
        Self::of(Scenario::read_so_far(path.as_ref(), &[])?)
    }

    /// Parses a scenario.
    ///
    /// # Errors
    /// If the text contains an error.
    pub fn from_text(text: &str) -> Result<Self, ScenarioError> {
        Self::of(Scenario::from_inner(inner::Scenario::parse_with_recovery(text, "scenario", &[])?))
    }

    /// Checks a scenario against `N` and its family.
    ///
    /// # Errors
    /// If the scenario contains an error.
    pub fn of(scenario: Scenario) -> Result<Self, ScenarioError> {
        let inner = Prepared::of(ProtocolType::of::<N>(), scenario.to_inner())?;
        let seed = inner.scenario().file.seeds_to_run().first;
        Ok(Self::of_prepared(inner, seed, false))
    }

    fn of_prepared(inner: Prepared, seed: u64, record: bool) -> Self {
        let scenario = Default::default();
        Simulation { inner: Box::new(inner), scenario, seed, record, nodes: PhantomData }
    }

    /// Sets the seed. The default is the scenario's `seed`, otherwise the first of its `seeds`, otherwise 0.
    pub fn seed(mut self, seed: u64) -> Self {
        self.seed = seed;
        self
    }

    /// Records a trace of the run. This changes nothing else.
    pub fn record(mut self) -> Self {
        self.record = true;
        self
    }

    /// Returns the configuration, including all defaults.
    pub fn config(&self) -> &N::Config {
        self.inner.config_of::<N>()
    }

    /// Replaces the configuration. It is checked like that of the file, and the faults of the plan are scaled to it.
    ///
    /// # Errors
    /// If the configuration is invalid, or if the rest of the scenario does not fit it.
    pub fn with_config(self, config: N::Config) -> Result<Self, ScenarioError> {
        let inner = self.inner.with_config_of::<N>(config)?;
        Ok(Self::of_prepared(inner, self.seed, self.record))
    }

    /// Returns the scenario, including the faults of its plan.
    pub fn scenario(&self) -> &Scenario {
        Runnable::scenario(self)
    }

    /// Returns the names of the checks that do not count in this scenario.
    pub fn except(&self) -> &[String] {
        &self.inner.except
    }

    /// Runs the simulation. The result depends only on the scenario, the seed and the version of splitbrain.
    pub fn run(&self) -> Run<N> {
        self.run_from(self.seed, self.record)
    }

    /// Runs from `seed`, and records a trace if `record` is set.
    pub fn run_from(&self, seed: u64, record: bool) -> Run<N> {
        Run::typed(self.inner.run_from(seed, record))
    }

    /// Runs from `seed`, and runs every handler a second time on a copy of its node. If a handler then does something
    /// else, it uses hidden state, which violates `no-panic`.
    ///
    /// The steps of a schedule run only once.
    pub fn lint(&self, seed: u64) -> Run<N> {
        Run::typed(self.inner.run_once(seed, &mut RunOptions { twins: true, ..RunOptions::default() }))
    }

    /// Runs twice from `seed`, in the same thread, and compares everything that is visible of the two runs. Returns the
    /// run with the worse verdict.
    pub fn run_twice(&self, seed: u64, record: bool) -> (Run<N>, Twice) {
        let (run, twice) = self.inner.compare_two_runs(seed, record);
        (Run::typed(run), Twice::from_inner(twice))
    }

    /// Records pairs of runs from `seed` until two traces differ. Returns `None` if all pairs are identical.
    pub fn find_parting(&self, seed: u64) -> Option<Parting> {
        Seeded::find_parting(self, seed)
    }
}

impl<N: Node<Family: FamilySpec>> Run<N> {
    fn typed(AnyRun { verdict, summary, history, recording, .. }: AnyRun) -> Self {
        Run { verdict, summary, history: history.typed::<N::Family>(), recording: Released::from_inner(recording) }
    }
}

/// Threads can share a simulation, because a run does not change it.
impl<N: Protocol<Family: FamilySpec>> Seeded for Simulation<N> {
    seeded_by_inner!();
}

impl<N: Protocol<Family: FamilySpec>> Runnable for Simulation<N> {
    runnable_by_inner!();
}
