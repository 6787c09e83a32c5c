//! A loaded scenario: its text, its overrides, its sections and the errors so far.

use crate::file::expect::Expect;
use crate::file::scenario_file::ScenarioFile;
use crate::load::aliases::suggest_short_keys;
use crate::load::check;
use crate::load::check::check;
use crate::load::design::{SCRIPT, ScriptFile, include_script};
use crate::load::examples::add_examples;
use crate::load::failure_file::in_failure_file;
use crate::load::overlay::apply_override;
use crate::load::resolve::{Unresolved, WrittenFault};
use crate::load::sections::is_independent;
use crate::text::document::Document;
use crate::text::problem::{Problem, ScenarioError, line_and_column};
use crate::text::sections::PROBLEMS_MAX;
use crate::text::source::{LINK_MARK, STDIN, text_of};
use serde_json::Value;
use splitbrain_core::node::SortedSet;
use splitbrain_engine::config::WorkloadConfig;
use std::path::Path;

/// A scenario as loaded, with its overrides applied.
#[derive(Clone, Debug, PartialEq)]
pub struct Scenario {
    /// The path of the file under `scenarios/`, or just its name. Both without `.json`.
    pub id: String,
    /// The path as the user gave it, for commands that repeat a run.
    pub origin: String,
    /// The overrides, each as `path=value`.
    pub overrides: Vec<String>,
    /// The parsed content.
    pub file: ScenarioFile,
    /// The optional parts of the protocol that a swarm has drawn. `None` if the scenario was not drawn.
    pub drawn: Option<Vec<&'static str>>,
    /// The original text, to find the positions of errors.
    pub text: String,
    /// Whether this host must have the programs of the nodes. A caller that starts nothing can switch this off.
    pub needs_programs: bool,
    /// The errors found so far.
    pub(crate) problems: Vec<Problem>,
    /// For the faults with two readings: which one runs.
    pub(crate) remarks: Vec<Problem>,
    /// The keys of the parts that could not be parsed.
    pub(crate) broken: SortedSet<String>,
    pub(crate) unresolved: Unresolved,
    /// How the document has each of the first faults.
    pub(crate) written_faults: Vec<WrittenFault>,
    /// The workload as it is written, if the plain one has completed it.
    pub(crate) before_plain: Option<Box<WorkloadConfig>>,
    /// What a swarm has drawn for the plan `episodes`.
    pub(crate) episodes: Option<Box<crate::protocol::plan::grammar::Episodes>>,
    /// The digest of the run, if the scenario comes from a failure file.
    pub recorded_digest: Option<String>,
    /// Whether this is a variant that a search has made, and not what its file says.
    pub(crate) is_variant: bool,
}

impl Scenario {
    /// Returns the same scenario without faults. It expects only that the same checks hold.
    pub fn without_faults(&self) -> Self {
        let mut scenario = self.clone();
        scenario.file.faults = Vec::new();
        scenario.file.failures = Default::default();
        scenario.file.plan = None;
        scenario.unresolved.faults.clear();
        scenario.unresolved.read_early.clear();
        scenario.written_faults.clear();
        scenario.remarks.clear();
        let Expect { holds, except, .. } = std::mem::take(&mut scenario.file.expect);
        scenario.file.expect = Expect { holds, except, ..Expect::default() };
        scenario
    }

    /// Returns whether the scenario lists faults, which may still wait for their protocol.
    pub fn has_faults(&self) -> bool {
        !self.file.faults.is_empty() || !self.unresolved.faults.is_empty()
    }

    /// Parses a scenario and applies `overrides`. Errors show `origin` as the name of the file.
    ///
    /// # Errors
    /// If the text contains an error, or a role as a target. Only the protocol knows the roles.
    pub fn parse(text: &str, origin: &str, overrides: &[String]) -> Result<Self, ScenarioError> {
        Self::parse_with_recovery(text, origin, overrides)?.validated()
    }

