//! What a program adds to the command line, besides its protocols.

use splitbrain_registry::Source;
use std::ffi::OsString;
use std::path::PathBuf;

/// The files and descriptions that are built into a program.
#[derive(Default)]
pub struct Bundle<'a> {
    /// The built-in files. Each has a path that starts with `scenarios/`, and a text.
    pub files: &'a [(&'a str, &'a str)],
    /// The text of `--version`, if it says more than the number of the release.
    pub version: Option<&'static str>,
    /// The protocols that `new --crate --from` can copy.
    pub sources: &'a [&'a Source],
    /// Further commands.
    pub extensions: &'a [Extension<'a>],
}

/// A command that another crate implements. It replaces one with the same name.
pub struct Extension<'a> {
    /// Returns its name and its options.
    pub define: fn() -> clap::Command,
    /// Runs it. Signals end it at once.
    pub run: &'a dyn Fn(&clap::ArgMatches) -> Next,
}

/// What remains to be done after an extension.
pub enum Next {
    /// Nothing. This is the exit code.
    Exit(u8),
    /// Another command does the work. Its report must show it to the user, so it is a command line.
    Run {
        /// The first one is the name of the program.
        args: Vec<OsString>,
        /// A scenario that the command expects: its path and its text.
        file: Option<(PathBuf, String)>,
    },
    /// Only `splitbrain-maelstrom` can do the work.
    Forward,
}

impl Bundle<'_> {
    /// Returns the definition of all commands.
    pub(crate) fn parser(&self) -> clap::Command {
        crate::args::command_with(self.extensions.iter().map(|extension| (extension.define)()).collect())
            .version(self.version.unwrap_or(env!("CARGO_PKG_VERSION")))
    }

    /// Runs the command in these arguments if it is an extension.
    pub(crate) fn run_extension(&self, matches: &clap::ArgMatches) -> Option<Next> {
        let (name, options) = matches.subcommand()?;
        self.extensions
            .iter()
            .find(|extension| (extension.define)().get_name() == name)
            .map(|extension| (extension.run)(options))
    }
}
