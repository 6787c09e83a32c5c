//! Resolves a path as a thread of the program would.

use crate::machine::Identity;
use nix::errno::Errno;
use nix::fcntl::{OFlag, OpenHow, ResolveFlag, open, openat, openat2, readlink};
use nix::libc::AT_FDCWD;
use nix::sys::stat::{Mode, fstat};
use nix::unistd::Pid;
use std::ffi::OsString;
use std::os::fd::{AsRawFd, OwnedFd};
use std::path::{Path, PathBuf};

/// A descriptor with these flags has no effect on its file, and needs no permission.
const HANDLE: OFlag = OFlag::O_PATH.union(OFlag::O_CLOEXEC);

/// A path in a call. An empty one means the descriptor itself.
pub struct Named {
    pub thread: Pid,
    /// The descriptor at which a relative path starts.
    pub base: i32,
    pub path: PathBuf,
}

/// A name within a directory, which need not exist.
pub struct Entry {
    handle: OwnedFd,
    pub directory: Identity,
    pub name: OsString,
}

/// Returns a path that leads to an open file of the supervisor.
pub fn path_of(file: &impl AsRawFd) -> PathBuf {
    format!("/proc/self/fd/{}", file.as_raw_fd()).into()
}

impl Named {
    pub fn new(thread: Pid, base: i32, path: PathBuf) -> Named {
        // For the supervisor, `self` would be another process.
        let through_descriptor = |prefix| {
            let mut parts = path.strip_prefix(prefix).ok()?.iter();
            Some(Named { thread, base: parts.next()?.to_str()?.parse().ok()?, path: parts.collect() })
        };
        let prefixes = ["/proc/self/fd", "/proc/thread-self/fd", "/dev/fd"];
        prefixes.into_iter().find_map(through_descriptor).unwrap_or(Named { thread, base, path })
    }

    pub fn ends_with(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.path.ends_with(name))
    }

    /// Returns the path from the root of the machine, without following its links.
    pub fn absolute(&self) -> Option<PathBuf> {
        let start = if self.path.is_absolute() { PathBuf::new() } else { readlink(self.start().as_str()).ok()?.into() };
        Some(start.join(&self.path).components().collect())
    }

    /// Returns the link to the folder at which a relative path starts.
    fn start(&self) -> String {
        let Named { thread, base, .. } = *self;
        if base == AT_FDCWD { format!("/proc/{thread}/cwd") } else { format!("/proc/{thread}/fd/{base}") }
    }

    pub fn open(&self, follows: bool) -> nix::Result<OwnedFd> {
        self.resolve(&self.path, if follows { HANDLE } else { HANDLE | OFlag::O_NOFOLLOW })
    }

    pub fn entry(&self) -> Option<Entry> {
        let handle = self.resolve(self.path.parent()?, HANDLE).ok()?;
        Some(Entry { directory: fstat(&handle).ok()?.into(), handle, name: self.path.file_name()?.to_owned() })
    }

    fn resolve(&self, path: &Path, flags: OFlag) -> nix::Result<OwnedFd> {
        let (thread, base) = (self.thread, self.start());
        let below = |start: &str, path: &Path, limit| {
            let start = open(start, HANDLE, Mode::empty())?;
            loop {
                match openat2(&start, path, OpenHow::new().flags(flags).resolve(limit)) {
                    // A rename anywhere on the host can disturb the search.
                    Err(Errno::EAGAIN) => {}
                    opened => return opened,
                }
            }
        };
        let from_root = |path: &Path| below(&format!("/proc/{thread}/root"), path, ResolveFlag::RESOLVE_IN_ROOT);

        if path.as_os_str().is_empty() {
            open(base.as_str(), HANDLE, Mode::empty())
        } else if path.is_absolute() {
            from_root(path)
        } else {
            // An absolute link on the way must start at the machine's root, and not at ours.
            below(&base, path, ResolveFlag::RESOLVE_BENEATH)
                .or_else(|_| from_root(&Path::new(&readlink(base.as_str())?).join(path)))
        }
    }
}

impl Entry {
    /// Returns the file that has this name now.
    pub fn open(&self) -> Option<OwnedFd> {
        openat(&self.handle, self.name.as_os_str(), HANDLE | OFlag::O_NOFOLLOW, Mode::empty()).ok()
    }
}
