//! Errors in a scenario. All of them are reported together, so that a user can fix a file in one pass.

use splitbrain_core::text::escape;
use splitbrain_core::text::escape::QUOTE;
use splitbrain_core::text::names::nearest;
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
    /// The nodes do not start. The message may end with their log.
    NoStart,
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

    pub(crate) fn missing_key(key: &str) -> Self {
        Problem { kind: ProblemKind::MissingKey(key.to_owned()), ..Problem::at("", format!("missing key `{key}`")) }
    }

    pub(crate) fn unknown_key(key: &str, allowed: &[&str]) -> Self {
        Problem::unknown(ProblemKind::UnknownKey, "key", key, allowed)
    }

    pub(crate) fn unknown(kind: fn(String) -> ProblemKind, what: &str, found: &str, allowed: &[&str]) -> Self {
        let hint = nearest(found, allowed).map(|nearest| format!("; did you mean `{nearest}`?")).unwrap_or_default();
        let message = match allowed {
            [] => format!("unknown {what} `{found}`: there are none"),
            [_] => format!("unknown {what} `{found}`, expected {}{hint}", Problem::listed(allowed)),
            [one, other] => format!("unknown {what} `{found}`, expected `{one}` or `{other}`{hint}"),
            _ => format!("unknown {what} `{found}`, expected one of {}{hint}", Problem::listed(allowed)),
        };
        Problem { kind: kind(found.to_owned()), ..Problem::at("", message) }
    }

    pub(crate) fn listed(names: &[&str]) -> String {
        format!("`{}`", names.join("`, `"))
    }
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