    /// Reads a scenario file and applies `overrides`.
    ///
    /// # Errors
    /// If the file cannot be read, or in the same cases as [`Scenario::parse`].
    pub fn read(path: &Path, overrides: &[String]) -> Result<Self, ScenarioError> {
        Self::read_with_recovery(path, overrides)?.validated()
    }

    /// Reads a scenario file as far as possible. Errors in single parts are kept. They are reported later, together
    /// with those that are found when the protocol is known.
    ///
    /// # Errors
    /// If the file cannot be read, is neither JSON nor YAML, or has no place for an override.
    pub fn read_with_recovery(path: &Path, overrides: &[String]) -> Result<Self, ScenarioError> {
        let origin = path.display().to_string();
        let text = text_of(path, &origin)?;
        Self::parse_with_recovery(&text, &origin, overrides)
    }

    /// Parses a scenario as far as possible, and keeps the errors in single parts for later. Errors show `origin` as
    /// the name of the file.
    pub fn parse_with_recovery(text: &str, origin: &str, overrides: &[String]) -> Result<Self, ScenarioError> {
        // A caller that has read the file itself still has its byte order mark.
        let text = text.strip_prefix('\u{feff}').unwrap_or(text);
        let Some(recorded) = in_failure_file(text) else { return Self::of_text(text, origin, overrides) };
        Ok(Scenario { recorded_digest: recorded.digest, ..Self::of_text(&recorded.scenario, origin, overrides)? })
    }

    fn of_text(text: &str, origin: &str, overrides: &[String]) -> Result<Self, ScenarioError> {
        let error =
            |problem| ScenarioError { origin: origin.to_owned(), problems: vec![problem], text: Some(text.to_owned()) };
        let Document { value, tree, duplicates } = Document::of_scenario(text).map_err(error)?;

        let whole = |mut value: Value| match include_script(&mut value, origin) {
            Ok(()) => Ok(value),
            Err(problem) => Err(error(Problem { at: Some(tree.find(&problem.key, false)), ..problem })),
        };

        let mut scenario = if overrides.is_empty() {
            Scenario::of_document(whole(value)?, origin)
        } else {
            let changed = whole(overridden(value.clone(), overrides).map_err(error)?)?;
            let mut scenario = Scenario::of_document(changed, origin);
            scenario.blame_overrides(value, &tree);
            scenario
        };
        scenario.problems.splice(..0, duplicates);
        Ok(Scenario { overrides: overrides.to_vec(), text: text.to_owned(), ..scenario })
    }

    /// Says which errors the overrides have caused. The others are in the text, and get their positions.
    fn blame_overrides(&mut self, written: Value, tree: &crate::text::place::Tree) {
        if self.problems.is_empty() {
            return;
        }
        let own = Scenario::of_document(written, &self.origin).problems;
        for problem in self.problems.iter_mut().take(PROBLEMS_MAX) {
            if own.contains(problem) {
                tree.place(std::slice::from_mut(problem));
            } else {
                problem.message.push_str(" (after --set)");
            }
        }
    }

    /// Reads the text again as far as possible, with these overrides instead of its own.
    pub fn with_overrides(&self, overrides: &[String]) -> Result<Self, ScenarioError> {
        let again = Self::of_text(&self.text, &self.origin, overrides)?;
        Ok(Scenario { recorded_digest: self.recorded_digest.clone(), ..again })
    }

    /// Returns the document: the text with its overrides, before the protocol has added anything.
    ///
    /// # Panics
    /// If the scenario has no text.
    pub fn document(&self) -> Value {
        let written = Document::of_scenario(&self.text).and_then(|read| overridden(read.value, &self.overrides));
        let mut document = written.expect("it was read before");
        if let Some(script) = self.file.config.get(SCRIPT).filter(|_| ScriptFile::is_named_by(&self.file.protocol)) {
            document["config"][SCRIPT] = script.clone();
        }
        document
    }

