//! The description of a machine.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;

/// A program with its arguments.
#[derive(Clone, Debug, Default)]
pub struct Command {
    /// The absolute path of the executable file.
    pub program: PathBuf,
    /// Its arguments.
    pub arguments: Vec<OsString>,
    /// Its whole environment.
    pub environment: BTreeMap<OsString, OsString>,
}

/// The programs of a machine and their surroundings.
#[derive(Clone, Debug)]
pub struct Options {
    /// What the machine can start.
    pub commands: Vec<Command>,
    /// Paths of the host that stay visible although they are in a private folder, such as `/tmp`.
    pub visible: Vec<PathBuf>,
    /// Files and folders of the host that appear under another path too.
    pub mounts: Vec<Mount>,
    /// The name of the machine.
    pub host_name: String,
    /// The names and addresses for `/etc/hosts`, including those of this machine.
    pub hosts: Vec<(String, Ipv4Addr)>,
    /// Whether programs run as `nobody` if splitbrain runs as root, which some servers refuse.
    pub avoids_root: bool,
    /// The ID of the program's first process.
    pub first_process: u32,
    /// The number of processors that the program sees, from 1 to 64.
    pub processors: u32,
    /// Whether threads now and then lose their processor for up to a millisecond.
    pub preempts: bool,
    /// The real seconds for which a thread may compute or block without a call that the supervisor sees.
    pub patience: u32,
    /// The number of bytes that the program may write before it waits again.
    pub output_max: Option<u64>,
    /// A folder of the host in which programs start. Its entries stay read-only, and new ones are private.
    pub start_in: Option<PathBuf>,
    /// Ends the programs as soon as it is set.
    pub interrupt: &'static AtomicBool,
}

/// A file or a folder of the host under another path, read-only.
#[derive(Clone, Debug)]
pub struct Mount {
    /// The absolute path in the machine. Its first folder must exist on the host.
    pub place: PathBuf,
    /// The absolute path on the host.
    pub source: PathBuf,
}
