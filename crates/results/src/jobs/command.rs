//! The words of the command that a shard runs.

use crate::shell::{permission, program, quoted, quoted_path};
use std::path::Path;

const JOBS: &[&str] = &["--jobs", "-j", "-qj"];

/// Kubernetes allows 63 characters, and adds its own to the names of pods.
const NAME_MAX: usize = 40;

/// Returns the words without some options, and then these options. Those in `with_value` take a value.
pub fn split_off(words: &[String], with_value: &[&str], flags: &[&str]) -> (Vec<String>, Vec<String>) {
    let mut kept = Vec::new();
    let mut options = Vec::new();

    let mut words = words.iter().cloned();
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

/// Returns a word of a command as text, or an error if it is not UTF-8.
pub fn utf8(word: &Path) -> Result<String, String> {
    let wrong = || format!("`{}` is not UTF-8, so no job or result can record it: rename the file", word.display());
    word.to_str().map(str::to_owned).ok_or_else(wrong)
}

/// Adds options to a command. They must come before `--`.
pub fn with_options(words: &[String], options: impl IntoIterator<Item = String>) -> Vec<String> {
    let (before, after) = words.split_at(words.iter().position(|word| word == "--").unwrap_or(words.len()));
    before.iter().cloned().chain(options).chain(after.iter().cloned()).collect()
}

/// Returns a name for jobs and folders, with only lower-case letters, digits and dashes.
pub fn short_name(title: &str) -> String {
    let name = title.to_lowercase();
    let words: Vec<&str> = name.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    words.join("-").chars().take(NAME_MAX).collect::<String>().trim_end_matches('-').to_owned()
}

/// A command with its folder of results, but without the number of a shard.
#[derive(Clone, Debug)]
pub struct ShardCommand {
    words: Vec<String>,
    /// The folder of results.
    pub results: String,
}

impl ShardCommand {
    /// Takes the words after the program. Fails if the folder's path is not UTF-8.
    pub fn new(words: &[String], results: &Path) -> Result<Self, String> {
        let results = utf8(results)?;
        let results = if results.starts_with('-') { format!("./{results}") } else { results };
        Ok(ShardCommand { words: with_options(words, ["--results".to_owned(), results.clone()]), results })
    }

    /// Returns the words after the program, with these options.
    pub(super) fn words(&self, options: &[&str]) -> Vec<String> {
        with_options(&self.words, options.iter().map(|option| (*option).to_owned()))
    }

    /// Returns the words after the program for a shell. `code` is added as it is, and each other word is quoted.
    pub(super) fn for_shell(&self, code: &str) -> String {
        let words: Vec<String> = self.words.iter().map(|word| quoted(word)).collect();
        with_options(&words, (!code.is_empty()).then(|| code.to_owned())).join(" ")
    }

    /// Returns the words of the merge for a shell.
    pub fn merge(&self) -> String {
        format!("merge {}{}", quoted_path(&self.results), permission())
    }

    /// Returns the whole command for the user's shell.
    pub fn typed(&self, code: &str) -> String {
        format!("{} {}", program(), self.for_shell(code))
    }

    /// Returns whether the user has chosen the number of threads.
    pub(super) fn has_jobs(&self) -> bool {
        !split_off(&self.words, JOBS, &[]).1.is_empty()
    }

    /// Replaces some options, with a value and without one.
    pub(super) fn replacing(
        &self,
        (with_value, flags): (&[&str], &[&str]),
        options: impl Iterator<Item = String>,
    ) -> Self {
        ShardCommand { words: with_options(&split_off(&self.words, with_value, flags).0, options), ..self.clone() }
    }

    /// Leaves the number of threads to the machine that runs the command.
    pub fn without_jobs(self) -> Self {
        ShardCommand { words: split_off(&self.words, JOBS, &[]).0, ..self }
    }
}

/// Joins ascending numbers to ranges.
pub fn ranges(numbers: &[u32]) -> impl Iterator<Item = (u32, u32)> {
    numbers.chunk_by(|one, next| one + 1 == *next).map(|run| (run[0], run[run.len() - 1]))
}
