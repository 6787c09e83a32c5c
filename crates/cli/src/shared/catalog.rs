//! Resolves a name on the command line to a protocol, a file on disk or a built-in file.
//!
//! A built-in file has the same path as in the repository, such as `scenarios/raft/leader-crash.json`. So its id, its
//! output folder and the commands that repeat its runs are the same everywhere.

use crate::shared::files::{in_folder, json_files, on_disk, unreadable};
use crate::shared::output::{Failure, say};
use splitbrain_core::programs::monitor::Progress;
use splitbrain_registry::{Entry, named};
use splitbrain_results::Input;
use std::path::{Component, Path, PathBuf};

/// The folder that contains all built-in files.
pub(crate) const SCENARIOS: &str = "scenarios";
/// The folder of experiments.
pub(crate) const CHARTS: &str = "scenarios/charts";
/// The folder of claims.
pub(crate) const CLAIMS: &str = "scenarios/claims";
/// The folder of scenarios with real servers. They need other programs, so `sweep scenarios` must not include them.
pub(crate) const SERVERS: &str = "examples/servers";
/// The folder of protocols in JavaScript.
pub(crate) const SCRIPTS: &str = "examples/scripts";

/// The folder of examples with several files, each in a folder of its own.
const PROJECTS: &str = "examples/projects/";

/// The protocols and files of the program.
pub(crate) struct Catalog<'e> {
    pub entries: &'e [Entry],
    /// The path and the text of each built-in file.
    pub built_in: &'e [(&'e str, &'e str)],
    /// For `merge`: the files that the shards have read. After [a move](crate::shared::travel): its failure file.
    /// They replace all others.
    pub stored: &'e [Input],
    /// For `merge`: whether the shards have measured a loss only as lost messages.
    pub has_one_reading: bool,
    /// Whether opening a scenario checks that its servers start. An archive has only the files of its one run.
    pub tries_start: bool,
    /// Whether a scenario opens only if this host has its programs.
    pub needs_programs: bool,
    /// Shows a slow start of servers, unless the user wants silence.
    pub progress: Option<Progress>,
}

impl<'e> Catalog<'e> {
    /// Returns whether this is the text of a built-in file.
    pub fn is_built_in(&self, text: &str) -> bool {
        self.built_in.iter().any(|(_, built_in)| *built_in == text)
    }

