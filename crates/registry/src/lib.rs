//! Protocols by name. After this point, the rest of the program handles them without knowing their types.

mod designs;
mod source;

pub use designs::{ReadScript, defined_entry, interpreter, scenario_text};
pub use source::{Source, SourceFile};
use splitbrain_core::node::{Feature, PlantedBug, Protocol, Replayed};
use splitbrain_core::spec::family::{FactShape, FamilySpec, Invariant};
use splitbrain_core::spec::measure::MeasureInfo;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::observe::checks::{WRITES_SURVIVE, of_every_family};
use splitbrain_explore::{Explorable, Explored, Limits, Options, explore_scenario_with};
use splitbrain_scenario::design::ScriptFile;
use splitbrain_scenario::exercised::Exercised;
use splitbrain_scenario::schema::{self, ProtocolWords};
use splitbrain_scenario::swarm::{Choices, Swarm};
use splitbrain_scenario::{
    NodeKind, Plan, Prepared, Problem, ProtocolType, Scenario, ScenarioError, check_catchers, plans,
};
use std::hash::Hash;
use std::panic::RefUnwindSafe;
use std::path::Path;
use std::sync::Arc;

/// The description of a family.
#[derive(Clone, Debug)]
pub struct FamilyInfo {
    /// The name, in kebab-case.
    pub name: &'static str,
    /// A description of the problem in one line.
    pub about: &'static str,
    /// The invariants that the oracle checks after every step.
    pub invariants: &'static [Invariant],
    /// The checks of the client history at the end of a run.
    pub history_checks: Vec<&'static Invariant>,
    /// The names of those history checks that count only if the `holds` of a scenario names them.
    pub not_guaranteed: Vec<&'static str>,
    /// The measures for charts.
    pub measures: Vec<MeasureInfo>,
    /// The kinds of facts.
    pub facts: &'static [FactShape],
    /// The operations that a workload can mix.
    pub operations: &'static [&'static str],
}

impl FamilyInfo {
    fn of(protocol: &ProtocolType) -> Self {
        let family = protocol.family;
        let not_guaranteed = protocol.history_checks().filter(|(_, guaranteed)| !guaranteed);
        FamilyInfo {
            name: family.name,
            about: family.about,
            invariants: family.invariants,
            history_checks: protocol.history_checks().map(|(check, _)| check).collect(),
            not_guaranteed: not_guaranteed.map(|(check, _)| check.name).collect(),
            measures: protocol.measures(),
            facts: family.facts,
            operations: family.operations,
        }
    }

    /// Iterates over the invariants and the history checks.
    pub fn checks(&self) -> impl Iterator<Item = &'static Invariant> {
        self.invariants.iter().chain(self.history_checks.iter().copied())
    }
}

type Explore =
    Arc<dyn Fn(Scenario, &Limits, &Options) -> Result<Explored, ScenarioError> + Send + Sync + RefUnwindSafe>;

fn explore<N: Protocol<Family: FamilySpec> + Explorable>(
    scenario: Scenario,
    limits: &Limits,
    options: &Options,
) -> Result<Explored, ScenarioError> {
    explore_scenario_with(scenario, limits, options, N::STATE_CONSTRAINTS)
}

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
    protocol: ProtocolType,
    /// The scenario that the name alone stands for, if it has more than the protocol and its nodes.
    pub usual_scenario: Option<Arc<serde_json::Value>>,
    /// If the protocol runs scripts: checks one, and returns the scenario that it stands for.
    pub read_script: Option<ReadScript>,
    /// The exhaustive search, if it supports the protocol.
    pub explore: Option<Explore>,
}

/// Creates the entry of a protocol.
///
/// # Panics
/// Panics if the check that must find a planted bug does not exist.
#[track_caller]
pub fn entry<N: Protocol<Family: FamilySpec>>(name: &'static str) -> Entry {
    let protocol = ProtocolType::of::<N>();
    assert_catchers(name, protocol);
    Entry {
        name,
        about: N::ABOUT,
        source: N::SOURCE,
        not_explored: N::NOT_EXPLORED,
        explored_size: N::EXPLORED_SIZE,
        family: FamilyInfo::of(protocol),
        bugs: N::BUGS,
        sizes: N::SIZES,
        features: N::features,
        not_under: N::NOT_UNDER,
        inapplicable_checks: N::INAPPLICABLE_CHECKS,
        feature_signs: N::FEATURE_SIGNS,
        safe_only_in_time: N::SAFE_ONLY_IN_TIME,
        config_schema: N::config_schema,
        protocol: protocol.clone(),
        usual_scenario: None,
        read_script: None,
        explore: None,
    }
}

