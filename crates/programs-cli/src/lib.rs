//! The command `maelstrom`, which turns Maelstrom's options into a scenario, and the commands `exec` and `driver`.
//!
//! It is apart from `splitbrain-programs`, whose nodes would otherwise share unoptimised generic code with clap.

pub mod driver;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub mod exec;
pub mod maelstrom;
mod options;
mod translate;

/// Writes a line to standard error. If that fails, there is no way to report it.
fn say(line: &str) {
    use std::io::Write;
    let _ = writeln!(std::io::stderr(), "{}", splitbrain_core::spec::escape::line(line));
}