    /// Returns the content as a document with every key. Roles stay names, because their nodes depend on other keys.
    pub(crate) fn to_json(&self) -> Value {
        let mut scenario = self.file.to_json().expect("a scenario is plain data");
        if let Some(added) = self.file.faults.strip_prefix(&self.unresolved.read_early[..]) {
            let added = added.iter().map(|fault| serde_json::json!(fault));
            scenario["faults"] = self.unresolved.faults.iter().cloned().chain(added).collect();
        }
        for (key, value) in &self.unresolved.strays {
            scenario["workload"]
                .as_object_mut()
                .filter(|workload| workload.get(key) == Some(value))
                .map(|it| it.remove(key));
            scenario[key] = value.clone();
        }
        scenario
    }

    /// Returns a variant of the scenario with the same name and overrides. Its protocol must still resolve it.
    pub(crate) fn with_document(&self, document: Value) -> Self {
        let Scenario { id, overrides, needs_programs, text, .. } = self;
        let (id, overrides, text) = (id.clone(), overrides.clone(), text.clone());
        let variant = Scenario::of_document(document, &self.origin);
        Scenario { id, overrides, text, needs_programs: *needs_programs, is_variant: true, ..variant }
    }

    /// Returns a variant of the scenario with this file, and the same name and overrides.
    ///
    /// # Errors
    /// If the variant is invalid.
    pub fn with_file(&self, file: ScenarioFile) -> Result<Self, ScenarioError> {
        let mut problems = check(&file);
        check::of_faults(&file, &mut problems);
        let recorded_digest = self.recorded_digest.clone().filter(|_| file == self.file);
        let (broken, unresolved, remarks, written_faults) = Default::default();
        let is_variant = self.is_variant || file != self.file;
        let variant = Scenario { file, problems, remarks, broken, unresolved, written_faults, ..self.clone() };
        if variant.is_valid() {
            Ok(Scenario { recorded_digest, is_variant, ..variant })
        } else {
            Err(variant.error(Vec::new()))
        }
    }

    /// Marks a scenario that a search has made, and has read from its own text. The user has not chosen its keys.
    /// A stamp says so already, and the schedule of another version must stay recognisable as that.
    pub fn into_variant(self) -> Self {
        Scenario { is_variant: !self.file.is_generated(), ..self }
    }

    /// Returns whether no error has been found so far.
    pub fn is_valid(&self) -> bool {
        self.problems.is_empty()
    }

    /// Returns whether the number of nodes is known. Most checks against a protocol depend on it.
    pub(crate) fn has_nodes(&self) -> bool {
        !self.broken.contains("nodes")
    }

    /// Returns the line and the column of a key, both starting at 1. Returns `None` if there are overrides, because one
    /// of them may have set the key.
    pub(crate) fn place_of(&self, key: &str) -> Option<(usize, usize)> {
        if let Some(script) = self.as_script() {
            let place = script.place_of(key).filter(|_| self.overrides.is_empty())?;
            return Some(line_and_column(&script.source, place.start));
        }
        let tree = self.overrides.is_empty().then(|| Document::of_scenario(&self.text).ok()).flatten()?.tree;
        tree.has(key).then(|| line_and_column(&self.text, tree.find(key, false).start))
    }

    /// Returns whether the text of the scenario has a key.
    pub(crate) fn has_key(&self, key: &str) -> bool {
        Document::of_scenario(&self.text).is_ok_and(|document| document.tree.has(key))
    }

    /// Returns the error for a key at the top of a document, unless a scenario takes it without its protocol.
    pub(crate) fn problem_of_stray(&self, key: &str, is_of_protocol: bool) -> Option<Problem> {
        let mut problem = Problem::unknown_key(key, ScenarioFile::KEYS).under(key);
        let of_clients = format!("`workload.{key}` for the clients");
        match key {
            "keys" | "participants" => return None,
            "timeout" | "backoff" if is_of_protocol => {
                problem.message =
                    format!("could be two keys: expected `config.{key}` for the protocol, or {of_clients}");
            }
            "timeout" | "backoff" => problem.message = format!("expected {of_clients}, or a key of `config`"),
            _ => {}
        }
        problem.message.extend((!self.overrides.is_empty() && !self.has_key(key)).then_some(" (after --set)"));
        Some(problem)
    }