#[track_caller]
fn assert_catchers(name: &str, protocol: &ProtocolType) {
    if let Err(why) = check_catchers(protocol) {
        panic!("the protocol `{name}` cannot be registered: {why}");
    }
}

/// Creates the entry of a protocol that the exhaustive search supports. The search must be able to clone, compare and
/// hash its nodes and their data on disk.
///
/// # Panics
/// Panics in the same cases as [`entry`].
#[track_caller]
pub fn explorable_entry<N: Protocol<Family: FamilySpec> + Explorable>(name: &'static str) -> Entry {
    if cfg!(feature = "explore-only-designs") {
        return entry::<N>(name);
    }
    Entry { explore: Some(Arc::new(explore::<N>)), ..entry::<N>(name) }
}

/// Creates the entry of a protocol whose nodes cannot be cloned, such as those that contain a library. The exhaustive
/// search repeats the history of a node instead ([`Replayed`]), so it only covers the first few events.
///
/// # Panics
/// Panics in the same cases as [`entry`].
#[track_caller]
pub fn replayed_entry<N: Protocol<Family: FamilySpec, Stable: Eq + Hash, Message: Eq>>(name: &'static str) -> Entry {
    Entry { explore: Some(Arc::new(explore::<Replayed<N>>)), ..entry::<N>(name) }
}

impl Entry {
    /// Returns the protocol without its types.
    pub fn protocol(&self) -> &ProtocolType {
        &self.protocol
    }

    /// Prepares a scenario of this protocol.
    ///
    /// # Errors
    /// Returns all errors in the scenario.
    pub fn load(&self, mut scenario: Scenario) -> Result<Box<Prepared>, ScenarioError> {
        if self.has_name(&scenario.file.protocol) {
            self.name.clone_into(&mut scenario.file.protocol);
        }
        self.check_script(&scenario)?;
        Ok(Box::new(Prepared::of(&self.protocol, scenario)?))
    }

    /// Creates a swarm, which runs a different variant of the scenario from each seed.
    ///
    /// # Errors
    /// Returns all errors in the scenario.
    pub fn swarm(&self, scenario: Scenario) -> Result<Swarm, ScenarioError> {
        let choices = Choices {
            sizes: self.sizes,
            features: (self.features)(),
            operations: self.family.operations,
            any_network: !self.safe_only_in_time,
        };
        let entry = self.clone();
        let swarm = Swarm::new(scenario, choices, Box::new(move |scenario| entry.load(scenario)))?;
        Ok(swarm.with_signs(self.feature_signs).not_under(self.not_under))
    }

    /// Returns the kind of its nodes, as far as it is known without a configuration.
    pub fn kind(&self) -> NodeKind {
        self.protocol.kind()
    }

    /// Returns whether the exhaustive search supports the protocol.
    pub fn is_explorable(&self) -> bool {
        self.explore.is_some()
    }

    /// Searches all interleavings of a small cluster. Returns `None` if the search does not support the protocol.
    ///
    /// # Errors
    /// Returns all errors in the scenario.
    pub fn explore_with(
        &self,
        scenario: Scenario,
        limits: &Limits,
        options: &Options,
    ) -> Option<Result<Explored, ScenarioError>> {
        let explore = self.explore.as_ref()?;
        Some(self.check_script(&scenario).and_then(|()| explore(scenario, limits, options)))
    }

    /// Returns the checks that apply to the protocol, but had nothing to check in any run of a hunt.
    pub fn untested_checks(&self, scenario: &Scenario, exercised: &Exercised) -> Vec<&'static str> {
        let mut untested: Vec<&str> = exercised.idle_checks().collect();

