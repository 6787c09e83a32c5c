//! Evaluates a law that is written as a formula.

use super::ChartPoint;
use exmex::Express;
use splitbrain_core::node::SortedMap;
use splitbrain_core::text::names::unknown;
use std::collections::BTreeMap;

/// The longest formula. The parser is recursive, so a much longer one could overflow the stack.
const FORMULA_BYTES_MAX: usize = 500;

pub(super) fn evaluate(formula: &str, constants: &BTreeMap<String, f64>, spot: ChartPoint) -> Result<f64, String> {
    if !formula.is_ascii() || formula.len() > FORMULA_BYTES_MAX {
        return Err(format!("expected a formula of at most {FORMULA_BYTES_MAX} ASCII characters"));
    }
    let invalid = |_| format!("`{formula}` is not a valid formula: expected one such as `exp(-x / 10) * n`");
    let parsed = exmex::parse::<f64>(formula).map_err(invalid)?;
    let mut known = SortedMap::from([("x", spot.x), ("y", spot.y), ("n", f64::from(spot.nodes))]);
    known.extend(constants.iter().map(|(name, value)| (name.as_str(), *value)));
    let names: Vec<&str> = known.keys().copied().collect();
    let value = |name: &String| known.get(name.as_str()).copied().ok_or_else(|| unknown("variable", name, &names));
    parsed.eval(&parsed.var_names().iter().map(value).collect::<Result<Vec<_>, _>>()?).map_err(invalid)
}
