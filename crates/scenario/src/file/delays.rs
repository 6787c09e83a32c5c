//! Delays as production systems report them: percentiles, and the histograms of Prometheus.

pub(crate) mod histogram;
pub(crate) mod percentiles;
pub(crate) mod quantiles;

use crate::file::scenario_file::ScenarioFile;
use crate::text::document::Object;
use crate::text::reader::read;
use histogram::Histogram;
use percentiles::Percentiles;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, Span};
use splitbrain_engine::config::LinkChange;
use splitbrain_engine::faults::declared::{Degrade, Kind};
use splitbrain_engine::network::latency::Delay;
use std::borrow::Cow;

/// The disk of every node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct DiskSettings {
    /// The duration of a sync: a time, a range, or a distribution as for `network.latency`. With `0s`, a record is
    /// durable as soon as it is written.
    pub sync: SyncTime,
    /// The maximum number of nodes whose disks may lose synced data because of `disk-lie`, `disk-corrupt`,
    /// `bit-rot` and empty disks, in each group of nodes that hold the same data. Default: as many as the group
    /// tolerates, which is floor((n-1)/2) for n nodes that use majorities. The default does not limit a fault whose
    /// target is `all` or names its nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub budget: Option<u32>,
}

/// The duration of a sync.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum SyncTime {
    /// Each time in this range is equally likely.
    Within(Span),
    /// Any other distribution.
    Drawn(Delay),
}

impl Default for SyncTime {
    fn default() -> Self {
        SyncTime::Within(Nanos::ZERO.into())
    }
}

impl SyncTime {
    /// Returns the shortest and the longest duration.
    pub fn span(&self) -> Span {
        match self {
            SyncTime::Within(span) => *span,
            SyncTime::Drawn(delay) => {
                let draw = crate::file::delays::quantiles::resolve(delay);
                Span::new(draw.draw(0), draw.max())
            }
        }
    }

    /// Returns whether a record is durable as soon as it is written.
    pub fn is_instant(&self) -> bool {
        self.span().max == Nanos::ZERO
    }
}

impl<'de> Deserialize<'de> for SyncTime {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let written = Value::deserialize(deserializer)?;
        let has_one_key = written.as_object().is_some_and(|keys| keys.len() == 1);
        let time = if has_one_key { read(&written).map(SyncTime::Drawn) } else { read(&written).map(SyncTime::Within) };
        time.map_err(|error| D::Error::custom(error.0.message))
    }
}

impl JsonSchema for SyncTime {
    fn schema_name() -> Cow<'static, str> {
        "SyncTime".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        json_schema!({ "anyOf": [generator.subschema_for::<Span>(), generator.subschema_for::<Delay>()] })
    }
}

/// Checks a delay. An error has the key within it, and the reason.
pub(crate) fn check(delay: &Delay) -> Result<(), (String, String)> {
    match delay {
        Delay::Percentiles(given) => Percentiles::of(given).map(drop).map_err(|why| ("percentiles".to_owned(), why)),
        Delay::Histogram(text) => Histogram::parse(text).map(drop).map_err(|why| ("histogram".to_owned(), why)),
        _ => delay.check().map_err(|(key, why)| (key.to_owned(), why)),
    }
}

/// Names the measurements that say nothing about their slowest observations.
pub(crate) fn warnings(ScenarioFile { network, disk, faults, .. }: &ScenarioFile) -> Vec<String> {
    let mut delays = vec![("network.latency", &network.latency)];
    delays.extend(
        network.overrides.iter().filter_map(|links| Some(("network.overrides", links.network.latency.as_ref()?))),
    );
    for fault in faults {
        if let Kind::Degrade(Degrade { network: LinkChange { latency: Some(delay), .. }, .. }) = &fault.kind {
            delays.push(("faults", delay));
        }
    }
    if let SyncTime::Drawn(delay) = &disk.sync {
        delays.push(("disk.sync", delay));
    }

    let warning = |(key, delay): (&str, &Delay)| {
        let cut_tail = match delay {
            Delay::Histogram(text) => Histogram::parse(text).ok()?.cut_tail(),
            Delay::Percentiles(given) => Percentiles::of(given).ok()?.cut_tail(),
            _ => None,
        };
        Some(format!("`{key}`: {}", cut_tail?))
    };
    delays.into_iter().filter_map(warning).collect()
}

/// Names the form of a delay that is only percentiles, or only the text of a histogram.
pub(crate) fn expand(delay: &mut Value) {
    // Keys such as `50%` and `0.5` are refused later, with the form that works.
    let is_percentile = |key: &String| percentiles::share_of(key).is_some() || key.starts_with(char::is_numeric);
    let has_percentile = |keys: &Object| keys.keys().any(is_percentile);
    match delay {
        Value::Object(keys) if has_percentile(keys) => *delay = json!({ "percentiles": keys }),
        Value::String(text) if text.contains("_bucket") => *delay = json!({ "histogram": text }),
        _ => {}
    }
}
