//! The places in a program at which a fault can strike: its calls that write, sync, rename, read, send or log.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::text::escape::QUOTE;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// What a system call does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum CallKind {
    /// Writes to a file in the data folder.
    #[serde(alias = "pwrite", alias = "pwrite64", alias = "writev")]
    Write,
    /// Syncs a file or a directory.
    #[serde(alias = "fsync", alias = "fdatasync", alias = "msync")]
    Sync,
    /// Makes a directory or a link, or opens a file with `O_CREAT` or `O_TRUNC`.
    #[serde(alias = "mkdir")]
    Create,
    /// Renames a file. Its new name counts.
    Rename,
    /// Removes a file or a directory.
    #[serde(alias = "unlink", alias = "delete")]
    Remove,
    /// Truncates a file, or allocates room for it.
    #[serde(alias = "truncate", alias = "ftruncate", alias = "fallocate")]
    Resize,
    /// Sends over TCP or UDP.
    Send,
    /// Writes to standard output or standard error.
    Log,
    /// Reads from a file in the data folder. Only a failpoint that names this call or its place strikes here.
    #[serde(alias = "pread", alias = "pread64", alias = "readv")]
    Read,
}

impl CallKind {
    /// Returns whether the call concerns a file.
    pub fn is_on_disk(self) -> bool {
        !matches!(self, CallKind::Send | CallKind::Log)
    }

    /// Returns its name in a scenario.
    pub fn word(self) -> &'static str {
        match self {
            CallKind::Write => "write",
            CallKind::Sync => "sync",
            CallKind::Create => "create",
            CallKind::Rename => "rename",
            CallKind::Remove => "remove",
            CallKind::Resize => "resize",
            CallKind::Send => "send",
            CallKind::Log => "log",
            CallKind::Read => "read",
        }
    }
}

/// The ID of a place: `p` and eight hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "String", into = "String")]
pub struct PlaceId(pub u32);

impl fmt::Display for PlaceId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "p{:08x}", self.0)
    }
}

impl From<PlaceId> for String {
    fn from(id: PlaceId) -> String {
        id.to_string()
    }
}

impl TryFrom<String> for PlaceId {
    type Error = String;

    fn try_from(text: String) -> Result<PlaceId, String> {
        let digits = text.strip_prefix('p').filter(|digits| digits.len() == 8);
        digits.and_then(|digits| u32::from_str_radix(digits, 16).ok()).map(PlaceId).ok_or_else(|| {
            format!(
                "found `{text}`, expected an ID from `run --show places`; or use `call`, `file`, `function` or `line`"
            )
        })
    }
}

#[derive(Debug)]
pub struct Place {
    pub id: PlaceId,
    /// The ID in failpoints of earlier releases, which had other rules for generated names.
    pub former_id: PlaceId,
    /// Equal for the places that differ only in their subjects.
    pub site: u64,
    pub call: CallKind,
    /// The file, the receiver or the log line, without the parts that vary.
    pub subject: String,
    /// The callers, with the innermost first. An interpreted program has none.
    pub functions: Vec<String>,
    /// The most telling of them that have names, as the `function` of a failpoint: `save < main`.
    pub function: Option<String>,
    /// The most telling callers and their executable, or else the preceding call: `in save < main (server)`.
    pub context: String,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.call.word(), self.subject, self.context)
    }
}

/// The words that mark a decisive line of a log, with the strongest first.
pub const CAUSES: [&[&str]; 2] = [&["panic", "fatal", "traceback", "assertion"], &["error", "exception"]];

/// An exception in a log, as Java, Python and JavaScript print it.
pub struct Exception<'l> {
    /// Without its package.
    pub class: &'l str,
    pub message: &'l str,
    /// The index of its line.
    pub line: usize,
}

