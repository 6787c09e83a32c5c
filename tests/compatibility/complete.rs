//! Walks the folders, so that the transcripts cannot forget a release or a stored file.

use crate::RELEASES;
use crate::release::{Release, files_below, read, read_lines, root};
use serde_json::Value;
use std::fs;
use std::path::Path;

/// The extensions of the files that splitbrain does not open: programs, their input, and expected output.
const NOT_OPENED: [&str; 6] = ["", "c", "csv", "py", "sh", "txt"];

/// The input of the built-in drivers, which have their own test.
const OPERATIONS: &str = "servers/operations.jsonl";

/// The options whose value a command writes.
const OUTPUTS: [&str; 3] = ["--out", "--results", "--runs"];

#[test]
fn every_release_has_a_test() {
    for entry in fs::read_dir(root()).unwrap() {
        let path = entry.unwrap().path();
        let is_tested = RELEASES.iter().any(|release| release.folder() == path);
        assert!(is_tested || !path.is_dir(), "add {} to `releases!`", path.display());
    }
}

#[test]
fn a_transcript_opens_every_stored_file() {
    let is_opened = |path: &Path| {
        let extension = path.extension().unwrap_or_default().to_str().unwrap();
        !NOT_OPENED.contains(&extension) && !path.ends_with(OPERATIONS)
    };
    assert_all_named(&is_opened, &["$ ", "copy "]);
}

#[test]
fn a_transcript_replays_every_stored_failure() {
    let is_failure = |path: &Path| {
        if path.extension() != Some("json".as_ref()) {
            return path.to_str().unwrap().ends_with(".tar.gz");
        }
        // Only a file that a user has written can have comments.
        let file: Value = serde_json::from_str(&read(path)).unwrap_or_default();
        let expects_failure = file["expect"]["violates"].is_string() || file["expect"]["stalls"].is_string();
        file["milestones"].is_array() || (file["schedule"].is_array() && expects_failure)
    };
    assert_all_named(&is_failure, &["$ splitbrain replay "]);
}

/// Asserts that a line with one of these beginnings names each selected file, or a folder that has it.
fn assert_all_named(is_selected: &dyn Fn(&Path) -> bool, beginnings: &[&str]) {
    let mut forgotten = Vec::new();
    for release in RELEASES {
        let folder = release.folder().join("files");
        let inputs = inputs(*release, beginnings);

        let mut files = files_below(&folder);
        files.retain(|file| is_selected(file));
        assert!(!files.is_empty(), "{} has no such file", release.name);

        files.retain(|file| !inputs.iter().any(|input| file.starts_with(folder.join(input))));
        forgotten.extend(files);
    }
    assert!(forgotten.is_empty(), "no line that begins with one of {beginnings:?} names {forgotten:#?}");
}

/// Returns the words of these lines that can name an input.
fn inputs(release: Release, beginnings: &[&str]) -> Vec<String> {
    let mut inputs = Vec::new();
    for transcript in files_below(&release.folder().join("transcripts")) {
        for (_, line) in read_lines(&transcript) {
            // `list scenarios` and `explain faults` name no folder.
            let reads_files = !["$ splitbrain list", "$ splitbrain explain"].iter().any(|it| line.starts_with(it));
            if !reads_files || !beginnings.iter().any(|beginning| line.starts_with(beginning)) {
                continue;
            }

            let words = Vec::from_iter(line.split_whitespace());
            let pairs = words.windows(2).filter(|pair| !OUTPUTS.contains(&pair[0]));
            inputs.extend(pairs.map(|pair| pair[1].to_owned()));
        }
    }
    inputs
}
