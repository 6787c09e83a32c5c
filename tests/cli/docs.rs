//! Runs the commands in the documentation and compares their output.
//!
//! In the output below a command, a line `...` stands for any number of lines. A `…` at the end of a line stands for
//! the rest of the line.

#![cfg(unix)]

use std::path::{Path, PathBuf};
use std::process::Command;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// A command in a document, and the output below it.
struct Shown<'t> {
    command: String,
    output: Vec<&'t str>,
}

fn commands(text: &str) -> Vec<Shown<'_>> {
    let mut found: Vec<Shown> = Vec::new();
    for block in text.split("```console\n").skip(1) {
        for line in block.split("```").next().unwrap_or(block).lines() {
            if let Some(command) = line.strip_prefix("$ ") {
                found.push(Shown { command: command.to_owned(), output: Vec::new() });
                continue;
            }
            let last = found.last_mut().expect("a block of console output begins with a command");
            match line.strip_prefix("> ") {
                Some(more) if last.output.is_empty() => last.command = format!("{}\n{more}", last.command),
                _ => last.output.push(line),
            }
        }
    }
    found
}

/// Creates an empty folder for the commands of a document. They use the built-in scenarios.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("docs").join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

/// Runs a command in a shell that finds splitbrain, and returns what it prints.
fn run(command: &str, folder: &Path) -> String {
    let program = Path::new(env!("CARGO_BIN_EXE_splitbrain")).parent().expect("the program is in a folder");
    let path = format!("{}:{}", program.display(), std::env::var("PATH").unwrap_or_default());
    let script = format!("exec 2>&1\n{command}");
    let output = Command::new("sh").args(["-c", &script]).current_dir(folder).env("PATH", path).output();
    String::from_utf8(output.expect("the shell starts").stdout).expect("output is UTF-8")
}

fn check(name: &str, text: &str) {
    let folder = folder(name);
    for Shown { command, output } in commands(text) {
        // Sweeps take too long in a debug build.
        let is_long = [" sweep ", " shrink "].iter().any(|verb| command.contains(verb));
        if command.starts_with("cargo ") || (cfg!(debug_assertions) && is_long) {
            continue;
        }
        let printed = run(&command, &folder);
        let mut rest = printed.lines();
        for line in output.into_iter().filter(|line| *line != "...") {
            let is_shown = |printed: &str| match line.strip_suffix('…') {
                Some(start) => printed.starts_with(start.trim_end()),
                None => printed == line,
            };
            assert!(rest.any(is_shown), "{name}: `{command}` should print\n{line}\nbut it prints\n{printed}");
        }
    }
}

#[test]
fn the_documentation_shows_what_splitbrain_prints() {
    let pages = std::fs::read_dir(root().join("docs")).unwrap().map(|entry| entry.unwrap().path());
    for page in pages.chain([root().join("README.md")]) {
        if page.extension().is_some_and(|extension| extension == "md") {
            check(&page.file_stem().unwrap().to_string_lossy(), &std::fs::read_to_string(&page).unwrap());
        }
    }
}
