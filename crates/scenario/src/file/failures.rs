//! The section `failures`: how often the parts of a cluster fail, and how long their repair takes.

pub(crate) mod parts;

pub use parts::{Part, PartKind};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{self, Deserializer};
use serde::{Deserialize, Serialize, Serializer};
use splitbrain_core::node::{Chance, Nanos, YEAR, parse_duration};
use std::borrow::Cow;

/// The rates at which parts fail. Each part fails on its own, and all times are exponentially distributed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Failures {
    /// A node crashes, and returns with its disk.
    #[serde(skip_serializing_if = "Rates::is_empty")]
    pub nodes: Rates,
    /// A node loses its disk, and returns with an empty one. `mttr` includes the time to copy its data.
    #[serde(skip_serializing_if = "Rates::is_empty")]
    pub disks: Rates,
    /// All nodes of a zone crash together. Its clients go on sending requests.
    #[serde(skip_serializing_if = "Rates::is_empty")]
    pub zones: Rates,
    /// No message passes between two zones, from nodes or from clients.
    #[serde(skip_serializing_if = "Rates::is_empty")]
    pub links: Rates,
}

impl Failures {
    /// Returns whether nothing fails.
    pub fn is_empty(&self) -> bool {
        *self == Failures::default()
    }
}

/// How often each part of one kind fails.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct FailureRate {
    /// The mean time between failures, from a repair to the next failure: at most 500 years.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "long_time")]
    mtbf: Option<Nanos>,
    /// The annual failure rate, such as `2%`, instead of `mtbf`: the failures in a year of service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    afr: Option<Chance>,
    /// The mean time to repair.
    mttr: Nanos,
    /// The nodes or zones to which this applies, or the zones between which links fail. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    only: Option<Vec<String>>,
}

/// Reads a time between failures. Data sheets of disks promise millions of hours, which is more than a run can last.
pub fn parse_mtbf(text: &str) -> Result<Nanos, String> {
    parse_duration(text, YEAR * 500)
}

fn long_time<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Nanos>, D::Error> {
    match serde_json::Value::deserialize(deserializer)? {
        serde_json::Value::Null => Ok(None),
        serde_json::Value::String(text) => parse_mtbf(&text).map(Some).map_err(de::Error::custom),
        other => Err(de::Error::custom(format!("found {other}, expected a duration with a unit, such as \"30d\""))),
    }
}

/// One rate, or a list in which the last one for each part applies.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rates(Vec<FailureRate>);

impl Rates {
    /// Returns whether no part of this kind fails.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl Serialize for Rates {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.as_slice() {
            [only] => only.serialize(serializer),
            several => several.serialize(serializer),
        }
    }
}

struct OneOrMore;

impl<'de> de::Visitor<'de> for OneOrMore {
    type Value = Rates;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(r#"rates such as { "mtbf": "30d", "mttr": "4h" }, or a list of them"#)
    }

    fn visit_unit<E: de::Error>(self) -> Result<Rates, E> {
        Ok(Rates::default())
    }

    fn visit_map<A: de::MapAccess<'de>>(self, map: A) -> Result<Rates, A::Error> {
        FailureRate::deserialize(MapAccessDeserializer::new(map)).map(|only| Rates(vec![only]))
    }

    fn visit_seq<A: de::SeqAccess<'de>>(self, seq: A) -> Result<Rates, A::Error> {
        Vec::deserialize(SeqAccessDeserializer::new(seq)).map(Rates)
    }
}

impl<'de> Deserialize<'de> for Rates {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(OneOrMore)
    }
}

impl JsonSchema for Rates {
    fn schema_name() -> Cow<'static, str> {
        "Rates".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let rate = generator.subschema_for::<FailureRate>();
        json_schema!({ "anyOf": [rate, { "type": "array", "items": rate }] })
    }
}
