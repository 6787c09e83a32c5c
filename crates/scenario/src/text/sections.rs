//! Reads a value as far as possible, so that one error does not hide others.

use crate::text::place::steps;
use crate::text::problem::{Problem, ProblemKind};
use crate::text::reader::{ReadError, read};
use serde::de::DeserializeOwned;
use serde_json::Value;

/// The maximum number of errors reported for one part.
pub(crate) const PROBLEMS_MAX: usize = 1000;

/// Reads the value of `key`. Each bad part is recorded and removed, and the rest is read again. Returns `None` if that
/// leaves too little.
pub(crate) fn section<T: DeserializeOwned>(key: &str, value: Value, problems: &mut Vec<Problem>) -> Option<T> {
    section_with(key, value, problems, &read)
}

/// Does the same with another reader.
pub(crate) fn section_with<T>(
    key: &str,
    value: Value,
    problems: &mut Vec<Problem>,
    read: &dyn Fn(&Value) -> Result<T, ReadError>,
) -> Option<T> {
    let mut part = None;
    remove_bad_parts(key, value, problems, &mut |value| read(value).map(|read| part = Some(read)));
    part
}

fn remove_bad_parts(
    key: &str,
    mut value: Value,
    problems: &mut Vec<Problem>,
    read: &mut dyn FnMut(&Value) -> Result<(), ReadError>,
) {
    let mut removed: Vec<String> = Vec::new();
    for _ in 0..PROBLEMS_MAX {
        let Err(ReadError(problem)) = read(&value) else { return };
        let path = problem.key.clone();

        // A removal can leave a gap in the value around it, which is no mistake of the user.
        let missing = match &problem.kind {
            ProblemKind::MissingKey(missing) => Problem::at(missing, "").under(&path).key,
            _ => path.clone(),
        };
        if !removed.iter().any(|part| lies_in(part, &missing)) {
            problems.push(problem.under(key));
        }
        if remove(&mut value, &path).is_none() {
            return;
        }
        removed.push(path);
    }
    problems.push(Problem::at(key, format!("more than {PROBLEMS_MAX} problems; the remaining ones are not reported")));
}

/// Returns whether `path` is equal to `part` or inside it.
pub fn lies_in(path: &str, part: &str) -> bool {
    let rest = path.strip_prefix(part);
    rest.is_some_and(|rest| part.is_empty() || rest.is_empty() || rest.starts_with(['.', '[']))
}

/// Removes the value at a path. For an item of a list, removes the whole list, or the others would get wrong indexes.
fn remove(value: &mut Value, path: &str) -> Option<Value> {
    let list = path.trim_end_matches(|c: char| c == ']' || c == '[' || c.is_ascii_digit());
    let mut steps = Vec::from_iter(steps(if path.ends_with(']') { list } else { path }));
    let last = steps.pop()?;

    // A path has the usual spelling of a name such as `crash`.
    let as_written = |keys: &serde_json::Map<String, Value>, step: &str| {
        keys.get_key_value(step)
            .or_else(|| keys.iter().find(|(key, _)| key.eq_ignore_ascii_case(step)))
            .map(|it| it.0.clone())
    };
    let parent = steps.into_iter().try_fold(value, |here, step| match here {
        Value::Object(keys) => keys.get_mut(&as_written(keys, step)?),
        other => other.get_mut(step.parse::<usize>().ok()?),
    })?;
    let keys = parent.as_object_mut()?;
    keys.remove(&as_written(keys, last)?)
}
