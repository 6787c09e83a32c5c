//! Lets the supervisor's thread trap `rdtsc` and `cpuid`, as its programs do.
//!
//! Otherwise each switch between them writes two control registers, and in a virtual machine that can take as long as
//! all the rest of a stop. The thread seldom needs these instructions. A handler of `SIGSEGV` then executes them.
//!
//! A process that the thread starts would inherit the first trap: see [`unsupervised`](crate::unsupervised).

use super::{plain, trap_time_stamps};
use nix::libc::{self, REG_RAX, REG_RBX, REG_RCX, REG_RDX, REG_RIP, c_int, c_void, siginfo_t, ucontext_t};
use nix::sys::signal::{SaFlags, SigAction, SigHandler, SigSet, Signal, sigaction};
use std::arch::x86_64::{__cpuid_count, __rdtscp, _rdtsc};
use std::sync::OnceLock;

const ARCH_SET_CPUID: usize = 0x1012;

/// The action that the handler has replaced, such as Rust's report of a full stack.
static FORMER: OnceLock<nix::Result<SigAction>> = OnceLock::new();

/// Sets the traps of this thread until it is dropped. A failure only costs time.
pub struct Traps(());

impl Traps {
    pub fn set() -> Traps {
        let flags = SaFlags::SA_SIGINFO | SaFlags::SA_ONSTACK;
        let action = SigAction::new(SigHandler::SigAction(on_fault), flags, SigSet::empty());
        // SAFETY: the handler makes only system calls, and changes only the registers of its thread.
        if FORMER.get_or_init(|| unsafe { sigaction(Signal::SIGSEGV, &action) }).is_ok() {
            let _ = trap_time_stamps();
            allow_cpuid(false);
        }
        Traps(())
    }

    /// Lifts them for a while.
    pub fn without<T>(&self, work: impl FnOnce() -> T) -> T {
        drop(Traps(()));
        let result = work();
        std::mem::forget(Traps::set());
        result
    }
}

impl Drop for Traps {
    fn drop(&mut self) {
        allow_time_stamps();
        allow_cpuid(true);
    }
}

fn allow_time_stamps() {
    let _ = plain(libc::SYS_prctl, [libc::PR_SET_TSC as usize, libc::PR_TSC_ENABLE as usize, 0]);
}

fn allow_cpuid(is_allowed: bool) {
    let _ = plain(libc::SYS_arch_prctl, [ARCH_SET_CPUID, is_allowed.into(), 0]);
}

extern "C" fn on_fault(_: c_int, info: *mut siginfo_t, context: *mut c_void) {
    // SAFETY: the kernel passes both to a handler with `SA_SIGINFO`.
    let (info, registers) = unsafe { (&*info, &mut (*context.cast::<ucontext_t>()).uc_mcontext.gregs) };
    let [rax, rbx, rcx, rdx, rip] = [REG_RAX, REG_RBX, REG_RCX, REG_RDX, REG_RIP].map(|index| index as usize);

    // SAFETY: with this code, the processor has fetched the instruction. No byte after its end is read.
    let byte =
        |offset: i64| (info.si_code == libc::SI_KERNEL).then(|| unsafe { *((registers[rip] + offset) as *const u8) });
    let second = byte(0).filter(|first| *first == 0x0f).and_then(|_| byte(1));

    match second {
        Some(0xa2) => {
            allow_cpuid(true);
            let answer = __cpuid_count(registers[rax] as u32, registers[rcx] as u32);
            allow_cpuid(false);
            [registers[rax], registers[rbx], registers[rcx], registers[rdx]] =
                [answer.eax, answer.ebx, answer.ecx, answer.edx].map(i64::from);
            registers[rip] += 2;
        }
        Some(0x31 | 0x01) if second == Some(0x31) || byte(2) == Some(0xf9) => {
            let (names_processor, mut processor) = (second == Some(0x01), 0);
            allow_time_stamps();
            // SAFETY: this is the instruction that the thread has wanted to execute.
            let time = unsafe { if names_processor { __rdtscp(&raw mut processor) } else { _rdtsc() } };
            let _ = trap_time_stamps();

            (registers[rax], registers[rdx]) = (i64::from(time as u32), (time >> 32) as i64);
            if names_processor {
                registers[rcx] = processor.into();
            }
            registers[rip] += 2 + i64::from(names_processor);
        }
        // The instruction faults again, and the former action takes that.
        _ => {
            let default = SigAction::new(SigHandler::SigDfl, SaFlags::empty(), SigSet::empty());
            // SAFETY: the process has had this action before.
            let _ = unsafe { sigaction(Signal::SIGSEGV, &FORMER.get().and_then(|it| it.ok()).unwrap_or(default)) };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_thread_with_traps_gets_the_real_answers() {
        // SAFETY: every x86-64 processor has this instruction.
        let read = || (unsafe { _rdtsc() }, __cpuid_count(0, 0).ebx);
        let before = read();
        let traps = Traps::set();
        let during = read();
        drop(traps);
        assert!(before.0 < during.0 && during.0 < read().0 && before.1 == during.1);
    }
}
