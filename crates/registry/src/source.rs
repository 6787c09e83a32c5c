//! The source code of a protocol, which `new --crate --from` copies.

/// A protocol that can become a user's own crate.
pub struct Source {
    /// The name of the protocol. Its module has underscores instead of dashes.
    pub protocol: &'static str,
    /// The type of its node.
    pub node: &'static str,
    /// The built-in scenarios that the crate gets.
    pub scenarios: &'static [&'static str],
    /// The files of the protocol, and those of its crate that it needs. The copy lacks all other modules.
    pub files: &'static [SourceFile],
}

/// A file of a [`Source`].
pub struct SourceFile {
    /// The path below `src`.
    pub path: &'static str,
    /// The text, with all marks.
    pub text: &'static str,
}

/// Embeds files, which are listed by folder and without `.rs`. Call it from a file directly in `src`.
#[macro_export]
macro_rules! source_files {
    ($($folder:literal: $($name:literal)+;)+) => {
        &[$($($crate::SourceFile {
            path: concat!($folder, $name, ".rs"),
            text: include_str!(concat!($folder, $name, ".rs")),
        },)+)+]
    };
}
