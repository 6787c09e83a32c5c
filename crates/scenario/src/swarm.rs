//! Draws a different scenario for each seed: features of the protocol, cluster size, clients, network and disks.
//!
//! Many bugs show only if certain features meet, and one feature can hide the bugs of another. So each seed gets a
//! random set of them (Groce et al. 2012, "Swarm testing"). Each property has its own random stream. It depends only on
//! the seed and the name of the property, so a new feature changes no other draw.

pub(crate) mod conditions;
pub mod exercised;
pub(crate) mod features;
pub(crate) mod life_cycle;

use crate::judge::observations::RunOptions;
use crate::judge::outcome::{Divergence, Finished};
use crate::judge::record::Record;
use crate::load::aliases::full_path;
use crate::load::overlay::{apply_override, apply_value, set_value};
use crate::load::scenario::Scenario;
use crate::prepare::prepared::Prepared;
use crate::protocol::plan::WALK;
use crate::protocol::scale::Scale;
use crate::run::seeded::Seeded;
use crate::text::problem::{Problem, ScenarioError};
use conditions::network;
use features::Selection;
use serde_json::{Map, Value, json};
use splitbrain_core::design::Usage;
use splitbrain_core::node::{Digest, Feature, Purpose, Span, Stream};
use splitbrain_engine::overrides::Redraw;
use std::hash::Hasher;
use std::ops::Range;
use std::sync::Arc;

/// Prepares a scenario.
pub type Prepare = dyn Fn(Scenario) -> Result<Box<Prepared>, ScenarioError> + Send + Sync;

/// Searches every order of events in a scenario, with so many requests and within so many states.
pub type Explorer = dyn Fn(&Scenario, u32, usize) -> Option<Opening> + Send + Sync;

