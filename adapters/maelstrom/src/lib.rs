//! Splitbrain with a runtime for Maelstrom programs that are compiled to WASI.
//!
//! The clock, the random numbers and the files of a module are simulated, on every platform. Everything else about
//! Maelstrom programs is in `splitbrain-programs`.

mod wasi;

use splitbrain::registry::Entry;
use std::process::ExitCode;

/// A node that runs a Maelstrom program. With `LOG`, the program also reports the facts of a replicated log.
pub type Host<const LOG: bool> = splitbrain_programs::Host<LOG, wasi::Wasmtime>;

/// Returns the protocols `maelstrom` and `maelstrom-log`.
pub fn entries() -> [Entry; 2] {
    splitbrain_programs::entries::<wasi::Wasmtime>()
}

/// Runs the command line: all commands of splitbrain, with these protocols.
pub fn main() -> ExitCode {
    splitbrain::main(&entries())
}
