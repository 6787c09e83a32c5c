//! The processors and the memory of the machine, as `/proc` and `/sys` describe them too.

use super::call::{Action, Call, DONE, Handled};
use crate::clock::Clock;
use crate::machine::Machine;
use crate::memory::SECOND;
use crate::tasks::Tasks;
use nix::errno::Errno;
use nix::libc;

const MEMORY: u64 = 4 << 30;

pub fn processors(tasks: &mut Tasks, machine: &Machine, call: &Call) -> Handled {
    let [first, second, third, ..] = call.arguments;
    match call.number {
        libc::SYS_getcpu => {
            let mut results = [first, second].into_iter().filter(|address| *address != 0);
            results.try_for_each(|address| call.memory.write(address, &[0; 4])).and(DONE)
        }
        libc::SYS_sched_getaffinity if (second as u32) < 8 => Err(Errno::EINVAL),
        _ => {
            let index = if first as u32 == 0 { Some(call.index) } else { tasks.index_of_inner(first as u32) };
            let affinity = &mut tasks.threads[index.ok_or(Errno::ESRCH)?].affinity;
            let all = u64::MAX >> (64 - machine.options.processors);

            if call.number == libc::SYS_sched_getaffinity {
                return call.memory.put_words(third, [*affinity & all]).and(Ok(Action::Return(8)));
            }
            *affinity = call.word(third)?.filter(|mask| mask & all != 0).ok_or(Errno::EINVAL)?;
            DONE
        }
    }
}

pub fn resources(tasks: &mut Tasks, clock: &Clock, call: &Call) -> Handled {
    let [first, second, ..] = call.arguments;
    if call.number == libc::SYS_getrusage {
        let time = match first as i32 {
            libc::RUSAGE_SELF => tasks.process(call.process).processor_time,
            libc::RUSAGE_THREAD => tasks.threads[call.index].processor_time,
            libc::RUSAGE_CHILDREN => 0,
            _ => return Err(Errno::EINVAL),
        };
        call.memory.put_words(second, [0; 18])?;
        return call.memory.put_time(second, time, 1000).and(DONE);
    }
    // No load, no swap, one process, and all memory is free. The last word is the unit of the memory.
    let uptime = clock.now() / SECOND;
    call.memory.put_words(first, [uptime, 0, 0, 0, MEMORY, MEMORY, 0, 0, 0, 0, 1, 0, 0, 1]).and(DONE)
}
