//! Converts a value that has the wrong type but only one meaning: `"3"`, `3.0` and `1e3` for a whole number.

use super::ReadError;
use super::verbatim::reaches_program;
use serde_json::{Value, json};

/// Up to this number, a float has all digits of a whole number.
const EXACT_MAX: f64 = 9e15;

/// Returns a copy of `whole` in which the value that has caused the error has another type.
pub(super) fn retyped(whole: &Value, error: &ReadError) -> Option<Value> {
    // serde's errors have only texts.
    error.inner().to_string().strip_prefix("invalid type: ")?;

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
