//! Checks a script, and describes it as a cluster of actors and as a scenario.

use crate::actor::Scripted;
use crate::interpreter::{Interpreter, with_interpreter};
use crate::mistake::{Mistake, Place};
use crate::properties::HISTORY;
use crate::source::{Source, Word};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use splitbrain_core::compact::interned::intern;
use splitbrain_core::design::{Assumptions, PropertyKind, Usage, Watch};
use splitbrain_core::node::Nanos;
use splitbrain_core::text::names::unknown;
use splitbrain_scenario::design::{SCRIPT, ScriptFile};
use splitbrain_scenario::swarm::merge;
use splitbrain_scenario::{ScenarioError, with_usual_keys};
use splitbrain_simple::{Cluster, LEADING_ROLES, Nodes, Written};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// The number of scripts that stay checked. A hunt asks for its script again with each seed.
const KNOWN_MAX: usize = 32;

/// A script without a mistake that its definition would show.
pub(crate) struct Script {
    pub file: ScriptFile,
    pub source: Arc<Source>,
    pub description: Description,
    /// The patterns of the facts at which a search aims.
    facts: Arc<[String]>,
    has_leaders: bool,
    /// The slips that its words alone prove, once somebody has asked.
    pub written_slips: OnceLock<Vec<String>>,
}

/// A script with the settings of a scenario.
#[derive(Clone)]
pub(crate) struct Program {
    pub script: Arc<Script>,
    /// An object in JSON.
    pub settings: Arc<str>,
    /// What its runs have used so far.
    pub usage: Arc<Mutex<Usage>>,
    /// In a probe, the fields whose reads are in question. See `probe.rs`.
    pub watched: Option<Arc<[Word]>>,
    /// Whether a property or the constraint has exceeded a limit, in one of its runs or of its probes.
    pub has_exceeded: Arc<AtomicBool>,
}

/// The index of a function of the script.
#[derive(Clone, Copy, Deserialize)]
pub(crate) struct Function(pub usize);

/// What `prelude/definition.js` says about the argument of `protocol`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Description {
    about: Option<String>,
    pub nodes: u32,
    /// A script without roles has one without a name.
    pub roles: Vec<Role>,
    pub always: Vec<Property>,
    sometimes: Vec<Property>,
    eventually: Vec<Property>,
    constraint: Option<Function>,
    pub settings: Map<String, Value>,
    /// In milliseconds.
    timeout: u64,
    time_limit: u64,
    assumes: Vec<Assumption>,
    scenario: Map<String, Value>,
    /// Indexed by function.
    pub places: Vec<Place>,
    /// The code of each function.
    pub texts: Vec<String>,
    /// That of the call of `protocol`.
    place: Place,
    /// The number of nodes that may crash in a run.
    failures: Option<u32>,
    /// The fields that need not exist, and the handlers that need not run.
    pub optional: Vec<String>,
}

#[derive(Deserialize)]
pub(crate) struct Role {
    pub name: Option<String>,
    nodes: u32,
    failures: Option<u32>,
    pub start: Function,
    pub messages: BTreeMap<String, Function>,
    pub timers: BTreeMap<String, Function>,
    pub requests: BTreeMap<String, Function>,
}

#[derive(Deserialize)]
pub(crate) struct Property {
    pub name: String,
    pub function: Function,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Assumption {
    NoCrashes,
    NoLoss,
    NoDuplicates,
    Timing,
    OrderedLinks,
}

impl Script {
    fn of(file: &ScriptFile) -> Result<Arc<Self>, ScenarioError> {
        static KNOWN: Mutex<Vec<Arc<Script>>> = Mutex::new(Vec::new());

        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(script) = known.iter().find(|script| script.file == *file) {
            return Ok(script.clone());
        }
        let script = Script::check(file).map_err(|mistake| mistake.at_load(file))?;
        known.truncate(KNOWN_MAX - 1);
        known.insert(0, script.clone());
        Ok(script)
    }

