//! The command line for a list of protocols.

use super::convert::all_to_inner;
use super::registry::Entry;
use splitbrain_cli::{Bundle, main_with_bundle};
use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;

/// Runs the command line for these protocols.
pub fn main(entries: &[Entry]) -> ExitCode {
    main_with(entries, std::env::args_os().collect())
}

/// Runs the command line like [`main`], but with these arguments. The first one is the name of the program.
pub fn main_with(entries: &[Entry], args: Vec<OsString>) -> ExitCode {
    main_with_bundle(&all_to_inner(entries), &Bundle::default(), args)
}

/// Does what `new` does with a scenario: prints it, or writes it to a file that does not exist yet.
pub fn write_scenario(entries: &[Entry], text: &str, out: Option<&Path>) -> ExitCode {
    splitbrain_cli::write_scenario(&all_to_inner(entries), text, out)
}
