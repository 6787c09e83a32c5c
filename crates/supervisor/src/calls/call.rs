//! A system call as its handler sees it, and what the handler can decide.

use super::status::Layout;
use crate::descriptor::Descriptor;
use crate::memory::Memory;
use crate::output::Status;
use crate::paths::Entry;
use crate::socket::SetOptions;
use crate::table;
use crate::thread::{Blocker, Pending, Reason};
use nix::errno::Errno;
use nix::libc::user_regs_struct;
use nix::sys::ptrace;
use nix::unistd::Pid;
use splitbrain_kernel::network::SocketId;
use std::os::fd::OwnedFd;
use std::rc::Rc;

/// What a handler has decided.
pub enum Action {
    /// The call is not executed, and has this result.
    Return(i64),
    /// The kernel executes the call.
    Run(After),
    /// The thread waits, but at most until this time.
    Park(Blocker, Option<u64>),
    /// The call is handled again when the supervisor knows whether the disk is full.
    AskForSpace,
    /// The program cannot continue.
    End(Status),
}

/// What remains to be done when the kernel has executed a call.
pub enum After {
    /// Nothing, so the thread need not stop again.
    Nothing,
    /// Only a failpoint or a trace waits for its end.
    Watched,
    /// It may have sent a signal.
    Signal,
    /// `exec` may have ended other threads.
    Execute,
    /// It has written the status of a file to this address.
    Status(u64, Layout),
    /// It has read the link to a descriptor.
    Link,
    /// It has tried to open the path at this address for writing.
    Open { path: u64, flags: i32 },
    /// It has opened a named pipe, and no longer needs this bridge.
    Fifo(Rc<Descriptor>),
    /// It has created the descriptor of a timer with this clock.
    Timer(i32),
    /// It has duplicated this descriptor.
    Duplicate(Rc<Descriptor>),
    /// It has looked for a child that has ended, without waiting.
    Child,
    /// It has created the descriptor of this socket.
    Socket(SocketId, SetOptions),
    /// It has created the descriptor for this set of signals.
    Signals(u64),
    /// It has written a signal to this address.
    SignalRead(u64),
    /// It stands in for a call that a signal interrupts.
    Interruption,
    /// It may have changed these names.
    Names(Vec<Entry>),
    /// It may have changed the attributes, the size or the times of this file.
    Attributes(OwnedFd),
    /// It has described a file system.
    FileSystem { is_data: bool },
    /// It has mapped a file with code.
    Code,
    /// It may have received a simulated socket from another process.
    Received,
}

/// The result with which the kernel either repeats a call after a signal's handler, or returns `EINTR`.
pub const ERESTARTSYS: i64 = 512;

/// The result of a handler. An error is that of the call.
pub type Handled = Result<Action, Errno>;

pub const RUN: Handled = Ok(Action::Run(After::Nothing));
pub const DONE: Handled = Ok(Action::Return(0));

pub fn unsupported(what: &str) -> Handled {
    Ok(Action::End(Status::Unsupported(format!("{what}, which the supervisor cannot simulate"))))
}

/// A call, as its handler sees it.
pub struct Call {
    /// The index of its thread.
    pub index: usize,
    pub process: Pid,
    pub memory: Memory,
    /// The registers with which the thread has made it.
    pub registers: user_regs_struct,
    pub number: i64,
    pub arguments: [u64; 6],
    /// The time of its first attempt.
    pub began: u64,
    pub woken_by: Option<Reason>,
}

impl Call {
    pub fn is_interrupted(&self) -> bool {
        self.woken_by == Some(Reason::Signal)
    }

    /// Lets the kernel execute another call, or this one with other first arguments. [`Call::restore`] must follow.
    pub fn replace(&self, number: i64, arguments: &[u64]) -> nix::Result<()> {
        let mut all = self.arguments;
        all[..arguments.len()].copy_from_slice(arguments);
        let [rdi, rsi, rdx, r10, r8, r9] = all;
        let registers = user_regs_struct { orig_rax: number as u64, rdi, rsi, rdx, r10, r8, r9, ..self.registers };
        ptrace::setregs(self.memory.0, registers)
    }

    /// Ends a replaced call with this result. A program relies on finding its other registers unchanged.
    pub fn restore(&self, result: i64) -> nix::Result<()> {
        ptrace::setregs(self.memory.0, user_regs_struct { rax: result as u64, ..self.registers })
    }

    /// Waits without a timeout. With a signal pending, the real call returns at once, and the kernel decides whether to
    /// repeat it after the signal's handler.
    pub fn wait(&self, blocker: Blocker) -> Handled {
        if self.is_interrupted() { RUN } else { Ok(Action::Park(blocker, None)) }
    }
}

pub fn arguments(registers: &user_regs_struct) -> [u64; 6] {
    [registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9]
}

pub fn name(call: &Pending) -> &'static str {
    table::find(call.registers.orig_rax as i64).0
}
