//! Finds the stored files of a release.

use std::env;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

#[derive(Clone, Copy)]
pub struct Release {
    /// The name of the release's folder.
    pub name: &'static str,
}

impl Release {
    pub fn folder(self) -> PathBuf {
        root().join(self.name)
    }

    /// Returns a fresh copy of the stored files, so that a test cannot change the originals.
    pub fn copy_files(self, test: impl AsRef<Path>) -> PathBuf {
        let copy = Path::new(env!("CARGO_TARGET_TMPDIR")).join("compatibility").join(self.name).join(test);
        if copy.exists() {
            fs::remove_dir_all(&copy).unwrap();
        }

        let stored = self.folder().join("files");
        for file in files_below(&stored) {
            let target = copy.join(file.strip_prefix(&stored).unwrap());
            fs::create_dir_all(target.parent().unwrap()).unwrap();
            fs::copy(file, target).unwrap();
        }
        copy
    }

    /// Returns the transcripts that need real servers, or else all others.
    pub fn transcripts(self, with_servers: bool) -> Vec<PathBuf> {
        let mut all = files_below(&self.folder().join("transcripts"));
        all.retain(|path| path.parent().unwrap().ends_with("servers") == with_servers);
        all
    }
}

/// Returns the folder that has a folder for each release.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/compatibility")
}

/// Prepares a command line to run in `folder`. Spaces separate the arguments, and quotes have no special meaning.
pub fn program(line: &str, folder: &Path) -> Command {
    let mut words = line.split_whitespace();
    let name = words.next().expect("a command starts with a program");

    let mut command = Command::new(executable(name));
    command.args(words).current_dir(folder).env("RUST_BACKTRACE", "0").env("PATH", search_path(folder));
    // The loader of a server would search Cargo's folders, and its run would depend on the path of the checkout.
    command.env_remove("LD_LIBRARY_PATH");
    command
}

/// Returns the path of splitbrain, or of one of today's examples.
fn executable(program: &str) -> PathBuf {
    let splitbrain = Path::new(env!("CARGO_BIN_EXE_splitbrain"));
    if program == "splitbrain" {
        return splitbrain.to_owned();
    }

    let example = splitbrain.with_file_name("examples").join(program).with_extension(env::consts::EXE_EXTENSION);
    assert!(example.exists(), "{} is missing: run `cargo build --release --examples`", example.display());
    example
}

/// Puts the release's stubs first, so that a scenario of etcd or Redis is valid on a host without them.
fn search_path(folder: &Path) -> OsString {
    let inherited = env::var_os("PATH").unwrap_or_default();
    env::join_paths([folder.join("bin")].into_iter().chain(env::split_paths(&inherited))).unwrap()
}

pub fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns the lines of a file with their numbers. Skips comments and empty lines.
pub fn read_lines(path: &Path) -> Vec<(usize, String)> {
    let mut lines = Vec::new();
    for (index, line) in read(path).lines().enumerate() {
        if !line.is_empty() && !line.starts_with('#') {
            lines.push((index + 1, line.to_owned()));
        }
    }

    assert!(!lines.is_empty(), "{} checks nothing", path.display());
    lines
}

/// Returns all files in a folder and its subfolders, in the order of their paths.
pub fn files_below(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            files.extend(files_below(&path));
        } else {
            files.push(path);
        }
    }
    files.sort();
    files
}
