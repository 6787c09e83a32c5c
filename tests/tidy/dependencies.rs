//! Checks what Cargo does not: the reasons for dependencies, and the imports within the command line.

use super::{code, crates, root, source_of};
use std::collections::{BTreeMap, BTreeSet};

/// A library has a comment where its version is. Other manifests inherit both from the workspace.
#[test]
fn every_dependency_says_why_it_is_there() {
    for folder in crates().into_iter().chain([root().to_owned()]) {
        let manifest = std::fs::read_to_string(folder.join("Cargo.toml")).unwrap();
        let lines: Vec<&str> = manifest.lines().collect();
        let mut inside = false;
        for (place, line) in lines.iter().enumerate() {
            let is_explained_elsewhere = line.contains("workspace = true") || line.starts_with("splitbrain");
            if line.starts_with('[') {
                inside = line.contains("dependencies");
            } else if inside && line.contains(" = ") && !is_explained_elsewhere {
                assert!(lines[place - 1].starts_with("# "), "{}: `{line}` does not say why", folder.display());
            }
        }
    }
}

/// Returns the first name of each path after `crate::`, including those in `crate::{one, two}`.
fn imports(text: &str) -> BTreeSet<String> {
    let text: String = code(text).map(|(_, line)| line).collect();
    let mut found = BTreeSet::new();
    for rest in text.split("crate::").skip(1) {
        let paths = match rest.strip_prefix('{') {
            Some(list) => list.split(';').next().unwrap().split(',').collect(),
            None => vec![rest],
        };
        for path in paths {
            found.insert(path.trim().chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect());
        }
    }
    found
}

#[test]
fn the_modules_of_the_command_line_form_no_cycle() {
    let mut left: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (file, text) in source_of(&["cli"]) {
        let module = file.trim_start_matches("crates/cli/src/").split(['/', '.']).next().unwrap();
        left.entry(module.to_owned()).or_default().extend(imports(&text).into_iter().filter(|used| used != module));
    }
    assert!(left["dispatch"].contains("sweep"), "the imports were not understood");

    // Remove modules that import none of the remaining ones. Only a cycle can stop that.
    while let Some((module, _)) = left.iter().find(|(_, used)| used.iter().all(|name| !left.contains_key(name))) {
        left.remove(&module.clone());
    }
    assert!(left.is_empty(), "these modules are in a cycle, or import one: {:?}", left.keys());
}

/// Otherwise an edit to a hunt or a sweep would compile all protocols again.
#[test]
fn no_protocol_depends_on_the_searches() {
    let mut folders: Vec<_> = crates().into_iter().filter(|one| one.parent().unwrap().ends_with("protocols")).collect();
    let mut used = BTreeSet::new();

    while let Some(folder) = folders.pop() {
        let manifest = std::fs::read_to_string(folder.join("Cargo.toml")).unwrap();
        let lines = manifest.lines().take_while(|line| *line != "[dev-dependencies]");
        for name in lines.filter_map(|line| line.strip_prefix("splitbrain-")?.split(['.', ' ']).next()) {
            assert_ne!(name, "search", "protocols depend on the searches through {}", folder.display());
            if used.insert(name.to_owned()) {
                folders.extend(crates().into_iter().filter(|other| other.ends_with(name)));
            }
        }
    }
    assert!(used.contains("engine"), "the manifests were not understood: {used:?}");
}
