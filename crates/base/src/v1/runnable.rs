//! The traits of things that can run, and their implementations for inner scenarios.

use super::availability::Availability;
use super::convert::Released;
use super::finished::{Finished, Parting, Replayed};
use super::scenario::Scenario;
use splitbrain_core::node::{Harness, Nanos};
use splitbrain_core::spec::measure::{Arguments, MeasureInfo};
use splitbrain_engine::observe::story::Story;
use splitbrain_scenario::{self as inner, ScenarioError};
use std::sync::{Arc, OnceLock};

/// Something that can run from any seed: a scenario, or a swarm that draws a different
/// scenario for each seed.
pub trait Seeded: Send + Sync {
    /// Runs from `seed`, and records a trace if `record` is set.
    fn run(&self, seed: u64, record: bool) -> Finished;
    /// Runs twice from `seed` and compares the two runs.
    fn run_twice(&self, seed: u64, record: bool) -> Finished;
    /// Runs twice from `seed` and compares the two runs, but may omit the second if the first is long and passes. See
    /// [`Harness::seldom_differs`].
    fn run_warily(&self, seed: u64, record: bool) -> Finished {
        self.run_twice(seed, record)
    }
    /// Returns [`Harness::allows_idle_faults`].
    fn allows_idle_faults(&self) -> bool {
        false
    }
    /// Runs from `seed`, and runs every handler a second time on a copy of its node, to find hidden state.
    fn lint(&self, seed: u64) -> Finished;
    /// Records runs from `seed` until two traces differ, and returns the first difference. Returns `None` if no traces
    /// differ.
    fn find_parting(&self, seed: u64) -> Option<Parting>;
}

/// A scenario with its protocol, ready to run from any seed.
pub trait Runnable: Seeded {
    /// Runs from `seed` and returns all operations. If `measure` is set, also returns a sample of that measure.
    fn measure(&self, seed: u64, record: bool, measure: Option<(&str, &Arguments)>) -> Finished;
    /// Runs from `seed` and returns the steps of the run. If the scenario is a schedule, returns its steps.
    ///
    /// # Errors
    /// If the run cannot be repeated as a schedule.
    fn steps(&self, seed: u64) -> Result<Box<dyn Replay + '_>, String>;
    /// Returns the measures that the family offers to charts.
    fn measures(&self) -> Vec<MeasureInfo>;
    /// Returns the scenario, including the faults of its plan.
    fn scenario(&self) -> &Scenario;
    /// Returns the configuration of the protocol as JSON, including all defaults.
    fn config(&self) -> serde_json::Value;
    /// Returns the time after which a node considers a silent node dead.
    fn base_timeout(&self) -> Nanos;
    /// Returns [`Protocol::IS_EXTERNAL`](splitbrain_core::node::Protocol::IS_EXTERNAL).
    fn is_external(&self) -> bool;
    /// Returns [`Protocol::may_differ`](splitbrain_core::node::Protocol::may_differ).
    fn may_differ(&self) -> bool;
    /// Returns [`Protocol::harness`](splitbrain_core::node::Protocol::harness).
    fn harness(&self) -> Harness {
        Harness::default()
    }
    /// Returns a sentence for each option that the scenario sets although it has no effect, and for the harness.
    fn warnings(&self) -> Vec<String> {
        Vec::new()
    }
    /// Runs from `seed` like [`Seeded::run`], and also returns the story of the run. This is cheaper than a recording.
    fn run_with_story(&self, seed: u64, record: bool) -> (Finished, Story) {
        (self.run(seed, record), Story::default())
    }
    /// Returns whether an open load can replace the scenario's own clients.
    fn has_probes(&self) -> bool {
        false
    }
    /// Runs `seed` with an open load instead of the clients. `deadline` replaces the usual time in which a request must
    /// succeed. Returns `None` if the scenario takes no open load.
    fn availability(&self, seed: u64, deadline: Option<Nanos>) -> Option<Availability> {
        let _ = (seed, deadline);
        None
    }
    /// Starts the nodes once without faults if they [run servers](Harness::runs_servers).
    ///
    /// # Errors
    /// Returns an error with the end of its log if a server or a driver does not start.
    fn try_start(&self) -> Result<(), ScenarioError> {
        Ok(())
    }

    /// Returns the inner scenario, if this only wraps one.
    #[doc(hidden)]
    fn as_inner(&self) -> Option<&dyn inner::Runnable> {
        None
    }
}

