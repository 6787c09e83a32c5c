//! A test without its types: its options, their errors, and the scenario that they describe.

use crate::properties::{Kind, Property, Seen, failure_of, is_raised};
use crate::shape::Shape;
use crate::{Failure, FailureKind};
use serde_json::json;
use splitbrain_core::design::false_property;
use splitbrain_core::design::{Assumptions, Watch};
use splitbrain_core::node::{Nanos, Span};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::config::LinkChange;
use splitbrain_engine::faults::declared::Kind::Degrade;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Prepared, Scenario, ScenarioError};
use std::ops::Range;
use std::sync::Arc;

/// The name of the protocol in the scenarios of a test.
pub(crate) const PROTOCOL: &str = "actors";

/// The sections of a scenario that a test may change. The others belong to the builder.
const SECTIONS: [&str; 5] = ["network", "disk", "faults", "workload", "run"];

/// The options of a test.
#[derive(Clone)]
pub(crate) struct Setup {
    /// The name of the actor's type, without its path.
    pub name: &'static str,
    pub nodes: u32,
    pub properties: Vec<Property>,
    pub shape: Shape,
    pub seeds: Range<u64>,
    pub plan: Option<String>,
    /// The values that the user has set, each as `path=value`.
    pub overrides: Vec<String>,
    pub assumes: Assumptions,
    /// See the same fields of a design.
    pub facts: Arc<[String]>,
    pub messages: Vec<&'static str>,
    pub written_settings: Arc<str>,
    pub watch: Option<Watch>,
    pub bounds: Bounds,
}

/// The options of the exhaustive search.
#[derive(Clone)]
pub(crate) struct Bounds {
    /// Empty for the usual ones.
    pub requests: Vec<String>,
    pub crashes: u32,
    pub losses: u32,
    pub at_most_once: bool,
    pub symmetry: bool,
    pub states: usize,
    pub steps: u32,
    pub memory: usize,
}

impl Setup {
    pub fn new(type_name: &'static str, nodes: u32) -> Self {
        let path = type_name.split('<').next().unwrap_or(type_name);
        Setup {
            name: path.rsplit("::").next().unwrap_or(path),
            nodes,
            properties: Vec::new(),
            shape: Shape::default(),
            seeds: 0..1000,
            plan: None,
            overrides: Vec::new(),
            assumes: Assumptions::default(),
            facts: ["Changed", "Saved"].map(str::to_owned).into(),
            messages: Vec::new(),
            written_settings: Arc::default(),
            watch: None,
            bounds: Bounds {
                requests: Vec::new(),
                crashes: 1,
                losses: 1,
                at_most_once: false,
                symmetry: false,
                states: 1_000_000,
                steps: u32::MAX,
                memory: 1 << 30,
            },
        }
    }

    /// Checks the options that are not part of the scenario.
    pub fn check(&self) -> Result<(), String> {
        self.shape.check(self.nodes)?;
        for (key, time) in [("base_timeout", self.shape.base_timeout), ("time_limit", self.shape.time_limit)] {
            if time == Nanos::ZERO {
                return Err(format!("`{key}`: 0s is not allowed: expected more than 0s"));
            }
        }

        if self.properties.is_empty() && !self.shape.has_clients() {
            return Err("the test checks nothing: add `always`, `sometimes`, `eventually` or clients".to_owned());
        }
        for (place, Property { name, .. }) in self.properties.iter().enumerate() {
            if name.trim().is_empty() || name.contains(['`', ';']) {
                return Err(format!("{name:?} is not a valid name of a property: expected a text without ` and ;"));
            }
            if self.properties[..place].iter().any(|earlier| earlier.name == *name) {
                return Err(format!("`{name}` is used twice: each property needs its own name"));
            }
        }

        for change in &self.overrides {
            let section = change.split(['.', '[', '+', '=']).next().unwrap_or_default();
            if !SECTIONS.contains(&section) && !change.starts_with("expect.except") {
                return Err(format!("`set`: {}", unknown("section", section, &SECTIONS)));
            }
            if section == "workload" && !self.shape.has_clients() {
                return Err(format!("`{change}` has no effect without `key_value_clients` or `own_requests`"));
            }
        }
        Ok(())
    }

