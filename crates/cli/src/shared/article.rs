//! The entries that `explain` prints.

/// The explanation of one name.
pub(crate) struct Article {
    pub name: String,
    pub what: String,
    pub lines: Vec<String>,
}

pub(crate) fn first_sentence(text: &str) -> &str {
    text.trim().split_inclusive(". ").next().unwrap_or_default().trim()
}
