//! Loads scenarios: parses the text, applies overrides, and makes the checks that need no protocol.

mod check;
mod compose;
mod context;
mod hints;
mod host;
mod loose_keys;
mod members;
mod overrides;
mod place;
mod problems;
mod reader;
mod retype;
mod roles;
mod sentence;
mod short_forms;
mod source;
mod strict;
pub(crate) mod synonyms;
mod syntax;
mod understand;
mod verbatim;
mod verbs;
mod yaml;

use crate::error::line_and_column;
use crate::{Expect, Problem, ScenarioError, ScenarioFile};
use check::check;
pub(crate) use loose_keys::move_units;
pub use overrides::{apply_override, apply_value, full_path, value_of_text};
use problems::{counts, parse_text, placed, tree_of};
pub(crate) use reader::{ReadError, read};
pub use sentence::Sentence;
use serde_json::Value;
pub use source::bytes_of;
use source::{STDIN, in_failure_file, text_of};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{FormerBehaviour, NodeRole, SortedSet};
use splitbrain_core::spec::story::some_of;
use std::path::Path;
pub use strict::Strict;
pub use syntax::json_of;
use syntax::parse_json;
use understand::{Parsed, lies_in, understand};
pub(crate) use understand::{section, section_with};
pub use verbs::OTHER_VERBS;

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
    problems: Vec<Problem>,
    /// The keys of the parts that could not be parsed.
    broken: SortedSet<String>,
    /// The names in faults that may be roles of the protocol.
    unknown_targets: Vec<String>,
    /// The roles that have replaced such names.
    roles: Vec<NodeRole>,
    /// The digest of the run, if the scenario comes from a failure file.
    pub(crate) recorded_digest: Option<String>,
    /// Whether this is a variant that a search has made, and not what its file says.
    pub(crate) is_variant: bool,
    /// The former behaviour of the protocol that gives this digest. It is known once the scenario is prepared.
    pub(crate) former: Option<FormerBehaviour>,
}

impl Scenario {
    /// Returns the same scenario without faults. It expects only that the same checks hold.
    pub fn without_faults(&self) -> Self {
        let mut scenario = self.clone();
        scenario.file.faults = Vec::new();
        scenario.file.failures = Default::default();
        scenario.file.plan = None;
        scenario.unknown_targets.clear();
        let Expect { holds, except, .. } = std::mem::take(&mut scenario.file.expect);
        scenario.file.expect = Expect { holds, except, ..Expect::default() };
        scenario
    }

    /// Parses a scenario and applies `overrides`. Errors show `origin` as the name of the file.
    ///
    /// # Errors
    /// If the text contains an error, or a role as a target. Only the protocol knows the roles.
    pub fn parse(text: &str, origin: &str, overrides: &[String]) -> Result<Self, ScenarioError> {
        Self::parse_so_far(text, origin, overrides)?.whole()
    }

    /// Reads a scenario file as far as possible. Errors in single parts are kept. They are reported later, together
    /// with those that are found when the protocol is known.
    ///
    /// # Errors
    /// If the file cannot be read or is not valid JSON. With overrides, also if the file itself contains an error.
    pub fn read_so_far(path: &Path, overrides: &[String]) -> Result<Self, ScenarioError> {
        let origin = path.display().to_string();
        let text = text_of(path, &origin)?;
        Self::parse_so_far(&text, &origin, overrides)
    }

    /// Does the same for a text. Errors show `origin` as the name of the file.
    pub fn parse_so_far(text: &str, origin: &str, overrides: &[String]) -> Result<Self, ScenarioError> {
        let Some(recorded) = in_failure_file(text) else { return Self::parse_with_roles(text, origin, overrides, &[]) };
        let scenario = Self::parse_with_roles(&recorded.scenario, origin, overrides, &[])?;
        Ok(Scenario { recorded_digest: recorded.digest, ..scenario })
    }

