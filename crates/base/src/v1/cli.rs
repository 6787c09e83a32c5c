//! The command line for a list of protocols.

use super::convert::all_to_inner;
use super::registry::Entry;
use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;

/// Runs the command line for these protocols.
pub fn main(entries: &[Entry]) -> ExitCode {
    splitbrain_cli::main(&all_to_inner(entries))
}

/// Runs the command line like [`main`], but with these arguments. The first one is the name of the program.
pub fn main_with(entries: &[Entry], args: Vec<OsString>) -> ExitCode {
    splitbrain_cli::main_with(&all_to_inner(entries), args)
}

/// Does what `new` does with a scenario: prints it, or writes it to a file that does not exist yet.
pub fn write_scenario(entries: &[Entry], text: &str, out: Option<&Path>) -> ExitCode {
    splitbrain_cli::write_scenario(&all_to_inner(entries), text, out)
}
