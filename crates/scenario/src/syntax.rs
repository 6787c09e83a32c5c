//! The first step of loading: reads a text into a document. This step knows no protocol, and it never removes,
//! reorders or reinterprets a fault.
//!
//! | module | subject |
//! |---|---|
//! | `json`, `yaml` | the two languages |
//! | `aliases` | other names of keys |
//! | `values` | other forms of values, which wait until the overrides have been applied |
//! | `fault` | the grammar of faults |

pub(crate) mod aliases;
mod compose;
pub(crate) mod fault;
mod json;
pub(crate) mod place;
pub(crate) mod source;
pub(crate) mod values;
pub(crate) mod verbatim;
mod yaml;

use crate::Problem;
pub(crate) use json::plain_json;
use place::Tree;
use serde_json::{Map, Value};
pub(crate) use yaml::plain_scalar;

pub(crate) type Object = Map<String, Value>;

/// The content of a text, with the position of each value.
pub(crate) struct Document {
    pub value: Value,
    pub tree: Tree,
    /// One problem for each key that occurs twice.
    pub duplicates: Vec<Problem>,
}

impl Document {
    /// Reads JSON, or else YAML. The content decides, because standard input and links have no file name.
    pub fn read(text: &str) -> Result<Document, Problem> {
        if let Some(advice) = compose::advice(text) {
            return Err(Problem::at("", advice));
        }
        Document::of_any_file(text)
    }

    fn of_any_file(text: &str) -> Result<Document, Problem> {
        let as_json = match json::read(text) {
            Ok(document) => return Ok(document),
            Err(problem) => problem,
        };
        match (yaml::read(text), json::is_meant(text)) {
            (Ok(document), false) if document.value.is_object() || document.value.is_array() => Ok(document),
            (Ok(document), true) if json::may_be_yaml(text) => Ok(document),
            (Err(as_yaml), false) => Err(as_yaml),
            _ => Err(as_json),
        }
    }

    /// Reads a scenario, and gives its keys their usual names.
    pub fn of_scenario(text: &str) -> Result<Document, Problem> {
        let mut document = Document::read(text)?;
        for moved in aliases::rename_keys(&mut document.value) {
            document.tree.relocate(&moved.from, &moved.to);
        }
        Ok(document)
    }
}

/// Parses the text of a file, without the positions of errors that a scenario has.
///
/// # Errors
/// If the text has another mistake.
pub fn json_of<T: serde::de::DeserializeOwned>(text: &str) -> serde_json::Result<T> {
    let as_json = match serde_json::from_str(&plain_json(text)) {
        Err(error) if !error.is_data() || !json::is_meant(text) => error,
        read => return read,
    };
    match Document::of_any_file(text) {
        Ok(document) => serde_json::from_value(document.value),
        Err(_) if json::is_meant(text) => Err(as_json),
        Err(problem) => Err(serde::de::Error::custom(problem.message)),
    }
}

pub(crate) fn items(list: Option<&mut Value>) -> impl Iterator<Item = &mut Value> {
    list.and_then(Value::as_array_mut).into_iter().flatten()
}

/// Renames a key, unless that would replace another value.
pub(crate) fn rename(keys: &mut Object, other: &str, usual: &str) {
    if !keys.contains_key(usual)
        && let Some(value) = keys.remove(other)
    {
        keys.insert(usual.to_owned(), value);
    }
}

/// Moves a key into a section, under the same condition.
pub(crate) fn move_into(keys: &mut Object, key: &str, section: &str) {
    let has_room = keys.get(section).is_none_or(|section| section.is_object() && section.get(key).is_none());
    if has_room && let Some(value) = keys.remove(key) {
        keys.entry(section).or_insert(Object::new().into())[key] = value;
    }
}
