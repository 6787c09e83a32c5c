//! Reduces a text to the words that say what kind of thing it is about.
//!
//! Reports condense long runs with this. It is in this crate because theirs is not optimised.

use splitbrain_core::node::SortedSet;

/// The words of a text that matter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Words {
    /// Any word.
    All,
    /// The names of variants and types in a debug text, `true` and `false`.
    Variants,
}

/// Returns the label, and then each word of the text that matters and has no digit, once.
pub fn plain_words(label: &str, text: &str, matter: Words) -> String {
    let is_variant = |word: &str| word.starts_with(char::is_uppercase) || ["true", "false"].contains(&word);
    let all = text.split(|c: char| !c.is_alphanumeric() && c != '_');
    let matters = |word: &&str| (matter == Words::All || is_variant(word)) && !word.contains(char::is_numeric);

    let chosen: SortedSet<&str> = all.filter(matters).collect();
    format!("{label}: {}", chosen.into_iter().collect::<Vec<_>>().join(" "))
}
