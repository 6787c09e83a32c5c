//! Reads and writes the text of a record. `tests/compatibility/README.md` describes its lines.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

pub type Facts = BTreeSet<String>;

/// The first line of an item.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Heading {
    pub path: String,
    pub kind: String,
}

#[derive(Default)]
pub struct Entry {
    /// The other paths, except those that differ only by an alias of a module.
    pub aliases: BTreeSet<String>,
    pub facts: Facts,
}

/// The public items of a release.
#[derive(Default)]
pub struct Record {
    pub(crate) entries: BTreeMap<Heading, Entry>,
}

impl Record {
    /// Reads the text that `Display` writes.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut record = Record::default();
        let mut latest: Option<&mut Entry> = None;

        for (index, line) in text.lines().enumerate().filter(|(_, line)| !line.starts_with('#')) {
            let invalid = || format!("line {}: expected the kind and the path of an item", index + 1);

            if let Some(line) = line.strip_prefix("  ") {
                latest.as_mut().ok_or_else(invalid)?.add_line(line);
            } else {
                let (kind, path) = line.split_once(' ').ok_or_else(invalid)?;
                latest = Some(record.entries.entry(Heading { path: path.into(), kind: kind.into() }).or_default());
            }
        }

        // A failed `record` leaves an empty file, with which every change would pass.
        if record.entries.is_empty() {
            return Err("the record is empty".to_owned());
        }
        Ok(record)
    }

    /// Returns the number of items, without their members.
    pub fn item_count(&self) -> usize {
        self.entries.len()
    }
}

impl Entry {
    fn add_line(&mut self, line: &str) {
        if let Some(alias) = line.strip_prefix("also ") {
            self.aliases.insert(alias.to_owned());
        } else if let Some(traits) = line.strip_prefix("is ") {
            self.facts.extend(traits.split(' ').map(|name| format!("is {name}")));
        } else {
            self.facts.insert(line.to_owned());
        }
    }
}

impl fmt::Display for Heading {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "{} {}", self.kind, self.path)
    }
}

impl fmt::Display for Record {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        writeln!(out, "# Written by `splitbrain-api record`. See ../README.md.")?;

        for (heading, entry) in &self.entries {
            writeln!(out, "{heading}")?;
            for alias in &entry.aliases {
                writeln!(out, "  also {alias}")?;
            }

            // Most types implement ten traits or more, so these share a line.
            let traits: Vec<&str> = entry.facts.iter().filter_map(|fact| fact.strip_prefix("is ")).collect();
            if !traits.is_empty() {
                writeln!(out, "  is {}", traits.join(" "))?;
            }

            for fact in entry.facts.iter().filter(|fact| !fact.starts_with("is ")) {
                writeln!(out, "  {fact}")?;
            }
        }
        Ok(())
    }
}
