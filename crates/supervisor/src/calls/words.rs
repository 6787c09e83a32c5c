//! Describes calls for traces, as in `thread 2 calls write(3</run/node/log>, "ok\n", 3): returns 3`.
//!
//! Nothing here may differ between two runs, so pipes and sockets are shown without their inodes.

use super::call::{Action, Call};
use crate::program::Program;
use crate::table;
use nix::errno::Errno;
use nix::libc::{self, AT_FDCWD, O_ACCMODE};
use splitbrain_core::node::Digest;

/// The number of bytes of a buffer that a line shows.
const SHOWN: usize = 120;
/// The number of those that its hash covers.
const HASHED: usize = 1 << 20;
/// The results from here to -1 are errors.
const LOWEST_ERROR: i64 = -4095;

#[derive(Clone, Copy)]
enum Argument {
    Descriptor,
    Path,
    /// Bytes that the call writes. The next argument is their number.
    Bytes,
    /// The same with a list of buffers.
    Pieces,
    OpenFlags,
    Number,
    Hex,
}

fn signature(number: i64) -> &'static [Argument] {
    use Argument::{Bytes, Descriptor, Hex, Number, OpenFlags, Path, Pieces};
    match number {
        libc::SYS_open => &[Path, OpenFlags],
        libc::SYS_openat => &[Descriptor, Path, OpenFlags],
        libc::SYS_stat | libc::SYS_lstat | libc::SYS_statfs | libc::SYS_execve | libc::SYS_readlink => &[Path],
        libc::SYS_creat | libc::SYS_mkdir | libc::SYS_rmdir | libc::SYS_unlink | libc::SYS_mknod => &[Path],
        libc::SYS_chmod | libc::SYS_utime | libc::SYS_utimes | libc::SYS_access => &[Path],
        libc::SYS_truncate => &[Path, Number],
        libc::SYS_setxattr | libc::SYS_lsetxattr | libc::SYS_removexattr | libc::SYS_lremovexattr => &[Path, Path],
        libc::SYS_rename | libc::SYS_link | libc::SYS_symlink => &[Path, Path],
        libc::SYS_renameat | libc::SYS_renameat2 | libc::SYS_linkat => &[Descriptor, Path, Descriptor, Path],
        libc::SYS_symlinkat => &[Path, Descriptor, Path],
        libc::SYS_openat2 | libc::SYS_newfstatat | libc::SYS_statx | libc::SYS_execveat => &[Descriptor, Path],
        libc::SYS_faccessat | libc::SYS_faccessat2 | libc::SYS_readlinkat | libc::SYS_utimensat => &[Descriptor, Path],
        libc::SYS_mkdirat | libc::SYS_unlinkat | libc::SYS_mknodat | libc::SYS_fchmodat => &[Descriptor, Path],

        libc::SYS_write | libc::SYS_sendto => &[Descriptor, Bytes, Number],
        libc::SYS_pwrite64 => &[Descriptor, Bytes, Number, Number],
        libc::SYS_writev => &[Descriptor, Pieces, Number],
        libc::SYS_pwritev | libc::SYS_pwritev2 => &[Descriptor, Pieces, Number, Number],
        libc::SYS_read | libc::SYS_recvfrom | libc::SYS_readv => &[Descriptor, Hex, Number],

        libc::SYS_close | libc::SYS_fsync | libc::SYS_fdatasync | libc::SYS_syncfs | libc::SYS_fstat => &[Descriptor],
        libc::SYS_fstatfs | libc::SYS_fchmod | libc::SYS_dup | libc::SYS_accept | libc::SYS_accept4 => &[Descriptor],
        libc::SYS_ftruncate | libc::SYS_flock | libc::SYS_dup2 | libc::SYS_dup3 => &[Descriptor, Number],
        libc::SYS_listen | libc::SYS_shutdown | libc::SYS_fcntl => &[Descriptor, Number],
        libc::SYS_fallocate => &[Descriptor, Hex, Number, Number],
        libc::SYS_exit | libc::SYS_exit_group => &[Number],
        libc::SYS_kill | libc::SYS_tkill => &[Number, Number],
        libc::SYS_tgkill | libc::SYS_socket => &[Number, Number, Number],
        _ => &[Hex, Hex, Hex],
    }
}

/// Returns the part before the outcome. The call must not have been executed yet.
pub fn request(program: &Program, call: &Call) -> String {
    let shown = |(index, kind): (usize, &Argument)| argument(call, index, *kind);
    let arguments: Vec<String> = signature(call.number).iter().enumerate().map(shown).collect();
    let (thread, name) = (program.tasks.threads[call.index].number, table::find(call.number).0);
    format!("thread {thread} calls {name}({})", arguments.join(", "))
}

