//! Runs a scenario on one type of node. This is the entry point of the library.

use crate::judge::observations::RunOptions;
use crate::judge::outcome::AnyRun;
use crate::judge::verdict::Verdict;
use crate::load::scenario::Scenario;
use crate::prepare::prepared::Prepared;
use crate::protocol::erased::ProtocolType;
use crate::text::problem::ScenarioError;
use splitbrain_core::node::{Node, Protocol};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::History;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_engine::observe::trace::Recording;
use std::fmt;
use std::marker::PhantomData;
use std::path::Path;

/// A scenario with nodes of type `N`, ready to run. Threads can share it, because a run does not change it.
pub struct Simulation<N: Node<Family: FamilySpec>> {
    prepared: Box<Prepared>,
    seed: u64,
    record: bool,
    nodes: PhantomData<fn() -> N>,
}

/// A completed run.
#[non_exhaustive]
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
            .field("scenario", &self.prepared.scenario.id)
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
        Self::of(Scenario::read_with_recovery(path.as_ref(), &[])?)
    }

    /// Parses a scenario.
    ///
    /// # Errors
    /// If the text contains an error.
    pub fn from_text(text: &str) -> Result<Self, ScenarioError> {
        Self::of(Scenario::parse_with_recovery(text, "scenario", &[])?)
    }

    /// Checks a scenario against `N` and its family.
    ///
    /// # Errors
    /// If the scenario contains an error.
    pub fn of(scenario: Scenario) -> Result<Self, ScenarioError> {
        let prepared = Box::new(Prepared::of(ProtocolType::of::<N>(), scenario)?);
        let seed = prepared.scenario.file.seeds_to_run().first;
        Ok(Simulation { prepared, seed, record: false, nodes: PhantomData })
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
        self.prepared.config_of::<N>()
    }

    /// Replaces the configuration. It is checked like that of the file, and the faults of the plan are scaled to it.
    ///
    /// # Errors
    /// If the configuration is invalid, or if the rest of the scenario does not fit it.
    pub fn with_config(self, config: N::Config) -> Result<Self, ScenarioError> {
        let prepared = Box::new(self.prepared.with_config_of::<N>(config)?);
        Ok(Simulation { prepared, ..self })
    }

    /// Returns the scenario, including the faults of its plan.
    pub fn scenario(&self) -> &Scenario {
        &self.prepared.scenario
    }

    /// Runs the simulation. The result depends only on the scenario, the seed and the version of splitbrain.
    pub fn run(&self) -> Run<N> {
        self.run_from(self.seed, self.record)
    }

    /// Runs from `seed`, and records a trace if `record` is set.
    pub fn run_from(&self, seed: u64, record: bool) -> Run<N> {
        let AnyRun { verdict, summary, history, recording, .. } =
            self.prepared.run_once(seed, &mut RunOptions::recording(record));
        Run { verdict, summary, history: history.typed::<N::Family>(), recording }
    }
}
