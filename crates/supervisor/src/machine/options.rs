//! The description of a machine.

use crate::cpu::Cpu;
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::unistd::{getegid, geteuid};
use splitbrain_core::node::SortedMap;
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
    pub environment: SortedMap<OsString, OsString>,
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
    /// The IDs of the user and the group that programs see.
    pub user: u32,
    /// See `user`.
    pub group: u32,
    /// The limits of their resources.
    pub limits: Limits,
    /// The kind of their processors.
    pub cpu: Cpu,
    /// Whether `gettimeofday` and `time` need no system call.
    pub has_whole_vdso: bool,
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

/// The limits that decide what a program does. That of the stack also decides where libraries lie.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The number of open files.
    pub open_files: u64,
    /// The size of the first thread's stack, in bytes.
    pub stack: u64,
}

impl Limits {
    /// Those of a program unless somebody wants others.
    pub const USUAL: Limits = Limits { open_files: 4096, stack: 8 << 20 };

    /// Returns as much of them as the hard limits of this process allow. An administrator can raise those.
    pub fn possible(self) -> Limits {
        let possible = |resource, wanted: u64| match getrlimit(resource) {
            Ok((soft, hard)) if hard < wanted && setrlimit(resource, soft, wanted).is_err() => hard,
            _ => wanted,
        };
        Limits {
            open_files: possible(Resource::RLIMIT_NOFILE, self.open_files),
            stack: possible(Resource::RLIMIT_STACK, self.stack),
        }
    }
}

impl Options {
    /// Returns the IDs of the user and the group of this process. With `avoids_root`, root becomes `nobody`.
    pub fn own_ids(avoids_root: bool) -> [u32; 2] {
        const NOBODY: u32 = 65534;
        if avoids_root && geteuid().is_root() { [NOBODY; 2] } else { [geteuid().as_raw(), getegid().as_raw()] }
    }
}
