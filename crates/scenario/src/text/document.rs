//! Reads a text in JSON or YAML into a value, with the position of each part.

use crate::text::place::Tree;
use crate::text::problem::{Problem, line_and_column};
use crate::text::reader::read;
use crate::text::{json, yaml};
use serde_json::{Map, Value};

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
            (Ok(_), false) => Err(Problem {
                message: "found text without any key, expected YAML such as `nodes: 3`, or JSON".to_owned(),
                ..as_json
            }),
            (Ok(document), true) if json::may_be_yaml(text) => Ok(document),
            (Err(as_yaml), false) => Err(as_yaml),
            _ => Err(as_json),
        }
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
