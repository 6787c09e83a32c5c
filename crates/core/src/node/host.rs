//! What the programs of a run take from the host, as a failure file records it.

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

/// The variables that change what runtimes do. Nobody keeps a secret in them, unlike in `JAVA_TOOL_OPTIONS`.
const SETTINGS: &str = "LANG LANGUAGE LC_ALL LC_COLLATE LC_CTYPE LC_MESSAGES LC_NUMERIC LC_TIME TZ USER \
    GLIBC_TUNABLES MALLOC_ARENA_MAX GODEBUG GOGC GOMAXPROCS GOMEMLIMIT GOTRACEBACK NODE_ENV UV_THREADPOOL_SIZE \
    PYTHONDEVMODE PYTHONFAULTHANDLER PYTHONHASHSEED PYTHONIOENCODING PYTHONMALLOC PYTHONNOUSERSITE PYTHONOPTIMIZE \
    PYTHONPYCACHEPREFIX PYTHONUNBUFFERED PYTHONUTF8 PYTHONWARNINGS RUST_BACKTRACE RUST_LOG RUST_MIN_STACK \
    TOKIO_WORKER_THREADS";

/// The variables that servers inherit. All others would make a run depend on the terminal.
const OF_SERVERS: [&str; 9] =
    ["PATH", "HOME", "LANG", "LD_LIBRARY_PATH", "JAVA_HOME", "PYTHONPATH", "VIRTUAL_ENV", "NODE_PATH", "PYENV_VERSION"];

/// The variables that differ between two terminals. The size of the environment decides the addresses on the stack.
const VOLATILE: &str = "_ PWD OLDPWD TMPDIR SHLVL DISPLAY WINDOWID COLUMNS LINES TMUX TMUX_PANE STY GPG_TTY TERM";
const VOLATILE_PREFIXES: [&str; 4] = ["SSH_", "XDG_SESSION", "DBUS_", "TERM_"];

/// The name of the processor that is the same on every host.
pub const FIXED_CPU: &str = "simulated";

/// Which variables of the user a program gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Inheritance {
    /// Those of servers.
    Few,
    /// All but those of the terminal.
    Most,
}

impl Inheritance {
    pub fn includes(self, name: &str) -> bool {
        let is_volatile = || is_among(name, VOLATILE) || VOLATILE_PREFIXES.iter().any(|start| name.starts_with(start));
        match self {
            Inheritance::Few => OF_SERVERS.contains(&name),
            Inheritance::Most => !is_volatile(),
        }
    }
}

fn is_among(name: &str, names: &str) -> bool {
    names.split(' ').any(|other| other == name)
}

/// Returns whether a file may have the value of a variable. Any other one could be a secret.
pub fn shapes_runs(name: &str) -> bool {
    LOCATIONS.contains(&name) || is_among(name, SETTINGS)
}

/// All that a run of programs depends on, besides its scenario and its seed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HostRecord {
    /// The current directory of splitbrain.
    pub folder: String,
    /// The inherited variables that shape a run.
    pub variables: BTreeMap<String, String>,
    /// The names of the other inherited variables. `None` if the programs inherit only a few.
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

impl HostRecord {
    pub fn inheritance(&self) -> Inheritance {
        if self.other_variables.is_some() { Inheritance::Most } else { Inheritance::Few }
    }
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
