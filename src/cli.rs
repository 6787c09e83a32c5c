//! The command line, with the built-in protocols, scenarios, experiments and claims.

use crate::registry::{Entry, built_in};
use splitbrain_base::cli::{Bundle, Extension, main_with_bundle};
use splitbrain_base::report::scenario::text;
use splitbrain_programs::native_entries;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
use splitbrain_programs_cli::exec;
use splitbrain_programs_cli::{Translation, driver, translate};
use std::ffi::OsString;
use std::process::ExitCode;

pub use splitbrain_base::cli::write_scenario;

/// `build.rs` lists the files of `scenarios/` and `examples/servers/`, and finds the commit.
static BUNDLE: Bundle = Bundle {
    files: include!(concat!(env!("OUT_DIR"), "/scenarios.rs")),
    version: Some(concat!(env!("CARGO_PKG_VERSION"), " (", env!("SPLITBRAIN_BUILT_FROM"), ")")),
    maelstrom: Some(splitbrain_programs_cli::command),
    extensions: &[
        #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
        Extension { define: exec::define, run: exec::run },
        Extension { define: driver::define, run: driver::run },
    ],
};

/// Runs the command line for the built-in protocols, for Maelstrom programs, for real servers and for `own`.
///
/// A protocol in `own` replaces a built-in one with the same name.
pub fn main(own: &[Entry]) -> ExitCode {
    main_with(own, std::env::args_os().collect())
}

/// Runs the command line like [`main`], but with these arguments. The first one is the name of the program.
pub fn main_with(own: &[Entry], args: Vec<OsString>) -> ExitCode {
    if let Some(code) = driver::run_early(&args) {
        return ExitCode::from(code);
    }

    let mut entries = [built_in(), native_entries(), splitbrain_servers::entries()].concat();
    entries.retain(|entry| own.iter().all(|mine| mine.name != entry.name));
    entries.extend(own.iter().cloned());

    let has_wasi = own.iter().any(|entry| entry.name == "maelstrom");
    let code = match translate(&entries, has_wasi, args) {
        Translation::Run(args) => main_with_bundle(&entries, &BUNDLE, args),
        Translation::WriteAndRun(args, scenario, file) => {
            match splitbrain_base::cli::replace_file(&file, &text(&scenario)) {
                Ok(()) => main_with_bundle(&entries, &BUNDLE, args),
                Err(code) => code,
            }
        }
        Translation::Write(scenario, out) => write_scenario(&entries, &text(&scenario), out.as_deref()),
    };

    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    exec::await_machines();
    code
}
