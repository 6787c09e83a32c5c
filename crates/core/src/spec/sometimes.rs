//! Assertions that must be true at least once. Nodes declare them during a run, so a scenario cannot list them.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The declared assertions by name, each with whether it has been true.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Sometimes(BTreeMap<String, bool>);

impl Sometimes {
    /// Declares an assertion, and notes whether it is true now.
    pub fn note(&mut self, name: &str, is_true: bool) {
        *self.0.entry(name.to_owned()).or_default() |= is_true;
    }

    /// Returns whether no assertion is declared.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the assertions of another run.
    pub fn merge(&mut self, other: &Sometimes) {
        other.0.iter().for_each(|(name, is_true)| self.note(name, *is_true));
    }

    /// Returns one sentence for each assertion that has never been true.
    pub fn missed(&self) -> impl Iterator<Item = String> {
        let missed = self.0.iter().filter(|(_, is_true)| !**is_true);
        missed.map(|(name, _)| format!("the assertion `{name}` must be true at least once, but it never was"))
    }
}
