//! Repeats recorded commands and compares their results. `README.md` describes the format.

use crate::changes::changed_runs;
use crate::json::{KeyPaths, key_paths};
use crate::release::{Release, read, read_lines};
use serde_json::Value;
use std::path::Path;

pub fn check(release: &Release, name: &str) {
    let folder = release.copy_files(name);
    let file = format!("transcripts/{name}.txt");
    let changed = changed_runs(release);
    let mut latest = None;
    let mut failures = Vec::new();

    for (number, line) in read_lines(&release.folder().join(&file)) {
        if let Some(command) = line.strip_prefix("$ ") {
            let outcome = latest.insert(Outcome::of(release, command, &folder));
            for added in changed.get(command).iter().flat_map(|change| &change.added) {
                let problem = outcome.check(added, &folder).err();
                failures
                    .extend(problem.map(|problem| format!("{}: {command}\n  `+ {added}`: {problem}", release.name)));
            }
            continue;
        }

        let outcome = latest.as_mut().expect("a transcript starts with a command");
        let mut result = outcome.check(&line, &folder);
        if let Some(change) = changed.get(&outcome.command) {
            result = match line.strip_prefix("same ") {
                _ if change.removed.contains(&line) => must_fail(result),
                Some(files) => compare_corrected_chart(outcome, release, files, &folder),
                None if line.starts_with("prints ") && line.contains(" steps") => prints_other_steps(&line, outcome),
                None => of_changed_run(&line, result),
            };
        }

        if let Err(problem) = result {
            failures.push(format!("{}/{file}:{number}: {}\n  `{line}`: {problem}", release.name, outcome.command));
        }
    }

    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// An exception that is not needed would hide the next change.
fn must_fail(result: Result<(), String>) -> Result<(), String> {
    if result.is_ok() { Err("this holds again: remove it from `changed-runs.txt`".to_owned()) } else { Ok(()) }
}

/// Judges a line about a changed run. Its verdict, its exit code and its keys must still be the same.
fn of_changed_run(line: &str, result: Result<(), String>) -> Result<(), String> {
    match line.split(" = ").next() {
        Some("values .digest" | "values [].digest") => must_fail(result),
        Some("values .steps") => Ok(()),
        _ => result,
    }
}

/// Judges a sentence with the number of steps of such runs. All other words must still be the same.
fn prints_other_steps(line: &str, outcome: &Outcome) -> Result<(), String> {
    let without_number = |text: &str| {
        let (before, after) = text.split_once(" steps")?;
        Some(format!("{}{after}", before.trim_end_matches(|c: char| c.is_ascii_digit())))
    };

    let expected = without_number(line.trim_start_matches("prints "));
    let is_printed = outcome.stdout.lines().any(|printed| without_number(printed) == expected);
    if is_printed { Ok(()) } else { Err(format!("found\n{}", outcome.stdout)) }
}

/// Judges the CSV of a chart whose values were corrected. It must have the columns and points of the stored file, and
/// the values of the same command in a new output folder.
fn compare_corrected_chart(outcome: &Outcome, release: &Release, files: &str, folder: &Path) -> Result<(), String> {
    let (written, stored) = files.split_once(' ').ok_or("expected two files")?;
    let points = |file: &str| -> Vec<String> {
        let text = read(&folder.join(file));
        let rows = text.lines().map(|row| row.split(',').take(5).collect::<String>());
        text.lines().take(1).map(str::to_owned).chain(rows).collect()
    };
    if points(written) != points(stored) {
        return Err(format!("found {:?}", points(written)));
    }

    let (out, name) = written.split_once('/').ok_or("expected a file in a folder")?;
    Outcome::of(release, &outcome.command.replace(&format!("--out {out}"), "--out fresh"), folder);
    compare_files(&format!("{written} fresh/{name}"), folder)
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
    fn of(release: &Release, command: &str, folder: &Path) -> Self {
        let output = release.command(command, folder).output().unwrap();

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
            _ => Err("expected `exit`, `prints`, `warns`, `json`, `key`, `values` or `same`".to_owned()),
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
            file => std::fs::read_to_string(folder.join(file)).map_err(|error| error.to_string())?,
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

    let found = std::fs::read_to_string(folder.join(written)).map_err(|error| error.to_string())?;
    if found != read(&folder.join(stored)) {
        return Err(format!("found\n{found}"));
    }
    Ok(())
}
