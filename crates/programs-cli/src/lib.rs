//! The command `maelstrom`, which turns Maelstrom's options into a scenario.
//!
//! It is apart from `splitbrain-programs`, whose nodes would otherwise share unoptimised generic code with clap.

mod options;
mod translate;

pub use translate::{Translation, translate};

/// Returns the definition of the options, for completions and man pages.
#[doc(hidden)]
pub fn command() -> clap::Command {
    <options::Options as clap::CommandFactory>::command()
}