    fn check(file: &ScriptFile) -> Result<Arc<Self>, Mistake> {
        file.check_text().map_err(Mistake::new)?;
        let source = Arc::new(Source::of(&file.source));
        let (interpreter, description) = Interpreter::new(&file.source, &source)?;
        interpreter.check_repetitions(&file.source, &source)?;
        let description = serde_json::from_str(&description).map_err(|error| Mistake::new(error.to_string()))?;

        // A plan must know before the first step whether it can wait for a leader.
        let has_roles = source.word("role").is_some();
        let has_leaders = has_roles && LEADING_ROLES.iter().any(|role| source.has_string(role));
        let others = [("Saved", source.word("save").is_some()), ("Became", has_roles), ("Elected", has_leaders)];
        let others = others.into_iter().filter(|(_, occurs)| *occurs).map(|(fact, _)| fact.to_owned());
        let facts = others.chain(facts_of_handlers(&description)).collect();
        let written_slips = OnceLock::new();
        let script = Arc::new(Script { file: file.clone(), source, description, facts, has_leaders, written_slips });

        let stack = vec![script.description.place];
        script.usual_scenario().map_err(|why| Mistake { stack, ..Mistake::new(why) })?;
        Ok(script)
    }

    pub fn usual_scenario(self: &Arc<Self>) -> Result<Value, String> {
        let (Script { file, description, .. }, path) = (&**self, Path::new(&self.file.file));
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        let mut scenario = self.program(&Map::new()).cluster().usual_scenario(name)?;

        let keys = scenario.as_object_mut().expect("a scenario is an object");
        keys.extend(description.about.iter().map(|about| ("about".to_owned(), json!(about))));
        if let Value::Object(own) = with_usual_keys(Value::Object(description.scenario.clone())) {
            merge(keys, &own, true);
        }
        scenario["config"][SCRIPT] = json!(file);
        Ok(scenario)
    }

    /// Describes a mistake in a function.
    pub fn failure(&self, function: Function, mistake: &Mistake) -> String {
        mistake.in_run(&self.file, self.description.places[function.0].in_script())
    }

    fn program(self: &Arc<Self>, changed: &Map<String, Value>) -> Program {
        let settings = self.description.settings.clone().into_iter().chain(changed.clone()).collect();
        let settings = Value::Object(settings).to_string().into();
        Program { script: self.clone(), settings, usage: Arc::default(), watched: None, has_exceeded: Arc::default() }
    }
}

fn facts_of_handlers(description: &Description) -> BTreeSet<String> {
    let tables = description.roles.iter().flat_map(|role| [&role.messages, &role.timers, &role.requests]);
    tables.flat_map(BTreeMap::keys).map(|name| format!("Handled{{name: {name}}}")).collect()
}

impl Program {
    pub fn with_new_usage(&self) -> Self {
        Program { usage: Arc::default(), ..self.clone() }
    }

    /// Evaluates a property or the constraint.
    ///
    /// A probe wants to see all that these can read, so neither their result nor their error ends it. A limit ends all
    /// its runs, or each further step would work up to that limit again.
    fn evaluate(
        &self,
        function: Function,
        work: impl Fn(&mut Interpreter) -> Result<bool, Mistake>,
    ) -> Result<bool, String> {
        let is_probe = self.watched.is_some();
        if is_probe && self.has_exceeded.load(Ordering::Relaxed) {
            return Err("has exceeded a limit".to_owned());
        }

        let result = with_interpreter(&self.script, work);
        if result.as_ref().is_err_and(|mistake| mistake.kind.is_limit()) {
            self.has_exceeded.store(true, Ordering::Relaxed);
        }
        if is_probe { Ok(true) } else { result.map_err(|mistake| self.script.failure(function, &mistake)) }
    }

