//! Flattens JSON into key paths such as `.laws[].kept`.

use serde_json::{Deserializer, Value};
use std::collections::BTreeMap;

/// The values at each key path, in order. A path that leads only to objects and arrays has no values.
pub type KeyPaths = BTreeMap<String, Vec<Value>>;

/// Returns the key paths of one JSON document, or of one document per line.
pub fn key_paths(text: &str) -> serde_json::Result<KeyPaths> {
    let mut paths = KeyPaths::new();
    for document in Deserializer::from_str(text).into_iter() {
        collect("", document?, &mut paths);
    }
    Ok(paths)
}

fn collect(path: &str, value: Value, paths: &mut KeyPaths) {
    let values = paths.entry(path.to_owned()).or_default();

    match value {
        Value::Object(fields) => {
            for (key, field) in fields {
                collect(&format!("{path}.{key}"), field, paths);
            }
        }
        Value::Array(elements) => {
            for element in elements {
                collect(&format!("{path}[]"), element, paths);
            }
        }
        scalar => values.push(scalar),
    }
}
