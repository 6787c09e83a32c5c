//! Suggests what the user may have meant by a name that matches no file.

use crate::shared::catalog::{Catalog, SCENARIOS, short_name};
use splitbrain_core::text::names::nearest;
use splitbrain_scenario::id_of;
use std::path::Path;

/// Returns text to append to the error message. It starts with a semicolon, or is empty.
pub(crate) fn advice(catalog: &Catalog, name: &Path) -> String {
    if name.exists() {
        return String::new();
    }
    if let Some(entry) = catalog.protocol(name) {
        return format!("; `{}` is a protocol", entry.name);
    }
    if let Some(folder) = catalog.folder(name) {
        return format!("; {} is a folder: name one of its files", folder.display());
    }

    let given = name.to_string_lossy();
    if let Some(project) = nearest(&given, &catalog.projects()).filter(|near| near.len().abs_diff(given.len()) < 3) {
        return format!("; the example `{project}` has several files: `splitbrain new {project}` writes them");
    }
    let protocols: Vec<&str> = catalog.entries.iter().map(|entry| entry.name).collect();
    let files = catalog.known_in(SCENARIOS).unwrap_or_default();
    let ids: Vec<String> = files.iter().map(|file| id_of(file)).collect();

    let wanted = short_name(given.trim_start_matches("./"));
    let folders: Vec<&str> = ids.iter().filter_map(|id| id.strip_suffix(wanted)?.strip_suffix('/')).collect();
    if folders.len() > 1 {
        return format!("; write `FOLDER/{wanted}`, with one of the folders {}", folders.join(", "));
    }

    match most_similar(wanted, &protocols, &ids) {
        Some(near) if protocols.contains(&near) => format!("; did you mean the protocol `{near}`?"),
        Some(near) => format!("; did you mean `{near}`?"),
        None if catalog.built_in.is_empty() => "; this program has no built-in files".to_owned(),
        None => String::new(),
    }
}

/// Returns the most similar protocol, id or folder.
fn most_similar<'a>(wanted: &str, protocols: &[&'a str], ids: &'a [String]) -> Option<&'a str> {
    let mut names = Vec::new();
    if wanted.contains('/') {
        for id in ids {
            names.push(id.as_str());
            names.extend(id.rsplit_once('/').map(|(folder, _)| folder).filter(|folder| folder.contains('/')));
        }
        // A common folder alone makes two ids similar, so their last parts must be similar too.
        return nearest(wanted, &names).filter(|near| nearest(last_part(wanted), &[last_part(near)]).is_some());
    }

    // The user gave no folder, so compare only the last part of each id.
    names.extend(protocols);
    names.extend(ids.iter().map(|id| last_part(id)));
    let near = nearest(wanted, &names)?;
    if protocols.contains(&near) {
        return Some(near);
    }
    ids.iter().map(String::as_str).find(|id| last_part(id) == near)
}

fn last_part(id: &str) -> &str {
    id.rsplit('/').next().unwrap_or(id)
}
