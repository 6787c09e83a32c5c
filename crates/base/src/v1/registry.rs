//! Protocols by name.

use super::convert::{Released, all_to_inner, convert_view};
use super::runnable::{Runnable, released};
use super::scenario::Scenario;
use super::swarm::Swarm;
use splitbrain_core::node::{Feature, PlantedBug, Protocol, StateConstraint};
use splitbrain_core::spec::family::{FamilySpec, Invariant};
use splitbrain_explore::{Explorable, Exploration, Explored, Limits, Options};
use splitbrain_registry::{self as inner, FamilyInfo};
use splitbrain_scenario::exercised::Exercised;
use splitbrain_scenario::{Plan, ScenarioError};
use splitbrain_simple::{Actor, Cluster};
use std::hash::Hash;
use std::path::Path;
use std::sync::Arc;

/// A protocol in the registry.
#[derive(Clone)]
pub struct Entry {
    /// The name in scenarios, in kebab-case.
    pub name: &'static str,
    /// A description of the protocol in one line.
    pub about: &'static str,
    /// The paper that the protocol follows.
    pub source: &'static str,
    /// The family of the protocol.
    pub family: FamilyInfo,
    /// The bugs that a scenario can plant.
    pub bugs: &'static [PlantedBug],
    /// The cluster sizes that a swarm tries.
    pub sizes: &'static [u32],
    /// Returns the optional parts of the protocol.
    pub features: fn() -> Vec<Feature>,
    /// The named plans of faults under which the protocol guarantees nothing.
    pub not_under: &'static [&'static str],
    /// The checks of the family that concern a mechanism which the protocol does not have.
    pub inapplicable_checks: &'static [&'static str],
    /// For features by name, the facts, checks or counters that show that they have acted.
    pub feature_signs: &'static [(&'static str, &'static [&'static str])],
    /// Whether the protocol is safe only if messages and syncs arrive in time.
    pub safe_only_in_time: bool,
    /// The reason why the protocol has no exhaustive search, if it gives one.
    pub not_explored: Option<&'static str>,
    /// The number of nodes for the exhaustive search, if it is not the first of `sizes`.
    pub explored_size: Option<u32>,
    /// Returns the JSON Schema of the configuration, if it has one.
    pub config_schema: fn() -> Option<serde_json::Value>,
    /// All else. The fields above replace those in here.
    inner: inner::Entry,
}

convert_view!(Entry = inner::Entry {
    name, about, source, family, bugs, sizes, features, not_under, inapplicable_checks, feature_signs,
    safe_only_in_time, not_explored, explored_size, config_schema;
});

/// Creates the entry of a protocol.
///
/// # Panics
/// Panics if the check that must find a planted bug does not exist.
#[track_caller]
pub fn entry<N: Protocol<Family: FamilySpec>>(name: &'static str) -> Entry {
    Entry::from_inner(inner::entry::<N>(name))
}

/// Creates the entry of a protocol that the exhaustive search supports. The search must be able to clone, compare and
/// hash its nodes and their data on disk.
///
/// # Panics
/// Panics in the same cases as [`entry`].
#[track_caller]
pub fn explorable_entry<N: Protocol<Family: FamilySpec> + Explorable>(name: &'static str) -> Entry {
    Entry::from_inner(inner::explorable_entry::<N>(name))
}

/// Creates the entry of a protocol whose nodes cannot be cloned, such as those that contain a library. The exhaustive
/// search repeats the history of a node instead ([`Replayed`](crate::node::Replayed)), so it only covers the first few
/// events.
///
/// # Panics
/// Panics in the same cases as [`entry`].
#[track_caller]
pub fn replayed_entry<N: Protocol<Family: FamilySpec, Stable: Eq + Hash, Message: Eq>>(name: &'static str) -> Entry {
    Entry::from_inner(inner::replayed_entry::<N>(name))
}

/// Creates the entry of a cluster of actors. With it, `main` gives the actor every command, and
/// scenarios can name it. Its properties are checks.
///
/// The name alone stands for a scenario with the options of the cluster. Searches leave out the faults that it rules
/// out. `explore` takes its constraint from the cluster, and its other bounds from the command line.
///
/// # Panics
/// Panics if an option of the cluster is invalid.
#[track_caller]
pub fn actor_entry<A: Actor>(name: &'static str, cluster: Cluster<A>) -> Entry {
    Entry::from_inner(cluster.into_entry(name))
}

impl Entry {
    /// Prepares a scenario of this protocol.
    ///
    /// # Errors
    /// Returns all errors in the scenario.
    pub fn load(&self, scenario: Scenario) -> Result<Box<dyn Runnable>, ScenarioError> {
        self.to_inner().load(scenario.to_inner()).map(released)
    }

