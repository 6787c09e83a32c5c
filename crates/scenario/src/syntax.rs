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
pub(crate) mod json;
pub(crate) mod place;
pub(crate) mod source;
pub(crate) mod values;
pub(crate) mod verbatim;
mod yaml;

use crate::Problem;
use crate::error::line_and_column;
use crate::load::read;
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
        let as_json = match json::read(text, false) {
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
        if let Some(advice) = compose::advice(&document.value) {
            return Err(Problem::at("", advice));
        }
        for moved in aliases::rename_keys(&mut document.value) {
            document.tree.relocate(&moved.from, &moved.to);
        }
        Ok(document)
    }
}

/// Reads a file other than a scenario.
///
/// # Errors
/// Returns the first mistake, with its line and column.
pub fn json_of<T: serde::de::DeserializeOwned>(text: &str) -> Result<T, String> {
    let in_words = |Problem { at, message, .. }| {
        let (line, column) = line_and_column(text, at.map_or(0, |at| at.start));
        format!("{message} at line {line} column {column}")
    };
    let Document { value, tree, .. } = Document::read(text).map_err(in_words)?;
    read(&value).map_err(|error| in_words(Problem { at: Some(tree.find(&error.0.key, false)), ..*error.0 }))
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