    fn parse_with_roles(
        text: &str,
        origin: &str,
        overrides: &[String],
        roles: &[NodeRole],
    ) -> Result<Self, ScenarioError> {
        let error = |problems| ScenarioError { origin: origin.to_owned(), problems, text: Some(text.to_owned()) };
        let mut value = as_written(text, &[]).map_err(|problem| error(vec![problem]))?;
        let mut unknown_targets = roles::resolve(&mut value, roles);
        let (tree, mut understood) = parse_text(text, value).map_err(|problem| error(vec![problem]))?;
        if !overrides.is_empty() {
            // The original file must be valid too, so that its errors keep their positions.
            if !understood.problems.is_empty() && unknown_targets.is_empty() {
                return Err(error(placed(understood.problems, &tree)));
            }
            let mut value = as_written(text, overrides).map_err(|problem| error(vec![problem]))?;
            unknown_targets.extend(roles::resolve(&mut value, roles));
            understood = overridden(value);
        }
        let Parsed { mut file, mut problems, mut broken } = understood;
        host::keep_real_cpu(&mut file);
        if file.about.is_empty() {
            file.about = format!("A cluster runs {}", file.protocol);
        }
        let found: Vec<Problem> = check(&file).into_iter().filter(|problem| counts(problem, &broken)).collect();
        broken.extend(found.iter().map(|problem| problem.key.clone()).filter(|key| key == "nodes"));
        // A bad entry has been removed, and so leaves a gap in its table.
        let has_gap = problems.iter().any(|problem| lies_in(&problem.key, "network.rtt"));
        problems.extend(found.into_iter().filter(|problem| !(has_gap && problem.key == "network.rtt")));
        let id = id_of(Path::new(origin));
        let (origin, overrides, text) = (origin.to_owned(), overrides.to_vec(), text.to_owned());
        Ok(Scenario {
            id,
            origin,
            overrides,
            file,
            drawn: None,
            needs_programs: true,
            text,
            problems,
            broken,
            unknown_targets,
            roles: roles.to_vec(),
            recorded_digest: None,
            is_variant: false,
            former: None,
        })
    }

    /// Reads the text again as far as possible, with these overrides instead of its own.
    pub fn with_overrides(&self, overrides: &[String]) -> Result<Self, ScenarioError> {
        let again = Self::parse_with_roles(&self.text, &self.origin, overrides, &[])?;
        Ok(Scenario { recorded_digest: self.recorded_digest.clone(), ..again })
    }

    /// Returns whether a fault has a target that only the protocol can know.
    pub fn needs_roles(&self) -> bool {
        !self.unknown_targets.is_empty()
    }

    /// Reads the text again, with the roles of its protocol.
    pub(crate) fn with_roles(self, roles: &[NodeRole]) -> Result<Self, ScenarioError> {
        let mut again = Self::parse_with_roles(&self.text, &self.origin, &self.overrides, roles)?;

        let names = roles.iter().map(|role| &role.name).chain(again.file.network.zones.keys());
        let names = some_of(names.map(|name| format!("`{name}`")));
        for name in again.unknown_targets.iter().filter(|_| !names.is_empty()) {
            let quotes = |problem: &&mut Problem| problem.message.starts_with(&format!("`{name}`"));
            for problem in again.problems.iter_mut().filter(quotes).filter(|found| !found.message.ends_with(&names)) {
                problem.message += &format!("; this cluster also has {names}");
            }
        }

        // The caller may have changed other parts since.
        let file = ScenarioFile { faults: again.file.faults, ..self.file };
        let Scenario { id, drawn, needs_programs, .. } = self;
        Ok(Scenario { file, id, drawn, needs_programs, unknown_targets: Vec::new(), ..again })
    }

    /// Returns the content as JSON. Roles stay names, because their nodes depend on the other settings.
    pub fn to_json(&self) -> Value {
        let mut scenario = self.file.to_json().expect("a scenario is plain data");
        if self.needs_roles() {
            scenario["faults"] = as_written(&self.text, &self.overrides).expect("it was read before")["faults"].take();
        }
        scenario
    }

