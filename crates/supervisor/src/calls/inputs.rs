//! Notes which files of the host a program uses, if the caller of the run asks for that.

use super::call::Call;
use crate::paths::{Named, path_of};
use crate::program::Program;
use nix::libc::{self, AT_FDCWD};
use nix::sys::stat::{SFlag, fstat};
use splitbrain_core::programs::host::Access;
use std::ffi::OsStr;
use std::fs::File;
use std::io::Read;
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

/// Linux follows this many interpreters of scripts, and then that of the executable.
const INTERPRETERS_MAX: usize = 5;

/// Looks at a call before it is executed. No time passes for the program.
pub fn note_inputs(program: &Program, call: &Call) {
    let opens = |flags: u64| if flags as i32 & libc::O_PATH == 0 { Access::Read } else { Access::Seen };
    let [_, second, third, ..] = call.arguments;

    match call.number {
        libc::SYS_open => note(program, &call.path(0), opens(second)),
        libc::SYS_openat => note(program, &call.path_at(0), opens(third)),
        libc::SYS_openat2 => note(program, &call.path_at(0), Access::Read),
        libc::SYS_stat | libc::SYS_lstat | libc::SYS_access | libc::SYS_readlink | libc::SYS_statfs => {
            note(program, &call.path(0), Access::Seen)
        }
        libc::SYS_newfstatat | libc::SYS_statx | libc::SYS_faccessat | libc::SYS_faccessat2 | libc::SYS_readlinkat => {
            note(program, &call.path_at(0), Access::Seen)
        }
        libc::SYS_execve => note_program(program, call.path(0)),
        libc::SYS_execveat => note_program(program, call.path_at(0)),
        // The error of `mkdir` says whether a folder exists.
        _ => call.changed_names().iter().flatten().for_each(|named| note(program, named, Access::Seen)),
    }
}

fn note(program: &Program, named: &Named, access: Access) {
    // A link of the host can lead to a file that the machine hides.
    let file = named.open(true).ok();
    let access = if file.is_some() { access } else { Access::Seen };

    let note_if_of_host = |path: PathBuf| {
        let (path, access) = program.machine.on_host(&path, access)?;
        program.monitor.note_path(path, access);
        Some(())
    };

    // A link among the machine's own files can lead to those of the host.
    if named.absolute().and_then(note_if_of_host).is_none() {
        file.and_then(|file| path_of(&file).read_link().ok()).and_then(note_if_of_host);
    }
}

/// The kernel opens interpreters without any call of the program.
fn note_program(program: &Program, mut named: Named) {
    note(program, &Named::new(named.thread, AT_FDCWD, PathBuf::new()), Access::Seen);
    for _ in 0..=INTERPRETERS_MAX {
        note(program, &named, Access::Read);
        let Some(next) = start_of(&named).and_then(|start| interpreter(&start)) else { return };
        named = Named::new(named.thread, AT_FDCWD, next);
    }
}

fn start_of(named: &Named) -> Option<Vec<u8>> {
    const LENGTH: u64 = 1 << 16;
    let is_regular = |status: libc::stat| status.st_mode & SFlag::S_IFMT.bits() == libc::S_IFREG;
    let handle = named.open(true).ok().filter(|handle| fstat(handle).is_ok_and(is_regular))?;

    let mut start = Vec::new();
    File::open(path_of(&handle)).ok()?.take(LENGTH).read_to_end(&mut start).ok()?;
    Some(start)
}

/// Returns the program in a `#!` line, or the dynamic loader of an executable.
fn interpreter(start: &[u8]) -> Option<PathBuf> {
    let text = start.strip_prefix(b"#!").map(<[u8]>::trim_ascii_start).or_else(|| crate::binary::loader(start))?;
    Some(OsStr::from_bytes(text.split(|byte| b" \t\n\0".contains(byte)).next()?).into())
}
