//! Checks the documentation: no repeated text, no broken links, and only examples that are compiled.

use super::{COLUMNS_MAX, crates, files, root};
use splitbrain::registry::built_in;
use std::collections::BTreeMap;
use std::path::Path;

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns all documents, each with its path relative to the root folder.
fn documents() -> Vec<(String, String)> {
    let top = ["README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md"].map(|name| root().join(name));
    let all = top.into_iter().chain(files("docs", "md"));
    all.map(|path| (path.strip_prefix(root()).unwrap().to_string_lossy().into_owned(), read(&path))).collect()
}

/// Returns the lines outside code blocks, with their numbers.
fn outside_code(text: &str) -> Vec<(usize, &str)> {
    let mut is_code = false;
    let mut lines = Vec::new();
    for (place, line) in text.lines().enumerate() {
        if line.trim_start().starts_with("```") {
            is_code = !is_code;
        } else if !is_code {
            lines.push((place + 1, line));
        }
    }
    lines
}

/// Returns the paragraphs outside code blocks and tables, with the numbers of their first lines.
fn paragraphs(text: &str) -> Vec<(usize, String)> {
    let mut found: Vec<(usize, String)> = Vec::new();
    let mut next = 0;
    for (number, line) in outside_code(text) {
        if line.trim().is_empty() || line.starts_with('|') {
            continue;
        }
        match found.last_mut() {
            Some((_, paragraph)) if number == next => *paragraph = format!("{paragraph}\n{line}"),
            _ => found.push((number, line.to_owned())),
        }
        next = number + 1;
    }
    found
}

#[test]
fn no_line_of_prose_is_too_wide() {
    for (name, text) in documents() {
        for (first, paragraph) in paragraphs(&text) {
            for (place, line) in paragraph.lines().enumerate() {
                assert!(line.chars().count() <= COLUMNS_MAX, "{name}:{} is too wide", first + place);
            }
        }
    }
}

/// This many words in the same order are a repetition. Shorter paragraphs count as a whole, if they have at least
/// `WORDS_MIN` words.
const WORDS_REPEATED: usize = 12;
const WORDS_MIN: usize = 5;

#[test]
fn no_prose_is_written_twice() {
    let mut seen: BTreeMap<Vec<String>, String> = BTreeMap::new();
    for (name, text) in documents() {
        for (first, paragraph) in paragraphs(&text) {
            let words = paragraph.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
            let words: Vec<String> = words.map(str::to_lowercase).collect();
            if words.len() < WORDS_MIN {
                continue;
            }
            let here = format!("{name}:{first}");
            for sequence in words.windows(words.len().min(WORDS_REPEATED)) {
                if let Some(before) = seen.insert(sequence.to_vec(), here.clone()) {
                    panic!("{here} repeats {before}: {}", sequence.join(" "));
                }
            }
        }
    }
}

#[test]
fn the_contributor_guide_lists_every_test_program_once() {
    let text = read(&root().join("CONTRIBUTING.md"));
    let listed = text.lines().filter_map(|line| line.strip_prefix("| `tests/")?.split('`').next());
    let listed: Vec<&str> = listed.collect();

    let first_name =
        |path: &Path| Some(path.strip_prefix(root().join("tests")).ok()?.iter().next()?.to_str()?.to_owned());
    let mut programs: Vec<String> = files("tests", "rs").iter().filter_map(|path| first_name(path)).collect();
    programs.dedup();
    assert_eq!(listed, programs, "CONTRIBUTING.md should list every test program once, in alphabetical order");
}

#[test]
fn the_architecture_lists_every_crate() {
    let text = read(&root().join("ARCHITECTURE.md"));
    for folder in crates() {
        let row = format!("| `{}` |", folder.strip_prefix(root().join("crates")).unwrap().display());
        assert!(text.contains(&row), "ARCHITECTURE.md lacks the row {row}");
    }
}

#[test]
fn every_page_is_linked() {
    let (readme, summary) = (read(&root().join("README.md")), read(&root().join("docs/SUMMARY.md")));
    for page in files("docs", "md") {
        let page = page.strip_prefix(root().join("docs")).unwrap().to_string_lossy().into_owned();
        let linked = readme.contains(&format!("(docs/{page})")) || summary.contains(&format!("({page})"));
        assert!(linked || page == "SUMMARY.md", "neither README.md nor docs/SUMMARY.md links docs/{page}");
    }
}

/// Links must lead to existing files. So must paths such as `cli/src/run.rs`, which may be relative to `crates/`.
#[test]
fn documents_name_files_that_exist() {
    for (name, text) in documents() {
        let folder = root().join(&name).parent().unwrap().to_owned();
        for (number, line) in outside_code(&text) {
            let links = line.split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
            for link in links.filter(|link| !link.is_empty() && !link.contains("://")) {
                assert!(folder.join(link).exists(), "{name}:{number}: no such file: {link}");
            }
            let paths = line.split('`').skip(1).step_by(2).filter(|code| code.contains('/') && code.ends_with(".rs"));
            for path in paths {
                let exists = ["", "crates"].iter().any(|below| root().join(below).join(path).exists());
                assert!(exists, "{name}:{number}: no such file: {path}");
            }
        }
    }
}

#[test]
fn examples_in_the_documentation_are_built() {
    let examples: Vec<String> = files("examples", "rs").iter().map(|path| read(path)).collect();
    for (name, text) in documents() {
        for block in text.split("```rust\n").skip(1) {
            let code = block.split("```").next().unwrap_or(block);
            assert!(examples.iter().any(|example| example.contains(code)), "{name}: no file in examples/ has\n{code}");
        }
    }
}

/// The table of protocols in the README must match the registry.
#[test]
fn the_readme_names_every_protocol() {
    let readme = read(&root().join("README.md"));
    for entry in built_in() {
        let row = format!("| `{}` | {} | {} |", entry.name, entry.family.name, entry.about);
        assert!(readme.contains(&row), "README.md lacks the line: {row}");
    }
}

/// The README must show the scenario that its first command runs.
#[test]
fn the_readme_shows_the_scenario_that_it_runs() {
    let readme = read(&root().join("README.md"));
    let shown = readme.split("```json\n").nth(1).and_then(|rest| rest.split("```").next()).unwrap();
    assert_eq!(shown.trim(), read(&root().join("scenarios/raft/leader-crash.json")).trim());
}

#[test]
fn the_number_of_planted_bugs_is_right() {
    let count: usize = built_in().iter().map(|entry| entry.bugs.len()).sum();
    for (name, words) in [("README.md", "*planted"), ("README.zh-CN.md", "个*"), ("docs/search-methods.md", "planted")]
    {
        assert!(read(&root().join(name)).contains(&format!(" {count} {words}")), "{name} does not say {count}");
    }
}
