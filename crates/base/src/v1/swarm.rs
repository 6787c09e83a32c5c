//! A different variant of a scenario for each seed.

use super::adapter::Adapter;
use super::convert::Released;
use super::finished::{Finished, Parting};
use super::runnable::{Runnable, Seeded, released, seeded_by_inner};
use super::scenario::Scenario;
use splitbrain_engine::overrides::Redraw;
use splitbrain_scenario::ScenarioError;
use splitbrain_scenario::Seeded as _;
use splitbrain_scenario::swarm::{self as inner, Choices};

/// Prepares a scenario.
pub type Prepare = dyn Fn(Scenario) -> Result<Box<dyn Runnable>, ScenarioError> + Send + Sync;

/// A scenario of which each seed runs a different variant.
///
/// It keeps the faults of the scenario, and everything that overrides set. A feature can add faults to those of a plan.
pub struct Swarm {
    inner: inner::Swarm,
}

impl Released for Swarm {
    type Inner = inner::Swarm;

    fn from_inner(inner: inner::Swarm) -> Self {
        Swarm { inner }
    }

    fn to_inner(&self) -> inner::Swarm {
        self.inner.clone()
    }
}

impl Swarm {
    /// Creates a swarm from a scenario.
    ///
    /// # Errors
    /// If the scenario itself is invalid.
    pub fn new(scenario: Scenario, choices: Choices, prepare: Box<Prepare>) -> Result<Self, ScenarioError> {
        let prepare = move |scenario| Ok(Box::new(Adapter::new(prepare(Scenario::from_inner(scenario))?)) as _);
        inner::Swarm::new(scenario.to_inner(), choices, Box::new(prepare)).map(Swarm::from_inner)
    }

    /// Adds [`Protocol::FEATURE_SIGNS`](splitbrain_core::node::Protocol::FEATURE_SIGNS).
    #[must_use]
    pub fn with_signs(self, signs: &'static [(&'static str, &'static [&'static str])]) -> Self {
        Released::from_inner(self.inner.with_signs(signs))
    }

    /// Returns whether the plan of the scenario tests a feature of the protocol better than other plans do.
    pub fn tests_a_feature(&self) -> bool {
        self.inner.tests_a_feature()
    }

    /// Draws the scenario for a seed.
    pub fn draw(&self, seed: u64) -> Box<dyn Runnable> {
        released(self.inner.draw(seed))
    }

    /// Draws the scenario for a seed. Its runs draw everything anew from the given times on.
    pub fn draw_again(&self, seed: u64, redraw: &[Redraw]) -> Box<dyn Runnable> {
        released(self.inner.draw_again(seed, redraw))
    }
}

impl Seeded for Swarm {
    seeded_by_inner!();
}
