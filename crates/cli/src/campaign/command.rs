//! The words of the command that a shard runs.

use crate::args::Spread;
use crate::output::Failure;
use splitbrain_report::run::{program, quoted, quoted_path};
use splitbrain_results::Campaign;
use std::ffi::OsString;
use std::path::Path;

const JOBS: &[&str] = &["--jobs", "-j", "-qj"];

/// Returns the typed words without the program and without the options for several machines. The command comes first.
pub(super) fn for_one_machine(typed: &[OsString]) -> Result<Vec<String>, Failure> {
    let text = |word: &OsString| word.to_str().map(str::to_owned).ok_or_else(|| not_text(word.as_ref()));
    let typed = typed.iter().skip(1).map(text).collect::<Result<Vec<String>, Failure>>()?;

    // Only --quiet can stand before the command.
    let begin = typed.iter().position(|word| !word.starts_with('-')).unwrap_or(0);
    Ok(split_off(&typed[begin..], Spread::OPTIONS, &["-q", "--quiet"]).0)
}

/// Returns the words without some options, and then these options. Those in `with_value` take a value.
pub(crate) fn split_off(words: &[String], with_value: &[&str], flags: &[&str]) -> (Vec<String>, Vec<String>) {
    let (mut words, mut kept, mut options) = (words.iter().cloned(), Vec::new(), Vec::new());
    while let Some(word) = words.next() {
        // The value follows after `=`, or directly after a short option.
        let has_value = |option: &&str| {
            word.strip_prefix(*option).is_some_and(|rest| rest.starts_with('=') || !option.starts_with("--"))
        };
        if word == "--" {
            kept.extend([word].into_iter().chain(words.by_ref()));
        } else if with_value.contains(&word.as_str()) {
            options.extend([word].into_iter().chain(words.next()));
        } else if flags.contains(&word.as_str()) || with_value.iter().any(has_value) {
            options.push(word);
        } else {
            kept.push(word);
        }
    }
    (kept, options)
}

fn not_text(word: &Path) -> Failure {
    Failure::Bad(format!("`{}` is not UTF-8, so the results cannot record it: rename the file", word.display()))
}

/// Adds options to a command. They must come before `--`.
pub(crate) fn with_options(words: &[String], options: impl IntoIterator<Item = String>) -> Vec<String> {
    let (before, after) = words.split_at(words.iter().position(|word| word == "--").unwrap_or(words.len()));
    before.iter().cloned().chain(options).chain(after.iter().cloned()).collect()
}

/// Returns a name for jobs and folders, with only lower-case letters, digits and dashes.
pub(super) fn short_name(campaign: &Campaign) -> String {
    let name = format!("{} {}", campaign.verb(), campaign.names.first().map_or("", String::as_str)).to_lowercase();
    let words: Vec<&str> = name.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    words.join("-").chars().take(40).collect::<String>().trim_end_matches('-').to_owned()
}

/// A command with its folder of results, but without the number of a shard.
pub(super) struct ShardCommand {
    words: Vec<String>,
    pub results: String,
    pub name: String,
}

impl ShardCommand {
    pub fn new(campaign: &Campaign, results: &Path) -> Result<Self, Failure> {
        let results = results.to_str().ok_or_else(|| not_text(results))?;
        let results = if results.starts_with('-') { format!("./{results}") } else { results.to_owned() };
        let words = with_options(&campaign.command, ["--results".to_owned(), results.clone()]);
        Ok(ShardCommand { words, results, name: short_name(campaign) })
    }

    /// Returns the words after the program, with these options.
    pub fn words(&self, options: &[&str]) -> Vec<String> {
        with_options(&self.words, options.iter().map(|option| (*option).to_owned()))
    }

    /// Returns the words after the program for a shell. `code` is added as it is, and each other word is quoted.
    pub fn for_shell(&self, code: &str) -> String {
        let words: Vec<String> = self.words.iter().map(|word| quoted(word)).collect();
        with_options(&words, (!code.is_empty()).then(|| code.to_owned())).join(" ")
    }

    /// Returns the words of the merge for a shell.
    pub fn merge(&self) -> String {
        format!("merge {}", quoted_path(&self.results))
    }

    /// Returns the whole command for the user's shell.
    pub fn typed(&self, code: &str) -> String {
        format!("{} {}", program(), self.for_shell(code))
    }

    /// Returns whether the user has chosen the number of threads.
    pub fn has_jobs(&self) -> bool {
        !split_off(&self.words, JOBS, &[]).1.is_empty()
    }

    /// Leaves the number of threads to the machine that runs the command.
    pub fn without_jobs(self) -> Self {
        ShardCommand { words: split_off(&self.words, JOBS, &[]).0, ..self }
    }
}

/// Joins ascending numbers to ranges.
pub(super) fn ranges(numbers: &[u32]) -> impl Iterator<Item = (u32, u32)> {
    numbers.chunk_by(|one, next| one + 1 == *next).map(|run| (run[0], run[run.len() - 1]))
}