    /// Gives a problem in a fault the index that this has in the document, where faults with errors may precede it.
    fn as_written(&self, mut problem: Problem) -> Problem {
        if let Some((index, rest)) = problem.key.strip_prefix("faults[").and_then(|rest| rest.split_once(']'))
            && let Some(written) = index.parse().ok().and_then(|index: usize| self.written_faults.get(index))
        {
            problem.key = format!("faults[{}]{rest}", written.index);
        }
        problem
    }

    /// Combines the errors found so far with `more`. With overrides, errors have no position, because an override may
    /// be the cause.
    pub fn error(&self, more: Vec<Problem>) -> ScenarioError {
        let more = more.into_iter().take(PROBLEMS_MAX).map(|problem| self.as_written(problem));
        let more = more.filter(|problem| is_independent(problem, &self.broken));
        let strays = self.unresolved.strays.keys().filter_map(|key| self.problem_of_stray(key, false));
        let mut problems: Vec<Problem> = self.problems.iter().cloned().chain(strays).chain(more).collect();
        if problems.len() > PROBLEMS_MAX + 1 {
            problems.truncate(PROBLEMS_MAX);
            let why = format!("more than {PROBLEMS_MAX} problems; the remaining ones are not reported");
            problems.push(Problem::at(problems[PROBLEMS_MAX - 1].key.clone(), why));
        }
        let script = self.as_script();
        if let Some(script) = &script {
            for problem in &mut problems {
                problem.at = script.place_of(&problem.key).filter(|_| self.overrides.is_empty());
            }
        } else if self.overrides.is_empty()
            && let Ok(Document { tree, .. }) = Document::of_scenario(&self.text)
        {
            tree.place(&mut problems);
        }
        problems.sort_by_key(|problem| problem.at.as_ref().map(|at| at.start));
        problems.dedup();
        suggest_short_keys(&mut problems);
        suggest_round_trips(&mut problems, &self.file);
        add_examples(&mut problems);
        let text = script.map_or_else(|| self.text.clone(), |script| script.source);
        ScenarioError { origin: self.origin.clone(), problems, text: Some(text) }
    }
}

/// People who have zones look for their distances in `latency`.
fn suggest_round_trips(problems: &mut [Problem], file: &ScenarioFile) {
    if file.network.zones.is_empty() {
        return;
    }
    let is_of_latency = |problem: &&mut Problem| crate::text::sections::lies_in(&problem.key, "network.latency");
    for problem in problems.iter_mut().filter(is_of_latency) {
        problem.message += "; `network.rtt` has the round trips between zones";
    }
}

/// Returns a document with its overrides.
fn overridden(mut value: Value, overrides: &[String]) -> Result<Value, Problem> {
    // These limits were measured for other settings. They go first, so that an override can set new ones.
    let keeps_limits = overrides.is_empty() || overrides.iter().any(|change| change == "expect.as-written=false");
    if !keeps_limits
        && let Some(Value::Object(expect)) = value.get_mut("expect")
        && expect.get("as-written") == Some(&Value::Bool(true))
    {
        expect.remove("as-written");
        expect.remove("done-at-least");
        expect.remove("settles-within");
    }

    overrides.iter().try_for_each(|change| apply_override(&mut value, change))?;
    Ok(value)
}

/// Returns the id of a scenario: its path under `scenarios/`, or just the name of the file. Both without extension.
pub fn id_of(path: &Path) -> String {
    if path == Path::new(STDIN) {
        return "stdin".to_owned();
    }
    if path.to_string_lossy().contains(LINK_MARK) {
        return "link".to_owned();
    }
    let parts: Vec<String> = path.with_extension("").iter().map(|part| part.to_string_lossy().into_owned()).collect();
    match parts.iter().rposition(|part| part == "scenarios") {
        // An id is also the name of a folder for results. It must not lead out of the output folder.
        Some(place) if place + 1 < parts.len() && parts[place..].iter().all(|part| part != "..") => {
            parts[place + 1..].join("/")
        }
        Some(_) | None => parts.last().cloned().unwrap_or_default(),
    }
}
