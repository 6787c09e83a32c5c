//! Prints and writes the smallest form of a failing run.

use crate::shared::output::{Failure, print, print_report, warn_once};
use crate::shared::progress::Progress;
use crate::shared::provenance::stamped;
use crate::shared::write::{Destination, Format, claim, write_files};
use serde_json::{Value, json};
use splitbrain_core::node::Digest;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_explain::smallest::{Failing, Shrunk};
use splitbrain_report::files::scenario::text;
use splitbrain_report::files::smallest::{concise, summary};
use splitbrain_report::text::run::{command, permission, program, quoted_path};
use splitbrain_report::text::smallest;
use splitbrain_scenario::Scenario;
use std::path::{Path, PathBuf};

/// Shrinks a run, and shows the progress on a terminal.
pub(crate) fn shrink(failing: Failing, by_steps: bool, quiet: bool) -> Shrunk {
    let mut progress = Progress::new(quiet);
    failing.shrink(by_steps, &mut |stage| progress.say(&smallest::progress(stage)))
}

/// Claims the file of `--out` for a shrunk run.
pub(crate) fn claim_out(out: Option<&Path>) -> Result<Option<Destination>, Failure> {
    out.map(|path| claim(path, Format::Shrunk)).transpose()
}

/// Prints the report on a shrunk run, writes the run to a file, and prints the commands for that file.
pub(crate) fn show(
    scenario: &Scenario,
    shrunk: &Shrunk,
    report: &str,
    out: Option<&Destination>,
) -> Result<(), Failure> {
    print_report(&format!("{report}\n"))?;

    let usual = usual_path(scenario, shrunk);
    if let Some(out) = out {
        write(scenario, shrunk, out)?;
    } else if let Err(why) = claim(&usual, Format::Shrunk).and_then(|file| write(scenario, shrunk, &file)) {
        // Nobody has asked for this file, so it must not change the exit code.
        warn_once(format!("{why}; --out chooses another file"));
        return print(&joined([Sheet::line("repeat", command("run", scenario, shrunk.original.seed()))]));
    }

    let path = out.map_or(usual.as_path(), Destination::path);
    let (path, program, permission) = (quoted_path(&path.display().to_string()), program(), permission());
    print(&joined([
        Sheet::line("written", &path),
        Sheet::line("repeat", format!("{program} run {path}{permission}")),
        Sheet::line("trace", format!("{program} trace {path} --why{permission}")),
        Sheet::line("view", format!("{program} view {path}{permission}")),
    ]))
}

/// Returns a path that depends on the content, so that one failure never replaces another.
fn usual_path(scenario: &Scenario, shrunk: &Shrunk) -> PathBuf {
    let fingerprint = Digest::fingerprint(&json!(shrunk.file()).to_string()) as u32;
    let name = format!("{}-{}", scenario.file.protocol, shrunk.failure.reason.check);
    let name = name.replace(|letter: char| !letter.is_alphanumeric(), "-");
    Path::new("output/shrunk").join(format!("{name}-{fingerprint:08x}.json"))
}

/// Writes a shrunk run as a scenario.
pub(crate) fn write(scenario: &Scenario, shrunk: &Shrunk, file: &Destination) -> Result<(), Failure> {
    write_files(&[file.data(&text(&stamped(concise(scenario, shrunk))))])
}

/// Describes a shrunk run as JSON, with the scenario that repeats it.
pub(crate) fn as_json(scenario: &Scenario, shrunk: &Shrunk) -> Value {
    let mut json = summary(shrunk);
    json["file"] = stamped(concise(scenario, shrunk));
    json
}
