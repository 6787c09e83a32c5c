//! Checks that the parser accepts the commands, options and values of a release.
//!
//! The parser reads from left to right. It reaches a final `--help` only if it accepts all earlier arguments. This
//! covers hidden aliases too, and runs no simulation.

use crate::release::{Release, read_lines};

pub fn check(release: &Release, file: &str) {
    let folder = release.copy_files(file);
    let mut failures = Vec::new();

    for (number, line) in read_lines(&release.folder().join(file)) {
        // Invalid arguments prove that `--help` does not hide errors.
        let (arguments, expected) = match line.strip_prefix("! ") {
            Some(invalid) => (invalid, 2),
            None => (line.as_str(), 0),
        };

        let output = release.command(&format!("splitbrain {arguments} --help"), &folder).output().unwrap();
        if output.status.code() != Some(expected) {
            let stderr = String::from_utf8_lossy(&output.stderr);
            failures.push(format!("{}/{file}:{number}: `{line}`: {}\n{stderr}", release.name, output.status));
        }
    }

    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
