//! The entries that `explain` prints.

/// The explanation of one name.
pub(crate) struct Article {
    pub name: String,
    pub what: String,
    pub lines: Vec<String>,
}