    pub fn cluster(self) -> Cluster<Scripted> {
        let Script { description, source, facts, has_leaders, .. } = &*self.script;
        let messages = description.roles.iter().flat_map(|role| role.messages.keys()).map(|kind| intern(kind));
        let mut cluster = Cluster::new(description.nodes)
            .base_timeout(Nanos::from_millis(description.timeout))
            .time_limit(Nanos::from_millis(description.time_limit))
            .aiming_at(facts.clone(), *has_leaders)
            .naming(messages.collect(), self.settings.clone())
            // The exhaustive search has many more states if they include the history.
            .keeping_history(source.word(HISTORY).is_some());
        if self.watched.is_none() {
            cluster = with_assumptions(cluster, description);
        }
        with_properties(with_roles(cluster, &description.roles), &self).settings(self)
    }
}

fn with_assumptions(mut cluster: Cluster<Scripted>, description: &Description) -> Cluster<Scripted> {
    let assumes = |assumption| description.assumes.contains(&assumption);
    let no_crashes = assumes(Assumption::NoCrashes) || description.failures == Some(0);
    cluster = cluster.assuming(Assumptions {
        no_crashes,
        no_loss: assumes(Assumption::NoLoss),
        no_duplicates: assumes(Assumption::NoDuplicates),
        timing: assumes(Assumption::Timing),
        ordered_links: assumes(Assumption::OrderedLinks),
    });
    if no_crashes {
        return cluster.no_crashes();
    }

    let of_roles =
        description.roles.iter().filter_map(|role| Some((Some(intern(role.name.as_deref()?)), role.failures?)));
    let limits = of_roles.chain(description.failures.map(|most| (None, most)));
    limits.fold(cluster, |cluster, (role, most)| cluster.failures(role, most))
}

fn with_roles(mut cluster: Cluster<Scripted>, roles: &[Role]) -> Cluster<Scripted> {
    for Role { name, nodes, requests, .. } in roles {
        let Some(name) = name.as_deref().map(intern) else { continue };
        cluster = cluster.role(name, *nodes);
        if !requests.is_empty() {
            cluster = cluster.clients_at(name);
        }
    }

    let mut requests: Vec<&str> = roles.iter().flat_map(|role| role.requests.keys()).map(|name| intern(name)).collect();
    requests.sort_unstable();
    requests.dedup();
    if requests.extract_if(.., |name| ["get", "put"].contains(name)).count() > 0 {
        cluster = cluster.key_value_clients(STORE_CLIENTS);
    }
    cluster.own_requests(&requests)
}

/// As many as any scenario has by default.
const STORE_CLIENTS: u32 = 4;

fn with_properties(mut cluster: Cluster<Scripted>, program: &Program) -> Cluster<Scripted> {
    let Description { always, sometimes, eventually, constraint, .. } = &program.script.description;
    let kinds =
        [(PropertyKind::Always, always), (PropertyKind::Sometimes, sometimes), (PropertyKind::Eventually, eventually)];

    let mut functions = Vec::new();
    for (kind, properties) in kinds {
        for Property { name, function } in properties {
            let (program, name, function) = (program.clone(), intern(name), *function);
            functions.push(function);
            let is_probe = program.watched.is_some();
            let holds = move |nodes: &Nodes<Scripted>| {
                let result = program.evaluate(function, |it| it.holds(&program, function, nodes));
                result.map_err(|why| format!("`{name}` {why}"))
            };
            cluster = cluster.property(if is_probe { PropertyKind::Always } else { kind }, name, Arc::new(holds));
        }
    }

    let own = program.clone();
    let reader = move |place: usize, nodes: &Nodes<Scripted>| {
        with_interpreter(&own.script, |it| it.explain(&own, functions[place], nodes)).unwrap_or_default()
    };
    cluster = cluster.watched_by(Watch(Arc::new(program.clone())), Arc::new(reader));

    let (Some(function), program) = (*constraint, program.clone()) else { return cluster };
    let is_probe = program.watched.is_some();
    let is_within = move |node: &Scripted| program.evaluate(function, |it| it.is_within(&program, function, node));
    if !is_probe {
        return cluster.fallible_constraint(Arc::new(is_within));
    }
    // Runs have no constraint, but the search whose suspects a probe examines may have had it.
    let look = move |nodes: &Nodes<Scripted>| nodes.iter().try_fold(true, |_, node| is_within(node));
    cluster.property(PropertyKind::Always, "the constraint of a probe", Arc::new(look))
}

/// Returns the scenario that a script stands for.
pub(crate) fn scenario_of(file: &ScriptFile) -> Result<Value, ScenarioError> {
    Ok(Script::of(file)?.usual_scenario().expect("the script has been checked"))
}

/// Returns the cluster for the `config` of a scenario.
pub(crate) fn cluster_for(written: &Written) -> Result<Cluster<Scripted>, splitbrain_simple::Mistake> {
    let missing = || (SCRIPT, "is missing: name the file as the protocol, as in `protocol: saga.js`".to_owned());
    let script = Script::of(written.script.as_ref().ok_or_else(missing)?).map_err(|why| (SCRIPT, why.to_string()))?;

    let usual = &script.description.settings;
    for (name, value) in &written.settings {
        let why = match usual.get(name) {
            None if usual.is_empty() => format!("{} has no `settings`", script.file.file),
            None => unknown("setting", name, &Vec::from_iter(usual.keys().map(String::as_str))),
            Some(usual) if !usual.is_null() && std::mem::discriminant(usual) != std::mem::discriminant(value) => {
                format!("found {value}, expected a value like {usual}")
            }
            Some(_) => continue,
        };
        return Err((intern(name), why));
    }
    Ok(script.program(&written.settings).cluster())
}
