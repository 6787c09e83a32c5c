//! Recognizes the calls at which a failpoint can strike.

use super::call::Call;
use super::disk;
use crate::descriptor::Descriptor;
use crate::machine::{Identity, Machine};
use crate::mappings::Mapping;
use crate::output::Channel;
use crate::paths::Named;
use crate::places::Act;
use crate::program::Program;
use nix::libc::{self, O_CREAT, O_TRUNC};
use splitbrain_core::programs::places::CallKind;
use splitbrain_kernel::files::PAGE;
use std::rc::Rc;

impl Call {
    pub fn is_read(&self) -> bool {
        matches!(
            self.number,
            libc::SYS_read | libc::SYS_readv | libc::SYS_pread64 | libc::SYS_preadv | libc::SYS_preadv2
        )
    }

    /// Returns whether it has the flags and the mode of mkstemp(3), which other languages use too.
    pub fn creates_temporary_file(&self) -> bool {
        const FLAGS: i32 = libc::O_RDWR | O_CREAT | libc::O_EXCL;
        match (self.number, self.arguments) {
            (libc::SYS_open, [_, flags, mode, ..]) | (libc::SYS_openat, [_, _, flags, mode, ..]) => {
                flags as i32 & FLAGS == FLAGS && mode as u32 == 0o600
            }
            _ => false,
        }
    }

    /// Returns the descriptor that a call writes to, or else its first one.
    fn destination(&self) -> u64 {
        self.arguments[if matches!(self.number, libc::SYS_splice | libc::SYS_copy_file_range) { 2 } else { 0 }]
    }
}

/// This is cheap, and does not yet know whether a file is in the data folder.
pub fn kind_of(program: &mut Program, call: &Call) -> Option<CallKind> {
    let has_flag = |index: usize, flags: i32| call.arguments[index] as i32 & flags != 0;
    Some(match call.number {
        libc::SYS_write
        | libc::SYS_writev
        | libc::SYS_pwrite64
        | libc::SYS_pwritev
        | libc::SYS_pwritev2
        | libc::SYS_sendto
        | libc::SYS_sendmsg
        | libc::SYS_sendfile
        | libc::SYS_splice
        | libc::SYS_copy_file_range => match *destination(program, call)? {
            Descriptor::Private(_) => CallKind::Write,
            Descriptor::Socket(_) => CallKind::Send,
            Descriptor::Output(Channel::Out | Channel::Error)
                if matches!(call.number, libc::SYS_write | libc::SYS_writev) =>
            {
                CallKind::Log
            }
            _ => return None,
        },
        _ if call.is_read() && matches!(*destination(program, call)?, Descriptor::Private(_)) => CallKind::Read,
        libc::SYS_fsync | libc::SYS_fdatasync => CallKind::Sync,
        libc::SYS_msync if has_flag(2, libc::MS_SYNC) => CallKind::Sync,
        libc::SYS_open if has_flag(1, O_CREAT | O_TRUNC) => CallKind::Create,
        libc::SYS_openat if has_flag(2, O_CREAT | O_TRUNC) => CallKind::Create,
        libc::SYS_openat2 if call.memory.words::<1>(call.arguments[2]).ok()?[0] as i32 & (O_CREAT | O_TRUNC) != 0 => {
            CallKind::Create
        }
        libc::SYS_creat | libc::SYS_mkdir | libc::SYS_mkdirat => CallKind::Create,
        libc::SYS_link | libc::SYS_linkat | libc::SYS_symlink | libc::SYS_symlinkat => CallKind::Create,
        libc::SYS_rename | libc::SYS_renameat | libc::SYS_renameat2 => CallKind::Rename,
        libc::SYS_unlink | libc::SYS_unlinkat | libc::SYS_rmdir => CallKind::Remove,
        libc::SYS_truncate | libc::SYS_ftruncate | libc::SYS_fallocate => CallKind::Resize,
        _ => return None,
    })
}

pub fn act_of(program: &mut Program, call: &Call, kind: CallKind) -> Option<Act> {
    let object = match call.number {
        libc::SYS_msync => path_in_folder(&program.machine, Mapping::at(call.memory.0, call.arguments[0])?.file)?,
        libc::SYS_open | libc::SYS_creat | libc::SYS_truncate => name_in_folder(&program.machine, &call.path(0))?,
        libc::SYS_openat | libc::SYS_openat2 => name_in_folder(&program.machine, &call.path_at(0))?,
        _ if let Some(names) = call.changed_names() => name_in_folder(&program.machine, names.last()?)?,
        _ => match (&*destination(program, call)?, kind) {
            (Descriptor::Private(open), _) => path_in_folder(&program.machine, open.identity)?,
            (Descriptor::Socket(socket), CallKind::Send) => {
                let network = socket.network.borrow();
                let own = network.local_address(socket.id).ip();
                let is_local = network.peer_address(socket.id).is_ok_and(|peer| peer.ip() == own);
                if is_local { "within the node" } else { "to another node" }.to_owned()
            }
            (_, CallKind::Log) => String::from_utf8_lossy(&call.gather(0, PAGE).ok()?).into_owned(),
            _ => return None,
        },
    };
    // Some programs write the end of a line on its own.
    (!object.trim().is_empty()).then_some(Act { call: kind, object })
}

fn destination(program: &mut Program, call: &Call) -> Option<Rc<Descriptor>> {
    program.descriptor(call, call.destination()).ok()
}

fn path_in_folder(machine: &Machine, file: Identity) -> Option<String> {
    disk::followed(machine, file, |_| ())?;
    Some(machine.journal().as_ref()?.path(file.inode))
}

pub fn name_in_folder(machine: &Machine, named: &Named) -> Option<String> {
    let entry = named.entry()?;
    let path = format!("{}/{}", path_in_folder(machine, entry.directory)?, entry.name.display());
    Some(path.trim_start_matches("./").to_owned())
}
