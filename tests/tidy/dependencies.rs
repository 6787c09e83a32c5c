//! Checks what Cargo does not: the reasons for dependencies, and the imports within the command line.

use super::{code, crates, files, root, source_of};
use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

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

/// Returns the module of each path after `crate::`, including those in `crate::{one, two}`. The folders `commands` and
/// `shared` do not count.
fn imports(text: &str) -> BTreeSet<String> {
    let text: String = code(text).map(|(_, line)| line).collect();
    let text = text.replace("crate::commands::", "crate::").replace("crate::shared::", "crate::");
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
        let path = file.trim_start_matches("crates/cli/src/");
        assert!(!path.starts_with("shared/") || !text.contains("crate::commands"), "{file} imports a command");

        let module =
            path.trim_start_matches("commands/").trim_start_matches("shared/").split(['/', '.']).next().unwrap();
        left.entry(module.to_owned()).or_default().extend(imports(&text).into_iter().filter(|used| used != module));
    }
    assert!(left["dispatch"].contains("sweep"), "the imports were not understood");

    // Remove modules that import none of the remaining ones. Only a cycle can stop that.
    while let Some((module, _)) = left.iter().find(|(_, used)| used.iter().all(|name| !left.contains_key(name))) {
        left.remove(&module.clone());
    }
    assert!(left.is_empty(), "these modules are in a cycle, or import one: {:?}", left.keys());
}

/// Returns the crates that the built-in protocols depend on, directly or not.
fn below_protocols() -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(root()).args(["tree", "--edges", "normal,no-proc-macro", "--prefix", "none"]);
    for group in crates().iter().filter(|folder| folder.parent().unwrap().ends_with("protocols")) {
        cargo.arg(format!("--package=splitbrain-{}", group.file_name().unwrap().display()));
    }

    let output = cargo.output().unwrap();
    let tree = String::from_utf8(output.stdout).unwrap();
    assert!(tree.contains("splitbrain-core "), "{}", String::from_utf8_lossy(&output.stderr));
    tree.lines().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect()
}

/// Otherwise an edit to a hunt or a sweep would compile all protocols again.
#[test]
fn no_protocol_depends_on_the_searches() {
    assert!(!below_protocols().contains("splitbrain-search"));
}

/// The released types that cannot grow are in the facade. Without this dependency, no other crate can name them.
#[test]
fn no_crate_depends_on_the_facade() {
    for folder in crates() {
        let manifest = std::fs::read_to_string(folder.join("Cargo.toml")).unwrap();
        let mut keys = manifest.lines().filter_map(|line| line.split([' ', '.']).next());
        assert_eq!(keys.find(|key| ["splitbrain", "splitbrain-base"].contains(key)), None, "{}", folder.display());
    }
}

/// Below level 2, a crate reuses the generic code that its dependencies have compiled.
#[test]
fn no_protocol_depends_on_an_unoptimised_crate() {
    let manifest = std::fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let cold: Vec<&str> = manifest.lines().filter_map(|line| line.strip_suffix(".opt-level = 0")).collect();
    assert!(!cold.is_empty(), "the profile was not understood");

    let used = below_protocols();
    assert_eq!(cold.iter().find(|name| used.contains(**name)), None);
}

#[test]
fn cargo_test_runs_the_unit_tests_of_each_crate_once() {
    let workspace = std::fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let defaults = workspace.split("default-members = [").nth(1).unwrap().split(']').next().unwrap();
    let units = std::fs::read_to_string(root().join("tests/units/Cargo.toml")).unwrap();

    // The tests of the supervisor need namespaces, so `.ci/run programs` runs them. `.ci/run site` tests `web`.
    for folder in crates().iter().filter(|folder| !folder.ends_with("supervisor") && !folder.ends_with("web")) {
        let path = folder.strip_prefix(root()).unwrap().display();
        assert_ne!(defaults.contains(&format!("\"{path}\"")), units.contains(&format!("{path}/src/lib.rs")), "{path}");
    }
}

/// An empty test program costs a compilation, and a wrong `false` would silently leave tests out.
#[test]
fn a_crate_builds_a_test_program_only_if_it_has_tests() {
    let workspace = std::fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let defaults = workspace.split("default-members = [").nth(1).unwrap().split(']').next().unwrap();

    for folder in crates().into_iter().chain([root().to_owned()]) {
        let path = folder.strip_prefix(root()).unwrap().display().to_string();
        let sources =
            files(&format!("./{path}/src"), "rs").into_iter().map(|file| std::fs::read_to_string(file).unwrap());
        let source: String = sources.collect();
        let manifest = std::fs::read_to_string(folder.join("Cargo.toml")).unwrap();
        let library = manifest.split("\n[lib]").nth(1).and_then(|rest| rest.split("\n[").next()).unwrap_or_default();

        let fences =
            source.lines().filter_map(|line| line.trim_start().strip_prefix("//")?.get(1..)?.strip_prefix(" ```"));
        let has_examples = fences.step_by(2).any(|language| !["text", "json", "yaml", "sh"].contains(&language));
        assert_eq!(library.contains("\ndoctest = false"), !has_examples, "{path}: examples in comments");
        assert_eq!(library.contains("\ntest = false"), !source.contains("#[test]"), "{path}: unit tests");
        assert!(
            !has_examples || path.is_empty() || defaults.contains(&format!("\"{path}\"")),
            "{path}: nothing runs them"
        );
    }
}
