//! Checks a script, and describes it as a cluster of actors and as a scenario.

use crate::actor::Scripted;
use crate::interpreter::{Interpreter, Sight, with_interpreter};
use crate::mistake::{Mistake, Place};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use splitbrain_core::interned::intern;
use splitbrain_core::node::actor::{Assumptions, PropertyKind};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::names::unknown;
use splitbrain_scenario::design::{SCRIPT, ScriptFile};
use splitbrain_scenario::swarm::merge;
use splitbrain_scenario::{ScenarioError, with_usual_keys};
use splitbrain_simple::{Cluster, Nodes, Written};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

/// The number of scripts that stay checked. A hunt asks for its script again with each seed.
const KNOWN_MAX: usize = 32;

/// A script without a mistake that its definition would show.
pub(crate) struct Script {
    pub file: ScriptFile,
    pub description: Description,
}

/// A script with the settings of a scenario.
#[derive(Clone)]
pub(crate) struct Program {
    pub script: Arc<Script>,
    /// An object in JSON.
    pub settings: Arc<str>,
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
    always: Vec<Property>,
    sometimes: Vec<Property>,
    eventually: Vec<Property>,
    constraint: Option<Function>,
    settings: Map<String, Value>,
    /// In milliseconds.
    timeout: u64,
    time_limit: u64,
    assumes: Vec<Assumption>,
    scenario: Map<String, Value>,
    /// Indexed by function.
    pub places: Vec<Place>,
    /// That of the call of `protocol`.
    place: Place,
    slips: Vec<Slip>,
}

/// Code that is valid, but probably not meant.
#[derive(Deserialize)]
struct Slip {
    line: usize,
    message: String,
}

#[derive(Deserialize)]
pub(crate) struct Role {
    pub name: Option<String>,
    nodes: u32,
    pub start: Function,
    pub messages: BTreeMap<String, Function>,
    pub timers: BTreeMap<String, Function>,
    pub requests: BTreeMap<String, Function>,
}

#[derive(Deserialize)]
struct Property {
    name: String,
    function: Function,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Assumption {
    NoCrashes,
    NoLoss,
    NoDuplicates,
    Timing,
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
        let (_, description) = Interpreter::new(&file.source)?;
        let description = serde_json::from_str(&description).map_err(|error| Mistake::new(error.to_string()))?;
        let script = Arc::new(Script { file: file.clone(), description });

        let stack = vec![script.description.place];
        script.usual_scenario().map_err(|why| Mistake { stack, ..Mistake::new(why) })?;
        Ok(script)
    }

    fn usual_scenario(self: &Arc<Self>) -> Result<Value, String> {
        let (Script { file, description }, path) = (&**self, Path::new(&self.file.file));
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        let mut scenario = self.cluster(&Map::new()).usual_scenario(name)?;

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

    fn cluster(self: &Arc<Self>, changed: &Map<String, Value>) -> Cluster<Scripted> {
        let description = &self.description;
        let settings: Map<String, Value> = description.settings.clone().into_iter().chain(changed.clone()).collect();
        let program = Program { script: self.clone(), settings: Value::Object(settings).to_string().into() };

        let assumes = |assumption| description.assumes.contains(&assumption);
        let mut cluster = Cluster::new(description.nodes)
            .base_timeout(Nanos::from_millis(description.timeout))
            .time_limit(Nanos::from_millis(description.time_limit))
            .assuming(Assumptions {
                no_loss: assumes(Assumption::NoLoss),
                no_duplicates: assumes(Assumption::NoDuplicates),
                timing: assumes(Assumption::Timing),
            });
        if assumes(Assumption::NoCrashes) {
            cluster = cluster.no_crashes();
        }
        for Slip { line, message } in &description.slips {
            cluster = cluster.warning(format!("{}:{line}: {message}", self.file.file));
        }
        with_properties(with_roles(cluster, &description.roles), &program).settings(program)
    }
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

    for (kind, properties) in kinds {
        for Property { name, function } in properties {
            let (program, name, function) = (program.clone(), intern(name), *function);
            let holds = move |nodes: &Nodes<Scripted>| {
                program
                    .holds(function, nodes)
                    .map_err(|why| format!("`{name}` {}", program.script.failure(function, &why)))
            };
            cluster = cluster.property(kind, name, Arc::new(holds));
        }
    }

    let (Some(function), program) = (*constraint, program.clone()) else { return cluster };
    cluster.fallible_constraint(Arc::new(move |node| {
        let is_within = with_interpreter(&program.script, |it| it.is_within(&program, function, node.data()));
        is_within.map_err(|why| program.script.failure(function, &why))
    }))
}

impl Program {
    fn holds(&self, function: Function, nodes: &Nodes<Scripted>) -> Result<bool, Mistake> {
        let all = |of: fn(&Nodes<Scripted>, NodeId) -> Option<&Scripted>| {
            Vec::from_iter(nodes.ids().map(|id| of(nodes, id).map(Scripted::data)))
        };
        let sight = Sight { memories: &all(Nodes::get), disks: &all(Nodes::saved) };
        with_interpreter(&self.script, |interpreter| interpreter.holds(self, function, &sight))
    }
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
    Ok(script.cluster(&written.settings))
}
