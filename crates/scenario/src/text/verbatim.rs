//! The values that a program gets as text. Their numbers keep their spelling: `3.20` is another version than `3.2`.

/// The keys of `config` whose entries are texts.
const TEXTS: [&str; 4] = ["environment", "env", "files", "facts"];
/// Those that are lists of words.
const WORDS: [&str; 4] = ["command", "driver", "args", "names"];

fn keys(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    path.split(['.', '[', ']', '+']).filter(|key| !key.is_empty())
}

/// Returns whether a path has one of these keys.
pub(crate) fn reaches_program(path: &str) -> bool {
    keys(path).any(|key| TEXTS.contains(&key) || WORDS.contains(&key))
}

/// Returns whether a path leads to a single text or word, in which brackets mean nothing.
pub(crate) fn is_text(path: &str) -> bool {
    let is_entry = keys(path).rev().skip(usize::from(!path.ends_with('+'))).any(reaches_program);
    is_entry || ["about", "source", "written_by.version", "written_by.command"].contains(&path)
}
