//! Gives a document its types, one section after another. Its faults wait for the protocol.

use crate::file::expect::Expect;
use crate::file::scenario_file::ScenarioFile;
use crate::load::check::check;
use crate::load::resolve::Unresolved;
use crate::load::scenario::{Scenario, id_of};
use crate::load::{aliases, migration, values};
use crate::text::document::{Object, move_into};
use crate::text::problem::Problem;
use crate::text::sections::{lies_in, section};
use serde::de::DeserializeOwned;
use serde_json::Value;
use splitbrain_core::node::SortedSet;
use std::path::Path;

impl Scenario {
    /// Gives a document its types. The result has no text, so its errors have no positions. A part with an error has
    /// its default value.
    pub fn of_document(mut document: Value, origin: &str) -> Self {
        aliases::rename_keys(&mut document);
        let mut parts = Parts::default();
        match parts.read("", document) {
            Some(keys) => parts.keys = keys,
            None => parts.broken.extend(["protocol", "nodes"].map(str::to_owned)),
        }

        let workload = parts.keys.get("workload").and_then(Value::as_object);
        let workload = Some(workload.into_iter().flat_map(Object::keys).cloned().collect());
        values::expand(&mut parts.keys, &mut parts.problems);
        let strays = parts.strays();
        let unresolved = Unresolved { faults: parts.part("faults"), read_early: Vec::new(), strays, workload };
        let mut file = parts.file();
        migration::convert_writer(&mut file);
        migration::convert_workload(&mut file);
        migration::convert_checks(&mut file);

        // A bad entry has been removed, and so leaves a gap in its table.
        let Parts { mut problems, mut broken, .. } = parts;
        broken.extend(problems.iter().any(|it| lies_in(&it.key, "network.rtt")).then(|| "network.rtt".to_owned()));
        problems.extend(check(&file).into_iter().filter(|problem| is_independent(problem, &broken)));
        broken.extend(problems.iter().map(|problem| problem.key.clone()).filter(|key| key == "nodes"));

        Scenario {
            id: id_of(Path::new(origin)),
            origin: origin.to_owned(),
            overrides: Vec::new(),
            file,
            drawn: None,
            needs_programs: true,
            text: String::new(),
            problems,
            remarks: Vec::new(),
            broken,
            unresolved,
            written_faults: Vec::new(),
            before_plain: None,
            episodes: None,
            recorded_digest: None,
            is_variant: false,
        }
    }
}

/// Returns whether a problem is independent of the parts that could not be read. Others only follow from those.
pub(crate) fn is_independent(problem: &Problem, broken: &SortedSet<String>) -> bool {
    let key = problem.key.as_str();
    let is_limit = ["-within", "-at-most", "-at-least"].iter().any(|bound| key.ends_with(bound));
    let rests_on = match key.split(['.', '[']).next().unwrap_or_default() {
        "faults" => &["run"][..],
        "plan" => &["config", "run"],
        "expect" if key.starts_with("expect.blocks") => &["faults"],
        "expect" if is_limit => &["run", "workload"],
        _ => &[],
    };
    !broken.iter().any(|part| lies_in(key, part) && !part.is_empty() || rests_on.iter().any(|it| lies_in(part, it)))
}

#[derive(Default)]
struct Parts {
    keys: Object,
    problems: Vec<Problem>,
    /// The keys of the parts that could not be read.
    broken: SortedSet<String>,
}

impl Parts {
    fn file(&mut self) -> ScenarioFile {
        let limits = self.keys.get_mut("expect").map(Expect::take_limits).unwrap_or_default();
        let protocol: String = self.needed("protocol").unwrap_or_default();
        let about = Some(self.part("about")).filter(|about: &String| !about.is_empty());
        ScenarioFile {
            schema: self.part("$schema"),
            about: about.unwrap_or_else(|| format!("A cluster runs {protocol}")),
            source: self.part("source"),
            written_by: self.part("written_by"),
            protocol,
            nodes: self.needed("nodes").unwrap_or(1),
            config: self.part("config"),
            node_config: self.part("node_config"),
            network: self.part("network"),
            disk: self.part("disk"),
            faults: Vec::new(),
            failures: self.part("failures"),
            plan: self.part("plan"),
            workload: self.part("workload"),
            schedule: self.part("schedule"),
            lenient: self.part("lenient"),
            run: self.part("run"),
            seed: self.part("seed"),
            seeds: self.part("seeds"),
            swarm: self.part("swarm"),
            expect: Expect { limits, ..self.part("expect") },
        }
    }

    fn read<T: DeserializeOwned>(&mut self, key: &str, value: Value) -> Option<T> {
        let part = section(key, value, &mut self.problems);
        self.broken.extend(part.is_none().then(|| key.to_owned()));
        part
    }

    fn part<T: DeserializeOwned + Default>(&mut self, key: &str) -> T {
        self.keys.remove(key).and_then(|value| self.read(key, value)).unwrap_or_default()
    }

    fn needed<T: DeserializeOwned>(&mut self, key: &str) -> Option<T> {
        if !self.keys.contains_key(key) && self.broken.insert(key.to_owned()) {
            self.problems.push(Problem::missing_key(key));
        }
        self.keys.remove(key).and_then(|value| self.read(key, value))
    }

    /// Takes the keys out that a scenario lacks. The protocol may have them. If it has no `keys`, the clients do.
    fn strays(&mut self) -> Object {
        let strays = self.keys.iter().filter(|(key, _)| !ScenarioFile::KEYS.contains(&key.as_str()));
        let strays =
            strays.take(crate::text::sections::PROBLEMS_MAX).map(|(key, value)| (key.clone(), value.clone())).collect();
        move_into(&mut self.keys, "keys", "workload");
        if self.keys.contains_key("keys") {
            self.problems.push(Problem::at("keys", "`workload` has this key too: expected it once"));
        }
        strays
    }
}
