//! `maelstrom`: passes the command line on to `splitbrain-maelstrom`. That is a separate program, so that the default
//! build needs no WebAssembly runtime.

use crate::shared::output::{Failure, plain};
use std::env;
use std::process::Command;

const PROGRAM: &str = "splitbrain-maelstrom";

/// Runs the program from the folder of this one, or else from the search path. Returns its exit code.
pub(crate) fn forward() -> Result<u8, Failure> {
    let name = format!("{PROGRAM}{}", env::consts::EXE_SUFFIX);
    let sibling = env::current_exe().ok().map(|own| own.with_file_name(&name)).filter(|path| path.is_file());
    let mut command = Command::new(sibling.unwrap_or_else(|| name.into()));
    replace_with(command.args(env::args_os().skip(1))).map_err(|error| {
        let why = plain(&error);
        Failure::Bad(format!(
            "`{PROGRAM}` cannot start: {why}; install it with `cargo install --path adapters/maelstrom`"
        ))
    })
}

/// Replaces this process, so that signals reach the other program.
#[cfg(unix)]
fn replace_with(command: &mut Command) -> std::io::Result<u8> {
    Err(std::os::unix::process::CommandExt::exec(command))
}

#[cfg(not(unix))]
fn replace_with(command: &mut Command) -> std::io::Result<u8> {
    Ok(command.status()?.code().map_or(70, |code| code as u8))
}
