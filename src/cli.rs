//! The command line, with the built-in protocols, scenarios, experiments and claims.

mod driver;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod exec;
mod maelstrom;

use crate::registry::{Entry, built_in};
use maelstrom::Translation;
use splitbrain_cli::{Bundle, Extension, Next, main_with_bundle};
use splitbrain_programs::native_entries;
use splitbrain_report::files::scenario::text;
use std::ffi::OsString;
use std::io::Write;
use std::process::ExitCode;

/// `build.rs` lists the files of `scenarios/` and `examples/servers/`, and finds the commit.
static FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/scenarios.rs"));
const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (", env!("SPLITBRAIN_BUILT_FROM"), ")");

/// Runs the command line for the built-in protocols, for Maelstrom programs, for real servers and for `own`.
///
/// A protocol in `own` replaces a built-in one with the same name.
pub fn main(own: &[Entry]) -> ExitCode {
    let args: Vec<OsString> = std::env::args_os().collect();
    if let Some(code) = driver::run_early(&args) {
        return ExitCode::from(code);
    }

    let mut entries = [built_in(), native_entries(), splitbrain_servers::entries()].concat();
    #[cfg(feature = "scripts")]
    entries.push(splitbrain_script::entry());
    entries.retain(|entry| own.iter().all(|mine| mine.name != entry.name));
    entries.extend_from_slice(own);

    let has_wasi = own.iter().any(|entry| entry.name == "maelstrom");
    let run_maelstrom = |matches: &_| match maelstrom::translate(matches, &entries, has_wasi) {
        Some(Translation { args, scenario, file }) => Next::Run { args, file: file.zip(scenario.as_ref().map(text)) },
        None => Next::Forward,
    };
    let extensions = [
        Extension { define: maelstrom::define, run: &run_maelstrom },
        #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
        Extension { define: exec::define, run: &|matches| Next::Exit(exec::run(matches)) },
        Extension { define: driver::define, run: &|matches| Next::Exit(driver::run(matches)) },
    ];
    let sources = [splitbrain_consensus::SOURCES, splitbrain_commit::SOURCES, splitbrain_placement::SOURCES];
    let sources: Vec<_> = sources.into_iter().flatten().collect();
    let bundle = Bundle { files: FILES, version: Some(VERSION), sources: &sources, extensions: &extensions };

    let new = maelstrom::options_of_new(&args);
    let code = match new.and_then(|matches| maelstrom::translate_new(&matches, &entries, has_wasi)) {
        Some(Translation { scenario: Some(new), file, .. }) => {
            splitbrain_cli::write_scenario(&entries, &text(&new), file.as_deref())
        }
        Some(invalid) => main_with_bundle(&entries, &bundle, invalid.args),
        None => main_with_bundle(&entries, &bundle, args),
    };

    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    splitbrain_host::exec::await_machines();
    code
}

/// Writes a line to standard error. If that fails, there is no way to report it.
fn say(line: &str) {
    let _ = writeln!(std::io::stderr(), "{}", splitbrain_core::text::escape::line(line));
}
