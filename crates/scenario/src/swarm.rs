//! Draws a different scenario for each seed: features of the protocol, cluster size, clients, network and disks.
//!
//! Many bugs show only if certain features meet, and one feature can hide the bugs of another. So each seed gets a
//! random set of them (Groce et al. 2012, "Swarm testing"). Each property has its own random stream. It depends only on
//! the seed and the name of the property, so a new feature changes no other draw.

mod conditions;
pub(crate) mod scale;

use crate::{
    Divergence, Finished, Problem, Runnable, Scenario, ScenarioError, Seeded, apply_override, apply_value, set_value,
};
use conditions::network;
use scale::Scale;
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Digest, Feature, Nanos, Purpose, Span, Stream};
use splitbrain_engine::overrides::Redraw;
use std::hash::Hasher;
use std::sync::Arc;

/// Prepares a scenario.
pub type Prepare = dyn Fn(Scenario) -> Result<Box<dyn Runnable>, ScenarioError> + Send + Sync;

/// What a swarm can draw for a protocol.
pub struct Choices {
    /// The cluster sizes.
    pub sizes: &'static [u32],
    /// The optional parts of the protocol.
    pub features: Vec<Feature>,
    /// The names of the operations.
    pub operations: &'static [&'static str],
    /// Whether the network and the disks may change. They may not if the protocol is safe only in time.
    pub any_network: bool,
}

/// A scenario of which each seed runs a different variant.
///
/// It keeps the faults of the scenario, and everything that overrides set. A feature can add faults to those of a plan.
#[derive(Clone)]
pub struct Swarm {
    scenario: Scenario,
    /// The scenario without changes, ready to run. It runs if no variant is valid.
    plain: Arc<dyn Runnable>,
    scale: &'static Scale,
    choices: Arc<Choices>,
    prepare: Arc<Prepare>,
    signs: &'static [(&'static str, &'static [&'static str])],
}

/// The maximum number of attempts to draw a valid scenario. Some combinations of features are invalid.
const ATTEMPTS: u64 = 50;

impl Swarm {
    /// Creates a swarm from a scenario.
    ///
    /// # Errors
    /// If the scenario itself is invalid.
    pub fn new(scenario: Scenario, choices: Choices, prepare: Box<Prepare>) -> Result<Self, ScenarioError> {
        Swarm::sharing(scenario, choices.into(), prepare.into())
    }

    /// Creates a swarm from another scenario of the same protocol. The two share their features.
    ///
    /// # Errors
    /// If the scenario itself is invalid.
    #[doc(hidden)]
    pub fn with_scenario(&self, scenario: Scenario) -> Result<Self, ScenarioError> {
        Ok(Swarm::sharing(scenario, self.choices.clone(), self.prepare.clone())?.with_signs(self.signs))
    }

    fn sharing(scenario: Scenario, choices: Arc<Choices>, prepare: Arc<Prepare>) -> Result<Self, ScenarioError> {
        let plain = prepare(scenario.clone())?;
        for (path, values) in &scenario.file.swarm {
            // A single value may need others. But if none fits, the path or the values are wrong.
            let fits = |value: &Value| prepare(with(&scenario, path, value)?).map_err(why);
            let wrong: Vec<String> = values.iter().map_while(|value| fits(value).err()).collect();
            if let Some(why) = wrong.first().filter(|_| wrong.len() == values.len()) {
                return Err(scenario.error(vec![Problem::at(format!("swarm.{path}"), format!("no value fits: {why}"))]));
            }
        }
        let scale = plain.kind().scale;
        Ok(Swarm { scale, plain: plain.into(), scenario, choices, prepare, signs: &[] })
    }

