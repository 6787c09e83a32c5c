//! Errors in a scenario. All of them are reported together, so that a user can fix a file in one pass.

use splitbrain_core::spec::escape;
use splitbrain_core::spec::escape::QUOTE;
use splitbrain_core::spec::names::nearest;
use std::fmt;
use std::ops::Range;

/// The kind of an error. It decides which other errors are reported, and which part of the text is marked.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ProblemKind {
    /// An object has a key with this name, which is not allowed there.
    UnknownKey(String),
    /// A value or a key is this name, and only other names are allowed.
    UnknownName(String),
    /// An object lacks the key with this name.
    MissingKey(String),
    /// The text of the scenario lacks a value.
    MissingValue,
    /// Objects and lists are nested too deeply.
    TooDeep,
    /// Any other error.
    Other,
}

/// One error in a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The kind of error.
    pub kind: ProblemKind,
    /// The position in the text, as a range of bytes. `None` if it is not known.
    pub at: Option<Range<usize>>,
    /// The path of the key, such as `faults[0].crash.at`. Empty for the whole scenario.
    pub key: String,
    /// What was found and what is allowed.
    pub message: String,
}

impl Problem {
    /// Creates a problem with the value of one key, at an unknown position.
    pub fn at(key: impl Into<String>, message: impl Into<String>) -> Self {
        Problem { kind: ProblemKind::Other, at: None, key: key.into(), message: message.into() }
    }

    /// Creates a problem with an unknown name, at an unknown position.
    pub(crate) fn of_name(key: impl Into<String>, name: &str, message: impl Into<String>) -> Self {
        Problem { kind: ProblemKind::UnknownName(name.to_owned()), ..Problem::at(key, message) }
    }

    /// Returns the same problem with `key` in front of its path.
    pub fn under(mut self, key: &str) -> Self {
        self.key = match self.key.as_str() {
            "" | "." => key.to_owned(),
            inner if key.is_empty() => inner.to_owned(),
            inner if inner.starts_with('[') => format!("{key}{inner}"),
            inner => format!("{key}.{inner}"),
        };
        self
    }

    /// Describes an error of serde without the terms of Rust.
    #[doc(hidden)]
    pub fn in_json(error: &serde_json::Error) -> String {
        let (problem, (line, column)) = Self::from_serde("", error);
        format!("{} at line {line} column {column}", problem.message)
    }

    /// Converts an error of serde. Also returns the line and the column at which serde stopped reading.
    pub(crate) fn from_serde(path: &str, inner: &serde_json::Error) -> (Self, (usize, usize)) {
        let position = (inner.line(), inner.column().max(1));
        // serde_json ends its messages with the position. Our messages begin with it.
        let message = inner.to_string();
        let message = message.rsplit_once(" at line ").map_or(message.as_str(), |(message, _)| message);
        let key = if path == "." || path == "?" { "" } else { path };
        let kind = kind_of(message);
        (Problem { kind, ..Problem::at(key, with_nearest(&in_plain_words(message))) }, position)
    }
}

/// Returns the kind of an error of serde or serde_json, which have only texts.
fn kind_of(message: &str) -> ProblemKind {
    let named = || message.split('`').nth(1).unwrap_or_default().to_owned();
    match message {
        "expected value" => ProblemKind::MissingValue,
        "recursion limit exceeded" => ProblemKind::TooDeep,
        _ if message.starts_with("unknown field ") => ProblemKind::UnknownKey(named()),
        _ if message.starts_with("unknown variant ") => ProblemKind::UnknownName(named()),
        _ if message.starts_with("missing field ") => ProblemKind::MissingKey(named()),
        _ => ProblemKind::Other,
    }
}

