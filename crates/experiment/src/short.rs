//! The short forms that options and experiment files share: lists of values, and paths.

use serde::de::{Deserialize, Deserializer, Error as _};
use serde_json::Value;
use splitbrain_scenario::value_of_text;

/// Reads the values of an axis: a list, or a text as for `--vary`.
pub(crate) fn read_values<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Value>, D::Error> {
    match Value::deserialize(deserializer)? {
        Value::Array(values) => Ok(values),
        Value::String(list) => {
            let texts = listed_values(&list).map_err(|why| D::Error::custom(format!("found `{list}`, {why}")))?;
            Ok(texts.iter().map(|text| value_of_text("", text.trim())).collect())
        }
        other => Err(D::Error::custom(format!("found {other}, expected a list, or a range such as `0:0.3:0.05`"))),
    }
}

/// Returns a value as an option would have it: a text has no quotes.
pub fn text_of_value(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Returns the values of `value,value,…` or `first:last:step`.
///
/// # Errors
/// Returns what was expected if the text is not a valid range.
pub fn listed_values(list: &str) -> Result<Vec<String>, &'static str> {
    if list.starts_with(|c: char| c.is_ascii_digit()) && list.contains(':') {
        let why = "expected first:last:step in one unit, for 2 to 1,000 rising values, such as `0:0.3:0.05`";
        return range(list).ok_or(why);
    }
    Ok(values(list).into_iter().map(str::to_owned).collect())
}

/// Lists a range such as `10ms:50ms:10ms`. It counts in billionths, so that 0.1 and 0.2 make exactly 0.3.
fn range(text: &str) -> Option<Vec<String>> {
    const ONE: u128 = 1_000_000_000;
    let unit = &text[text.trim_end_matches(|c: char| c.is_alphabetic() || c == '%').len()..];
    let parts = text.split(':').map(|part| {
        let number = part.strip_suffix(unit)?;
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        format!("{whole}{fraction:0<9}").parse::<u128>().ok().filter(|_| fraction.len() <= 9)
    });
    let [first, last, step] = parts.collect::<Option<Vec<_>>>()?[..] else { return None };
    let steps = last.checked_sub(first)?.checked_div(step).filter(|steps| (1..1000).contains(steps))?;
    let decimals = (0..=steps).map(|k| first + k * step).map(|value| format!("{}.{:09}", value / ONE, value % ONE));
    Some(decimals.map(|text| format!("{}{unit}", text.trim_end_matches('0').trim_end_matches('.'))).collect())
}

/// Splits a list at its commas, except for those inside brackets and quotes.
fn values(list: &str) -> Vec<&str> {
    let (mut depth, mut quoted, mut from, mut values) = (0_i32, false, 0, Vec::new());
    for (place, c) in list.char_indices() {
        match c {
            '"' => quoted = !quoted,
            '[' | '{' if !quoted => depth += 1,
            ']' | '}' if !quoted => depth -= 1,
            ',' if !quoted && depth == 0 => {
                values.push(&list[from..place]);
                from = place + 1;
            }
            _ => {}
        }
    }
    values.push(&list[from..]);
    values
}

#[cfg(test)]
mod tests {
    use super::range;

    #[test]
    fn a_range_includes_its_end_exactly() {
        assert_eq!(range("0:0.3:0.1").unwrap(), ["0", "0.1", "0.2", "0.3"]);
        assert_eq!(range("10ms:35ms:10ms").unwrap(), ["10ms", "20ms", "30ms"]);
        for wrong in ["0:1", "0:1:0", "2:1:1", "0:1:0.000001", "1ms:1s:1ms", "1:2:x"] {
            assert_eq!(range(wrong), None, "{wrong}");
        }
    }
}
