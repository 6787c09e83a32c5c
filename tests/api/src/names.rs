//! Names the types and traits in signatures.
//!
//! A name comes from the item's path in the record. It stays the same when the item moves or gains another path.

use crate::crates::{Crates, Definition};
use crate::record::{Heading, Record};
use std::collections::BTreeMap;

/// The item of the current version that each heading of a record leads to.
pub type Targets = BTreeMap<Heading, Definition>;

/// The first character in the name of an item that has no path in the record.
pub const UNLISTED: char = '?';

/// The items of the standard library that appear without their modules.
const COMMON: &str = "boxed::Box clone::Clone cmp::Eq cmp::Ord cmp::PartialEq cmp::PartialOrd convert::From \
    convert::Into default::Default fmt::Debug fmt::Display hash::Hash iter::Iterator marker::Copy marker::Send \
    marker::Sized marker::Sync marker::Unpin ops::Fn ops::FnMut ops::FnOnce option::Option panic::RefUnwindSafe \
    panic::UnwindSafe result::Result string::String vec::Vec";

pub struct Names<'a> {
    pub crates: &'a Crates,
    listed: BTreeMap<Definition, String>,
}

impl<'a> Names<'a> {
    /// Names each item by the shortest end of its path that no other type or trait in the record has.
    pub fn new(crates: &'a Crates, record: &Record, targets: &Targets) -> Self {
        let is_type = |heading: &&Heading| ["struct", "enum", "trait"].contains(&heading.kind.as_str());
        let paths = record.entries.keys().filter(is_type).map(|heading| heading.path.as_str());

        let mut uses: BTreeMap<&str, usize> = BTreeMap::new();
        for end in paths.chain(COMMON.split(' ')).flat_map(ends) {
            *uses.entry(end).or_default() += 1;
        }

        let mut listed = BTreeMap::new();
        for heading in targets.keys().filter(is_type) {
            let name = ends(&heading.path).find(|end| uses[end] == 1).unwrap_or(&heading.path);
            listed.insert(targets[heading].clone(), name.to_owned());
        }
        Names { crates, listed }
    }

    pub fn is_unlisted(&self, definition: &Definition) -> bool {
        !self.listed.contains_key(definition) && self.crates.find(definition).is_some()
    }

    pub fn of(&self, definition: &Definition) -> String {
        if self.is_unlisted(definition) {
            return format!("{UNLISTED}{}", definition.name());
        }
        self.listed.get(definition).cloned().unwrap_or_else(|| foreign_name(definition))
    }
}

/// Returns `c` and then `b::c` for the path `a::b::c`.
fn ends(path: &str) -> impl Iterator<Item = &str> {
    path.rmatch_indices("::").map(|(place, _)| &path[place + 2..])
}

/// Names an item of another library without its inner modules, which can change in any version of that library.
pub fn foreign_name(definition: &Definition) -> String {
    match &definition.path[..] {
        [library, module, .., name] if ["std", "core", "alloc"].contains(&library.as_str()) => {
            let path = format!("{module}::{name}");
            if COMMON.split(' ').any(|common| common == path) { name.clone() } else { format!("std::{path}") }
        }
        [library, .., name] => format!("{library}::{name}"),
        _ => definition.name().to_owned(),
    }
}
