//! Patterns that match facts, as written in scenarios: `Elected`, `Elected x2`, `Voted{candidate: n2}`.

use crate::node::{NodeId, deserialised_from_text, serialised_as_text};
use crate::spec::family::FactShape;
use crate::spec::field::has_form;
use crate::text::names::unknown;
use serde::Serialize;
use serde_json::Value;
use std::fmt;

/// A pattern that matches facts of one kind with certain values in their fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pattern {
    /// The name of the fact.
    pub fact: String,
    /// The names of fields, and the value that each must have, as text.
    pub fields: Vec<(String, String)>,
    /// How many facts must match, from 1. In a limit, it can also be 0, which means "never".
    pub times: u64,
}

impl Pattern {
    /// Checks that the family `F` has such a fact with such fields, and that the number of matches is not 0. The
    /// cluster has `nodes` nodes.
    ///
    /// # Errors
    /// Returns a sentence that names the value found and the values allowed.
    pub fn check_in(&self, facts: &[FactShape], nodes: u32) -> Result<(), String> {
        if self.times == 0 {
            return Err(format!("`{self}` is always met: expected `x1` or more; only `at-most` takes `x0`"));
        }
        self.check_limit_in(facts, nodes)
    }

    /// Checks a pattern that is used as a limit. Here the number of matches can be 0.
    ///
    /// # Errors
    /// Returns a sentence that names the value found and the values allowed.
    pub fn check_limit_in(&self, facts: &[FactShape], nodes: u32) -> Result<(), String> {
        let names: Vec<&str> = facts.iter().map(|shape| shape.name).collect();
        let Some(shape) = facts.iter().find(|shape| shape.name == self.fact) else {
            return Err(unknown("fact", &self.fact, &names));
        };
        for (field, value) in &self.fields {
            let Some(place) = shape.fields.iter().position(|known| known == field) else {
                return Err(unknown(&format!("field of {}", self.fact), field, shape.fields));
            };
            let forms = shape.forms.get(place).copied().unwrap_or_default();
            if !has_form(value, forms) {
                let forms: Vec<String> = forms.iter().map(|form| format!("`{form}`")).collect();
                let forms = forms.join(" or ");
                return Err(format!(
                    "`{value}` cannot be the {field} of {}: expected a value such as {forms}",
                    self.fact
                ));
            }
            if value.parse::<NodeId>().is_ok_and(|node| node.index() >= nodes as usize) {
                return Err(format!("unknown node {value}, expected n1 to n{nodes}"));
            }
        }
        Ok(())
    }

    /// Returns the same pattern for a single match.
    pub fn one(&self) -> Pattern {
        Pattern { times: 1, ..self.clone() }
    }

    /// Returns the index of the fact's kind in `facts`, or `None` if the family has no such fact.
    pub fn kind_in(&self, facts: &[FactShape]) -> Option<usize> {
        facts.iter().position(|shape| shape.name == self.fact)
    }

    /// Returns whether the fields of a fact have the required values. The fact must be of the right kind. It is
    /// serialised only if the pattern names fields.
    pub fn matches_fields_of(&self, fact: &dyn ToJson) -> bool {
        if self.fields.is_empty() {
            return true;
        }
        let Ok(written) = fact.to_json() else { return false };
        let inner = inmost(&written).get(&self.fact);
        self.fields
            .iter()
            .all(|(field, wanted)| inner.and_then(|fields| fields.get(field)).is_some_and(|value| says(value, wanted)))
    }
}

/// A value of any type that can be serialised.
pub trait ToJson {
    /// Serialises the value.
    fn to_json(&self) -> serde_json::Result<Value>;
}

impl<T: Serialize> ToJson for T {
    fn to_json(&self) -> serde_json::Result<Value> {
        serde_json::to_value(self)
    }
}

/// Returns the fact itself, without the scopes around it.
fn inmost(written: &Value) -> &Value {
    match written.get("inner") {
        Some(inner) => inmost(inner),
        None => written,
    }
}

/// Compares the value of a field with a pattern. The number 5 matches `5`, and also `t5` and `i5`, because terms and
/// log indexes are printed like this.
fn says(value: &Value, wanted: &str) -> bool {
    match value {
        Value::String(text) => text == wanted,
        Value::Number(number) => {
            let number = number.to_string();
            wanted == number || wanted.strip_prefix(['t', 'i']) == Some(&number)
        }
        Value::Null | Value::Bool(_) | Value::Array(_) | Value::Object(_) => value.to_string().as_str() == wanted,
    }
}

/// Formats how often something happens, such as "once" or "3 times".
pub fn times(count: u64) -> String {
    if count == 1 { "once".to_owned() } else { format!("{count} times") }
}

impl std::str::FromStr for Pattern {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let wrong = || {
            format!(
                "`{text}` is not a pattern of facts: expected a name, and perhaps fields and how often, such as \
                 `Elected x2` or `Elected{{term: 3}}`"
            )
        };
        let (rest, times) = match text.rsplit_once(" x") {
            Some((rest, times)) if !times.contains('}') => (rest, times.parse().map_err(|_| wrong())?),
            Some(_) | None => (text, 1),
        };
        let (fact, fields) = match rest.split_once('{') {
            None => (rest, Vec::new()),
            Some((fact, fields)) => {
                let fields = fields.trim_end().strip_suffix('}').ok_or_else(wrong)?;
                let field = |field: &str| {
                    let (name, value) = field.split_once(':').ok_or_else(wrong)?;
                    Ok((name.trim().to_owned(), value.trim().to_owned()))
                };
                (fact.trim_end(), fields.split(',').map(field).collect::<Result<Vec<_>, String>>()?)
            }
        };
        let plain = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || c == '_');
        let fields_plain = fields.iter().all(|(name, value)| plain(name) && !value.is_empty());
        if !plain(fact) || !fields_plain {
            return Err(wrong());
        }
        Ok(Pattern { fact: fact.to_owned(), fields, times })
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.fact)?;
        if !self.fields.is_empty() {
            let fields: Vec<String> = self.fields.iter().map(|(name, value)| format!("{name}: {value}")).collect();
            write!(f, "{{{}}}", fields.join(", "))?;
        }
        if self.times == 1 { Ok(()) } else { write!(f, " x{}", self.times) }
    }
}

serialised_as_text!(Pattern);

deserialised_from_text!(Pattern);

crate::schemas! {
    Pattern, "Pattern", {
        "description": "A fact, with the required fields and the number of occurrences: `Elected{term: 2} x3`.",
        "type": "string"
    };
}
