//! The commands `check` and `record`. `tests/compatibility/README.md` shows their use.

use splitbrain_api::{Crates, Record};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const USAGE: &str = "expected `check FOLDER` or `record FOLDER`, with rustdoc's JSON in FOLDER";

/// The crates that users name. An item is listed under the first one that exports it.
const ROOTS: [&str; 5] =
    ["splitbrain", "splitbrain_base", "splitbrain_maelstrom", "splitbrain_omnipaxos", "splitbrain_raft_rs"];

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let result = match &arguments[..] {
        [command, folder] if command == "check" => check(Path::new(folder)),
        [command, folder] if command == "record" => record(Path::new(folder)),
        _ => Err(USAGE.to_owned()),
    };

    result.unwrap_or_else(|problem| {
        eprintln!("error: {problem}");
        ExitCode::from(2)
    })
}

fn record(folder: &Path) -> Result<ExitCode, String> {
    print!("{}", splitbrain_api::record(&Crates::read(folder)?, &ROOTS)?);
    Ok(ExitCode::SUCCESS)
}

fn check(folder: &Path) -> Result<ExitCode, String> {
    let crates = Crates::read(folder)?;
    let mut code = ExitCode::SUCCESS;

    let mut releases = Vec::new();
    for file in record_files()? {
        let text = fs::read_to_string(&file).map_err(|error| format!("{}: {error}", file.display()))?;
        let record = Record::parse(&text).map_err(|problem| format!("{}: {problem}", file.display()))?;

        let breaks = splitbrain_api::check(&crates, &record)?;
        for description in &breaks {
            println!("{description}");
            code = ExitCode::FAILURE;
        }
        println!("{}: {} items, breaking changes: {}", file.display(), record.item_count(), breaks.len());
        releases.push(record);
    }

    if !are_listed(&splitbrain_api::additions(&splitbrain_api::record(&crates, &ROOTS)?, &releases))? {
        code = ExitCode::FAILURE;
    }
    Ok(code)
}

/// Compares the additions with `additions.txt`, and prints the differences.
fn are_listed(additions: &[String]) -> Result<bool, String> {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("additions.txt");
    let text = fs::read_to_string(&file).map_err(|error| format!("{}: {error}", file.display()))?;
    let listed: BTreeSet<&str> = text.lines().filter(|line| !line.starts_with('#')).collect();
    let found: BTreeSet<&str> = additions.iter().map(String::as_str).collect();

    for line in found.difference(&listed) {
        println!("public, but not listed: {line}");
    }
    for line in listed.difference(&found) {
        println!("listed, but not found: {line}");
    }
    println!("{}: {} additions, differences: {}", file.display(), found.len(), (&found ^ &listed).len());
    Ok(found == listed)
}

fn record_files() -> Result<Vec<PathBuf>, String> {
    let releases = Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("compatibility");
    let entries = fs::read_dir(&releases).map_err(|error| format!("{}: {error}", releases.display()))?;

    let mut files: Vec<PathBuf> = entries.flatten().map(|entry| entry.path().join("api.txt")).collect();
    files.retain(|file| file.exists());
    files.sort();

    // Without a record, every change would pass.
    if files.is_empty() {
        return Err(format!("no folder in {} contains `api.txt`", releases.display()));
    }
    Ok(files)
}