/// The result of a short exhaustive search.
pub struct Opening {
    /// The steps to a violation, if there is one.
    pub schedule: Option<Vec<String>>,
    /// A sentence about the orders that the search has tried.
    pub covered: String,
    /// What it has used of a script.
    pub usage: Usage,
}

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
    plain: Arc<Prepared>,
    scale: &'static Scale,
    choices: Arc<Choices>,
    prepare: Arc<Prepare>,
    signs: &'static [(&'static str, &'static [&'static str])],
    /// The plans under which the protocol guarantees nothing.
    not_under: &'static [&'static str],
    /// The exhaustive search, if a hunt makes it in place of a plan.
    pub explorer: Option<Arc<Explorer>>,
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
    pub fn with_scenario(&self, scenario: Scenario) -> Result<Self, ScenarioError> {
        Ok(Swarm::sharing(scenario, self.choices.clone(), self.prepare.clone())?
            .with_signs(self.signs)
            .not_under(self.not_under))
    }

    fn sharing(mut scenario: Scenario, choices: Arc<Choices>, prepare: Arc<Prepare>) -> Result<Self, ScenarioError> {
        let plain = prepare(scenario.clone())?;
        // Callers look at the faults, but each variant reads them again: the nodes of a role depend on its draws.
        if scenario.file.faults.is_empty() {
            scenario.file.faults.clone_from(&plain.declared().file.faults);
            scenario.unresolved.read_early.clone_from(&scenario.file.faults);
        }
        // Features name their plans, and the user may have written this one with capitals.
        scenario.file.plan.iter_mut().for_each(|plan| plan.make_ascii_lowercase());
        for (path, values) in &scenario.file.swarm {
            // A single value may need others. But if none fits, the path or the values are wrong.
            let fits = |value: &Value| prepare(with(&scenario, path, value)?).map_err(why);
            let wrong: Vec<String> = values.iter().map_while(|value| fits(value).err()).collect();
            if let Some(why) = wrong.first().filter(|_| wrong.len() == values.len()) {
                return Err(scenario.error(vec![Problem::at(format!("swarm.{path}"), format!("no value fits: {why}"))]));
            }
        }
        let scale = plain.kind().scale;
        Ok(Swarm { scale, plain: plain.into(), scenario, choices, prepare, signs: &[], not_under: &[], explorer: None })
    }

    /// Adds [`Protocol::FEATURE_SIGNS`](splitbrain_core::node::Protocol::FEATURE_SIGNS).
    #[must_use]
    pub fn with_signs(self, signs: &'static [(&'static str, &'static [&'static str])]) -> Self {
        Swarm { signs, ..self }
    }

    /// Adds [`Protocol::NOT_UNDER`](splitbrain_core::node::Protocol::NOT_UNDER).
    #[must_use]
    pub fn not_under(self, plans: &'static [&'static str]) -> Self {
        Swarm { not_under: plans, ..self }
    }

    /// Returns the facts, checks or counters that show that a feature has acted.
    pub(crate) fn signs_of(&self, feature: &Feature) -> &'static [&'static str] {
        self.signs.iter().find(|(name, _)| *name == feature.name).map_or(&[], |(_, signs)| signs)
    }

    /// Draws the scenario for a seed.
    pub fn draw(&self, seed: u64) -> Box<Prepared> {
        self.draw_again(seed, &[])
    }

    /// Draws the scenario for a seed. Its runs draw everything anew from the given times on.
    pub fn draw_again(&self, seed: u64, redraw: &[Redraw]) -> Box<Prepared> {
        let drawn =
            self.draw_with(seed, (!redraw.is_empty()).then(|| format!("run.redraw={}", json!(redraw))).as_slice());
        drawn.unwrap_or_else(|| (self.prepare)(self.scenario.clone()).expect("it was valid before"))
    }

    /// Draws the scenario for a seed with further overrides, unless they make it invalid.
    pub fn draw_with(&self, seed: u64, overrides: &[String]) -> Option<Box<Prepared>> {
        self.attempts(seed).find_map(|draws| self.attempt(&draws, overrides, None))
    }

    /// Returns whether the first draw for a seed keeps the clients and the network of the scenario.
    pub fn is_ordinary(&self, seed: u64) -> bool {
        self.attempts(seed).next().is_some_and(|draws| draws.are_ordinary())
    }

    /// Returns the scenario without changes, and with the faults of its plan.
    pub fn plain(&self) -> &Prepared {
        &self.plain
    }

    /// Prepares that scenario again with other overrides, unless they make it invalid.
    pub fn plain_with(&self, overrides: &[String]) -> Option<Box<Prepared>> {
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

    /// Draws the scenario for a seed with one of its features left out. Returns `None` if the rest is invalid.
    pub(crate) fn draw_without(&self, seed: u64, further: &[String], feature: &str) -> Option<Box<Prepared>> {
        let valid = self.attempts(seed).find(|draws| self.attempt(draws, further, None).is_some())?;
        self.attempt(&valid, further, Some(feature))
    }

    fn attempt(&self, draws: &Draws, further: &[String], left_out: Option<&str>) -> Option<Box<Prepared>> {
        let Selection { features, mut changes } = self.select(draws, left_out)?;
        let episodes = self.draws_episodes().then(|| self.episodes(draws, &features));
        if episodes.is_some() {
            // Many short runs try more faults than one long run.
            changes.get_mut("run").and_then(Value::as_object_mut).map(|run| run.remove("for"));
        }

        // Every key of the workload is stated here, so the variant gets the demanding one.
        let mut scenario = self.scenario.to_json();
        self.drop_load(scenario["workload"].as_object_mut()?);
        let mut set = |path: &str, value: Value| apply_value(&mut scenario, path, value).ok();
        if self.plain.harness().design.is_some() {
            crate::load::design::chosen_keys(self.plain.scenario())
                .into_iter()
                .try_for_each(|(key, value)| set(key, value))?;
        }
        let scale = self.scale;
        if scale.varies_cluster {
            set("nodes", json!(draws.pick("nodes", self.choices.sizes)))?;
        }
        let pace = self.plain.base_timeout();
        set("run.for", json!(pace * draws.pick("length", scale.lengths)))?;
        if !draws.are_ordinary() || self.has_plan(WALK) {
            self.workload(pace, draws, &mut set)?;
            let assumes = self.plain.harness().assumptions();
            if self.choices.any_network && !assumes.timing {
                network(pace, assumes, draws, &mut set)?;
            }
        }
        // A node that misses messages stays up to date only while the clients are idle. Such runs are also cheap.
        if (draws.are_ordinary() || episodes.is_some()) && draws.of("idle").below(2) == 0 && scale.has_idle_clients {
            set("workload.think", json!(Span::new(pace * 10, pace * 30)))?;
        }
        if self.has_plan(WALK) {
            self.walk_conditions(draws, &mut set)?;
        }
        let mut more_faults = changes.remove("faults");
        self.keep_checks(&mut changes);
        merge(scenario.as_object_mut()?, &changes, true);
        if !draws.are_ordinary() && scale.strains_clients {
            self.strain_clients(pace, draws, changes.contains_key("workload"), &mut scenario)?;
        }
        self.keep_clients_busy(draws, &mut scenario)?;
        for (path, values) in &self.scenario.file.swarm {
            let value = &values[draws.of(path).below(values.len() as u64) as usize];
            set_value(&mut scenario, path, value.clone()).ok()?;
        }
        let mut overrides = self.scenario.overrides.clone();

        // The faults already contain their overrides, and `faults+=…` must not add one twice.
        let draws_faults = self.scenario.file.swarm.keys().any(|path| crate::text::sections::lies_in(path, "faults"));
        self.keep_delays(&mut scenario);
        for change in overrides.iter().filter(|change| draws_faults || !change.starts_with("faults")).chain(further) {
            apply_override(&mut scenario, change).ok()?;
        }
        self.add_last_change_of_members(pace, draws, &mut scenario, &mut more_faults);
        // This follows the overrides, because a hunt selects each plan with an override that clears the faults.
        if let Some(Value::Array(more)) = more_faults {
            scenario.as_object_mut()?.entry("faults").or_insert(json!([])).as_array_mut()?.extend(more);
        }
        overrides.extend_from_slice(further);
        let mut variant = self.variant_of(scenario, &overrides);
        variant.drawn = Some(features.iter().map(|feature| feature.name).collect());
        (variant.overrides, variant.episodes) = (overrides, episodes.map(Box::new));
        (self.prepare)(variant).ok()
    }

    /// Turns a drawn document into the scenario of a single run.
    fn variant_of(&self, document: Value, overrides: &[String]) -> Scenario {
        let mut variant = self.scenario.with_document(document);
        let file = &mut variant.file;
        file.expect = file.expect.of_swarm(overrides).with_stricter(self.plain.harness().stricter_checks);
        (file.seed, file.seeds) = (None, None);
        file.swarm.clear();
        variant
    }

    /// An open load costs many times as much as clients that wait. An override can bring it back.
    fn drop_load(&self, workload: &mut Map<String, Value>) {
        let has_load_deadline =
            self.scenario.file.workload.rate.is_some() && !self.scenario.states("workload.deadline");
        let is_of_load = |key: &str| ["rate", "warm_up"].contains(&key) || key == "deadline" && has_load_deadline;
        workload.retain(|key, _| key != "once" && !(self.scale.drops_open_load && is_of_load(key)));
    }

    /// Restores the distributions into which an override reaches, because a drawn one may lack that key.
    fn keep_delays(&self, variant: &mut Value) {
        let Scenario { file, overrides, .. } = &self.scenario;
        let reaches_into = |path: &str| overrides.iter().any(|change| full_path(change).starts_with(path));
        if reaches_into("network.latency.") {
            variant["network"]["latency"] = json!(file.network.latency);
        }
        if reaches_into("disk.sync.") {
            variant["disk"]["sync"] = json!(file.disk.sync);
        }
    }

    /// Adds the user's checks and exceptions to those of the features, which would replace them.
    fn keep_checks(&self, changes: &mut Map<String, Value>) {
        let expect = &self.scenario.file.expect;
        for (key, written) in [("holds", &expect.holds), ("except", &expect.except)] {
            let Some(Value::Array(checks)) = changes.get_mut("expect").and_then(|it| it.get_mut(key)) else { continue };
            for check in written.iter().map(|check| json!(check)) {
                checks.extend((!checks.contains(&check)).then_some(check));
            }
        }
    }
}

impl Seeded for Swarm {
    fn run(&self, seed: u64, options: RunOptions) -> Finished {
        self.draw(seed).run(seed, options)
    }

    /// Features add their faults after all others.
    fn chosen_faults(&self) -> Range<usize> {
        Seeded::chosen_faults(&*self.plain).start..usize::MAX
    }

    fn waivers(&self) -> Record {
        self.plain.waivers()
    }

    fn find_divergence(&self, seed: u64) -> Option<Divergence> {
        self.draw(seed).find_divergence(seed)
    }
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
