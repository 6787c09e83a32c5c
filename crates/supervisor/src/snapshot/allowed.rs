//! The calls that may precede a snapshot, among those that can set a state of the kernel.
//!
//! All else that they can do is refused, so a state that nobody has thought of costs a cold start, and changes no run.

use crate::descriptor::Descriptor;
use crate::program::Program;
use crate::table;
use nix::libc::{self, user_regs_struct};
use nix::unistd::Pid;

/// The flags, the locks and the duplicates of a descriptor are saved, and the other commands only ask.
const OF_FCNTL: &[i32] = &[
    libc::F_DUPFD,
    libc::F_DUPFD_CLOEXEC,
    libc::F_GETFD,
    libc::F_SETFD,
    libc::F_GETFL,
    libc::F_SETFL,
    libc::F_GETLK,
    libc::F_SETLK,
    libc::F_SETLKW,
    libc::F_OFD_GETLK,
    libc::F_OFD_SETLK,
    libc::F_OFD_SETLKW,
    libc::F_GETOWN,
    libc::F_GETPIPE_SZ,
    libc::F_GET_SEALS,
];

/// The name of a thread is saved. That of a mapping shows only in `/proc`.
const OF_PRCTL: &[i32] = &[
    libc::PR_SET_NAME,
    libc::PR_GET_NAME,
    libc::PR_SET_VMA,
    libc::PR_GET_DUMPABLE,
    libc::PR_CAPBSET_READ,
    libc::PR_GET_NO_NEW_PRIVS,
    libc::PR_GET_SECCOMP,
    libc::PR_GET_THP_DISABLE,
    libc::PR_GET_TIMERSLACK,
];

/// From `ARCH_SET_GS` to `ARCH_GET_GS`, which are about saved registers; `ARCH_SET_CPUID`, which the supervisor makes
/// every process call; and the questions of the C library.
const OF_ARCH_PRCTL: &[i32] = &[0x1001, 0x1002, 0x1003, 0x1004, 0x1012, 0x1011, 0x1021, 0x1022, 0x3001, 0x5005];

/// The older requests that only ask. Newer ones have their direction in their number.
const OF_IOCTL: &[u64] = &[
    libc::FIONREAD,
    libc::TIOCOUTQ,
    libc::TIOCGPGRP,
    libc::SIOCGIFNAME,
    libc::SIOCGIFCONF,
    libc::SIOCGIFFLAGS,
    libc::SIOCGIFADDR,
    libc::SIOCGIFBRDADDR,
    libc::SIOCGIFNETMASK,
    libc::SIOCGIFMTU,
    libc::SIOCGIFHWADDR,
    libc::SIOCGIFINDEX,
];
/// `_IOC_READ`, in the two highest bits.
const ONLY_READS: u32 = 2;

/// Notes the call before which a thread of this process has stopped, if it rules out a snapshot.
pub fn note_call(program: &mut Program, process: Pid, call: &user_regs_struct) {
    let (number, first, second) = (call.orig_rax as i64, call.rdi as i32, call.rsi as u32);
    let (is_allowed, command) = match number {
        libc::SYS_fcntl => (OF_FCNTL.contains(&(second as i32)), Some(second)),
        libc::SYS_ioctl => (OF_IOCTL.contains(&second.into()) || second >> 30 == ONLY_READS, Some(second)),
        libc::SYS_prctl => (OF_PRCTL.contains(&first), Some(first as u32)),
        libc::SYS_arch_prctl => (OF_ARCH_PRCTL.contains(&first), Some(first as u32)),
        // The supervisor has the options of its own sockets.
        libc::SYS_setsockopt => {
            (matches!(program.tasks.descriptors(process).known(first).as_deref(), Some(Descriptor::Socket(_))), None)
        }
        _ => (!table::is_only_noted(number, call.rsi), None),
    };

    // A command next to the server has ended by the time of a snapshot, and shares nothing with it.
    if !is_allowed && program.unsaved_call.is_none() && program.tasks.process(process).guest.is_none() {
        let command = command.map(|command| format!(" with the command {command}")).unwrap_or_default();
        program.unsaved_call = Some(format!("what `{}`{command} has set", table::find(number).0));
    }
}
