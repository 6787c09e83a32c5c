//! Runs the commands in the `console` blocks of the documentation, and compares their output and their exit codes.
//!
//! - The lines below a command must appear in its output, in this order. A line `...` marks omitted lines, and a `…`
//!   an omitted part of a line.
//! - A command must exit with 0, unless `$ echo $?` and another code follow it.
//! - A block after the words "Save this as `NAME`" becomes that file.
//! - Commands of Cargo are skipped, because they take minutes.

#![cfg(unix)]

mod page;

use page::{Shown, Step};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

const SERVER_GUIDE: &str = "docs/servers.md";
const APPLICATION_GUIDE: &str = "docs/application.md";
const PROGRAM_GUIDE: &str = "docs/programs.md";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Creates an empty folder for the commands of a page. They use the built-in scenarios.
fn folder(page: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("docs").join(Path::new(page).file_stem().unwrap());
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

/// Runs a command in a shell that finds splitbrain. Standard error goes to standard output.
fn run(command: &str, folder: &Path) -> Output {
    let programs = Path::new(env!("CARGO_BIN_EXE_splitbrain")).parent().expect("the program is in a folder");
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap_or_default());

    let script = format!("exec 2>&1\n{command}");
    Command::new("sh").args(["-c", &script]).current_dir(folder).env("PATH", path).output().expect("the shell starts")
}

/// Runs a command, and describes how its result differs from the page.
fn difference(shown: &Shown, folder: &Path) -> Option<String> {
    let Shown { command, output, exit_code } = shown;
    let Output { status, stdout, .. } = run(command, folder);
    let printed = String::from_utf8(stdout).expect("output is UTF-8");

    if status.code() != Some(*exit_code) {
        return Some(format!("`{command}` should exit with {exit_code}, but ends with {status}\n{printed}"));
    }

    let mut rest = printed.lines();
    let missing = output.iter().find(|line| **line != "..." && !rest.any(|printed| stands_for(line, printed)))?;
    Some(format!("`{command}` should print\n{missing}\nbut it prints\n{printed}"))
}

fn stands_for(shown: &str, printed: &str) -> bool {
    let Some((start, later)) = shown.split_once('…') else { return printed == shown };
    let Some(rest) = printed.strip_prefix(start.trim_end()) else { return false };
    (0..=rest.len()).any(|omitted| rest.get(omitted..).is_some_and(|rest| stands_for(later, rest)))
}

/// Follows each page from its start, and reports all differences together.
fn follow(pages: &[&str]) {
    let mut differences = Vec::new();
    let mut has_run = false;

    for page in pages {
        let text = std::fs::read_to_string(root().join(page)).unwrap();
        let folder = folder(page);

        for step in page::steps(&text) {
            match step {
                Step::Save { file, content } => std::fs::write(folder.join(file), content).unwrap(),
                Step::Run(shown) if shown.command.starts_with("cargo ") => {}
                Step::Run(shown) => {
                    has_run = true;
                    differences.extend(difference(&shown, &folder).map(|text| format!("{page}: {text}")));
                }
            }
        }
    }

    assert!(has_run, "no command to run in {pages:?}");
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn the_documentation_shows_what_splitbrain_prints() {
    let entries = std::fs::read_dir(root().join("docs")).unwrap();
    let files: Vec<String> = entries.map(|entry| format!("docs/{}", entry.unwrap().file_name().display())).collect();

    let mut pages: Vec<&str> = files.iter().map(String::as_str).chain(["README.md"]).collect();
    pages.retain(|page| page.ends_with(".md") && ![SERVER_GUIDE, APPLICATION_GUIDE, PROGRAM_GUIDE].contains(page));
    pages.sort_unstable();

    follow(&pages);
}

#[test]
#[ignore = "needs redis-server, etcd, python3, namespaces and ptrace"]
fn the_tutorial_for_a_server_works() {
    follow(&[SERVER_GUIDE]);
}

#[test]
#[ignore = "needs what the guide lists"]
fn the_guide_for_an_application_works() {
    follow(&[APPLICATION_GUIDE]);
}

#[test]
#[ignore = "needs go, and splitbrain-maelstrom next to splitbrain"]
fn the_tutorial_for_a_go_program_works() {
    follow(&[PROGRAM_GUIDE]);
}