    /// Rewrites the short forms, zones and roles in the JSON of a variant.
    pub(crate) fn spell_out(&self, variant: &mut Value) {
        short_forms::expand(variant);
        short_forms::expand_lost_changes(variant);
        roles::resolve(variant, &self.roles);
    }

    /// Returns a variant of the scenario with the same name and overrides.
    ///
    /// # Errors
    /// If the variant is invalid.
    pub fn with_file(&self, file: ScenarioFile) -> Result<Self, ScenarioError> {
        let problems = check(&file);
        let recorded_digest = self.recorded_digest.clone().filter(|_| file == self.file);
        let (broken, unknown_targets) = Default::default();
        let is_variant = self.is_variant || file != self.file;
        Scenario { file, problems, broken, unknown_targets, recorded_digest, is_variant, ..self.clone() }.whole()
    }

    /// Returns the scenario, or the errors that have been found so far.
    pub fn whole(self) -> Result<Self, ScenarioError> {
        if self.problems.is_empty() { Ok(self) } else { Err(self.error(Vec::new())) }
    }

    /// Returns whether no error has been found so far.
    pub fn is_whole(&self) -> bool {
        self.problems.is_empty()
    }

    /// Returns whether the number of nodes is known. Most checks against a protocol depend on it.
    pub(crate) fn has_nodes(&self) -> bool {
        !self.broken.contains("nodes")
    }

    /// Returns the line and the column of a key, both starting at 1. Returns `None` if there are overrides, because one
    /// of them may have set the key.
    pub(crate) fn place_of(&self, key: &str) -> Option<(usize, usize)> {
        let (tree, _) = self.overrides.is_empty().then(|| tree_of(&self.text)).flatten()?;
        tree.has(key).then(|| line_and_column(&self.text, tree.find(key, false).start))
    }

    /// Returns whether the text of the scenario has a key.
    pub(crate) fn has_key(&self, key: &str) -> bool {
        tree_of(&self.text).is_some_and(|(tree, _)| tree.has(key))
    }

    /// Combines the errors found so far with `more`. With overrides, errors have no position, because an override may
    /// be the cause.
    pub fn error(&self, more: Vec<Problem>) -> ScenarioError {
        let more = more.into_iter().filter(|problem| counts(problem, &self.broken));
        let mut problems: Vec<Problem> = self.problems.iter().cloned().chain(more).collect();
        if self.overrides.is_empty()
            && let Some((tree, _)) = tree_of(&self.text)
        {
            problems = placed(problems, &tree);
        }
        problems.compact_sort_by_key(|problem| problem.at.as_ref().map(|at| at.start));
        problems.dedup();
        ScenarioError { origin: self.origin.clone(), problems, text: Some(self.text.clone()) }
    }
}

/// Returns the JSON of a scenario with its overrides, and without short forms.
fn as_written(text: &str, overrides: &[String]) -> Result<Value, Problem> {
    let mut value = parse_json(text)?;
    loose_keys::gather(&mut value);
    short_forms::expand(&mut value);
    loose_keys::move_strays(&mut value);
    synonyms::resolve(&mut value, "")?;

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

    for change in overrides {
        apply_override(&mut value, change)?;
        short_forms::expand(&mut value);
    }
    short_forms::expand_lost_changes(&mut value);
    Ok(value)
}

fn overridden(value: Value) -> Parsed {
    let mut understood = understand(value, &SortedSet::new());
    for problem in &mut understood.problems {
        problem.message.push_str(" (after --set)");
    }
    understood
}

/// Returns the id of a scenario: its path under `scenarios/`, or just the name of the file. Both without extension.
pub fn id_of(path: &Path) -> String {
    if path == Path::new(STDIN) {
        return "stdin".to_owned();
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
