//! The form that all reports share: the verdict, one sentence, and labelled lines.

use splitbrain_core::spec::escape::joined;
use std::fmt::Display;

/// A report. What does not change the answer is a detail, which only `--verbose` shows.
pub(crate) struct Sheet {
    lines: Vec<String>,
    pub is_verbose: bool,
}

impl Sheet {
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
        self.lines.extend(labels.zip(lines).map(|(label, line)| format!("{label:<10} {line}")));
    }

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

    pub fn text(mut self) -> String {
        self.lines.pop_if(|line| line.is_empty());
        joined(self.lines)
    }
}

/// Adds a full stop, unless the text ends with a quoted log.
pub(crate) fn sentence(text: &str) -> String {
    let is_open = !text.contains(splitbrain_core::spec::escape::QUOTE) && !text.ends_with(['.', ':', '?', '!']);
    if is_open { format!("{text}.") } else { text.to_owned() }
}

pub(crate) fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}
