//! Metrics by name: the list of the general ones, those of a family, and how files name both.

use super::Metric;
use schemars::JsonSchema;
use serde::de::{Deserializer, Error as _};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Nanos, SortedSet, schema_of};
use splitbrain_core::spec::measure::{Arguments, MeasureInfo};
use splitbrain_core::text::names::unknown;
use std::collections::BTreeMap;

/// The definition of a metric that works for every family.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricInfo {
    /// The name in experiment files and for `--measure`.
    pub name: String,
    /// What it measures.
    pub about: String,
    /// The names of its arguments.
    pub arguments: Vec<String>,
}

/// Returns the definitions of the metrics that work for every family. They are the doc comments of [`Metric`].
pub fn general_metrics() -> Vec<MetricInfo> {
    let schema = schema_of::<Metric>();
    let mut metrics = Vec::new();
    for variant in schema["anyOf"].as_array().into_iter().flatten() {
        for (name, arguments) in variant["properties"].as_object().into_iter().flatten() {
            let about = variant["description"].as_str().unwrap_or_default().replace('\n', " ");
            let arguments = arguments["properties"].as_object().into_iter().flatten().map(|(key, _)| key.clone());
            metrics.push(MetricInfo { name: name.clone(), about, arguments: arguments.collect() });
        }
    }
    metrics
}

/// A metric that only the scenario's family has, with its times as arguments.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct FamilyMetric {
    /// The name of the metric, with its arguments.
    written: BTreeMap<String, BTreeMap<String, Nanos>>,
    /// The description that the family provides. It is set when the experiment is loaded.
    #[serde(skip)]
    info: Option<MeasureInfo>,
}

impl FamilyMetric {
    /// Returns the name of the metric.
    pub fn name(&self) -> &str {
        self.written.keys().next().map_or("", String::as_str)
    }

    /// Returns the arguments of the metric, in a cluster of `nodes` nodes.
    pub fn arguments(&self, nodes: u32) -> Arguments {
        Arguments { nodes, times: self.written.values().next().cloned().unwrap_or_default() }
    }

    /// Finds the description of the metric among those of the family.
    ///
    /// # Errors
    /// Returns an error if the family has no such metric, or if the metric has no argument of a given name.
    pub fn resolve(&mut self, offered: &[MeasureInfo]) -> Result<(), String> {
        let Some(info) = offered.iter().find(|info| info.name == self.name()) else {
            let own: SortedSet<&str> = offered.iter().map(|info| info.name).collect();
            let general = general_metrics();
            let names: Vec<&str> = general.iter().map(|info| info.name.as_str()).chain(own).collect();
            return Err(unknown("metric", self.name(), &names));
        };
        let given = self.written.values().flat_map(BTreeMap::keys);
        if let Some(name) = given.into_iter().find(|name| !info.times.contains(&name.as_str())) {
            return Err(unknown("argument", name, info.times));
        }
        self.info = Some(*info);
        Ok(())
    }

    /// Returns the description of the metric.
    ///
    /// # Panics
    /// Panics if the experiment has not been loaded.
    pub fn info(&self) -> MeasureInfo {
        self.info.expect("a measure is looked up as its experiment is loaded")
    }
}

impl Metric {
    /// Reads a metric. An unknown name may be a metric of the family, which is only known later.
    ///
    /// # Errors
    /// Returns an error if the value is no name or object with one key, or if a general metric has wrong arguments.
    pub fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Metric, D::Error> {
        let map = match Value::deserialize(deserializer)? {
            Value::String(name) => Map::from_iter([(name, Value::Object(Map::new()))]),
            other => Map::deserialize(other).map_err(D::Error::custom)?,
        };
        let mut names = map.keys();
        let (Some(name), None) = (names.next(), names.next()) else {
            return Err(D::Error::custom(format!("found {} keys, expected the name of one metric", map.len())));
        };
        if general_metrics().iter().any(|info| info.name == *name) {
            let why = format!("an argument of `{name}` is missing or wrong: `list metrics` shows them");
            let mut map = map;
            map.values_mut().filter_map(Value::as_object_mut).flat_map(Map::values_mut).for_each(to_whole_number);
            return match Metric::deserialize(Value::Object(map)) {
                // With wrong arguments, serde falls back to the untagged variant.
                Ok(Metric::OfFamily(_)) | Err(_) => Err(D::Error::custom(why)),
                Ok(metric) => Ok(metric),
            };
        }
        serde_json::from_value(Value::Object(map)).map(Metric::OfFamily).map_err(D::Error::custom)
    }

    /// Returns the name of a metric in an experiment file.
    pub fn name(&self) -> String {
        let written = serde_json::to_value(self).unwrap_or_default();
        written.as_object().and_then(|keys| keys.keys().next().cloned()).unwrap_or_default()
    }
}

/// Reads a metric, which may have a short name such as `latency-p99`.
///
/// # Errors
/// Returns an error if the value is not a metric.
pub fn read_metric<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Metric, D::Error> {
    let written = Value::deserialize(deserializer)?;
    let name = written.as_str().unwrap_or_default();

    let long = if let Some(digits) = name.strip_prefix("latency-p") {
        let wrong = |_| D::Error::custom(format!("found `{name}`, expected a whole percentile from 1 to 100"));
        json!({ "latency": { "percentile": digits.parse::<u64>().map_err(wrong)? } })
    } else if name == "latency" {
        json!({ "latency": { "percentile": 50 } })
    } else if ["failover", "failover-time", "failover_time"].contains(&name) {
        json!("leaderless")
    } else {
        written
    };
    Metric::read(long).map_err(D::Error::custom)
}

impl std::str::FromStr for Metric {
    type Err = String;

    /// Reads a `--measure`: a name, or an object in JSON.
    fn from_str(text: &str) -> Result<Self, String> {
        let written = serde_json::from_str(text).ok().filter(Value::is_object).unwrap_or_else(|| json!(text));
        read_metric(written).map_err(|error| error.to_string())
    }
}

/// Turns `90.0` and `"90"` into 90, as the reader of scenarios does.
fn to_whole_number(argument: &mut Value) {
    let number = argument.as_f64().or_else(|| argument.as_str()?.parse().ok());
    if let Some(number) = number.filter(|number| number.fract() == 0.0 && (0.0..1e15).contains(number)) {
        *argument = Value::from(number as u64);
    }
}
