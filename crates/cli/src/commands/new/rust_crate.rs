//! `new --crate`: writes a Rust crate, by default with a small protocol and its tests.

use crate::shared::output::{Failure, print};
use crate::shared::write::{Kind, claim, write_new};
use splitbrain_core::text::escape::joined;
use splitbrain_report::text::run::quoted_path;
use std::path::{Path, PathBuf};

const LIBRARY: &str = include_str!("../../../templates/lib.rs");

/// The names with which the new crate would hide a crate that it needs.
const TAKEN: [&str; 6] = ["splitbrain", "splitbrain_base", "std", "core", "alloc", "test"];

/// A crate that does not exist yet.
pub(super) struct NewCrate<'a> {
    folder: &'a str,
    pub name: &'a str,
    /// A copy of the splitbrain repository. Without one, the crate depends on the package of this version.
    repository: Option<PathBuf>,
}

impl<'a> NewCrate<'a> {
    /// Checks the folder, the name, and the repository that the user has named.
    pub fn at(folder: &'a str, source: Option<&Path>) -> Result<Self, Failure> {
        let path = Path::new(folder);
        let name = name_of(path)?;
        claim(path, Kind::NewFolder)?;

        let repository = match source {
            Some(source) => Some(repository(source).ok_or_else(|| no_repository(source))?),
            None => repository(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")),
        };
        Ok(NewCrate { folder, name, repository })
    }

    /// Returns the line of a manifest that selects a package, which is in `subfolder` of the repository.
    pub fn dependency(&self, subfolder: Option<&str>) -> String {
        let Some(mut path) = self.repository.clone() else {
            return format!("version = \"{}\"", env!("CARGO_PKG_VERSION"));
        };
        path.extend(subfolder);
        // A string of JSON is also one of TOML.
        format!("path = {}", serde_json::json!(path))
    }

    pub fn write_file(&self, path: &str, text: &str) -> Result<(), Failure> {
        write_new(&Path::new(self.folder).join(path), text)
    }

    /// Writes what every crate has, and prints the command to run next.
    pub fn finish(&self, manifest: &str, command: &str) -> Result<u8, Failure> {
        self.write_file("Cargo.toml", manifest)?;
        self.write_file(".gitignore", "/target\n")?;

        // The crate starts with the versions that splitbrain is tested with. Cargo removes those that it does not need.
        if let Some(Ok(lock)) = self.repository.as_ref().map(|path| std::fs::read_to_string(path.join("Cargo.lock"))) {
            self.write_file("Cargo.lock", &lock)?;
        }

        let next = format!("cd {} && {command}", quoted_path(self.folder));
        print(&joined([format!("written to {}", self.folder), String::new(), next]))?;
        Ok(0)
    }

    pub fn write_actor(&self) -> Result<u8, Failure> {
        self.write_file("src/lib.rs", LIBRARY)?;
        self.finish(&manifest(self.name, &self.dependency(Some("crates/base"))), "cargo test")
    }
}

/// Returns the name of the crate, which is the last part of its path.
fn name_of(path: &Path) -> Result<&str, Failure> {
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    if !name.starts_with(|c: char| c.is_ascii_alphabetic()) || !name.chars().all(is_allowed) {
        let expected = "expected a letter, and then letters, digits, `-` and `_`";
        return Err(Failure::Bad(format!("--crate: `{}` is not the name of a crate: {expected}", path.display())));
    }
    if TAKEN.contains(&name.replace('-', "_").as_str()) {
        return Err(Failure::Bad(format!(
            "--crate: the new crate needs a library called `{name}`: choose another name"
        )));
    }
    Ok(name)
}

/// Returns the absolute path of a folder if it contains the source of splitbrain.
fn repository(folder: &Path) -> Option<PathBuf> {
    let folder = folder.canonicalize().ok().filter(|folder| folder.to_str().is_some())?;
    folder.join("crates/simple/Cargo.toml").is_file().then_some(folder)
}

fn no_repository(folder: &Path) -> Failure {
    let expected = "expected the splitbrain repository, with `crates/simple/Cargo.toml`, under a path in UTF-8";
    Failure::Bad(format!("--source {}: {expected}", folder.display()))
}

fn manifest(name: &str, dependency: &str) -> String {
    format!(
        r#"[package]
name = "{name}"
version = "0.1.0"
edition = "2024"

[dependencies.splitbrain]
package = "splitbrain-base"
{dependency}
default-features = false
features = ["pages"] # a web page for each failure

[profile.dev.package."*"] # a quicker first build: you neither debug nor edit these crates
debug = false
incremental = false

[profile.release]
overflow-checks = true # release builds then find the same arithmetic errors as debug builds

[workspace] # remove this line to make the crate a member of a workspace around it
"#
    )
}
