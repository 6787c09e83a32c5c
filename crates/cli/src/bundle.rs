//! What a program adds to the command line, besides its protocols.

/// The files and descriptions that are built into a program.
#[derive(Default)]
pub struct Bundle<'a> {
    /// The built-in files. Each has a path that starts with `scenarios/`, and a text.
    pub files: &'a [(&'a str, &'a str)],
    /// The text of `--version`, if it says more than the number of the release.
    pub version: Option<&'static str>,
    /// Returns the options of `maelstrom`, which has its own parser.
    pub maelstrom: Option<fn() -> clap::Command>,
    /// Further commands.
    pub extensions: &'a [Extension],
}

/// A command that another crate implements.
pub struct Extension {
    /// Returns its name and its options.
    pub define: fn() -> clap::Command,
    /// Runs it, and returns the exit code. Signals end it at once.
    pub run: fn(&clap::ArgMatches) -> u8,
}

impl Bundle<'_> {
    /// Returns the definition that parses the arguments.
    pub(crate) fn parser(&self) -> clap::Command {
        crate::args::command_with(self.extensions.iter().map(|extension| (extension.define)()).collect())
            .version(self.version.unwrap_or(env!("CARGO_PKG_VERSION")))
    }

    /// Runs the command in these arguments if it is an extension.
    pub(crate) fn run_extension(&self, matches: &clap::ArgMatches) -> Option<u8> {
        let (name, options) = matches.subcommand()?;
        self.extensions
            .iter()
            .find(|extension| (extension.define)().get_name() == name)
            .map(|extension| (extension.run)(options))
    }

    /// Returns the definition with the options of all commands, for completions and man pages.
    pub(crate) fn described(&self) -> clap::Command {
        let Some(maelstrom) = self.maelstrom else { return self.parser() };

        self.parser().mut_subcommand("maelstrom", |outline| {
            let examples = outline.get_after_help().cloned().unwrap_or_default();
            let about = outline.get_about().cloned().unwrap_or_default();
            let whole = maelstrom().name("maelstrom").bin_name("splitbrain maelstrom");
            whole.no_binary_name(false).disable_version_flag(true).about(about).after_help(examples)
        })
    }
}
