//! The command-line tool, with the protocols that are part of splitbrain.

// A program that links this crate gets its allocator.
use splitbrain_allocator as _;

fn main() -> std::process::ExitCode {
    splitbrain::main(&[])
}