    /// Adds [`Protocol::FEATURE_SIGNS`](splitbrain_core::node::Protocol::FEATURE_SIGNS).
    #[must_use]
    pub fn with_signs(self, signs: &'static [(&'static str, &'static [&'static str])]) -> Self {
        Swarm { signs, ..self }
    }

    /// Returns the facts, checks or counters that show that a feature has acted.
    pub(crate) fn signs_of(&self, feature: &Feature) -> &'static [&'static str] {
        self.signs.iter().find(|(name, _)| *name == feature.name).map_or(&[], |(_, signs)| signs)
    }

    /// Returns whether the plan of the scenario tests a feature of the protocol better than other plans do.
    pub fn tests_a_feature(&self) -> bool {
        self.choices.features.iter().any(|feature| self.tests(feature))
    }

    fn tests(&self, feature: &Feature) -> bool {
        self.scenario.file.plan.as_deref().is_some_and(|plan| feature.tested_by.contains(&plan))
    }

    /// Draws the scenario for a seed.
    pub fn draw(&self, seed: u64) -> Box<dyn Runnable> {
        self.draw_again(seed, &[])
    }

    /// Draws the scenario for a seed. Its runs draw everything anew from the given times on.
    pub fn draw_again(&self, seed: u64, redraw: &[Redraw]) -> Box<dyn Runnable> {
        let drawn =
            self.draw_with(seed, (!redraw.is_empty()).then(|| format!("run.redraw={}", json!(redraw))).as_slice());
        drawn.unwrap_or_else(|| (self.prepare)(self.scenario.clone()).expect("it was valid before"))
    }

    /// Draws the scenario for a seed with further overrides, unless they make it invalid.
    pub fn draw_with(&self, seed: u64, overrides: &[String]) -> Option<Box<dyn Runnable>> {
        self.attempts(seed).find_map(|draws| self.attempt(&draws, overrides, None))
    }

    /// Returns whether the first draw for a seed keeps the clients and the network of the scenario.
    #[doc(hidden)]
    pub fn is_ordinary(&self, seed: u64) -> bool {
        self.attempts(seed).next().is_some_and(|draws| draws.are_ordinary())
    }

    /// Returns the scenario without changes, and with the faults of its plan.
    pub fn plain(&self) -> &dyn Runnable {
        &*self.plain
    }

    /// Prepares that scenario again with other overrides, unless they make it invalid.
    #[doc(hidden)]
    pub fn plain_with(&self, overrides: &[String]) -> Option<Box<dyn Runnable>> {
        let is_same = overrides == self.scenario.overrides;
        let scenario = if is_same { self.scenario.clone() } else { self.scenario.with_overrides(overrides).ok()? };
        (self.prepare)(scenario).ok()
    }

    /// Returns the scenario without those faults.
    pub fn declared(&self) -> &Scenario {
        &self.scenario
    }

    fn attempts(&self, seed: u64) -> impl Iterator<Item = Draws> {
        let ordinary = self.scale.ordinary;
        (0..ATTEMPTS).map(move |attempt| Draws { seed, attempt, ordinary })
    }

    /// Returns the features that the plan of the scenario permits.
    pub(crate) fn features(&self) -> impl Iterator<Item = &Feature> {
        let plan = self.scenario.file.plan.as_deref();
        // A scenario without a plan lists exactly the faults that it wants.
        let keeps_faults = move |feature: &Feature| plan.is_some() || feature.scenario.get("faults").is_none();
        let own = self.scenario.file.keys_of_single_nodes();
        let fits = move |feature: &Feature| feature.fits(plan) && keeps_faults(feature) && allows(feature, &own);
        self.choices.features.iter().filter(move |feature| fits(feature) && !self.undermines(feature))
    }

    /// Returns whether the user sets a path that the feature relies on, or that it would overrule.
    fn undermines(&self, feature: &Feature) -> bool {
        let parts = &feature.scenario;
        let conflicts = |path: String| match path.split('.').collect::<Vec<_>>()[..] {
            ["config", key, ..] => {
                let adds_checks = parts.get("expect").is_some() && parts["config"].get(key).is_some();
                let mut of_nodes = parts["node_config"].as_object().into_iter().flatten();
                adds_checks || of_nodes.any(|(_, own)| own.get(key).is_some())
            }
            // Its timeouts fit only its own network.
            ["network", "latency", ..] => parts["network"].get("latency").is_some() && parts.get("config").is_some(),
            _ => false,
        };

        let overridden = self.scenario.overrides.iter().filter_map(|change| Some(change.split_once('=')?.0.trim()));
        let paths = overridden.chain(self.scenario.file.swarm.keys().map(String::as_str));
        // Every seed asks this for every feature, and few have one of these parts.
        ["expect", "node_config", "network"].iter().any(|part| parts.get(part).is_some())
            && paths.map(crate::full_path).any(conflicts)
    }

    /// Draws the scenario for a seed with one of its features left out. Returns `None` if the rest is invalid.
    pub(crate) fn draw_without(&self, seed: u64, feature: &str) -> Option<Box<dyn Runnable>> {
        let valid = self.attempts(seed).find(|draws| self.attempt(draws, &[], None).is_some())?;
        self.attempt(&valid, &[], Some(feature))
    }

    fn attempt(&self, draws: &Draws, further: &[String], left_out: Option<&str>) -> Option<Box<dyn Runnable>> {
        let (mut changes, mut features) = (Map::new(), Vec::new());
        for feature in self.features() {
            if left_out == Some(feature.name) || !self.selects(feature, draws) {
                continue;
            }
            let mut with = changes.clone();
            if merge(&mut with, feature.scenario.as_object()?, false) {
                changes = with;
                features.push(feature.name);
            }
        }
        // Every key of the workload is stated here, so the variant gets the demanding one.
        let mut scenario = self.scenario.to_json();
        scenario["workload"].as_object_mut()?.remove("once");
        let mut set = |path: &str, value: Value| apply_value(&mut scenario, path, value).ok();
        let scale = self.scale;
        if scale.varies_cluster {
            set("nodes", json!(draws.pick("nodes", self.choices.sizes)))?;
        }
        let pace = self.plain.base_timeout();
        set("run.for", json!(pace * draws.pick("length", scale.lengths)))?;
        if draws.are_ordinary() {
            // A node that misses messages stays up to date only while the clients are idle.
            if draws.of("idle").below(2) == 0 && scale.has_idle_clients {
                set("workload.think", json!(Span::new(pace * 10, pace * 30)))?;
            }
        } else {
            self.workload(pace, draws, &mut set)?;
            if self.choices.any_network {
                network(pace, draws, &mut set)?;
            }
        }
        let more_faults = changes.remove("faults");
        self.keep_checks(&mut changes);
        merge(scenario.as_object_mut()?, &changes, true);
        if !draws.are_ordinary() && scale.strains_clients {
            self.strain_clients(pace, draws, changes.contains_key("workload"), &mut scenario)?;
        }
        for (path, values) in &self.scenario.file.swarm {
            let value = &values[draws.of(path).below(values.len() as u64) as usize];
            set_value(&mut scenario, path, value.clone()).ok()?;
        }
        let mut overrides = self.scenario.overrides.clone();

        // The faults already contain their overrides, and `faults+=…` must not add one twice.
        let draws_faults = self.scenario.file.swarm.keys().any(|path| path.starts_with("faults"));
        for change in overrides.iter().filter(|change| draws_faults || !change.starts_with("faults")).chain(further) {
            apply_override(&mut scenario, change).ok()?;
        }
        // This follows the overrides, because a hunt selects each plan with an override that clears the faults.
        if let Some(Value::Array(more)) = more_faults {
            scenario.as_object_mut()?.entry("faults").or_insert(json!([])).as_array_mut()?.extend(more);
        }
        let mut variant = self.scenario.with_document(scenario);
        let file = &mut variant.file;
        overrides.extend_from_slice(further);
        file.expect = file.expect.of_swarm(&overrides).into();
        (file.seed, file.seeds) = (None, None);
        file.swarm.clear();
        (variant.drawn, variant.overrides) = (Some(features), overrides);
        (self.prepare)(variant).ok()
    }

    /// Adds the user's checks to those of the features, which would replace them.
    fn keep_checks(&self, changes: &mut Map<String, Value>) {
        let Some(Value::Array(holds)) = changes.get_mut("expect").and_then(|expect| expect.get_mut("holds")) else {
            return;
        };
        for check in self.scenario.file.expect.holds.iter().map(|check| json!(check)) {
            holds.extend((!holds.contains(&check)).then_some(check));
        }
    }

    /// Returns whether a variant has this feature. Some variants have few features and others most of them, so that
    /// three or four often meet. Two thirds of the variants have a feature of each group, and one third of the ordinary
    /// ones. Most variants have the features that the plan tests.
    fn selects(&self, feature: &Feature, draws: &Draws) -> bool {
        let Some(group) = feature.group else {
            let density = draws.pick("density", &[1, 2, 4]);
            return draws.of(feature.name).below(6) < if self.tests(feature) { 5 } else { density };
        };
        let mut members = self.choices.features.iter().filter(|other| other.group == Some(group));
        let tested: Vec<&Feature> = members.clone().filter(|member| self.tests(member)).collect();
        if !tested.is_empty() && draws.pick("tested", &[true, true, true, false]) {
            return tested[draws.of(group).below(tested.len() as u64) as usize] == feature;
        }
        let count = members.clone().count() as u64;
        let variants = if draws.are_ordinary() { 6 } else { 3 };
        let selected = (draws.of(group).below(count * variants) / 2) as usize;
        members.nth(selected).is_some_and(|selected| selected == feature)
    }
}

