//! The command-line tool, with the protocols that are part of splitbrain.

fn main() -> std::process::ExitCode {
    splitbrain::main(&[])
}
