//! Values that a scenario can write in several forms.

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::borrow::Cow;

/// Returns a string, a number or a Boolean as text.
fn scalar(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string()),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    }
}

fn scalars(value: &Value) -> Option<Vec<String>> {
    value.as_array()?.iter().map(scalar).collect()
}

/// The value of a variable.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "Value")]
pub struct Scalar(pub String);

impl TryFrom<Value> for Scalar {
    type Error = String;
    fn try_from(value: Value) -> Result<Self, String> {
        scalar(&value).map(Scalar).ok_or_else(|| format!("found {value}, expected a string, a number or a Boolean"))
    }
}

/// A program with its arguments.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(untagged, try_from = "Value")]
pub enum Words {
    /// To be split as by a shell.
    Line(String),
    List(Vec<String>),
}

impl TryFrom<Value> for Words {
    type Error = String;
    fn try_from(value: Value) -> Result<Self, String> {
        let line = value.as_str().map(|line| Words::Line(line.to_owned()));
        let words = line.or_else(|| scalars(&value).map(Words::List));
        words.ok_or_else(|| format!("found {value}, expected a command as a string or as a list of strings"))
    }
}

/// The content of an initial file.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(untagged, try_from = "Value")]
pub enum Content {
    Text(String),
    Lines(Vec<String>),
    /// A file of the host, unchanged.
    Copy {
        /// The path of a file of the host, which is copied unchanged.
        from: String,
    },
}

impl TryFrom<Value> for Content {
    type Error = String;
    fn try_from(value: Value) -> Result<Self, String> {
        let content = match &value {
            Value::String(text) => Some(Content::Text(text.clone())),
            Value::Object(keys) if keys.len() == 1 => {
                value["from"].as_str().map(|from| Content::Copy { from: from.into() })
            }
            _ => scalars(&value).map(Content::Lines),
        };
        content.ok_or_else(|| format!(r#"found {value}, expected a text, a list of lines, or {{"from": "PATH"}}"#))
    }
}

macro_rules! schemas {
    ($($name:ident: $schema:tt;)*) => { $(
        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!($schema)
            }
        }
    )* };
}

schemas! {
    Scalar: { "type": ["string", "number", "boolean"] };
    Words: { "type": ["string", "array"], "items": { "type": ["string", "number", "boolean"] } };
    Content: {
        "type": ["string", "array", "object"],
        "items": { "type": ["string", "number", "boolean"] },
        "properties": { "from": { "type": "string" } },
        "required": ["from"],
        "additionalProperties": false
    };
}
