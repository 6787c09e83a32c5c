//! Finds the stored files of a release.

use std::env;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

pub struct Release {
    /// The name of the release's folder.
    pub name: &'static str,
}

impl Release {
    pub fn folder(&self) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/compatibility").join(self.name)
    }

    /// Returns a fresh copy of the stored files, so that a test cannot change the originals.
    pub fn copy_files(&self, test: &str) -> PathBuf {
        let copy = Path::new(env!("CARGO_TARGET_TMPDIR")).join("compatibility").join(self.name).join(test);
        if copy.exists() {
            fs::remove_dir_all(&copy).unwrap();
        }

        copy_folder(&self.folder().join("files"), &copy);
        copy
    }

    /// Prepares a command line to run in `folder`. Spaces separate the arguments, and quotes have no special meaning.
    pub fn command(&self, line: &str, folder: &Path) -> Command {
        let mut words = line.split_whitespace();
        let program = words.next().expect("a command starts with a program");

        let mut command = Command::new(executable(program));
        command.args(words).current_dir(folder).env("RUST_BACKTRACE", "0").env("PATH", search_path(folder));
        // The loader of a server would search Cargo's folders, and its run would depend on the path of the checkout.
        command.env_remove("LD_LIBRARY_PATH");
        command
    }
}

/// Returns the path of splitbrain, or of one of today's examples.
fn executable(program: &str) -> PathBuf {
    let splitbrain = Path::new(env!("CARGO_BIN_EXE_splitbrain"));
    if program == "splitbrain" { splitbrain.to_owned() } else { splitbrain.with_file_name("examples").join(program) }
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

fn copy_folder(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();

    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy_folder(&entry.path(), &target);
        } else {
            fs::copy(entry.path(), target).unwrap();
        }
    }
}
