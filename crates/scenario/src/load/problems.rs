//! Finds the problems of a scenario's text, and their places in it.

use super::place::{DuplicateKey, Tree};
use super::short_forms;
use super::syntax::parse_json;
use super::understand::{Parsed, lies_in, take_away, understand};
use crate::error::line_and_column;
use crate::{Problem, ProblemKind};
use serde_json::Value;
use splitbrain_core::node::SortedSet;

/// Returns whether a problem is independent of the parts that could not be parsed. Others are only follow-on errors.
pub(super) fn counts(problem: &Problem, broken: &SortedSet<String>) -> bool {
    let key = problem.key.as_str();
    if broken.iter().any(|part| lies_in(key, part)) {
        return false;
    }
    let rests_on = match key.split(['.', '[']).next().unwrap_or_default() {
        "faults" => &["run"][..],
        "plan" => &["config", "run"],
        "expect" if key.starts_with("expect.blocks") => &["faults"],
        "expect" if ["-within", "-at-most", "-at-least"].iter().any(|bound| key.ends_with(bound)) => {
            &["run", "workload"]
        }
        _ => &[],
    };
    !broken.iter().any(|part| rests_on.iter().any(|other| lies_in(part, other)))
}

/// Adds the position of each problem: the key if the key itself is wrong, otherwise the value.
pub(super) fn placed(mut problems: Vec<Problem>, tree: &Tree) -> Vec<Problem> {
    for Problem { kind, at, key, .. } in problems.iter_mut().filter(|problem| problem.at.is_none()) {
        // The unknown name can be the key itself or a key below it.
        *at = Some(match kind {
            ProblemKind::UnknownName(name) if tree.has(&format!("{key}.{name}")) => {
                tree.find(&format!("{key}.{name}"), true)
            }
            ProblemKind::UnknownKey(name) | ProblemKind::UnknownName(name) => {
                tree.find(key, key.rsplit('.').next() == Some(name))
            }
            ProblemKind::MissingKey(_) | ProblemKind::MissingValue | ProblemKind::TooDeep | ProblemKind::Other => {
                tree.find(key, false)
            }
        });
    }
    problems
}

/// Parses a text into the positions of its keys and, as far as possible, into a scenario.
pub(super) fn parse_text(text: &str, mut value: Value) -> Result<(Tree, Parsed), Problem> {
    let (tree, twice) = tree_of(text).ok_or_else(|| Problem::at("", "nested too deep"))?;
    let mut problems = stands_twice(text, twice);
    let mut invalid = SortedSet::new();
    let mut broken = SortedSet::new();
    for key in tree.lists_for_objects() {
        match key.strip_prefix("faults[").and_then(|rest| rest.split(']').next()) {
            Some(place) => invalid.extend(place.parse::<usize>()),
            None => {
                take_away(&mut value, &key);
                broken.insert(key.clone());
            }
        }
        problems.push(Problem::at(key, "found a list, expected an object"));
    }
    if problems.iter().any(|problem| problem.key.is_empty()) {
        return Err(Problem { at: Some(tree.find("", false)), ..problems.swap_remove(0) });
    }
    let mut understood = understand(value.clone(), &invalid);
    if understood.problems.is_empty() {
        let meant = serde_json::to_value(&understood.file).map_err(|error| Problem::at("", error.to_string()))?;
        lists_for_objects(&value, &meant, String::new(), &mut problems);
    }
    understood.problems = problems.into_iter().chain(understood.problems).collect();
    understood.broken.extend(broken);
    Ok((tree, understood))
}

/// Returns the positions in a scenario, with the faults that remain in its usual form.
pub(super) fn tree_of(text: &str) -> Option<(Tree, Vec<DuplicateKey>)> {
    let (mut tree, twice) = Tree::of(text)?;
    if let Ok(mut value) = parse_json(text) {
        tree.remove_faults(&short_forms::expand(&mut value));
    }
    Some((tree, twice))
}

/// Creates a problem for each duplicate key.
pub(super) fn stands_twice(text: &str, twice: Vec<DuplicateKey>) -> Vec<Problem> {
    let problem = |twice: DuplicateKey| {
        let (line, _) = line_and_column(text, twice.first);
        let message = format!("duplicate key; the first one is in line {line}");
        Problem { at: Some(twice.second), ..Problem::at(twice.key, message) }
    };
    twice.into_iter().map(problem).collect()
}

/// Finds lists where an object is expected. serde would accept such a list and assign its items to the keys in order.
pub(super) fn lists_for_objects(said: &Value, meant: &Value, path: String, problems: &mut Vec<Problem>) {
    match (said, meant) {
        (Value::Object(said), Value::Object(meant)) => {
            for (key, value) in said {
                let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
                meant.get(key).into_iter().for_each(|meant| lists_for_objects(value, meant, path.clone(), problems));
            }
        }
        (Value::Array(said), Value::Array(meant)) => {
            for (place, (said, meant)) in said.iter().zip(meant).enumerate() {
                lists_for_objects(said, meant, format!("{path}[{place}]"), problems);
            }
        }
        // A list with one rate means that rate.
        (Value::Array(said), Value::Object(_)) if lies_in(&path, "failures") && said.iter().all(Value::is_object) => {}
        (Value::Array(_), Value::Object(_)) => problems.push(Problem::at(path, "found a list, expected an object")),
        _ => {}
    }
}
