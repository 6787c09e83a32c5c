//! Lets a failure of programs find its files under their recorded paths: those in an archive from `pack`, or else the
//! current directory. The whole process moves for that, so it can serve only one such failure.

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod namespace;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) mod packed;

use crate::args::Command;
use crate::shared::output::Failure;
use splitbrain_core::programs::host::HostRecord;
use splitbrain_results::Input;
use splitbrain_scenario::{json_of, read_text};
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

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

pub(crate) fn needs_own_process(path: &Path) -> bool {
    is_archive(path) || from_other_folder(path).is_some()
}

pub(crate) struct Moved {
    pub failure: Input,
    pub is_packed: bool,
}

/// Moves this process if the file of a command needs that.
pub(crate) fn begin(command: &Command) -> Result<Option<Moved>, Failure> {
    let path = match command {
        Command::Run(args) => &args.scenario.scenario,
        Command::Trace(args) if args.diff.is_none() => &args.run.scenario.scenario,
        Command::View(args) if args.diff.is_none() => &args.run.scenario.scenario,
        Command::Inspect(args) => &args.run.scenario.scenario,
        Command::Pack(args) if !is_archive(&args.run.scenario.scenario) => &args.run.scenario.scenario,
        Command::Replay(args) if args.failures.len() == 1 => &args.failures[0],
        _ => return Ok(None),
    };

    let (name, is_packed) = (path.display().to_string(), is_archive(path));
    let text = match is_packed {
        true => Some(
            native::unpack(path)
                .map_err(|why| Failure::Bad(format!("{name} is refused as a packed failure: {why}")))?,
        ),
        false => from_other_folder(path).map(|(text, folder)| {
            native::move_to(&folder);
            text
        }),
    };
    Ok(text.map(|text| Moved { failure: Input { origin: name.clone(), name, text }, is_packed }))
}

/// Returns the text of a failure file and its folder, if the current directory can stand in for that one.
///
/// The number of names in a path decides how many calls Python needs to resolve it, and each call takes time.
fn from_other_folder(path: &Path) -> Option<(String, PathBuf)> {
    #[derive(serde::Deserialize)]
    struct Recorded {
        host: HostRecord,
    }

    let text = read_text(path.is_file().then_some(path)?).ok()?;
    let Recorded { host } = text.contains("\"milestones\"").then(|| json_of(&text).ok())??;
    let (folder, here) = (PathBuf::from(&host.folder), std::env::current_dir().ok()?);

    // Neither may hide the other, and `..` would lead elsewhere.
    let leaves = |part: &Path| {
        let goes_up = part.ends_with("..") || part.read_link().is_ok_and(|target| target.is_relative());
        goes_up && !part.canonicalize().is_ok_and(|end| end.starts_with(&here))
    };
    let mut own = host.files.keys().filter(|name| name.starts_with("./")).flat_map(|name| Path::new(name).ancestors());
    let is_apart = folder.is_absolute() && !here.starts_with(&folder) && !folder.starts_with(&here);
    (is_apart && !own.any(leaves)).then_some((text, folder))
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod native {
    use super::{namespace, packed};
    use crate::shared::output::{plain, say};
    use crate::shared::write::write_outside;
    use splitbrain_report::files::failure::FailureFile;
    use std::path::Path;

    pub fn unpack(path: &Path) -> Result<String, String> {
        let (failure, outside) = packed::enter(path)?;
        write_outside(outside.folder, outside.root);

        let file: FailureFile =
            serde_json::from_str(&failure).map_err(|error| format!("it has no failure file: {error}"))?;
        let folder = file.host.ok_or("its failure file lacks the key `host`")?.folder;
        std::env::set_current_dir(&folder).map_err(|error| format!("it lacks the folder {folder}: {error}"))?;
        Ok(failure)
    }

    /// The run may well be the same without that.
    pub fn move_to(folder: &Path) {
        match namespace::move_to(folder) {
            Ok(outside) => write_outside(outside.folder, outside.root),
            Err(error) => {
                say(&format!("warning: this folder cannot appear as {}: {}", folder.display(), plain(&error)))
            }
        }
    }
}

#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
mod native {
    use std::path::Path;

    pub fn unpack(_: &Path) -> Result<String, String> {
        Err("its programs need Linux on x86-64".to_owned())
    }

    pub fn move_to(_: &Path) {}
}
