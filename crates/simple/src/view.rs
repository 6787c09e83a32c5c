//! Shows the state of an actor in traces and pages, from its debug text.

use serde::{Serialize, Serializer};
use splitbrain_engine::observe::fields::{Composite, Field};
use std::fmt;

/// The field that pictures write below a node.
const ROLE: &str = "role";

/// The state of an actor as a JSON object.
pub(crate) struct Fields {
    pub text: String,
    pub role: Option<&'static str>,
}

impl Serialize for Fields {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (name, mut fields) = match Composite::of(&self.text).and_then(|it| Some((it.name, it.fields()?))) {
            Some((name, fields)) => (name, fields),
            None => ("", vec![Field { name: "state", value: &self.text }]),
        };
        if fields.iter().all(|field| field.name != ROLE) {
            fields.insert(0, Field { name: ROLE, value: self.role.unwrap_or(name) });
        }

        let shown = fields.iter().filter(|field| !field.value.is_empty());
        serializer.collect_map(shown.map(|field| (unquoted(field.name), unquoted(field.value))))
    }
}

fn unquoted(text: &str) -> &str {
    let inside = text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    inside.filter(|inside| !inside.is_empty() && !inside.contains(['"', '\\'])).unwrap_or(text)
}

/// Returns the debug text of a value, cut off after so many characters.
pub(crate) fn shortened(value: &dyn fmt::Debug, letters_max: usize) -> String {
    let mut text = format!("{value:?}");
    if let Some((end, _)) = text.char_indices().nth(letters_max) {
        text.replace_range(end.., "…");
    }
    text
}
