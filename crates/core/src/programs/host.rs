//! What the programs of a run take from the host, as a failure file records it.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// The variables that say where software is.
pub const LOCATIONS: [&str; 14] = [
    "PATH",
    "HOME",
    "LD_LIBRARY_PATH",
    "JAVA_HOME",
    "PYTHONPATH",
    "VIRTUAL_ENV",
    "NODE_PATH",
    "PYENV_VERSION",
    "PYENV_ROOT",
    "PYTHONHOME",
    "CLASSPATH",
    "GEM_HOME",
    "GEM_PATH",
    "LD_PRELOAD",
];

/// The variables that programs inherit. Any other could be a secret, and would make a run depend on the terminal.
const INHERITED: [&str; 9] =
    ["PATH", "HOME", "LANG", "LD_LIBRARY_PATH", "JAVA_HOME", "PYTHONPATH", "VIRTUAL_ENV", "NODE_PATH", "PYENV_VERSION"];

/// The name of the processor that is the same on every host.
pub const FIXED_CPU: &str = "simulated";

/// Returns whether programs get this variable of the user.
pub fn is_inherited(name: &str) -> bool {
    INHERITED.contains(&name)
}

/// All that a run of programs depends on, besides its scenario and its seed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HostRecord {
    /// The current directory of splitbrain.
    pub folder: String,
    /// The inherited variables that shape a run.
    pub variables: BTreeMap<String, String>,
    /// In the files of earlier releases: the names of further variables that a program has inherited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub other_variables: Option<BTreeSet<String>>,
    pub user: u32,
    pub group: u32,
    /// The limit of open files, and that of the stack in bytes.
    pub open_files: u64,
    pub stack: u64,
    /// [`FIXED_CPU`], or the model of the host's processor.
    pub cpu: String,
    pub kernel: String,
    /// A hash of the scenario, which shows whether somebody has edited it.
    pub scenario: String,
    /// Whether an archive has those files, and no others.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_packed: bool,
    /// A hash of each file that a program has read. Paths that begin with `./` are in the folder.
    pub files: BTreeMap<String, String>,
}

/// How much a program has learned about a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Access {
    /// Whether it exists, and its status.
    Seen,
    /// The bytes of a file, or the names in a folder.
    Read,
}

/// What the programs of a run have taken from the host so far.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    /// Absolute paths as programs have named them. They can lead through links, or to nothing.
    pub paths: BTreeMap<PathBuf, Access>,
    /// The state of the machines. It has no hashes yet.
    pub record: Option<HostRecord>,
}

impl Inputs {
    pub fn note(&mut self, path: PathBuf, access: Access) {
        let known = self.paths.entry(path).or_insert(access);
        *known = access.max(*known);
    }
}