impl Seeded for Swarm {
    fn run(&self, seed: u64, record: bool) -> Finished {
        self.draw(seed).run(seed, record)
    }

    fn run_twice(&self, seed: u64, record: bool) -> Finished {
        self.draw(seed).run_twice(seed, record)
    }

    fn lint(&self, seed: u64) -> Finished {
        self.draw(seed).lint(seed)
    }

    fn run_checking_determinism(&self, seed: u64, record: bool) -> Finished {
        self.draw(seed).run_checking_determinism(seed, record)
    }

    fn allows_idle_faults(&self) -> bool {
        self.plain.allows_idle_faults()
    }

    fn find_divergence(&self, seed: u64) -> Option<Divergence> {
        self.draw(seed).find_divergence(seed)
    }
}

/// Returns whether a feature keeps its guarantees if single nodes have their own values for these keys of `config`. One
/// that relies on clocks, such as a lease, also relies on equal timeouts.
fn allows(feature: &Feature, keys: &[&str]) -> bool {
    let relies_on_clocks = feature.not_under.contains(&"skew-one");
    keys.iter().all(|key| !relies_on_clocks && feature.scenario["config"].get(key).is_none())
}

/// Returns a copy of a scenario with another value at a path.
fn with(scenario: &Scenario, path: &str, value: &Value) -> Result<Scenario, String> {
    let mut changed = scenario.to_json();
    set_value(&mut changed, path, value.clone())?;
    Ok(scenario.with_document(changed))
}

