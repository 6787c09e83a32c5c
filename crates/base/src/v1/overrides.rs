//! Overrides of a scenario in JSON. The key `loss` is spelled out, so that serde can read the result.

use serde_json::Value;
use splitbrain_scenario::{self as inner, Problem};

/// Applies an override such as `config.bugs=[]` or `faults[0].crash.at=3s`. `faults+={…}` appends to a list. A value
/// that is not JSON is treated as a string.
///
/// # Errors
/// If `change` is not of the form `path=value`, or if `scenario` has no place for the path.
pub fn apply_override(scenario: &mut Value, change: &str) -> Result<(), Problem> {
    inner::apply_override(scenario, change)?;
    scenario.as_object_mut().map_or(Ok(()), inner::expand_loss)
}

/// Sets the value at a path of a scenario. Creates missing keys of objects, but no elements of lists.
///
/// # Errors
/// If the path is invalid, or if a list has no such element. The message says why.
pub fn apply_value(scenario: &mut Value, path: &str, value: Value) -> Result<(), String> {
    inner::apply_value(scenario, path, value)?;
    scenario.as_object_mut().map_or(Ok(()), inner::expand_loss).map_err(|problem| problem.message)
}
