//! All commands of splitbrain, for Maelstrom programs.

fn main() -> std::process::ExitCode {
    splitbrain_maelstrom::main()
}
