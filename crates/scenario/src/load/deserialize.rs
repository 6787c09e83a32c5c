//! Converts JSON to a scenario. Each part is parsed separately, so that one error does not hide others.

use super::problems::lists_for_objects;
use crate::load::{ReadError, read};
use crate::resolve::faults::{Cluster, Neighbours, is_nested, read_fault, zones};
use crate::resolve::{PendingFault, Unresolved};
use crate::syntax::{Object, move_into, values};
use crate::{Expectations, Problem, ProblemKind, ScenarioFile, apply_value};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, NodeId, NodeRole, SortedSet};
use splitbrain_engine::faults::declared::{Fault, Pause};

/// A scenario and its errors. Parts that could not be parsed have their default values.
pub(super) struct Parsed {
    pub file: ScenarioFile,
    pub problems: Vec<Problem>,
    pub remarks: Vec<Problem>,
    /// The keys of the parts that could not be parsed.
    pub broken: SortedSet<String>,
    pub unresolved: Unresolved,
}

/// The maximum number of errors reported for one part.
pub(super) const PROBLEMS_MAX: usize = 1000;

/// Parses as much of a document as possible. Its keys must have their usual names.
pub(super) fn deserialize(document: Value) -> Parsed {
    let (mut parts, zones) = (Parts::default(), zones(&document));
    match document {
        Value::Object(keys) => parts.keys = keys,
        other => {
            parts.problems.push(Problem::at("", format!("found {}, expected an object", kind_of(&other))));
            parts.broken.extend(["protocol", "nodes"].map(str::to_owned));
        }
    }
    values::expand(&mut parts.keys, &mut parts.problems);
    parts.set_strays_aside();
    let faults = parts.faults(&zones);

    let limits = parts.keys.get_mut("expect").map(Expectations::take_limits).unwrap_or_default();
    let said = Value::Object(parts.keys.clone());
    let mut file = ScenarioFile {
        schema: parts.part("$schema"),
        about: parts.part("about"),
        source: parts.part("source"),
        protocol: parts.needed("protocol").unwrap_or_default(),
        nodes: parts.needed("nodes").unwrap_or(1),
        config: parts.part("config"),
        node_config: parts.part("node_config"),
        network: parts.part("network"),
        disk: parts.part("disk"),
        faults: Vec::new(),
        failures: parts.part("failures"),
        plan: parts.part("plan"),
        workload: parts.part("workload"),
        schedule: parts.part("schedule"),
        lenient: parts.part("lenient"),
        run: parts.part("run"),
        seed: parts.part("seed"),
        seeds: parts.part("seeds"),
        swarm: parts.part("swarm"),
        expect: Expectations { fixed: parts.part("expect"), limits },
    };
    if parts.problems.is_empty() {
        lists_for_objects(&said, &json!(file), &mut String::new(), &mut parts.problems);
    }
    file.faults = faults;

    let Parts { problems, remarks, broken, unresolved, .. } = parts;
    Parsed { file, problems, remarks, broken, unresolved }
}

fn kind_of(value: &Value) -> String {
    if value.is_array() { "a list".to_owned() } else { value.to_string() }
}

#[derive(Default)]
struct Parts {
    keys: Object,
    problems: Vec<Problem>,
    remarks: Vec<Problem>,
    broken: SortedSet<String>,
    unresolved: Unresolved,
}

impl Parts {
    fn read<T: DeserializeOwned>(&mut self, key: &str, value: Value) -> Option<T> {
        let is_section = ["network", "disk", "workload", "run", "expect"].contains(&key);
        let part = if is_section && value.is_array() {
            self.problems.push(Problem::at(key, "found a list, expected an object"));
            None
        } else {
            section(key, value, &mut self.problems)
        };
        if part.is_none() {
            self.broken.insert(key.to_owned());
        }
        part
    }

    fn part<T: DeserializeOwned + Default>(&mut self, key: &str) -> T {
        let value = self.keys.remove(key);
        value.and_then(|value| self.read(key, value)).unwrap_or_default()
    }

    fn needed<T: DeserializeOwned>(&mut self, key: &str) -> Option<T> {
        if self.broken.contains(key) {
            return None;
        }
        let Some(value) = self.keys.remove(key) else {
            let kind = ProblemKind::MissingKey(key.to_owned());
            self.problems.push(Problem { kind, ..Problem::at("", format!("missing key `{key}`")) });
            self.broken.insert(key.to_owned());
            return None;
        };
        self.read(key, value)
    }

    /// Takes the keys out that a scenario lacks. Each is an error, unless the protocol has it.
    fn set_strays_aside(&mut self) {
        let workload = self.keys.get("workload").and_then(Value::as_object);
        self.unresolved.workload = Some(workload.into_iter().flat_map(Object::keys).cloned().collect());

        let strays = self.keys.iter().filter(|(key, _)| !ScenarioFile::KEYS.contains(&key.as_str()));
        let strays: Object = strays.take(PROBLEMS_MAX).map(|(key, value)| (key.clone(), value.clone())).collect();
        move_into(&mut self.keys, "keys", "workload");
        for (key, value) in &strays {
            if self.keys.remove(key).is_some() && key != "participants" {
                let hint = super::hints::instead_of_stray(key, value).unwrap_or_default();
                let problem = wrong::<ScenarioFile>(&json!({ key: value }));
                self.problems.extend(problem.map(|problem| Problem { message: problem.message + &hint, ..problem }));
            }
        }

        // Both the clients and the protocol can have these.
        let strays = strays.into_iter().filter(|(key, _)| !["timeout", "backoff"].contains(&key.as_str()));
        self.unresolved.strays = strays.collect();
    }