/// Rewrites messages of serde and serde_json without Rust terms.
fn in_plain_words(message: &str) -> String {
    let parts = message.strip_prefix("invalid type: ").or_else(|| message.strip_prefix("invalid value: "));
    if let Some((found, expected)) = parts.and_then(|parts| parts.rsplit_once(", expected ")) {
        let expected = match expected {
            "u32" => "a whole number below 2^32",
            "u64" => "a whole number below 2^64",
            "a sequence" => "a list",
            "a map" => "an object",
            "string or map" => "a name, or an object with exactly one key",
            "map with a single key" => "an object with exactly one key",
            "string only" => "a name, without anything in it",
            other if other.starts_with("struct ") => "an object",
            other => other,
        };
        let found = match found {
            "map" => "an object",
            "sequence" => "a list",
            other => other,
        };
        return format!("found {found}, expected {expected}");
    }
    if let Some((found, expected)) =
        message.strip_prefix("invalid length ").and_then(|rest| rest.split_once(", expected "))
    {
        let expected = if expected.starts_with("struct ") { "an object" } else { expected };
        return format!("found a list of {found}, expected {expected}");
    }
    match message {
        _ if message.starts_with("unknown field `until`") && message.contains("`whenever`") => {
            "`until` needs an earlier time in `at`, and no `for`, `every` or `whenever`: expected a duration in `for`"
                .to_owned()
        }
        "expected value" => "expected a name, or an object with exactly one key".to_owned(),
        "expected ident" => "expected true, false, null, or a text in double quotes".to_owned(),
        "recursion limit exceeded" => "nested too deeply: the limit is 127 levels".to_owned(),
        "key must be a string" => "expected a key in double quotes".to_owned(),
        other => match other.strip_prefix("EOF while parsing ") {
            Some(what) => format!("the file ends too early, inside {what}"),
            None if other.starts_with("missing field ") => other.replacen("missing field", "missing key", 1),
            None => other.replacen("unknown field", "unknown key", 1).replacen("unknown variant", "unknown name", 1),
        },
    }
}

/// Suggests the nearest allowed name if the message is about an unknown name.
fn with_nearest(message: &str) -> String {
    let quoted: Vec<&str> = message.split('`').skip(1).step_by(2).collect();
    if let (true, Some((found, allowed))) = (message.starts_with("unknown "), quoted.split_first())
        && let Some(nearest) = nearest(found, allowed)
    {
        return format!("{message}; did you mean `{nearest}`?");
    }
    message.to_owned()
}

/// Escapes a text for the terminal, on one line. Cuts out the middle of a very long text.
fn shown(text: &str) -> String {
    const LONGEST: usize = 2000;
    const END: usize = 800;
    let count = text.chars().count();
    if count <= LONGEST {
        return escape::line(text).into_owned();
    }
    let begin: String = text.chars().take(END).collect();
    let end: String = text.chars().skip(count - END).collect();
    format!("{} … {}", escape::line(&begin), escape::line(&end))
}

/// Writes the key, if any, and the message.
impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.key.is_empty() {
            write!(f, "`{}`: ", shown(&self.key))?;
        }
        f.write_str(&self.message.split(QUOTE).map(shown).collect::<Vec<_>>().join(QUOTE))
    }
}

/// The reason why a scenario cannot run: a list of all its errors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScenarioError {
    /// The name of the file, or of another source of the text.
    pub origin: String,
    /// The errors in the order of the text; at least one.
    pub problems: Vec<Problem>,
    /// The text of the scenario. `None` if it could not be read.
    pub text: Option<String>,
}

impl ScenarioError {
    /// Creates an error for a file that could not be read.
    #[doc(hidden)]
    pub fn unread(origin: &str, message: impl Into<String>) -> Self {
        ScenarioError { origin: origin.to_owned(), problems: vec![Problem::at("", message)], text: None }
    }

    /// Returns the line and the column of a problem. Both start at 1, and columns count characters.
    pub fn position(&self, problem: &Problem) -> Option<(usize, usize)> {
        Some(line_and_column(self.text.as_deref()?, problem.at.as_ref()?.start))
    }
}

/// Returns the line and the column of a byte. Both start at 1, and columns count characters.
pub(crate) fn line_and_column(text: &str, at: usize) -> (usize, usize) {
    let before = text.get(..at).unwrap_or(text);
    let line_start = before.rfind('\n').map_or(0, |end| end + 1);
    (before.matches('\n').count() + 1, before[line_start..].chars().count() + 1)
}

/// Writes one line per problem: `file:line:column: message`.
impl fmt::Display for ScenarioError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, problem) in self.problems.iter().enumerate() {
            let end = if place > 0 { "\n" } else { "" };
            write!(f, "{end}{}", escape::line(&self.origin))?;
            if let Some((line, column)) = self.position(problem) {
                write!(f, ":{line}:{column}")?;
            }
            write!(f, ": {problem}")?;
        }
        Ok(())
    }
}

impl std::error::Error for ScenarioError {}
