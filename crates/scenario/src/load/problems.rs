//! Finds the problems of a scenario's text, and their places in it.

use super::deserialize::lies_in;
use crate::syntax::place::Tree;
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

/// Finds lists where an object is expected. serde would accept such a list and assign its items to the keys in order.
pub(crate) fn lists_for_objects(said: &Value, meant: &Value, path: &mut String, problems: &mut Vec<Problem>) {
    let outer = path.len();
    let mut descend = |step: std::fmt::Arguments, said: &Value, meant: &Value| {
        if said.is_object() || said.is_array() {
            *path += step.to_string().trim_start_matches(if outer == 0 { "." } else { "" });
            lists_for_objects(said, meant, path, problems);
            path.truncate(outer);
        }
    };
    match (said, meant) {
        (Value::Object(said), Value::Object(meant)) => {
            said.iter().for_each(|(key, said)| {
                meant.get(key).into_iter().for_each(|it| descend(format_args!(".{key}"), said, it))
            });
        }
        (Value::Array(said), Value::Array(meant)) => {
            said.iter()
                .zip(meant)
                .enumerate()
                .for_each(|(place, (said, it))| descend(format_args!("[{place}]"), said, it));
        }
        // A list with one rate means that rate.
        (Value::Array(said), Value::Object(_)) if lies_in(path, "failures") && said.iter().all(Value::is_object) => {}
        (Value::Array(_), Value::Object(_)) => problems.push(Problem::at(&*path, "found a list, expected an object")),
        _ => {}
    }
}