impl<'l> Exception<'l> {
    /// Returns the last one. A program has survived the earlier ones, or has wrapped this one in them.
    pub fn last(lines: &[&'l str]) -> Option<Exception<'l>> {
        lines.iter().enumerate().rev().find_map(|(line, text)| {
            let ends = text.match_indices(": ").map(|(end, _)| end).chain([text.len()]);
            let at =
                |end: usize| {
                    let class = text[..end].rsplit([' ', '.']).next()?;
                    let is_class = ["Exception", "Error"].iter().any(|kind| class != *kind && class.ends_with(kind));
                    (is_class && class.chars().all(|letter| letter.is_alphanumeric() || letter == '$'))
                        .then(|| Exception { class, message: &text[end..], line })
                };
            ends.filter_map(at).last()
        })
    }
}

/// Returns whether a text looks like a word, and not like a number or a generated name.
fn is_word(text: &str) -> bool {
    let capitals = text.chars().skip(1).filter(|letter| letter.is_uppercase()).count();
    let is_regular = capitals == 0 || capitals + 1 == text.chars().count();
    !text.is_empty() && text.chars().all(char::is_alphabetic) && is_regular
}

/// Returns whether a text consists of words, such as `currentEpoch`. Random letters seldom have such long humps.
fn is_camel_case(text: &str) -> bool {
    const HUMP_MIN: usize = 3;

    let starts = text.char_indices().skip(1).filter(|(_, letter)| letter.is_uppercase()).map(|(start, _)| start);
    let bounds: Vec<usize> = [0].into_iter().chain(starts).chain([text.len()]).collect();
    text.chars().all(char::is_alphabetic) && bounds.windows(2).all(|hump| hump[1] - hump[0] >= HUMP_MIN)
}

/// Replaces the parts of a path that vary with `*`.
pub fn form_of_path(path: &str) -> String {
    form_with(path, |name| is_word(name) || is_camel_case(name))
}

/// Replaces the parts that vary with `*`, in the path of a file from mkstemp(3) or the like. Its random part can
/// consist of plain letters and `_`.
pub fn form_of_temporary_path(path: &str) -> String {
    const RANDOM_MIN: usize = 6;

    let (folder, name) = path.split_at(path.rfind('/').map_or(0, |slash| slash + 1));
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let mut form = folder.to_owned();
    for piece in name.split_inclusive(is_separator) {
        let part = piece.trim_end_matches(is_separator);
        form += if part.len() < RANDOM_MIN { part } else { "*" };
        form += &piece[part.len()..];
    }
    form_of_path(&form)
}

/// See [`Place::former_id`].
pub fn former_form_of_path(path: &str) -> String {
    form_with(path, is_word)
}

fn form_with(path: &str, is_fixed: fn(&str) -> bool) -> String {
    let mut form = String::new();
    for piece in path.split_inclusive(|letter: char| !letter.is_alphanumeric()) {
        let name = piece.trim_end_matches(|letter: char| !letter.is_alphanumeric());
        form += if name.is_empty() || is_fixed(name) { name } else { "*" };
        form += &piece[name.len()..];
    }
    form
}

/// Returns whether a path in the data folder matches the pattern of a fault. One without a `/` matches in every folder.
pub fn matches_pattern(pattern: &str, path: &str) -> bool {
    let pattern = if pattern.contains('/') { pattern.trim_start_matches("./") } else { &format!("**/{pattern}") };
    fast_glob::glob_match(pattern, path)
}

/// Rejects a pattern that no file of the data folder can match.
pub fn check_pattern(pattern: &str) -> Result<(), String> {
    if pattern.split('/').any(|part| ["", ".."].contains(&part)) {
        return Err(format!(
            "found `{pattern}`, expected a pattern for paths within the data folder, such as `wal/*.log`"
        ));
    }
    Ok(())
}

/// Returns the first plain words of a log line, or of its message if it has fields.
pub fn form_of_line(line: &str) -> String {
    const WORDS_MAX: usize = 8;

    let line = line.trim_start().lines().next().unwrap_or_default();
    let field = |key| line.split_once(key)?.1.trim_start().strip_prefix('"')?.split('"').next();
    let message = ["\"msg\":", "\"message\":", "msg="].into_iter().find_map(field).unwrap_or(line);

    let words = message.split_whitespace().map(|word| word.trim_matches(|letter: char| letter.is_ascii_punctuation()));
    words.filter(|word| word.len() > 1 && is_word(word)).take(WORDS_MAX).collect::<Vec<_>>().join(" ")
}

/// Returns the words of the quoted lines that say why a program has ended.
pub fn form_of_cause(quotation: &str) -> String {
    let quoted: Vec<&str> = quotation.split(QUOTE).skip(1).collect();
    if let Some(Exception { class, message, .. }) = Exception::last(&quoted) {
        return format!(": {class}: {}", form_of_line(message));
    }

    let names_a_cause = |line: &str| CAUSES.concat().iter().any(|word| line.to_lowercase().contains(word));
    match quoted[..] {
        // After such a heading, Rust has its message in the next line, and Python in the last.
        [first, second, .., last] if names_a_cause(first) && first.ends_with(':') => {
            format!(": {}: {}", form_of_line(second), form_of_line(last))
        }
        [first, ..] if names_a_cause(first) => format!(": {}", form_of_line(first)),
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_generated_names_make_no_new_place() {
        assert_eq!(form_of_path("wal/000a-01ff.wal"), "wal/*-*.wal");
        assert_eq!(form_of_path("$SYS/S-yrzKKRBu/MANIFEST-7/été"), "$SYS/S-*/MANIFEST-*/été");
        assert_eq!(form_of_path("currentEpoch.tmp/RaftLog/tmp.aXbqYw"), "currentEpoch.tmp/RaftLog/tmp.*");
        assert_eq!(former_form_of_path("currentEpoch.tmp"), "*.tmp");
        assert_eq!(form_of_temporary_path("storage/7/.state-k2_xzqpa.new"), "storage/*/.state-*.new");
        assert_eq!(form_of_temporary_path("tmpqwhzkfan"), "*");

        assert_eq!(
            form_of_line("2025-01-01 I | raft: 8e9e became leader at term 2\nnext"),
            "raft became leader at term"
        );
        assert_eq!(form_of_line(r#"{"level":"info","msg": "saved snapshot","by":"a peer"}"#), "saved snapshot");
    }
}
