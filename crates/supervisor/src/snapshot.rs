//! Saves a process with one thread as plain data, and rebuilds it in another process of the same executable.
//!
//! Both have stopped before a call, and make the calls of this module first. A snapshot has their memory, their
//! registers and their handlers of signals. All that `/proc` shows beyond that must be equal already.

mod regions;

use crate::memory::Memory;
use crate::sys;
use crate::thread::{Pending, Thread};
use nix::errno::Errno;
use nix::libc::{self, user_fpregs_struct, user_regs_struct};
use nix::sys::ptrace::{self, regset::NT_PRFPREG};
use regions::Regions;
use std::fs::{read_dir, read_link, read_to_string};

/// The sizes of the kernel's `sigaction`, `stack_t` and set of signals.
const ACTION: usize = 32;
const SIGNAL_STACK: usize = 24;
const SIGNAL_SET: u64 = 8;

pub struct Snapshot {
    regions: Regions,
    registers: user_regs_struct,
    floats: user_fpregs_struct,
    mask: u64,
    /// The signals that are caught or ignored, with their actions.
    actions: Vec<(u64, [u8; ACTION])>,
    signal_stack: [u8; SIGNAL_STACK],
    /// The address and the length of the list of robust mutexes.
    robust_list: [u64; 2],
    /// The word that the kernel clears when the thread ends.
    id_address: u64,
    settings: String,
}

/// Makes a call that writes its result to the address that it gets.
fn ask<const N: usize>(thread: &Thread, call: impl FnOnce(u64) -> nix::Result<u64>) -> nix::Result<[u8; N]> {
    thread.with_bytes(&[0; N], |address| {
        let mut answer = [0; N];
        call(address).and_then(|_| Memory(thread.id).read_into(address, &mut answer)).map(|()| answer)
    })
}

fn word(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(*bytes.first_chunk().expect("the answer has a word"))
}

/// Describes the name, the limits, the folder, the signals and the descriptors of a process.
fn settings(thread: &Thread) -> Option<String> {
    const KEYS: [&str; 8] = ["Name:", "Umask:", "SigPnd:", "ShdPnd:", "SigBlk:", "SigIgn:", "SigCgt:", "VmLck:"];

    let path = |name: &str| format!("/proc/{}/{name}", thread.id);
    let status = read_to_string(path("status")).ok()?;
    let mut lines =
        Vec::from_iter(status.lines().filter(|line| KEYS.iter().any(|key| line.starts_with(key))).map(str::to_owned));
    lines.extend([read_to_string(path("limits")).ok()?, format!("{:?}", read_link(path("cwd")).ok()?)]);

    for entry in read_dir(path("fd")).ok()? {
        let number = entry.ok()?.file_name().into_string().ok()?;
        let target = read_link(path(&format!("fd/{number}"))).ok()?;
        // Each machine has other pipes.
        let kind = target.to_str()?.split(':').next()?;
        let info = read_to_string(path(&format!("fdinfo/{number}"))).ok()?;
        lines.push(format!("{number} {kind} {:?}", Vec::from_iter(info.lines().take(2))));
    }
    Some(lines.join("\n"))
}

impl Snapshot {
    /// Returns `None` if the process has a state that a snapshot cannot hold.
    pub fn of(thread: &Thread) -> Option<Snapshot> {
        let [caught, ignored] = crate::thread::status(thread.id, ["SigCgt:", "SigIgn:"], 16);
        let action = |signal| ask(thread, |to| thread.inject(libc::SYS_rt_sigaction, [signal, 0, to, SIGNAL_SET]));
        let signals = (1..=64).filter(|signal| (caught | ignored) >> (signal - 1) & 1 == 1);

        let robust: [u8; 16] = ask(thread, |to| thread.inject(libc::SYS_get_robust_list, [0, to, to + 8])).ok()?;
        let id: [u8; 8] =
            ask(thread, |to| thread.inject(libc::SYS_prctl, [libc::PR_GET_TID_ADDRESS as u64, to])).ok()?;
        Some(Snapshot {
            actions: signals.map(|signal| Some((signal, action(signal).ok()?))).collect::<Option<_>>()?,
            signal_stack: ask(thread, |to| thread.inject(libc::SYS_sigaltstack, [0, to])).ok()?,
            robust_list: [word(&robust), word(&robust[8..])],
            id_address: word(&id),
            regions: Regions::of(thread)?,
            registers: thread.call?.registers,
            floats: ptrace::getregset::<NT_PRFPREG>(thread.id).ok()?,
            mask: sys::change_mask(thread.id, |mask| mask).ok()?,
            settings: settings(thread)?,
        })
    }

    pub fn size(&self) -> usize {
        self.regions.size()
    }

    /// Leaves the thread stopped before the call at which the saved one had stopped.
    pub fn restore(&self, thread: &mut Thread) -> nix::Result<()> {
        for (signal, action) in &self.actions {
            thread.with_bytes(action, |from| thread.inject(libc::SYS_rt_sigaction, [*signal, from, 0, SIGNAL_SET]))?;
        }
        thread.with_bytes(&self.signal_stack, |from| thread.inject(libc::SYS_sigaltstack, [from, 0]))?;
        thread.inject(libc::SYS_set_robust_list, self.robust_list)?;
        thread.inject(libc::SYS_set_tid_address, [self.id_address])?;
        self.regions.restore(thread)?;

        // The kernel reads the number and the arguments of a call again after such a stop.
        ptrace::setregs(thread.id, self.registers)?;
        ptrace::setregset::<NT_PRFPREG>(thread.id, self.floats)?;
        sys::change_mask(thread.id, |_| self.mask)?;
        thread.call = Some(Pending::new(self.registers));

        if settings(thread).as_ref() == Some(&self.settings) { Ok(()) } else { Err(Errno::ENOTSUP) }
    }
}
