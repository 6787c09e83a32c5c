//! Reads the test templates of Antithesis: folders of executables, whose names say when they run.

use serde::Serialize;
use splitbrain_core::node::NodeId;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Prefix {
    First,
    Parallel,
    Serial,
    Singleton,
    Anytime,
    Eventually,
    Finally,
}

const PREFIXES: [(&str, Prefix); 7] = [
    ("first_", Prefix::First),
    ("parallel_driver_", Prefix::Parallel),
    ("serial_driver_", Prefix::Serial),
    ("singleton_driver_", Prefix::Singleton),
    ("anytime_", Prefix::Anytime),
    ("eventually_", Prefix::Eventually),
    ("finally_", Prefix::Finally),
];

impl Prefix {
    fn of(path: &Path) -> Option<Prefix> {
        PREFIXES.iter().find(|(start, _)| name(path).starts_with(start) && !path.is_dir()).map(|(_, prefix)| *prefix)
    }

    pub fn is_driver(self) -> bool {
        matches!(self, Prefix::Parallel | Prefix::Serial | Prefix::Singleton)
    }

    /// Returns whether such commands run while there are faults.
    pub fn is_of_workload(self) -> bool {
        self.is_driver() || self == Prefix::Anytime
    }

    pub fn is_last(self) -> bool {
        matches!(self, Prefix::Eventually | Prefix::Finally)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct TestCommand {
    /// Empty if `tests` names the template itself.
    pub template: String,
    /// Its path below `tests`.
    pub name: String,
    pub prefix: Prefix,
    pub node: NodeId,
}

#[derive(Default)]
pub struct Found {
    pub commands: Vec<TestCommand>,
    /// The executables that are neither commands nor helpers.
    pub strays: Vec<PathBuf>,
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Returns the entries of a folder by name, without helpers, hidden files and the backups of editors.
fn entries(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let entries =
        folder.read_dir().map_err(|error| format!("the folder `{}` cannot be read: {error}", folder.display()))?;
    let counts = |name: String| !name.starts_with("helper_") && !name.starts_with('.') && !name.ends_with('~');
    let mut paths: Vec<PathBuf> =
        entries.flatten().map(|entry| entry.path()).filter(|path| counts(name(path))).collect();
    paths.sort_unstable();
    Ok(paths)
}

/// Reads one template, or a folder of them.
pub fn read(folder: &Path, node: NodeId) -> Result<Found, String> {
    let (mut found, all) = (Found::default(), entries(folder)?);
    found.add("", &all, node);
    for inner in all.iter().filter(|path| path.is_dir()) {
        found.add(&name(inner), &entries(inner)?, node);
    }

    if found.commands.is_empty() {
        let (folder, prefixes) = (folder.display(), PREFIXES.map(|(start, _)| start).join(", "));
        return Err(format!("`{folder}` has no test command: expected files whose names start with {prefixes}"));
    }
    Ok(found)
}

impl Found {
    fn add(&mut self, template: &str, paths: &[PathBuf], node: NodeId) {
        for path in paths {
            let name = Path::new(template).join(name(path)).to_string_lossy().into_owned();
            let is_executable =
                path.metadata().is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0);
            match Prefix::of(path) {
                Some(prefix) => self.commands.push(TestCommand { template: template.to_owned(), name, prefix, node }),
                None => self.strays.extend(is_executable.then(|| path.clone())),
            }
        }
    }
}
