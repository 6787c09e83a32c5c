//! The command-line tool, with the protocols that are part of splitbrain.

#[cfg(feature = "allocator")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    splitbrain::main(&[])
}