/// The steps of a run, any part of which can be played again.
pub trait Replay: Send + Sync {
    /// Returns the number of steps.
    fn count(&self) -> usize;
    /// Returns groups of steps that belong together, such as all steps of a client, with the largest group first.
    fn groups(&self) -> Vec<Vec<usize>>;
    /// Plays the steps with the indexes `kept`, in ascending order. Skips steps that are impossible without the others.
    fn play(&self, kept: &[usize], record: bool) -> Replayed;
    /// Returns whether these steps violate a check even without the planted bugs, although the original run does not.
    /// They then show something else, such as a timer that never expires.
    fn fails_without_bugs(&self, kept: &[usize]) -> bool {
        let _ = kept;
        false
    }
}

/// Implements the methods of [`Seeded`] for a struct with the field `inner`.
macro_rules! seeded_by_inner {
    () => {
        fn run(&self, seed: u64, record: bool) -> Finished {
            Released::from_inner(self.inner.run(seed, record))
        }

        fn run_twice(&self, seed: u64, record: bool) -> Finished {
            Released::from_inner(self.inner.run_twice(seed, record))
        }

        fn run_warily(&self, seed: u64, record: bool) -> Finished {
            Released::from_inner(self.inner.run_checking_determinism(seed, record))
        }

        fn allows_idle_faults(&self) -> bool {
            self.inner.allows_idle_faults()
        }

        fn lint(&self, seed: u64) -> Finished {
            Released::from_inner(self.inner.lint(seed))
        }

        fn find_parting(&self, seed: u64) -> Option<Parting> {
            Released::from_inner(self.inner.find_divergence(seed))
        }
    };
}

/// Implements those of [`Runnable`]. The struct also has the field `scenario`, as [`Ready`] does.
macro_rules! runnable_by_inner {
    () => {
        fn measure(&self, seed: u64, record: bool, measure: Option<(&str, &Arguments)>) -> Finished {
            Released::from_inner(self.inner.measure(seed, record, measure))
        }

        fn steps(&self, seed: u64) -> Result<Box<dyn Replay + '_>, String> {
            self.inner.steps(seed).map(super::runnable::released_steps)
        }

        fn measures(&self) -> Vec<MeasureInfo> {
            self.inner.measures()
        }

        fn scenario(&self) -> &Scenario {
            self.scenario.get_or_init(|| Scenario::from_inner(self.inner.scenario().clone()))
        }

        fn config(&self) -> serde_json::Value {
            self.inner.config()
        }

        fn base_timeout(&self) -> Nanos {
            self.inner.base_timeout()
        }

        fn is_external(&self) -> bool {
            self.inner.is_external()
        }

        fn may_differ(&self) -> bool {
            self.inner.may_differ()
        }

        fn harness(&self) -> Harness {
            self.inner.harness()
        }

        fn warnings(&self) -> Vec<String> {
            self.inner.warnings()
        }

        fn run_with_story(&self, seed: u64, record: bool) -> (Finished, Story) {
            let (finished, story) = self.inner.run_with_story(seed, record);
            (Finished::from_inner(finished), story)
        }

        fn has_probes(&self) -> bool {
            self.inner.takes_open_load()
        }

        fn availability(&self, seed: u64, deadline: Option<Nanos>) -> Option<Availability> {
            self.inner.under_open_load(seed, deadline.unwrap_or(inner::USUAL_DEADLINE)).map(Availability)
        }

        fn try_start(&self) -> Result<(), ScenarioError> {
            self.inner.try_start(None)
        }

        fn as_inner(&self) -> Option<&dyn inner::Runnable> {
            Some(&*self.inner)
        }
    };
}

pub(super) use {runnable_by_inner, seeded_by_inner};

/// An inner scenario that is ready to run.
struct Ready {
    inner: Arc<dyn inner::Runnable>,
    scenario: OnceLock<Scenario>,
}

pub(super) fn released(inner: impl Into<Arc<dyn inner::Runnable>>) -> Box<dyn Runnable> {
    Box::new(Ready { inner: inner.into(), scenario: OnceLock::new() })
}

impl Seeded for Ready {
    seeded_by_inner!();
}

impl Runnable for Ready {
    runnable_by_inner!();
}

struct InnerSteps<'r>(Box<dyn inner::Replay + 'r>);

pub(super) fn released_steps<'r>(steps: Box<dyn inner::Replay + 'r>) -> Box<dyn Replay + 'r> {
    Box::new(InnerSteps(steps))
}

impl Replay for InnerSteps<'_> {
    fn count(&self) -> usize {
        self.0.count()
    }

    fn groups(&self) -> Vec<Vec<usize>> {
        self.0.groups()
    }

    fn play(&self, kept: &[usize], record: bool) -> Replayed {
        Released::from_inner(self.0.play(kept, record))
    }

    fn fails_without_bugs(&self, kept: &[usize]) -> bool {
        self.0.fails_without_bugs(kept)
    }
}
