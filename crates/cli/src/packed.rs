//! Opens the archives that `pack` writes. The whole process moves into one, so it can open only one.

use crate::args::Command;
use crate::output::Failure;
use splitbrain_results::Input;
use std::fs::File;
use std::io::Read;
use std::path::Path;

pub(crate) const OTHER_COMMANDS: &str = "this is a packed failure, which has only the files of one run: it works with \
    `replay`, `run`, `trace`, `view` and `inspect`";

/// A file with such a name counts even if it is damaged.
pub(crate) fn is_archive(path: &Path) -> bool {
    const GZIP: [u8; 2] = [0x1f, 0x8b];
    let is_gzip = || {
        let mut start = [0; 2];
        File::open(path).and_then(|mut file| file.read_exact(&mut start)).is_ok() && start == GZIP
    };
    path.is_file() && (path.to_string_lossy().ends_with(".tar.gz") || is_gzip())
}

/// Enters the archive that a command names, if it names one. Returns its failure file.
pub(crate) fn enter(command: &Command) -> Result<Option<Input>, Failure> {
    let path = match command {
        Command::Run(args) => &args.scenario.scenario,
        Command::Trace(args) => &args.run.scenario.scenario,
        Command::View(args) => &args.run.scenario.scenario,
        Command::Inspect(args) => &args.run.scenario.scenario,
        Command::Replay(args) if args.failures.len() == 1 => &args.failures[0],
        _ => return Ok(None),
    };
    if !is_archive(path) {
        return Ok(None);
    }

    let name = path.display().to_string();
    let text = unpack(path).map_err(|why| Failure::Bad(format!("{name} is refused as a packed failure: {why}")))?;
    Ok(Some(Input { origin: name.clone(), name, text }))
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn unpack(path: &Path) -> Result<String, String> {
    use splitbrain_host::pack::{Entered, enter};
    use splitbrain_report::failure::FailureFile;

    let Entered { failure, folder, root } = enter(path)?;
    crate::write::write_outside(folder, root);

    let file: FailureFile =
        serde_json::from_str(&failure).map_err(|error| format!("it has no failure file: {error}"))?;
    let folder = file.host.ok_or("its failure file lacks the key `host`")?.folder;
    std::env::set_current_dir(&folder).map_err(|error| format!("it lacks the folder {folder}: {error}"))?;
    Ok(failure)
}

#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
fn unpack(_: &Path) -> Result<String, String> {
    Err("its programs need Linux on x86-64".to_owned())
}
