//! Values that a scenario can write in several forms.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use splitbrain_core::schemas;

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

/// A command of an administrator.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, try_from = "Value")]
#[schemars(!try_from)]
pub enum Action {
    Plain(Words),
    Detailed(Details),
}

/// An action with options.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Details {
    /// The command, which runs in the data folder.
    pub command: Words,
    /// Makes the action take its node out of the cluster: the server may end, and is stopped after `command`. When the
    /// fault is over, this command runs until it succeeds, and then the server starts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rejoin: Option<Words>,
    /// Whether plans schedule it. Default: true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub planned: Option<bool>,
}

impl TryFrom<Value> for Action {
    type Error = String;
    fn try_from(value: Value) -> Result<Self, String> {
        match value {
            Value::Object(_) => Details::deserialize(value).map(Action::Detailed).map_err(|error| error.to_string()),
            _ => Words::try_from(value).map(Action::Plain),
        }
    }
}

impl Action {
    pub fn details(&self) -> Details {
        match self {
            Action::Plain(command) => Details { command: command.clone(), rejoin: None, planned: None },
            Action::Detailed(details) => details.clone(),
        }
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

schemas! {
    Scalar, "Scalar", { "type": ["string", "number", "boolean"] };
    Words, "Words", { "type": ["string", "array"], "items": { "type": ["string", "number", "boolean"] } };
    Content, "Content", {
        "type": ["string", "array", "object"],
        "items": { "type": ["string", "number", "boolean"] },
        "properties": { "from": { "type": "string" } },
        "required": ["from"],
        "additionalProperties": false
    };
}
