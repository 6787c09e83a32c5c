//! Lets the inside use whatever implements a released trait, which can be a type of the user.

use super::convert::Released;
use super::runnable::{Replay, Runnable, Seeded};
use splitbrain_core::node::monitor::Progress;
use splitbrain_core::node::{Harness, Nanos, NodeRole};
use splitbrain_core::spec::measure::{Arguments, MeasureInfo};
use splitbrain_engine::observe::requests::Requests;
use splitbrain_scenario::{self as inner, Repeat, RunOptions, ScenarioError};
use std::ops::Deref;
use std::sync::OnceLock;

/// A reference or a box with a [`Seeded`], a [`Runnable`] or a [`Replay`].
pub(super) struct Adapter<P> {
    released: P,
    scenario: OnceLock<inner::Scenario>,
}

impl<P> Adapter<P> {
    pub fn new(released: P) -> Self {
        Adapter { released, scenario: OnceLock::new() }
    }
}

impl<P: Deref<Target: Seeded> + Send + Sync> inner::Seeded for Adapter<P> {
    fn run(&self, seed: u64, record: bool) -> inner::Finished {
        self.released.run(seed, record).to_inner()
    }

    fn run_twice(&self, seed: u64, record: bool) -> inner::Finished {
        self.released.run_twice(seed, record).to_inner()
    }

    fn run_checking_determinism(&self, seed: u64, record: bool) -> inner::Finished {
        self.released.run_warily(seed, record).to_inner()
    }

    fn allows_idle_faults(&self) -> bool {
        self.released.allows_idle_faults()
    }

    fn lint(&self, seed: u64) -> inner::Finished {
        self.released.lint(seed).to_inner()
    }

    fn find_divergence(&self, seed: u64) -> Option<inner::Divergence> {
        self.released.find_parting(seed).to_inner()
    }
}

impl<P: Deref<Target: Runnable> + Send + Sync> inner::Runnable for Adapter<P> {
    fn run_with(&self, seed: u64, options: RunOptions) -> inner::Finished {
        if let Some(inner) = self.released.as_inner() {
            return inner.run_with(seed, options);
        }

        match options.repeat {
            Repeat::Never if options.story => {
                let (finished, story) = self.released.run_with_story(seed, options.record);
                let mut finished = finished.to_inner();
                finished.observations.story = story;
                finished
            }
            Repeat::Never => self.released.run(seed, options.record).to_inner(),
            Repeat::IfWorthwhile => self.released.run_warily(seed, options.record).to_inner(),
            Repeat::Always => self.released.run_twice(seed, options.record).to_inner(),
        }
    }

    fn scenario(&self) -> &inner::Scenario {
        match self.released.as_inner() {
            Some(inner) => inner.scenario(),
            None => self.scenario.get_or_init(|| self.released.scenario().to_inner()),
        }
    }

    fn declared(&self) -> &inner::Scenario {
        self.released.as_inner().map_or(self.scenario(), inner::Runnable::declared)
    }

    fn roles(&self) -> Vec<NodeRole> {
        self.released.as_inner().map_or_else(Vec::new, inner::Runnable::roles)
    }

    fn probing_operations(&self) -> &'static [&'static str] {
        self.released.as_inner().map_or(&[], inner::Runnable::probing_operations)
    }

    fn short_timeout(&self) -> Option<String> {
        self.released.as_inner()?.short_timeout()
    }

    fn limits_progress_after_faults(&self) -> bool {
        self.released.as_inner().is_some_and(inner::Runnable::limits_progress_after_faults)
    }

    fn quorums(&self) -> Vec<splitbrain_core::node::Need> {
        Vec::new()
    }

    fn repeats_requests(&self) -> bool {
        self.released.as_inner().is_some_and(inner::Runnable::repeats_requests)
    }

    fn try_start(&self, _: Option<Progress>) -> Result<(), ScenarioError> {
        self.released.try_start()
    }

    fn measure(&self, seed: u64, record: bool, measure: Option<(&str, &Arguments)>) -> inner::Finished {
        match self.released.as_inner() {
            Some(inner) => inner.measure(seed, record, measure),
            None => self.released.measure(seed, record, measure).to_inner(),
        }
    }

    fn measure_with(&self, seed: u64, options: RunOptions, measure: Option<(&str, &Arguments)>) -> inner::Finished {
        match self.released.as_inner() {
            Some(inner) => inner.measure_with(seed, options, measure),
            None => self.measure(seed, options.record, measure),
        }
    }

    fn steps(&self, seed: u64) -> Result<Box<dyn inner::Replay + '_>, String> {
        Ok(Box::new(Adapter::new(self.released.steps(seed)?)))
    }

    fn measures(&self) -> Vec<MeasureInfo> {
        self.released.measures()
    }

    fn config(&self) -> serde_json::Value {
        self.released.config()
    }

    fn base_timeout(&self) -> Nanos {
        self.released.base_timeout()
    }

    fn is_external(&self) -> bool {
        self.released.is_external()
    }

    fn may_differ(&self) -> bool {
        self.released.may_differ()
    }

    fn harness(&self) -> Harness {
        self.released.harness()
    }

    fn warnings(&self) -> Vec<String> {
        self.released.warnings()
    }

    fn takes_open_load(&self) -> bool {
        self.released.has_probes()
    }

    fn under_open_load(&self, seed: u64, deadline: Nanos) -> Option<Requests> {
        self.released.availability(seed, Some(deadline)).map(|availability| availability.0)
    }
}

impl<P: Deref<Target: Replay> + Send + Sync> inner::Replay for Adapter<P> {
    fn count(&self) -> usize {
        self.released.count()
    }

    fn groups(&self) -> Vec<Vec<usize>> {
        self.released.groups()
    }

    fn play(&self, kept: &[usize], record: bool) -> inner::Replayed {
        self.released.play(kept, record).to_inner()
    }

    fn fails_without_bugs(&self, kept: &[usize]) -> bool {
        self.released.fails_without_bugs(kept)
    }
}
