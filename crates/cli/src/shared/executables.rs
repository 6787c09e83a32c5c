//! Identifies the programs that a scenario runs. A seed holds only for the same binaries.

use splitbrain_core::node::Digest;
use splitbrain_scenario::Prepared;
use std::collections::BTreeMap;

/// Returns a hash of each executable by the name of its file, because its folder differs between machines. Several
/// files with one name, as in an upgrade, are numbered.
pub(crate) fn hashes(ready: &Prepared) -> BTreeMap<String, String> {
    let mut hashes = BTreeMap::new();
    for path in ready.harness().executables {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let mut names = [name.clone()].into_iter().chain((2..).map(|number| format!("{name} ({number})")));
        let name = names.find(|name| !hashes.contains_key(name)).unwrap_or_default();
        let hash = std::fs::read(&path).map(|bytes| format!("{:032x}", Digest::of_bytes(&bytes)));
        hashes.insert(name, hash.unwrap_or_else(|_| "unreadable".to_owned()));
    }
    hashes
}

/// Returns a clause for each executable that is not the recorded one.
pub(crate) fn changes(recorded: &BTreeMap<String, String>, ready: &Prepared) -> String {
    let now = if recorded.is_empty() { BTreeMap::new() } else { hashes(ready) };
    let changed = recorded.iter().filter(|(name, hash)| now.get(*name) != Some(hash));
    changed.map(|(name, _)| format!("; `{name}` differs from the recorded file")).collect()
}
