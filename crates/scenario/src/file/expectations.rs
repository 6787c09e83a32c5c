//! The whole section `expect`: the released keys, and the limits on metrics.

use crate::file::expect::Expect;
use crate::text::reader::read;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};
use std::borrow::Cow;
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// The expected result of a run. A limit was chosen for the scenario as it is written, so what is made from an
/// [`Expect`], such as that of a hunt or a chart, has none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Expectations {
    /// The keys with fixed names.
    #[serde(flatten)]
    pub fixed: Expect,
    /// The keys `NAME-at-least` and `NAME-at-most`, where NAME is a metric.
    #[serde(flatten)]
    pub limits: BTreeMap<String, Value>,
}

impl Expectations {
    /// Takes the limits on metrics out of a section as it is written. `null` removes a limit.
    pub(crate) fn take_limits(section: &mut Value) -> BTreeMap<String, Value> {
        let Value::Object(keys) = section else { return BTreeMap::new() };
        let is_limit = |key: &&String| split_key(key).is_some() && !Expect::BREAKABLE.contains(&key.as_str());
        let names = Vec::from_iter(keys.keys().filter(is_limit).cloned());
        names.iter().filter_map(|name| keys.remove_entry(name)).filter(|(_, limit)| !limit.is_null()).collect()
    }

    /// Returns the expectations that `kept` lacks, each as its key and perhaps a fact.
    pub fn set_aside(&self, kept: &Expect) -> Vec<String> {
        self.fixed.set_aside(kept).into_iter().chain(self.limits.keys().map(|key| format!("`{key}`"))).collect()
    }
}

impl From<Expect> for Expectations {
    fn from(fixed: Expect) -> Self {
        Expectations { fixed, limits: BTreeMap::new() }
    }
}

impl std::ops::Deref for Expectations {
    type Target = Expect;

    fn deref(&self) -> &Expect {
        &self.fixed
    }
}

impl std::ops::DerefMut for Expectations {
    fn deref_mut(&mut self) -> &mut Expect {
        &mut self.fixed
    }
}

impl<'de> Deserialize<'de> for Expectations {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut section = Value::deserialize(deserializer)?;
        let limits = Expectations::take_limits(&mut section);
        let fixed = read(&section).map_err(D::Error::custom)?;
        Ok(Expectations { fixed, limits })
    }
}

impl JsonSchema for Expectations {
    fn schema_name() -> Cow<'static, str> {
        Expect::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let about = "A limit on a metric, such as `availability-at-least` or `latency-p99-at-most`.";
        let mut schema = Expect::json_schema(generator);
        let limit = json!({ "description": about, "type": ["string", "number", "null"] });
        schema.insert("patternProperties".to_owned(), json!({ ".-at-(least|most)$": limit }));
        schema
    }
}

/// Returns the name of the metric in a key, and the side on which a value breaks its limit.
pub(crate) fn split_key(key: &str) -> Option<(&str, Ordering)> {
    let at_least = key.strip_suffix("-at-least").map(|name| (name, Ordering::Less));
    at_least.or_else(|| Some((key.strip_suffix("-at-most")?, Ordering::Greater)))
}
