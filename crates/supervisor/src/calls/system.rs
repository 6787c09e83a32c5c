//! The processors and the memory of the machine, as `/proc` and `/sys` describe them too.

use super::dispatch::{Action, Call, DONE, Handled};
use crate::memory::SECOND;
use crate::supervisor::Supervisor;
use nix::errno::Errno;
use nix::libc;

const MEMORY: u64 = 4 << 30;

impl Supervisor {
    pub(super) fn processors(&mut self, call: &Call) -> Handled {
        let [first, second, third, ..] = call.arguments;
        match call.number {
            libc::SYS_getcpu => {
                let mut results = [first, second].into_iter().filter(|address| *address != 0);
                results.try_for_each(|address| call.memory.write(address, &[0; 4])).and(DONE)
            }
            libc::SYS_sched_getaffinity if (second as u32) < 8 => Err(Errno::EINVAL),
            libc::SYS_sched_getaffinity => {
                call.memory.put_words(third, [u64::MAX >> (64 - self.machine.options.processors)])?;
                Ok(Action::Return(8))
            }
            _ => DONE,
        }
    }

    pub(super) fn resources(&mut self, call: &Call) -> Handled {
        let [first, second, ..] = call.arguments;
        if call.number == libc::SYS_getrusage {
            return call.memory.put_words(second, [0; 18]).and(DONE);
        }
        // No load, no swap, one process, and all memory is free. The last word is the unit of the memory.
        let uptime = self.clock.now() / SECOND;
        call.memory.put_words(first, [uptime, 0, 0, 0, MEMORY, MEMORY, 0, 0, 0, 0, 1, 0, 0, 1]).and(DONE)
    }
}
