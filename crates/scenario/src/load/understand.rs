//! Converts JSON to a scenario. Each part is parsed separately, so that one error does not hide others.

use crate::load::{ReadError, apply_value, read};
use crate::{Problem, ProblemKind, ScenarioFile};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Nanos, NodeId, SortedSet};
use splitbrain_engine::faults::declared::{Fault, Pause};

/// A scenario and its errors. Parts that could not be parsed have their default values.
pub(super) struct Parsed {
    pub file: ScenarioFile,
    pub problems: Vec<Problem>,
    /// The keys of the parts that could not be parsed.
    pub broken: SortedSet<String>,
}

/// The maximum number of errors reported for one part.
const PROBLEMS_MAX: usize = 1000;

/// Parses as much of a scenario as possible. `invalid` contains the indices of faults with known errors.
pub(super) fn understand(value: Value, invalid: &SortedSet<usize>) -> Parsed {
    let mut parts = Parts { keys: Map::new(), problems: Vec::new(), broken: SortedSet::new() };
    match value {
        Value::Object(keys) => parts.keys = keys,
        other => parts.problems.extend(wrong::<ScenarioFile>(&other)),
    }
    let unknown = |parts: &Parts| parts.keys.keys().find(|key| !ScenarioFile::KEYS.contains(&key.as_str())).cloned();
    while let Some(key) = unknown(&parts) {
        let alone = Value::Object(parts.keys.remove_entry(&key).into_iter().collect());
        let hint = super::hints::instead_of_stray(&key, &alone[&key]).unwrap_or_default();
        let problem = wrong::<ScenarioFile>(&alone);
        parts.problems.extend(problem.map(|problem| Problem { message: problem.message + &hint, ..problem }));
    }
    let faults = parts.faults(invalid);
    let file = ScenarioFile {
        schema: parts.part("$schema"),
        about: parts.part("about"),
        source: parts.part("source"),
        protocol: parts.needed("protocol").unwrap_or_default(),
        nodes: parts.needed("nodes").unwrap_or(1),
        config: parts.part("config"),
        node_config: parts.part("node_config"),
        network: parts.part("network"),
        disk: parts.part("disk"),
        faults,
        failures: parts.part("failures"),
        plan: parts.part("plan"),
        workload: parts.part("workload"),
        schedule: parts.part("schedule"),
        lenient: parts.part("lenient"),
        run: parts.part("run"),
        seed: parts.part("seed"),
        seeds: parts.part("seeds"),
        swarm: parts.part("swarm"),
        expect: parts.part("expect"),
    };
    Parsed { file, problems: parts.problems, broken: parts.broken }
}

struct Parts {
    keys: Map<String, Value>,
    problems: Vec<Problem>,
    broken: SortedSet<String>,
}

impl Parts {
    fn read<T: DeserializeOwned>(&mut self, key: &str, value: Value) -> Option<T> {
        let part = section(key, value, &mut self.problems);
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
        let Some(value) = self.keys.remove(key) else {
            let kind = ProblemKind::MissingKey(key.to_owned());
            self.problems.push(Problem { kind, ..Problem::at("", format!("missing key `{key}`")) });
            self.broken.insert(key.to_owned());
            return None;
        };
        self.read(key, value)
    }

    fn faults(&mut self, invalid: &SortedSet<usize>) -> Vec<Fault> {
        let list = match self.keys.remove("faults") {
            None => return Vec::new(),
            Some(Value::Array(list)) => list,
            Some(other) => return self.read("faults", other).unwrap_or_default(),
        };
        let mut faults = Vec::new();
        for (place, fault) in list.into_iter().enumerate() {
            let key = format!("faults[{place}]");
            if let Some(why) = why_unusual(&fault).filter(|_| !invalid.contains(&place)) {
                self.problems.push(Problem::at(&key, why));
                self.broken.insert(key);
                faults.push(stand_in());
                continue;
            }

            let mut problems = Vec::new();
            let read = if invalid.contains(&place) { None } else { section(&key, fault.clone(), &mut problems) };
            super::hints::complete(&key, &fault, &mut problems);

            // If anything except unknown keys was removed from a fault, the rest is not what the user meant.
            let is_key = |problem: &Problem| matches!(problem.kind, ProblemKind::UnknownKey(_));
            let whole = problems.iter().all(is_key);
            self.problems.extend(problems);
            let understood = read.filter(|_| whole);
            faults.push(understood.unwrap_or_else(|| {
                self.broken.insert(key);
                stand_in()
            }));
        }
        faults
    }
}

/// Says why a sentence or a flat object has not got the usual form, if it has not.
fn why_unusual(fault: &Value) -> Option<String> {
    super::sentence::usual_form(fault).err().or_else(|| {
        let keys = fault.as_object().filter(|keys| keys.len() > 1)?;
        let is_common = |key: &&String| ["at", "for", "every", "when", "time", "duration"].contains(&key.as_str());
        Some(super::verbs::unknown_verb(keys.keys().find(|key| !is_common(key)).map_or("", String::as_str)))
    })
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
    section_with(key, value, problems, read)
}

/// Does the same as [`section`] with this parser.
pub(crate) fn section_with<T>(
    key: &str,
    value: Value,
    problems: &mut Vec<Problem>,
    read: fn(&Value) -> Result<T, ReadError>,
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