        // A run lists a time limit only if it has applied. These limits should apply to every protocol at some time.
        let leader = self.protocol.family.has_leaders.then_some("leader-elected");
        for limit in ["progress"].into_iter().chain(leader) {
            if !exercised.has_checked(limit) && !scenario.file.expect.except.iter().any(|name| name == limit) {
                untested.push(limit);
            }
        }

        // `unannounced` checks only what a protocol declares with `Requires`.
        untested.retain(|name| *name != "unannounced" && !self.inapplicable_checks.contains(name));
        untested
    }

    /// Lets the name of the protocol stand for a cluster that may lose acknowledged writes, as it does by design. A
    /// scenario file must allow that itself.
    #[must_use]
    pub fn losing_writes(self) -> Self {
        let usual = serde_json::json!({
            "about": format!("A cluster runs {} with its default settings", self.name),
            "protocol": self.name,
            "nodes": self.sizes[0],
            "expect": { "except": [WRITES_SURVIVE.name] },
        });
        Entry { usual_scenario: Some(Arc::new(usual)), ..self }
    }

    /// Iterates over all checks that apply to the protocol.
    pub fn invariants(&self) -> impl Iterator<Item = &'static Invariant> {
        let is_own = |check: &Invariant| self.family.checks().any(|own| own.name == check.name);
        self.family.checks().chain(of_every_family().filter(move |check| !is_own(check)))
    }

    /// Returns the plans of the default hunt. Some of them may not fit a given cluster.
    pub fn plans(&self) -> Vec<Plan> {
        let features = (self.features)();
        plans()
            .into_iter()
            .filter(|plan| !self.not_under.contains(&plan.name) && plan.is_wanted_by(&features))
            .collect()
    }

    /// Returns whether an argument names this protocol, and not a file. A folder with the same name is `./name`.
    pub fn is_named(&self, argument: &Path) -> bool {
        argument.to_str().is_some_and(|name| self.has_name(name)) && !argument.is_file()
    }

    /// Returns whether this is the name or the short name of the protocol, with letters of any case.
    pub fn has_name(&self, name: &str) -> bool {
        splitbrain_scenario::protocol_meant(name, &[self.name]).is_some()
    }
}

/// Returns the JSON Schema of scenarios for these protocols.
pub fn scenario_schema(entries: &[Entry]) -> serde_json::Value {
    let words = |entry: &Entry| ProtocolWords {
        name: entry.name,
        config: (entry.config_schema)(),
        checks: entry.invariants().map(|invariant| invariant.name).collect(),
        facts: entry.family.facts.iter().map(|fact| fact.name).collect(),
        operations: entry.protocol.family.all_operations,
    };
    schema::of_scenarios(&entries.iter().map(words).collect::<Vec<_>>())
}

/// Finds a protocol by a name as users write it. See [`Entry::has_name`].
pub fn named<'e>(entries: &'e [Entry], name: &str) -> Option<&'e Entry> {
    let names: Vec<&str> = entries.iter().map(|entry| entry.name).collect();
    let name = splitbrain_scenario::protocol_meant(name, &names)?;
    entries.iter().find(|entry| entry.name == name)
}

/// Finds the protocol of a scenario.
///
/// # Errors
/// Returns an error that lists all protocols if the name is unknown.
pub fn find<'e>(entries: &'e [Entry], scenario: &Scenario) -> Result<&'e Entry, ScenarioError> {
    let name = scenario.file.protocol.as_str();
    let of_script = || interpreter(entries).filter(|_| ScriptFile::is_named_by(name));
    named(entries, name).or_else(of_script).ok_or_else(|| {
        let names: Vec<&str> = entries.iter().map(|entry| entry.name).collect();
        let why = match name.to_ascii_lowercase().as_str() {
            "etcd" | "consul" => format!("`{name}` is a product: its model is `raft`, and `servers` runs the real one"),
            "zookeeper" | "chubby" => format!("`{name}` is a product: the nearest model is `lock-service`"),
            "maelstrom" | "maelstrom-log" => "this program was built without that protocol: use `splitbrain`".into(),
            "servers" => "that protocol needs the program `splitbrain` on Linux on x86-64".into(),
            _ if ScriptFile::is_named_by(name) => designs::NO_INTERPRETER.into(),
            _ => unknown("protocol", name, &names),
        };
        scenario.error(vec![Problem::at("protocol", why)])
    })
}