    /// Returns the scenario, with a plan of faults if one is given.
    pub fn scenario(&self, plan: Option<&str>) -> Result<Scenario, ScenarioError> {
        let timeout = self.shape.base_timeout;
        // Tests are often built without optimisation. A storm of messages must still end within seconds.
        let events = 100_000 * u64::from(self.nodes.max(3));
        let file = json!({
            "about": format!("{} nodes", self.nodes),
            "protocol": PROTOCOL,
            "nodes": self.nodes,
            // Few keys make clients meet, and pauses spread their operations over the faults.
            "workload": { "keys": 2, "think": Span::new(Nanos::ZERO, timeout) },
            // The time limit begins as soon as the faults end.
            "run": { "for": timeout.max(Nanos(1)) * 100, "after_faults": Nanos::ZERO, "events": events },
        });
        // A hunt keeps to the plan that an override sets.
        let overrides =
            Vec::from_iter(plan.map(|plan| format!("plan={plan}")).into_iter().chain(self.overrides.clone()));
        Scenario::parse(&file.to_string(), self.name, &overrides)
    }

    /// Returns the property that stays false, if some evidence is about one.
    pub fn property_in(&self, evidence: &Evidence) -> Option<&Property> {
        let name = false_property(evidence)?;
        self.properties.iter().find(|property| property.name == name)
    }

    /// Removes from a fault of a plan what the user has set, because the fault would replace it for the whole run.
    fn keep_own_network(&self, change: &mut LinkChange) {
        let is_set = |key: &str| self.overrides.iter().any(|set| set.starts_with(&format!("network.{key}")));
        if is_set("loss") {
            (change.loss, change.corruption) = (None, None);
        }
        if is_set("duplication") {
            (change.duplication, change.replay) = (None, None);
        }
        if is_set("latency") {
            (change.latency, change.straggle) = (None, None);
        }
    }
}

/// A test that is ready to run.
#[derive(Clone)]
pub(crate) struct Subject {
    pub setup: Setup,
    pub seen: Arc<Seen>,
    /// Connects a scenario to the actor and to its properties.
    pub entry: Entry,
}

impl Subject {
    /// Checks all options, and prepares the scenario of a sweep.
    pub fn checked(&self) -> Result<Box<Prepared>, Box<Failure>> {
        self.setup.check().map_err(|why| Failure::because(FailureKind::Invalid, why))?;
        let plan = self.setup.plan.as_deref().unwrap_or("default");
        self.setup.scenario(Some(plan)).and_then(|scenario| self.load(scenario)).map_err(|error| invalid(&error))
    }

    /// Prepares a scenario that may have a plan.
    pub fn load(&self, scenario: Scenario) -> Result<Box<Prepared>, ScenarioError> {
        let own_faults = scenario.file.faults.len();
        let ready = self.entry.load(scenario)?;

        let mut file = ready.scenario().file.clone();
        for fault in &mut file.faults[own_faults..] {
            if let Degrade(degrade) = &mut fault.kind {
                self.setup.keep_own_network(&mut degrade.network);
            }
        }
        if file == ready.scenario().file {
            return Ok(ready);
        }
        file.faults.retain(|fault| !matches!(&fault.kind, Degrade(degrade) if degrade.network.is_empty()));
        self.entry.load(ready.scenario().with_file(file)?)
    }

    /// Fails if the runs have found nothing only because too little has happened in them.
    pub fn require_substance(&self) -> Result<(), Box<Failure>> {
        for (place, property) in self.setup.properties.iter().enumerate() {
            if property.kind == Kind::Sometimes && !self.seen.has_held(place) {
                let mut failure = Failure::because(FailureKind::Vacuous, failure_of(property));
                failure.check = Some(property.name.to_owned());
                return Err(failure);
            }
        }
        let why = if !self.seen.has_change() {
            "no message, timer or request has changed any node; in a search, a `constraint` can prevent that"
        } else if self.setup.shape.has_store && !is_raised(&self.seen.read) {
            "no node has answered a `Get`, so the history shows nothing"
        } else {
            return Ok(());
        };
        Err(Failure::because(FailureKind::Vacuous, why))
    }
}

pub(crate) fn invalid(error: &ScenarioError) -> Box<Failure> {
    // The user has written no file and no option, so an error names neither.
    let sentences = error.problems.iter().map(|problem| problem.to_string().replace(" (after --set)", ""));
    Failure::new(FailureKind::Invalid, sentences.collect())
}
