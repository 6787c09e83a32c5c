//! Converts a value that has the wrong type but only one meaning: `"3"`, `3.0` and `1e3` for a whole number. Also
//! corrects the case of letters in the name of a variant.

use super::ReadError;
use crate::syntax::verbatim::reaches_program;
use serde_json::{Value, json};
use splitbrain_core::spec::names::meant;

/// Up to this number, a float has all digits of a whole number.
const EXACT_MAX: f64 = 9e15;

/// Returns a copy of `whole` in which the value that has caused the error has another type.
pub(super) fn retyped(whole: &Value, error: &ReadError) -> Option<Value> {
    // serde's errors have only texts.
    let expected = error.inner().to_string();
    expected.strip_prefix("invalid type: ")?;

    let mut whole = whole.clone();
    let mut here = &mut whole;
    for step in error.path().split(['.', '[', ']']).filter(|step| !step.is_empty()) {
        if !here.is_string() {
            here = if here.is_array() { here.get_mut(step.parse::<usize>().ok()?)? } else { here.get_mut(step)? };
        }
    }

    *here = match &*here {
        Value::Number(_) | Value::Bool(_) if reaches_program(error.path()) => here.to_string().into(),
        Value::Number(_) => as_whole(here)?,
        // A section whose lines are all comments is empty.
        Value::Null if expected.ends_with("a sequence") => json!([]),
        Value::Null if expected.ends_with("a map") || expected.contains("expected struct ") => json!({}),
        Value::String(text) => match serde_json::from_str(text) {
            Ok(plain @ (Value::Number(_) | Value::Bool(_))) => as_whole(&plain).unwrap_or(plain),
            // The name of a variant whose keys all have defaults.
            _ if error.path().rsplit('.').next() == Some(text) => json!({ text: {} }),
            _ => return None,
        },
        _ => return None,
    };
    Some(whole)
}

fn as_whole(number: &Value) -> Option<Value> {
    let float = number.as_f64().filter(|_| number.is_f64())?;
    (float.fract() == 0.0 && float.abs() < EXACT_MAX).then(|| json!(float as i64))
}

/// Corrects the variant of an enum that serde has not recognised. Returns `None` if the error has another cause.
pub(super) fn respell_variant(whole: &mut Value, error: &ReadError) -> Option<()> {
    let message = error.inner().to_string();
    let quoted: Vec<&str> = message.strip_prefix("unknown variant ")?.split('`').skip(1).step_by(2).collect();
    let (found, allowed) = quoted.split_first()?;
    let right = meant(found, allowed).filter(|right| right != found)?;

    // The path ends at the variant, or in the key that names it.
    let mut steps: Vec<&str> = error.path().split(['.', '[', ']']).filter(|step| !step.is_empty()).collect();
    steps.pop_if(|last| last == found);
    let mut here = whole;
    for step in steps {
        here = if here.is_array() { here.get_mut(step.parse::<usize>().ok()?)? } else { here.get_mut(step)? };
    }

    match here {
        Value::String(name) if name == found => right.clone_into(name),
        Value::Object(keys) if !keys.contains_key(right) => {
            let content = keys.remove(*found)?;
            keys.insert(right.to_owned(), content);
        }
        _ => return None,
    }
    Some(())
}
