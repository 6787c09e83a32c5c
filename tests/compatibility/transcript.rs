//! Repeats recorded commands and compares their results. `README.md` describes the format.

use crate::json::{KeyPaths, key_paths};
use crate::release::{Release, program, read, read_lines};
use serde_json::Value;
use std::fs;
use std::path::Path;

/// Runs each transcript in its own copy of the release's files, and reports all lines that do not hold.
pub fn check(releases: &[Release], with_servers: bool) {
    let mut failures = Vec::new();
    for release in releases {
        for transcript in release.transcripts(with_servers) {
            failures.extend(failures_in(*release, &transcript));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn failures_in(release: Release, transcript: &Path) -> Vec<String> {
    let name = transcript.strip_prefix(release.folder()).unwrap();
    let folder = release.copy_files(name);
    let mut latest = None;
    let mut failures = Vec::new();

    for (number, line) in read_lines(transcript) {
        if let Some(command) = line.strip_prefix("$ ") {
            latest = Some(Outcome::of(command, &folder));
            continue;
        }

        let outcome = latest.as_mut().expect("a transcript starts with a command");
        if let Err(problem) = outcome.check(&line, &folder) {
            failures.push(format!("{}:{number}: {}\n  `{line}`: {problem}", transcript.display(), outcome.command));
        }
    }
    failures
}

/// The result of one command.
struct Outcome {
    command: String,
    status: std::process::ExitStatus,
    stdout: String,
    stderr: String,
    /// The output that the latest `json` line selected.
    json: KeyPaths,
}

impl Outcome {
    fn of(command: &str, folder: &Path) -> Self {
        let output = program(command, folder).output().unwrap();

        Outcome {
            command: command.to_owned(),
            status: output.status,
            stdout: String::from_utf8(output.stdout).unwrap(),
            stderr: String::from_utf8(output.stderr).unwrap(),
            json: KeyPaths::new(),
        }
    }

    fn check(&mut self, line: &str, folder: &Path) -> Result<(), String> {
        match line.split_once(' ') {
            Some(("exit", code)) => self.check_exit_code(code),
            Some(("prints", text)) => self.check_stdout(text),
            Some(("warns", text)) if self.stderr.contains(text) => Ok(()),
            Some(("warns", _)) => Err(format!("found\n{}", self.stderr)),
            Some(("json", source)) => self.select_json(source, folder),
            Some(("key", path)) => self.values_at(path).map(drop),
            Some(("values", expectation)) => self.check_values(expectation),
            Some(("same", files)) => compare_files(files, folder),
            Some(("copy", files)) => copy_file(files, folder),
            _ => Err("expected `exit`, `prints`, `warns`, `json`, `key`, `values`, `same` or `copy`".to_owned()),
        }
    }

    fn check_exit_code(&self, code: &str) -> Result<(), String> {
        let expected = code.parse().map_err(|_| "expected a number")?;
        if self.status.code() != Some(expected) {
            return Err(format!("found {}\n{}", self.status, self.stderr));
        }
        Ok(())
    }

    fn check_stdout(&self, text: &str) -> Result<(), String> {
        if !self.stdout.contains(text) {
            return Err(format!("found\n{}", self.stdout));
        }
        Ok(())
    }

    fn select_json(&mut self, source: &str, folder: &Path) -> Result<(), String> {
        let text = match source {
            "stdout" => self.stdout.clone(),
            file => fs::read_to_string(folder.join(file)).map_err(|error| error.to_string())?,
        };

        self.json = key_paths(&text).map_err(|error| error.to_string())?;
        Ok(())
    }

    fn values_at(&self, path: &str) -> Result<&Vec<Value>, String> {
        self.json.get(path).ok_or_else(|| "the key is missing".to_owned())
    }

    fn check_values(&self, expectation: &str) -> Result<(), String> {
        let (path, list) = expectation.split_once(" = ").ok_or("expected `PATH = LIST`")?;
        let expected: Vec<Value> = serde_json::from_str(list).map_err(|error| error.to_string())?;

        let found = self.values_at(path)?;
        if *found != expected {
            return Err(format!("found {}", Value::from(found.clone())));
        }
        Ok(())
    }
}

fn compare_files(files: &str, folder: &Path) -> Result<(), String> {
    let (written, stored) = files.split_once(' ').ok_or("expected two files")?;

    let found = fs::read_to_string(folder.join(written)).map_err(|error| error.to_string())?;
    if found != read(&folder.join(stored)) {
        return Err(format!("found\n{found}"));
    }
    Ok(())
}

fn copy_file(files: &str, folder: &Path) -> Result<(), String> {
    let (from, to) = files.split_once(' ').ok_or("expected two files")?;
    let to = folder.join(to);
    fs::create_dir_all(to.parent().unwrap()).unwrap();
    fs::copy(folder.join(from), to).map(drop).map_err(|error| error.to_string())
}
