//! The rules of `O_DIRECT`. See open(2).

use super::call::Call;
use crate::descriptor::{Descriptor, OpenFile};
use crate::program::Program;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, fcntl};
use nix::libc;
use nix::sys::stat::fstat;
use nix::unistd::{Whence, lseek};

/// The smallest logical block that a disk has.
const ALIGNMENT: u64 = 512;

/// Refuses a read from the first argument of a call, if it must be aligned and is not.
pub fn check_read(program: &mut Program, call: &Call) -> nix::Result<()> {
    // Looking up the descriptor of each read would slow down all programs.
    let descriptor = program.files.has_direct_io.then(|| program.descriptor(call, call.arguments[0]).ok()).flatten();
    let Some(Descriptor::Private(open)) = descriptor.as_deref() else { return Ok(()) };

    let given = matches!(call.number, libc::SYS_pread64 | libc::SYS_preadv).then_some(call.arguments[3]);
    let offset = given.or(call.offset()).map_or_else(|| position(open), Ok)?;
    // At the end of a file, any read returns nothing.
    if is_direct(program, open)? && offset < size(open)? { check_alignment(call, offset) } else { Ok(()) }
}

/// Refuses a write in the same way.
pub fn check_write(program: &Program, call: &Call, open: &OpenFile) -> nix::Result<()> {
    if !is_direct(program, open)? {
        return Ok(());
    }
    let appends = fcntl(&open.file, FcntlArg::F_GETFL)? & libc::O_APPEND != 0 || call.has_vector_flag(libc::RWF_APPEND);
    check_alignment(call, if appends { size(open)? } else { call.offset().map_or_else(|| position(open), Ok)? })
}

/// The other folders of a machine are a tmpfs, which has no such rules.
fn is_direct(program: &Program, open: &OpenFile) -> nix::Result<bool> {
    let may_be = program.files.has_direct_io && open.identity.device == program.machine.devices.data;
    Ok(may_be && fcntl(&open.file, FcntlArg::F_GETFL)? & libc::O_DIRECT != 0)
}

fn position(open: &OpenFile) -> nix::Result<u64> {
    lseek(&open.file, 0, Whence::SeekCur).map(|position| position as u64)
}

fn size(open: &OpenFile) -> nix::Result<u64> {
    fstat(&open.file).map(|status| status.st_size as u64)
}

/// The offset and all buffers must consist of whole blocks.
fn check_alignment(call: &Call, offset: u64) -> nix::Result<()> {
    let buffers = call.buffers()?.into_iter().filter(|(_, length)| *length > 0);
    let mut edges = buffers.flat_map(|(address, length)| [offset, address, length as u64]);
    if edges.all(|edge| edge.is_multiple_of(ALIGNMENT)) { Ok(()) } else { Err(Errno::EINVAL) }
}
