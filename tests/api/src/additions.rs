//! Finds the public items and members that no release has, so that none becomes a promise by accident.

use crate::record::{Entry, Heading, Record};
use std::collections::BTreeSet;

/// Returns a line for each item that is new or has new members. It marks a new type that could never grow.
pub fn additions(current: &Record, releases: &[Record]) -> Vec<String> {
    let mut lines = Vec::new();
    for (heading, entry) in &current.entries {
        let released: Vec<&Entry> = releases.iter().filter_map(|release| find(release, heading, entry)).collect();
        let known: BTreeSet<&str> = released.iter().copied().flat_map(members).collect();
        let new: BTreeSet<&str> = members(entry).filter(|member| !known.contains(member)).collect();
        if !released.is_empty() && new.is_empty() {
            continue;
        }

        let mut line = heading.to_string();
        if released.is_empty() && entry.facts.iter().any(|fact| fact.starts_with("exactly ")) {
            line += " (exhaustive)";
        }
        if !new.is_empty() {
            line += &format!(": {}", Vec::from_iter(new).join(" "));
        }
        lines.push(line);
    }
    lines
}

/// Finds an item under any of its paths, because it may have gained a shorter one.
fn find<'r>(release: &'r Record, heading: &Heading, entry: &Entry) -> Option<&'r Entry> {
    let mut paths = [&heading.path].into_iter().chain(&entry.aliases);
    paths.find_map(|path| release.entries.get(&Heading { path: path.clone(), kind: heading.kind.clone() }))
}

fn members(entry: &Entry) -> impl Iterator<Item = &str> {
    entry.facts.iter().filter_map(|fact| {
        let rest =
            ["const fn ", "fn ", "const ", "field ", "variant "].iter().find_map(|kind| fact.strip_prefix(kind))?;
        rest.split(['(', '<', ':']).next().filter(|name| *name != "_")
    })
}
