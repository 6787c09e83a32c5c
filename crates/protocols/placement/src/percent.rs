//! Reads the options that are percentages: `20` or `"20%"`.

use serde::de::{Deserialize, Deserializer, Error};
use serde_json::Value;

pub(crate) fn required<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u32, D::Error> {
    let written = Value::deserialize(deserializer)?;
    let text = written.as_str().map_or_else(|| written.to_string(), str::to_owned);
    let number = text.strip_suffix('%').unwrap_or(&text).trim().parse();
    number.map_err(|_| Error::custom(format!("found {written}, expected a whole percentage such as 20 or \"20%\"")))
}
