//! The command-line tool, with the protocols that are part of splitbrain.

#[global_allocator]
static ALLOCATOR: splitbrain_allocator::Limited = splitbrain_allocator::Limited;

fn main() -> std::process::ExitCode {
    splitbrain::main(&[])
}
