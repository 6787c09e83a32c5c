//! Builds and runs the programs in `benches/peers`, a separate crate.

use std::path::{Path, PathBuf};
use std::process::Command;

/// Builds the programs and returns their folder. This needs the network or a cache of the dependencies.
pub fn build() -> PathBuf {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("benches/peers");
    let built = Command::new(env!("CARGO")).args(["build", "--release", "--quiet"]).current_dir(&folder).status();
    assert!(built.expect("cargo runs").success(), "benches/peers could not be built");
    folder.join("target/release")
}

/// Runs a program and returns the numbers that it prints.
pub fn run(program: &Path, args: [u64; 2]) -> Vec<f64> {
    numbers(Command::new(program).args(args.map(|number| number.to_string())))
}

/// Runs a command and returns the numbers that it prints.
pub fn numbers(command: &mut Command) -> Vec<f64> {
    let output = command.output().expect("the peer runs");
    assert!(output.status.success(), "{command:?} has failed: {}", String::from_utf8_lossy(&output.stderr));
    let printed = String::from_utf8_lossy(&output.stdout);
    printed.split_whitespace().map(|word| word.parse().expect("a peer prints numbers")).collect()
}

/// Returns the median.
pub fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}
