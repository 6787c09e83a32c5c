//! Reads `changed-runs.txt`: the commands of a release whose runs have changed on purpose.

use crate::release::{Release, read_lines};
use std::collections::BTreeMap;

/// How the checks of a command differ from its transcript, apart from the digest and the number of steps.
#[derive(Default)]
pub struct Change {
    /// The lines that no longer hold.
    pub removed: Vec<String>,
    pub added: Vec<String>,
}

pub fn changed_runs(release: &Release) -> BTreeMap<String, Change> {
    let path = release.folder().join("changed-runs.txt");
    let mut changes: Vec<(String, Change)> = Vec::new();

    for (_, line) in if path.exists() { read_lines(&path) } else { Vec::new() } {
        match (line.split_once(' '), changes.last_mut()) {
            (Some(("-", check)), Some((_, change))) => change.removed.push(check.to_owned()),
            (Some(("+", check)), Some((_, change))) => change.added.push(check.to_owned()),
            _ => changes.push((line, Change::default())),
        }
    }
    changes.into_iter().collect()
}
