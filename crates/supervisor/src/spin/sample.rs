//! The next instructions of a thread, and the loop that they form. No result depends on where in the loop they begin.

use crate::memory::Memory;
use crate::sys;
use crate::watchdog::Look;
use nix::libc::{self, SIGTRAP, WSTOPSIG, user_regs_struct};
use nix::sys::ptrace::{self, regset::NT_PRFPREG};
use nix::unistd::Pid;
use splitbrain_core::node::{Digest, SortedMap};
use std::cmp::Reverse;

/// The rounds that a loop must repeat exactly. A counter in memory changes the parity flag within four.
const ROUNDS: usize = 8;
/// The flag that a breakpoint leaves behind.
const RESUME_FLAG: u64 = 1 << 16;

/// A thread before an instruction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    address: u64,
    stack: u64,
    /// The hash of all other registers.
    registers: u64,
}

pub struct Sample {
    thread: Pid,
    /// Whether it continues through the calls that the supervisor does not see. A loop with those spins too.
    follows_calls: bool,
    states: Vec<State>,
    /// Whether it has all the instructions that were wanted.
    is_whole: bool,
    has_called: bool,
    /// The status of a stop that was no step.
    pub other_stop: Option<i32>,
}

impl Sample {
    pub fn take(thread: Pid, look: Look) -> nix::Result<Sample> {
        let length = match look {
            Look::First => 200,
            Look::Again => 2000,
            Look::Last => 40_000,
        };
        // After the last look, such a loop ends the run, so nothing that the program notices matters.
        let follows_calls = look == Look::Last;
        let mut sample =
            Sample { thread, follows_calls, states: Vec::new(), is_whole: true, has_called: false, other_stop: None };
        while sample.is_whole && sample.states.len() < length {
            sample.is_whole = sample.step()?;
        }
        Ok(sample)
    }

    /// Executes one instruction, and returns whether that was possible.
    fn step(&mut self) -> nix::Result<bool> {
        let (cpu, mut code) = (ptrace::getregs(self.thread)?, [0; 2]);
        let _ = Memory(self.thread).read_into(cpu.rip, &mut code);

        // `syscall`, `pushf` and `popf` would show the trap flag to the program.
        let is_at_call = cpu.orig_rax as i64 >= 0 || code == [0x0f, 0x05];
        if (is_at_call && !self.follows_calls) || matches!(code, [0x9c | 0x9d, _]) {
            return Ok(false);
        }
        self.has_called |= is_at_call;

        let user_regs_struct { rax, rbx, rcx, rdx, rsi, rdi, rbp, r8, r9, r10, r11, r12, r13, r14, r15, .. } = cpu;
        let general = [rax, rbx, rcx, rdx, rsi, rdi, rbp, r8, r9, r10, r11, r12, r13, r14, r15];
        let floats = ptrace::getregset::<NT_PRFPREG>(self.thread)?;
        let registers = Digest::fingerprint(&(general, cpu.eflags & !RESUME_FLAG, floats.xmm_space, floats.st_space));
        self.states.push(State { address: cpu.rip, stack: cpu.rsp, registers });

        ptrace::step(self.thread, None)?;
        let (_, status) = sys::wait(Some(self.thread))?;
        let is_step = WSTOPSIG(status) == SIGTRAP
            && match ptrace::getsiginfo(self.thread)?.si_code {
                libc::TRAP_TRACE => true,
                // The kernel reports the step over a call in this way.
                libc::TRAP_BRKPT => is_at_call,
                _ => false,
            };
        self.other_stop = (!is_step).then_some(status);
        Ok(is_step)
    }

    /// If the loop changes nothing, continues to its lowest state and returns that address.
    pub fn finish_idle_loop(&mut self) -> nix::Result<Option<u64>> {
        // A call can change what no register shows, such as the position in a file.
        if self.has_called {
            return Ok(None);
        }

        let states = &self.states;
        let pairs = |period: usize| states.iter().zip(&states[period..]);
        let period =
            (1..=states.len() / ROUNDS).find(|period| pairs(*period).all(|(one, next)| one.address == next.address));
        let Some(period) = period.filter(|period| self.is_whole && pairs(*period).all(|(one, next)| one == next))
        else {
            return Ok(None);
        };

        // The next round equals the last one.
        let round = states[states.len() - period..].iter().copied().zip(0..);
        let (lowest, steps) = round.min().expect("a round has an instruction");
        (0..steps).try_for_each(|_| self.step().map(drop))?;
        Ok(Some(lowest.address))
    }

    pub fn repeats(&self, address: u64) -> bool {
        self.states.iter().filter(|state| state.address == address).nth(1).is_some()
    }

    /// Returns the lowest instruction that repeats in the outermost function of the loop. Inner functions have other
    /// callers too.
    pub fn head(&self) -> Option<u64> {
        let mut counts = SortedMap::new();
        for state in &self.states {
            *counts.entry((Reverse(state.stack), state.address)).or_insert(0) += 1;
        }
        counts.into_iter().find(|(_, count)| self.is_whole && *count >= ROUNDS).map(|((_, address), _)| address)
    }
}