    /// Searches all interleavings of a small cluster. Returns `None` if the search does not support the protocol.
    ///
    /// # Errors
    /// Returns all errors in the scenario.
    pub fn explore(&self, scenario: Scenario, limits: &Limits) -> Option<Result<Exploration, ScenarioError>> {
        let mut options = Options::default();
        options.jobs = 1;
        Some(self.explore_with(scenario, limits, &options)?.map(|explored| explored.exploration))
    }

    /// Creates a swarm, which runs a different variant of the scenario from each seed.
    ///
    /// # Errors
    /// Returns all errors in the scenario.
    pub fn swarm(&self, scenario: Scenario) -> Result<Swarm, ScenarioError> {
        self.to_inner().swarm(scenario.to_inner()).map(Released::from_inner)
    }

    /// Returns [`Protocol::IS_EXTERNAL`].
    pub fn is_external(&self) -> bool {
        self.to_inner().is_external()
    }

    /// Returns whether the exhaustive search supports the protocol.
    pub fn is_explorable(&self) -> bool {
        self.to_inner().is_explorable()
    }

    /// Searches all interleavings of a small cluster, with more threads, symmetry or further properties than
    /// [`Entry::explore`]. Returns `None` if the search does not support the protocol.
    ///
    /// # Errors
    /// Returns all errors in the scenario and the options.
    pub fn explore_with(
        &self,
        scenario: Scenario,
        limits: &Limits,
        options: &Options,
    ) -> Option<Result<Explored, ScenarioError>> {
        self.to_inner().explore_with(scenario.to_inner(), limits, options)
    }

    /// Returns the checks that apply to the protocol, but had nothing to check in any run of a hunt.
    pub fn untested_checks(&self, scenario: &Scenario, exercised: &Exercised) -> Vec<&'static str> {
        self.to_inner().untested_checks(&scenario.to_inner(), exercised)
    }

    /// Returns whether an argument names this protocol, and not a file. A folder with the same name is `./name`.
    pub fn is_named(&self, argument: &Path) -> bool {
        self.to_inner().is_named(argument)
    }

    /// Returns whether this is the name or the short name of the protocol, with letters of any case.
    pub fn has_name(&self, name: &str) -> bool {
        self.to_inner().has_name(name)
    }

    /// Returns the plans of the default hunt. Some of them may not fit a given cluster.
    #[doc(hidden)]
    pub fn plans(&self) -> Vec<Plan> {
        self.to_inner().plans()
    }

    /// Iterates over all checks that apply to the protocol.
    pub fn invariants(&self) -> impl Iterator<Item = &'static Invariant> {
        self.to_inner().invariants().collect::<Vec<_>>().into_iter()
    }

    #[deprecated = "use `explorable_entry` and `Protocol::STATE_CONSTRAINTS`"]
    #[doc(hidden)]
    pub fn explorable<N: Protocol<Family: FamilySpec> + Explorable>(
        mut self,
        horizons: Vec<StateConstraint<N>>,
    ) -> Self {
        self.inner.explore = Some(Arc::new(move |scenario, limits: &Limits, options: &Options| {
            splitbrain_explore::explore_scenario_with(scenario, limits, options, &horizons)
        }));
        self
    }

    /// For the crates that register protocols on top of this one.
    #[doc(hidden)]
    pub fn wrapping(entry: inner::Entry) -> Self {
        Entry::from_inner(entry)
    }

    /// For the crate that extends the command line.
    #[doc(hidden)]
    pub fn unwrapped(&self) -> inner::Entry {
        self.to_inner()
    }
}

/// Returns the JSON Schema of scenarios for these protocols.
pub fn scenario_schema(entries: &[Entry]) -> serde_json::Value {
    inner::scenario_schema(&all_to_inner(entries))
}

/// Finds a protocol by a name as users write it. See [`Entry::has_name`].
pub fn named<'e>(entries: &'e [Entry], name: &str) -> Option<&'e Entry> {
    let name = inner::named(&all_to_inner(entries), name)?.name;
    entries.iter().find(|entry| entry.name == name)
}

/// Finds the protocol of a scenario.
///
/// # Errors
/// Returns an error that lists all protocols if the name is unknown.
pub fn find<'e>(entries: &'e [Entry], scenario: &Scenario) -> Result<&'e Entry, ScenarioError> {
    let name = inner::find(&all_to_inner(entries), &scenario.to_inner())?.name;
    Ok(entries.iter().find(|entry| entry.name == name).expect("the inner entries have the same names"))
}
