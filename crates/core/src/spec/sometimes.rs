//! Assertions that must be true at least once. Nodes declare them during a run, so a scenario cannot list them.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The declared assertions by name, each with whether it has been true.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Sometimes(BTreeMap<String, Entry>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(untagged)]
enum Entry {
    /// A run proves nothing unless this has been true.
    Needed(bool),
    /// Only the runs of a search together must satisfy it.
    Property(Property),
}

/// An assertion of a program, with the numbers of runs in which it has held and failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Property {
    /// What the assertion demands.
    pub kind: PropertyKind,
    /// The number of runs in which it was true.
    pub held: u64,
    /// The number of runs in which it was false.
    pub failed: u64,
    /// Whether the scenario leaves it out of the verdict.
    #[serde(default)]
    pub is_excepted: bool,
}

/// The kinds of assertions, under the names of Antithesis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PropertyKind {
    /// It must be reached, and be true each time.
    Always,
    /// It must be true whenever it is reached.
    AlwaysOrUnreachable,
    /// It must be true at least once.
    Sometimes,
    /// It must be reached at least once.
    Reachable,
    /// It must never be reached.
    Unreachable,
}

impl Property {
    /// Returns whether it must be true in some run, and no run has said anything about it.
    pub fn is_missed(&self) -> bool {
        let must_occur = !matches!(self.kind, PropertyKind::AlwaysOrUnreachable | PropertyKind::Unreachable);
        must_occur && self.held + self.failed == 0
    }
}

impl Sometimes {
    /// Declares an assertion, and notes whether it is true now.
    pub fn note(&mut self, name: &str, is_true: bool) {
        if let Entry::Needed(was_true) = self.0.entry(name.to_owned()).or_insert(Entry::Needed(false)) {
            *was_true |= is_true;
        }
    }

    /// Declares a property in a run, with its result if it has one.
    pub fn note_property(&mut self, name: &str, kind: PropertyKind, holds: Option<bool>) {
        let Some(property) = self.property(name, kind) else { return };
        match holds {
            Some(true) if property.failed == 0 => property.held = 1,
            Some(false) => (property.held, property.failed) = (0, 1),
            Some(true) | None => {}
        }
    }

    fn property(&mut self, name: &str, kind: PropertyKind) -> Option<&mut Property> {
        let new = Property { kind, held: 0, failed: 0, is_excepted: false };
        match self.0.entry(name.to_owned()).or_insert(Entry::Property(new)) {
            Entry::Property(property) => Some(property),
            Entry::Needed(_) => None,
        }
    }

    /// Iterates over the assertions of programs, with their names.
    pub fn properties(&self) -> impl Iterator<Item = (&str, Property)> {
        self.0.iter().filter_map(|(name, entry)| match entry {
            Entry::Property(property) => Some((name.as_str(), *property)),
            Entry::Needed(_) => None,
        })
    }

    /// Marks the properties that `expect.except` names. `assertions` stands for all of them.
    pub fn except(&mut self, names: &[String]) {
        for (name, entry) in &mut self.0 {
            if let Entry::Property(property) = entry {
                property.is_excepted = names.iter().any(|other| other == name || other == "assertions");
            }
        }
    }

    /// Removes what must be true in this very run, and has not been.
    pub fn forget_needs(&mut self) {
        self.0.retain(|_, entry| *entry != Entry::Needed(false));
    }

    /// Returns whether no assertion is declared.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the assertions of another run.
    pub fn merge(&mut self, other: &Sometimes) {
        for (name, entry) in &other.0 {
            match *entry {
                Entry::Needed(is_true) => self.note(name, is_true),
                Entry::Property(Property { kind, held, failed, is_excepted }) => {
                    if let Some(sum) = self.property(name, kind) {
                        (sum.held, sum.failed) = (sum.held + held, sum.failed + failed);
                        sum.is_excepted |= is_excepted;
                    }
                }
            }
        }
    }

    /// Returns one sentence for each assertion that has never been true.
    pub fn missed(&self) -> impl Iterator<Item = String> {
        let properties = self.properties().filter(|(_, property)| property.is_missed() && !property.is_excepted);
        let advice = "; run more seeds, or put its name into `expect.except`";
        self.missed_in_run().chain(properties.map(move |(name, _)| never_true(name) + advice))
    }

    /// Returns one sentence for each assertion that has never been true, except for the properties, which another run
    /// may satisfy.
    pub fn missed_in_run(&self) -> impl Iterator<Item = String> {
        self.0.iter().filter(|(_, entry)| **entry == Entry::Needed(false)).map(|(name, _)| never_true(name))
    }
}

fn never_true(name: &str) -> String {
    format!("the assertion `{name}` must be true at least once, but it never was")
}