/// Returns the first problem of a scenario.
fn why(error: ScenarioError) -> String {
    error.problems.first().map_or(String::new(), ToString::to_string)
}

fn part(time: Nanos, divisor: u64) -> Nanos {
    Nanos(time.0 / divisor)
}

/// The random numbers of one attempt.
struct Draws {
    seed: u64,
    attempt: u64,
    /// See [`Scale::ordinary`].
    ordinary: u64,
}

impl Draws {
    /// Returns the random stream of a property.
    fn of(&self, name: &str) -> Stream {
        let mut entity = Digest::default();
        entity.write(name.as_bytes());
        Stream::new(self.seed, Purpose::Swarm, entity.finish() >> 2).part(self.attempt)
    }

    /// Returns whether the network and the clients stay as they are.
    fn are_ordinary(&self) -> bool {
        self.of("ordinary").below(self.ordinary) == 0
    }

    fn pick<T: Copy>(&self, name: &str, values: &[T]) -> T {
        values[self.of(name).below(values.len() as u64) as usize]
    }
}

/// Merges `from` into `into`, key by key. If a key has two values, `from` wins if `wins` is set. Otherwise returns
/// `false`, and `into` is incomplete.
pub fn merge(into: &mut Map<String, Value>, from: &Map<String, Value>, wins: bool) -> bool {
    from.iter().all(|(key, value)| match (into.get_mut(key), value) {
        (Some(Value::Object(inner)), Value::Object(other)) => merge(inner, other, wins),
        (Some(there), value) if wins || there == value => {
            *there = value.clone();
            true
        }
        (Some(_), _) => false,
        (None, value) => {
            into.insert(key.clone(), value.clone());
            true
        }
    })
}