    fn faults(&mut self, zones: &[NodeRole]) -> Vec<Fault> {
        let list = match self.keys.remove("faults") {
            None => return Vec::new(),
            Some(Value::Array(list)) => list,
            Some(other) => return self.read("faults", other).unwrap_or_default(),
        };

        let (mut faults, cluster, is_alone) = (Vec::<Fault>::new(), Cluster::with_names(zones), list.len() == 1);
        for (place, written) in list.into_iter().enumerate() {
            let key = format!("faults[{place}]");
            let neighbours = (!is_alone).then(|| Neighbours::after(&faults));
            let read = read_fault(&key, &written, neighbours, &cluster);
            self.problems.extend(read.problems);
            self.remarks.extend(read.remarks);

            if !is_nested(&written) {
                self.unresolved.short_faults.insert(place);
            }
            self.broken.extend(read.fault.is_none().then_some(key));
            let stand_in = read.fault.unwrap_or_else(stand_in);
            faults.push(stand_in.clone());
            self.unresolved.faults.extend(read.needs_protocol.then_some(PendingFault { place, written, stand_in }));
        }
        faults
    }
}

/// Creates a placeholder for a fault that could not be parsed, so that the other faults keep their indices.
fn stand_in() -> Fault {
    Pause::new().on(NodeId::new(0)).at(Nanos(1))
}

/// Returns the first error in a value that should be a `T`.
fn wrong<T: DeserializeOwned>(value: &Value) -> Option<Problem> {
    read::<T>(value).err().map(|error| Problem::from_serde(error.path(), error.inner()).0)
}

/// Parses the value of `key`. Each bad value is recorded and removed, and the rest is parsed again to find more errors.
/// Returns `None` if the value cannot be parsed even then.
pub(crate) fn section<T: DeserializeOwned>(key: &str, value: Value, problems: &mut Vec<Problem>) -> Option<T> {
    section_with(key, value, problems, &read)
}

/// Parses the value of `key` with this parser. Like [`section`], it records and removes each bad value.
pub(crate) fn section_with<T>(
    key: &str,
    value: Value,
    problems: &mut Vec<Problem>,
    read: &dyn Fn(&Value) -> Result<T, ReadError>,
) -> Option<T> {
    let mut part = None;
    let is_complete = remove_bad_values(key, value, problems, &mut |value| read(value).map(|read| part = Some(read)));
    part.filter(|_| is_complete)
}

/// Gives a missing key any value that its type accepts, because serde names only the first one. Returns false if it
/// finds none.
fn fill_in(value: &mut Value, path: &str, read: &mut dyn FnMut(&Value) -> Result<(), ReadError>) -> bool {
    [json!(1), json!("1s"), json!("n1"), json!("split"), json!({}), json!([]), json!(false)].into_iter().any(|any| {
        apply_value(value, path, any).is_ok() && read(value).err().is_none_or(|error| !lies_in(error.path(), path))
    })
}

/// Removes and records bad values until `read` accepts the rest, or until that is hopeless. Returns whether
/// the rest has all keys that it needs.
fn remove_bad_values(
    key: &str,
    mut value: Value,
    problems: &mut Vec<Problem>,
    read: &mut dyn FnMut(&Value) -> Result<(), ReadError>,
) -> bool {
    let (mut taken, mut is_complete) = (Vec::<String>::new(), true);
    for _ in 0..PROBLEMS_MAX {
        let Err(error) = read(&value) else { return is_complete };
        let (problem, _) = Problem::from_serde(error.path(), error.inner());
        if let ProblemKind::MissingKey(missing) = &problem.kind {
            let path = format!("{}.{missing}", problem.key).trim_start_matches('.').to_owned();
            let is_repeated = problems.contains(&problem.clone().under(key));
            // If the key was removed earlier, it is not missing but wrong, and already reported.
            if !is_repeated && !taken.iter().any(|taken| lies_in(taken, &path)) {
                problems.push(problem.under(key));
            }
            if is_repeated || !fill_in(&mut value, &path, read) {
                return false;
            }
            is_complete = false;
            continue;
        }
        if taken.iter().any(|taken| lies_in(taken, &problem.key)) {
            // This error is caused by an earlier removal, so this value is removed without a report.
            if !take_away(&mut value, &problem.key) {
                return false;
            }
            taken.push(problem.key);
            continue;
        }
        let path = problem.key.clone();
        problems.push(problem.under(key));
        if !take_away(&mut value, &path) {
            return false;
        }
        taken.push(path);
    }
    problems.push(Problem::at(key, format!("more than {PROBLEMS_MAX} problems; the remaining ones are not reported")));
    false
}

/// Returns whether `path` is equal to `part` or inside it.
pub(super) fn lies_in(path: &str, part: &str) -> bool {
    let rest = path.strip_prefix(part);
    rest.is_some_and(|rest| part.is_empty() || rest.is_empty() || rest.starts_with(['.', '[']))
}

/// Removes the value at a path. If the path ends in an item of a list, removes the whole list. Returns false if the key
/// does not exist.
pub(super) fn take_away(value: &mut Value, path: &str) -> bool {
    let keys_only = path.trim_end_matches(|c: char| c == ']' || c == '[' || c.is_ascii_digit());
    let path = if path.ends_with(']') { keys_only } else { path };
    let steps: Vec<&str> = path.split(['.', '[', ']']).filter(|step| !step.is_empty()).collect();
    let Some((last, before)) = steps.split_last() else { return false };
    let mut here = value;
    for step in before {
        let next = match here {
            Value::Object(keys) => keys.get_mut(*step),
            Value::Array(list) => step.parse::<usize>().ok().and_then(|place| list.get_mut(place)),
            _ => None,
        };
        let Some(next) = next else { return false };
        here = next;
    }
    here.as_object_mut().is_some_and(|keys| keys.remove(*last).is_some())
}