    /// Returns the file that the shards of a merge have read under this name.
    pub fn stored(&self, name: &Path) -> Option<&'e Input> {
        self.stored.iter().find(|input| Path::new(&input.name) == name)
    }

    /// Returns the names of all files that the shards of a merge have read, or `None` in other commands.
    pub fn stored_names(&self) -> Option<Vec<PathBuf>> {
        (!self.stored.is_empty()).then(|| self.stored.iter().map(|input| PathBuf::from(&input.name)).collect())
    }

    /// Returns the protocol with this name, unless a file has the same name.
    pub fn protocol(&self, name: &Path) -> Option<&'e Entry> {
        named(self.entries, name.to_str()?).filter(|entry| entry.is_named(name))
    }

    /// Returns the path of the scenario, experiment or claim with this name.
    pub fn file(&self, name: &Path) -> Option<PathBuf> {
        let found = self.file_in(&[SCENARIOS, CHARTS, SERVERS], name);
        // A bare number is more likely a misplaced seed than a claim.
        let is_number = name.to_string_lossy().parse::<u64>().is_ok();
        if found.is_some() || is_number { found } else { self.claim(name) }
    }

    /// Returns the path of a claim. `58-a-third-is-a-quorum` also has the names `58` and `a-third-is-a-quorum`.
    pub fn claim(&self, name: &Path) -> Option<PathBuf> {
        if let Some(path) = self.file_in(&[SCENARIOS, CLAIMS], name) {
            return Some(path);
        }

        let wanted = short_name(name.to_str()?);
        let wanted = wanted.strip_prefix("claims/").unwrap_or(wanted);
        for path in self.known_in(CLAIMS).ok()? {
            let (number, words) = stem(&path).split_once('-').unwrap_or_default();
            if [stem(&path), number, number.trim_start_matches('0'), words].contains(&wanted) {
                return Some(path);
            }
        }
        None
    }

    /// Looks for a file in the working directory and in these folders: first on disk, then among the built-in files.
    fn file_in(&self, folders: &[&str], name: &Path) -> Option<PathBuf> {
        if name == Path::new("-") {
            return Some(name.to_owned());
        }

        let mut paths = Vec::new();
        for path in places(folders, name) {
            let mut with_extension = path.clone().into_os_string();
            with_extension.push(".json");
            paths.extend([path, with_extension.into()]);
        }

        // A folder of results often has the name of its scenario, and must not hide it.
        let own = paths.iter().find(|path| on_disk(path) && !path.is_dir());
        own.or_else(|| paths.iter().find(|path| self.text(path).is_some())).cloned()
    }

    /// Returns the text of the built-in file with exactly this path, unless the path exists on disk.
    pub fn text(&self, path: &Path) -> Option<&'e str> {
        let (_, text) = self.built_in.iter().find(|(file, _)| Path::new(file) == path)?;
        (!on_disk(path)).then_some(*text)
    }

    /// Returns the names of the examples with several files.
    pub fn projects(&self) -> Vec<&'e str> {
        self.built_in
            .iter()
            .filter_map(|(path, _)| path.strip_prefix(PROJECTS)?.strip_suffix("/scenario.json"))
            .collect()
    }

    /// Returns the path within such an example, and the text, of each of its files.
    pub fn project(&self, name: &str) -> impl Iterator<Item = (&'e str, &'e str)> {
        let folder = format!("{PROJECTS}{name}/");
        self.built_in.iter().filter_map(move |(path, text)| Some((path.strip_prefix(&folder)?, *text)))
    }

    /// Returns the built-in files below a folder, sorted by name.
    pub fn built_in_below(&self, folder: &Path) -> Vec<PathBuf> {
        let mut paths = Vec::new();
        for (file, _) in self.built_in {
            if Path::new(file).parent().is_some_and(|parent| parent.starts_with(folder)) {
                paths.push(PathBuf::from(file));
            }
        }
        paths.sort();
        paths
    }

    /// Returns the files below a folder: first those on disk, then the built-in ones.
    pub fn known_in(&self, folder: &str) -> Result<Vec<PathBuf>, Failure> {
        let folder = Path::new(folder);
        let mut paths = Vec::new();
        if on_disk(folder) {
            paths = in_folder(folder).map_err(|error| unreadable(folder, &error))?;
        }
        paths.extend(self.built_in_below(folder));
        Ok(paths)
    }

    /// Returns the path of the folder with this name.
    pub fn folder(&self, name: &Path) -> Option<PathBuf> {
        places(&[SCENARIOS], name).into_iter().find(|path| path.is_dir() || !self.built_in_below(path).is_empty())
    }

    /// Returns at least one file below a folder, sorted by name. A folder on disk hides the whole built-in folder, so
    /// that `sweep scenarios` runs only the user's files.
    pub fn files_below(&self, folder: &Path) -> Result<Vec<PathBuf>, Failure> {
        if on_disk(folder) {
            self.note_hidden(folder);
            return json_files(folder);
        }

        let paths = self.built_in_below(folder);
        if paths.is_empty() {
            let why = "does not exist, and this program has no built-in files: create the folder, or name a file";
            return Err(Failure::Bad(format!("./{} {why}", folder.display())));
        }
        Ok(paths)
    }

    /// Says so if `claims` or `chart --all` leave out built-in files, because the user may have copied just one.
    fn note_hidden(&self, folder: &Path) {
        if folder != Path::new(CHARTS) && folder != Path::new(CLAIMS) {
            return;
        }
        if self.built_in_below(folder).iter().any(|path| !on_disk(path)) {
            say(&format!("note: ./{} exists, so the built-in files of this folder are left out", folder.display()));
        }
    }

    /// Returns the files of a folder, or `None` if the name means a protocol, a single file or nothing.
    pub fn expand(&self, name: &Path) -> Result<Option<Vec<PathBuf>>, Failure> {
        if self.protocol(name).is_some() {
            return Ok(None);
        }
        let Some(folder) = self.folder(name) else { return Ok(None) };
        if !name.is_dir() && self.file(name).is_some() {
            return Ok(None);
        }
        self.files_below(&folder).map(Some)
    }
}

/// Returns the paths that a name can mean. A name that starts with `.`, `..` or `/` means only itself.
fn places(folders: &[&str], name: &Path) -> Vec<PathBuf> {
    let mut paths = vec![name.to_owned()];
    if name.components().all(|part| matches!(part, Component::Normal(_))) {
        for folder in folders {
            paths.push(Path::new(folder).join(name));
        }
    }
    paths
}

/// Returns a path without `scenarios/` and `.json`.
pub(crate) fn short_name(path: &str) -> &str {
    let path = path.strip_prefix("scenarios/").unwrap_or(path);
    path.strip_suffix(".json").unwrap_or(path)
}

/// Returns the name of a file without its folder and its extension.
pub(crate) fn stem(path: &Path) -> &str {
    path.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default()
}
