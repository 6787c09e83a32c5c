//! The form that all reports share: the verdict, one sentence, and labelled lines.

use crate::spec::story::grouped;
use crate::text::escape::{QUOTE, joined};
use std::fmt::Display;

/// A report. What does not change the answer is a detail, which only `--verbose` shows.
pub struct Sheet {
    lines: Vec<String>,
    /// Whether it shows details.
    pub is_verbose: bool,
}

impl Sheet {
    /// Returns a line with a label. An empty label continues the line above.
    pub fn line(label: &str, text: impl Display) -> String {
        format!("{label:<10} {text}")
    }

    /// Returns such a line for a block below a heading. Its text begins in the same column.
    pub fn item(label: &str, text: impl Display) -> String {
        format!("  {label:<8} {text}")
    }

    /// Creates an empty report.
    pub fn new(is_verbose: bool) -> Self {
        Sheet { lines: Vec::new(), is_verbose }
    }

    /// Begins a report with its answer.
    pub fn answering(verdict: impl Display, answer: &str, is_verbose: bool) -> Self {
        let mut sheet = Sheet::new(is_verbose);
        sheet.add("verdict", [verdict.to_string(), sentence(answer)]);
        sheet
    }

    /// Adds lines, of which the first gets the label.
    pub fn add(&mut self, label: &str, lines: impl IntoIterator<Item = String>) {
        let labels = std::iter::once(label).chain(std::iter::repeat(""));
        self.lines.extend(labels.zip(lines).map(|(label, line)| Sheet::line(label, line)));
    }

    /// Adds lines that only a verbose report has.
    pub fn detail(&mut self, label: &str, lines: impl IntoIterator<Item = String>) {
        if self.is_verbose {
            self.add(label, lines);
        }
    }

    /// Adds lines that have their own layout.
    pub fn block(&mut self, lines: impl IntoIterator<Item = String>) {
        self.lines.extend(lines);
    }

    /// Ends a paragraph.
    pub fn gap(&mut self) {
        if self.lines.last().is_some_and(|line| !line.is_empty()) {
            self.lines.push(String::new());
        }
    }

    /// Returns the report, with its dangerous characters escaped.
    pub fn text(mut self) -> String {
        self.lines.pop_if(|line| line.is_empty());
        joined(self.lines)
    }
}

/// Adds a full stop, unless the text ends with a quoted log.
pub fn sentence(text: &str) -> String {
    let is_open = !text.contains(QUOTE) && !text.ends_with(['.', ':', '?', '!']);
    if is_open { format!("{text}.") } else { text.to_owned() }
}

/// Makes the first letter a capital.
pub fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

/// Formats a number with its noun: `1 seed`, `2,000 seeds`.
pub fn count(count: u64, what: &str) -> String {
    format!("{} {what}{}", grouped(count), if count == 1 { "" } else { "s" })
}

/// Joins words with commas and a final "and".
pub fn listed(words: Vec<String>) -> String {
    match &words[..] {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        few => few.concat(),
    }
}
