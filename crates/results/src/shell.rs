//! Quotes the words of commands, for reports and for job files.

use splitbrain_core::text::escape;
use splitbrain_scenario::isolation;
use std::borrow::Cow;
use std::ffi::OsStr;
use std::path::PathBuf;

/// Returns the name of this program, quoted. A user's crate offers the same commands under its own name.
pub fn program() -> String {
    quoted(&program_name())
}

pub(crate) fn program_name() -> String {
    let path = std::env::args_os().next().map(PathBuf::from).unwrap_or_default();
    path.file_stem().and_then(OsStr::to_str).unwrap_or("splitbrain").to_owned()
}

/// Returns the options that a printed command needs if this one has weakened the isolation. Each follows a space.
pub fn permission() -> String {
    isolation::overrides().iter().map(|change| format!(" --set {}", quoted(change))).collect()
}

/// Quotes a path as an argument. A path that starts with a dash must not look like an option.
pub fn quoted_path(path: &str) -> String {
    let is_option = path.starts_with('-') && path != "-";
    quoted(&if is_option { format!("./{path}") } else { path.to_owned() })
}

/// Quotes a word for the shell. Characters that would be escaped when printed are written as `$'…'`, which the shell
/// converts back.
pub fn quoted(word: &str) -> String {
    // `shlex` would also quote `nodes=5` and `5%`, which mean nothing to a shell in an argument.
    let plain = |c: char| c.is_alphanumeric() || "-_./=:,+@%".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        return word.to_owned();
    }
    if matches!(escape::line(word), Cow::Borrowed(_)) {
        return shlex::try_quote(word).expect("a null byte is a control character").into_owned();
    }
    let byte = |byte: u8| match byte {
        b'\'' | b'\\' => format!("\\{}", char::from(byte)),
        b' '..=b'~' => char::from(byte).to_string(),
        _ => format!("\\x{byte:02x}"),
    };
    format!("$'{}'", word.bytes().map(byte).collect::<String>())
}
