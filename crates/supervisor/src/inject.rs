//! Makes a stopped thread skip its call, repeat it, or make another one first.

use crate::memory::Memory;
use crate::sys;
use crate::thread::Thread;
use nix::errno::Errno;
use nix::libc;
use nix::sys::ptrace;
use nix::unistd::Pid;
use std::mem::offset_of;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

/// The length of the instruction `syscall`.
const SYSCALL: u64 = 2;
/// The bytes below the stack pointer that a function may use. The arguments of its call can lie there.
const RED_ZONE: u64 = 128;

/// Returns the registers with which a thread skips or leaves its call, and then makes it again.
pub fn rewound(call: libc::user_regs_struct) -> libc::user_regs_struct {
    libc::user_regs_struct { rax: call.orig_rax, orig_rax: u64::MAX, rip: call.rip - SYSCALL, ..call }
}

impl Thread {
    /// Gives its call a result without executing it. Setting two registers is quicker than setting all.
    pub fn skip_call(&self, result: i64) -> nix::Result<()> {
        let set = |offset: usize, value| ptrace::write_user(self.id, offset as ptrace::AddressType, value);
        set(offset_of!(libc::user_regs_struct, orig_rax), -1)?;
        set(offset_of!(libc::user_regs_struct, rax), result)
    }

    /// Takes the `SIGSTOP` of the watchdog from a thread that has stopped on its own first. It runs no instruction but
    /// that of its call.
    pub fn discard_stop(&self) -> nix::Result<()> {
        let proceed = || sys::resume(self.id, 0, false).and_then(|()| sys::wait(Some(self.id))).map(drop);
        if let Some(call) = self.call {
            ptrace::setregs(self.id, rewound(call.registers))?;
            proceed()?;
        }
        proceed()
    }

    pub fn at_call(&self) -> AtCall {
        AtCall { id: self.id, registers: self.call.expect("the thread has stopped before a call").registers }
    }
}

/// A thread that has stopped before a call.
#[derive(Clone, Copy)]
pub struct AtCall {
    pub id: Pid,
    pub registers: libc::user_regs_struct,
}

impl AtCall {
    /// Makes it make another call first, which must not block.
    pub fn inject<const N: usize>(self, number: i64, arguments: [u64; N]) -> nix::Result<u64> {
        self.make_call(number, std::array::from_fn(|index| arguments.get(index).copied().unwrap_or(0)), &mut || Ok(()))
    }

    /// Makes the thread make another call first, which must not block. Calls `on_clone` if that has created a thread.
    pub fn make_call(
        self,
        number: i64,
        arguments: [u64; 6],
        on_clone: &mut dyn FnMut() -> nix::Result<()>,
    ) -> nix::Result<u64> {
        let ([rdi, rsi, rdx, r10, r8, r9], AtCall { id, registers: own }) = (arguments, self);
        let proceed = |stops_after_call| sys::resume(id, 0, stops_after_call).and_then(|()| sys::wait(Some(id)));

        // No handler of a signal may run in between.
        crate::copies::await_closes();
        let mask = sys::change_mask(id, |_| u64::MAX)?;
        ptrace::setregs(id, libc::user_regs_struct { orig_rax: number as u64, rdi, rsi, rdx, r10, r8, r9, ..own })?;
        if proceed(true)?.1 >> 16 == libc::PTRACE_EVENT_CLONE {
            on_clone()?;
            proceed(true)?;
        }

        let result = ptrace::getregs(id)?.rax as i64;
        ptrace::setregs(id, rewound(own))?;
        proceed(false)?;
        sys::change_mask(id, |_| mask)?;
        u64::try_from(result).map_err(|_| Errno::from_raw(-result as i32))
    }

    /// Lends an injected call some bytes on the thread's stack, and restores the stack afterwards.
    pub fn with_bytes<T>(self, bytes: &[u8], call: impl FnOnce(u64) -> nix::Result<T>) -> nix::Result<T> {
        let (memory, address) = (Memory(self.id), self.registers.rsp.wrapping_sub(RED_ZONE + bytes.len() as u64));
        let former = memory.read((address, bytes.len()))?;

        memory.write(address, bytes)?;
        let result = call(address);
        memory.write(address, &former).and(result)
    }

    /// Makes it open a file, and returns the descriptor.
    pub fn open(self, path: &Path, flags: i32) -> nix::Result<u64> {
        let path = [path.as_os_str().as_bytes(), &[0]].concat();
        self.with_bytes(&path, |path| self.inject(libc::SYS_open, [path, flags as u64]))
    }
}
