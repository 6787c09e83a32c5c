//! A program whose `schema` command panics outside a run. No input causes an internal error in the other programs.

#![warn(clippy::all)]

fn main() -> std::process::ExitCode {
    let mut entry = splitbrain::registry::built_in().remove(0);
    entry.config_schema = || panic!("this schema always fails");

    splitbrain::main(&[entry])
}