fn argument(call: &Call, index: usize, kind: Argument) -> String {
    let word = call.arguments[index];
    match kind {
        Argument::Descriptor if word as i32 == AT_FDCWD => "AT_FDCWD".to_owned(),
        Argument::Descriptor => descriptor(call, word as i32),
        Argument::Path => format!("{:?}", call.memory.text(word)),
        Argument::Bytes => written(call, &[(word, call.arguments[index + 1] as usize)]),
        Argument::Pieces => written(call, &call.memory.buffers(word, call.arguments[index + 1]).unwrap_or_default()),
        Argument::OpenFlags => open_flags(word as i32),
        // The upper half of a register with an `int` can hold anything.
        Argument::Number if word >> 31 == 1 && word as i32 > i32::from(i16::MIN) => (word as i32).to_string(),
        Argument::Number => (word as i64).to_string(),
        Argument::Hex => format!("{word:#x}"),
    }
}

fn descriptor(call: &Call, number: i32) -> String {
    match std::fs::read_link(format!("/proc/{}/fd/{number}", call.memory.0)) {
        Ok(path) if path.is_absolute() => format!("{number}<{}>", path.to_string_lossy().escape_debug()),
        Ok(other) => format!("{number}<{}>", other.to_string_lossy().split(':').next().unwrap_or_default()),
        Err(_) => number.to_string(),
    }
}

/// Adds a hash for the bytes that do not fit, so that two traces part at the first call that writes something else.
fn written(call: &Call, buffers: &[(u64, usize)]) -> String {
    let start = quoted(call, buffers);
    if buffers.iter().fold(0, |sum: usize, (_, length)| sum.saturating_add(*length)) <= SHOWN {
        return start;
    }

    let piece = |&(address, length): &(u64, usize)| call.memory.read((address, length.min(HASHED))).unwrap_or_default();
    let hashes = Vec::from_iter(buffers.iter().map(|buffer| Digest::of_bytes(&piece(buffer))));
    format!("{start} with the hash {:08x}", Digest::of(&hashes) as u32)
}

fn quoted(call: &Call, buffers: &[(u64, usize)]) -> String {
    let mut bytes = Vec::new();
    for &(address, length) in buffers {
        bytes.extend(call.memory.read((address, length.min(SHOWN + 1 - bytes.len()))).unwrap_or_default());
    }
    format!("\"{}\"{}", bytes[..bytes.len().min(SHOWN)].escape_ascii(), if bytes.len() > SHOWN { "…" } else { "" })
}

fn open_flags(flags: i32) -> String {
    const NAMES: [(i32, &str); 9] = [
        (libc::O_CREAT, "O_CREAT"),
        (libc::O_EXCL, "O_EXCL"),
        (libc::O_TRUNC, "O_TRUNC"),
        (libc::O_APPEND, "O_APPEND"),
        (libc::O_DSYNC, "O_DSYNC"),
        (libc::O_SYNC, "O_SYNC"),
        (libc::O_DIRECT, "O_DIRECT"),
        (libc::O_DIRECTORY, "O_DIRECTORY"),
        (libc::O_PATH, "O_PATH"),
    ];
    let access = ["O_RDONLY", "O_WRONLY", "O_RDWR", "O_ACCMODE"][(flags & O_ACCMODE) as usize];
    let others = NAMES.iter().filter(|(flag, _)| flags & flag == *flag).map(|(_, name)| *name);
    [access].into_iter().chain(others).collect::<Vec<_>>().join("|")
}

/// Says what the supervisor has decided. If the kernel executes the call, [`result`] replaces this.
pub fn outcome(program: &Program, call: &Call, action: &Action) -> String {
    match action {
        Action::Return(returned) => result(call, *returned),
        Action::Run(_) => "does not return".to_owned(),
        Action::Park(_, Some(deadline)) => format!("waits, at most until {}", program.clock.on_node(*deadline)),
        Action::Park(_, None) => "waits".to_owned(),
        Action::AskForSpace => "needs room on the disk".to_owned(),
        Action::End(_) => "ends the run".to_owned(),
    }
}

pub fn result(call: &Call, result: i64) -> String {
    /// The kernel's own errors, with which it repeats a call after a signal or returns `EINTR`.
    const RESTARTS: std::ops::RangeInclusive<i64> = -516..=-512;
    match call.number {
        _ if RESTARTS.contains(&result) => "is interrupted by a signal".to_owned(),
        _ if (LOWEST_ERROR..0).contains(&result) => {
            let error = Errno::from_raw(-result as i32);
            format!("fails with {error:?} ({})", error.desc())
        }
        libc::SYS_read | libc::SYS_recvfrom if result > 0 => {
            format!("returns {result}, with {}", quoted(call, &[(call.arguments[1], result as usize)]))
        }
        libc::SYS_mmap => format!("returns {result:#x}"),
        _ => format!("returns {result}"),
    }
}
