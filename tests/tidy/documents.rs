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
    let top = ["README.md", "CHANGELOG.md"].map(|name| root().join(name));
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
    let text = read(&root().join("docs/CONTRIBUTING.md"));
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
    let text = read(&root().join("docs/architecture.md"));
    for folder in crates() {
        let row = format!("| `{}` |", folder.strip_prefix(root().join("crates")).unwrap().display());
        assert!(text.contains(&row), "docs/architecture.md lacks the row {row}");
    }
}

#[test]
fn every_page_is_linked() {
    let summary = read(&root().join("docs/SUMMARY.md"));
    for page in files("docs", "md") {
        let page = page.strip_prefix(root().join("docs")).unwrap().to_string_lossy().into_owned();
        let linked = summary.contains(&format!("({page})"));
        assert!(linked || page == "SUMMARY.md", "docs/SUMMARY.md does not link docs/{page}");
    }
}

/// Returns the anchors that GitHub and mdBook give to the headings of a page.
fn anchors(text: &str) -> Vec<String> {
    let mut anchors = Vec::new();
    for (_, line) in outside_code(text).into_iter().filter(|(_, line)| line.starts_with('#')) {
        let mut anchor = line.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        anchor.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
        anchors.push(anchor);
    }
    anchors
}

/// An anchor must name exactly one heading, or the link may lead to the wrong section.
#[test]
fn links_lead_to_files_and_headings() {
    let mut broken = Vec::new();
    for (name, text) in documents() {
        let page = root().join(&name);
        for (number, line) in outside_code(&text) {
            let links = line.split("](").skip(1).filter_map(|rest| rest.split(')').next());
            for link in links.filter(|link| !link.contains("://")) {
                let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
                let target = if file.is_empty() { page.clone() } else { page.parent().unwrap().join(file) };

                if !target.exists() {
                    broken.push(format!("{name}:{number}: no such file: {link}"));
                } else if !anchor.is_empty() {
                    let count = anchors(&read(&target)).iter().filter(|found| *found == anchor).count();
                    if count != 1 {
                        broken.push(format!("{name}:{number}: {count} headings match {link}"));
                    }
                }
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

/// Paths such as `cli/src/commands/run.rs` may be relative to `crates/`.
#[test]
fn documents_name_files_that_exist() {
    for (name, text) in documents() {
        for (number, line) in outside_code(&text) {
            let paths = line.split('`').skip(1).step_by(2).filter(|code| code.contains('/') && code.ends_with(".rs"));
            for path in paths {
                let exists = ["", "crates"].iter().any(|below| root().join(below).join(path).exists());
                assert!(exists, "{name}:{number}: no such file: {path}");
            }
        }
    }
}

/// A block with any other label, or with none, is treated as Rust. A new label thus cannot hide code from the compiler.
const OTHER_LANGUAGES: &[&str] = &["c", "console", "go", "js", "json", "python", "sh", "text", "toml", "yaml"];

fn rust_blocks(text: &str) -> Vec<&str> {
    let blocks = text.split("```").skip(1).step_by(2).filter_map(|block| block.split_once('\n'));
    blocks.filter(|(label, _)| !OTHER_LANGUAGES.contains(label)).map(|(_, code)| code).collect()
}

#[test]
fn examples_in_the_documentation_are_built() {
    let paths = [files("examples", "rs"), files("adapters/raft-rs/examples", "rs")].concat();
    let examples: Vec<String> = paths.iter().map(|path| read(path)).collect();

    for (name, text) in documents() {
        for code in rust_blocks(&text) {
            assert!(examples.iter().any(|example| example.contains(code)), "{name}: no Rust example has\n{code}");
        }
    }
}

#[test]
fn the_library_guide_shows_a_whole_program() {
    let shown = rust_blocks(&read(&root().join("docs/library-under-test.md"))).join("\n");

    let example = read(&root().join("adapters/raft-rs/examples/wrapped.rs"));
    let (_, code) = example.split_once("\n\n").expect("the code follows a comment");

    assert!(shown == code, "the blocks of docs/library-under-test.md do not add up to wrapped.rs");
}

const README_LINES_MAX: usize = 150;

#[test]
fn the_readme_is_short() {
    let lines = read(&root().join("README.md")).lines().count();
    assert!(lines <= README_LINES_MAX, "README.md has {lines} lines: move details to docs/");
}

#[test]
fn the_table_of_protocols_matches_the_registry() {
    let page = read(&root().join("docs/protocols.md"));
    for entry in built_in() {
        let row = format!("| `{}` | {} | {} |", entry.name, entry.family.name, entry.about);
        assert!(page.contains(&row), "docs/protocols.md lacks the line: {row}");
    }
}

#[test]
fn the_concepts_show_the_scenario_that_the_readme_runs() {
    let page = read(&root().join("docs/concepts.md"));
    let shown = page.split("```json\n").nth(1).and_then(|rest| rest.split("```").next()).unwrap();
    assert_eq!(shown.trim(), read(&root().join("scenarios/raft/leader-crash.json")).trim());
}

#[test]
fn the_concepts_list_the_terms_that_explain_knows() {
    // The glossary is private, so this reads the first name of each term from its source.
    let glossary = read(&root().join("crates/cli/src/commands/explain/glossary.rs"));
    let known: Vec<&str> = glossary.split("    term(").skip(1).filter_map(|term| term.split('"').nth(1)).collect();

    let page = read(&root().join("docs/concepts.md"));
    let list = page.split("general terms:\n\n").nth(1).and_then(|rest| rest.split("\n\n").next()).unwrap();
    let listed: Vec<&str> = list.split('`').skip(1).step_by(2).collect();

    assert_eq!(listed, known);
}

#[test]
fn the_number_of_planted_bugs_is_right() {
    let count: usize = built_in().iter().map(|entry| entry.bugs.len()).sum();
    for (name, words) in [("README.md", "*planted"), ("README.zh-CN.md", "个*"), ("docs/find-failures.md", "planted")]
    {
        assert!(read(&root().join(name)).contains(&format!(" {count} {words}")), "{name} does not say {count}");
    }
}
