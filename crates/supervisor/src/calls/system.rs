//! The processors and the memory of the machine, as `/proc` and `/sys` describe them too.

use super::call::{Action, Call, DONE, Handled};
use super::time::processor_time;
use crate::memory::SECOND;
use crate::supervisor::Supervisor;
use crate::thread;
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
            _ => {
                let is_named =
                    |thread: &thread::Thread| thread::status(thread.id, ["NSpid:"], 10) == [u64::from(first as u32)];
                let index = if first as u32 == 0 { Some(call.index) } else { self.threads.iter().position(is_named) };
                let affinity = &mut self.threads[index.ok_or(Errno::ESRCH)?].affinity;
                let all = u64::MAX >> (64 - self.machine.options.processors);

                if call.number == libc::SYS_sched_getaffinity {
                    return call.memory.put_words(third, [*affinity & all]).and(Ok(Action::Return(8)));
                }
                *affinity = call.word(third)?.filter(|mask| mask & all != 0).ok_or(Errno::EINVAL)?;
                DONE
            }
        }
    }

    pub(super) fn resources(&mut self, call: &Call) -> Handled {
        let [first, second, ..] = call.arguments;
        if call.number == libc::SYS_getrusage {
            let time = match first as i32 {
                libc::RUSAGE_SELF => processor_time(&self.processes, call.process),
                libc::RUSAGE_THREAD => self.threads[call.index].processor_time,
                libc::RUSAGE_CHILDREN => 0,
                _ => return Err(Errno::EINVAL),
            };
            call.memory.put_words(second, [0; 18])?;
            return call.memory.put_time(second, time, 1000).and(DONE);
        }
        // No load, no swap, one process, and all memory is free. The last word is the unit of the memory.
        let uptime = self.clock.now() / SECOND;
        call.memory.put_words(first, [uptime, 0, 0, 0, MEMORY, MEMORY, 0, 0, 0, 0, 1, 0, 0, 1]).and(DONE)
    }
}
