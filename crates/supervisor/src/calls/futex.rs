//! Futexes, on which all locks and condition variables wait. The kernel never sees a waiter.

use super::call::{Action, Call, DONE, Handled, unsupported};
use crate::machine::Identity;
use crate::mappings::Mapping;
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::{Blocker, Futex, Parked, Reason};
use nix::errno::Errno;
use nix::libc::{self, CLOCK_MONOTONIC, CLOCK_REALTIME, FUTEX_CLOCK_REALTIME, FUTEX_PRIVATE_FLAG};
use nix::unistd::Pid;

const ALL_BITS: u32 = u32::MAX;

pub fn futex(program: &mut Program, call: &Call) -> Handled {
    let [address, operation, value, fourth, other, last] = call.arguments;
    let (flags, value, last) = (operation as i32, value as u32, last as u32);
    let futex = |bits| Futex { address, expected: value, bits, is_shared: flags & FUTEX_PRIVATE_FLAG == 0 };

    program.tasks.threads[call.index].activity.has_waited |= call.woken_by.is_some();
    match flags & !(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME) {
        // The wait is over, so its timeout need not be read again.
        libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET if call.woken_by.is_some() && !call.is_interrupted() => {
            await_futex(call, futex(ALL_BITS), None)
        }
        libc::FUTEX_WAIT => {
            let deadline = call.memory.time(fourth, 1)?.map(|time| call.began + time);
            await_futex(call, futex(ALL_BITS), deadline)
        }
        libc::FUTEX_WAIT_BITSET => {
            let clock = if flags & FUTEX_CLOCK_REALTIME == 0 { CLOCK_MONOTONIC } else { CLOCK_REALTIME };
            program.tasks.threads[call.index].follows_wall_clock = clock == CLOCK_REALTIME;
            let deadline = call.memory.time(fourth, 1)?.map(|time| program.clock.when(clock, time));
            await_futex(call, futex(last), deadline)
        }

        libc::FUTEX_WAKE => Ok(Action::Return(wake_futex(program, call, futex(ALL_BITS), value.max(1)))),
        libc::FUTEX_WAKE_BITSET => Ok(Action::Return(wake_futex(program, call, futex(last), value.max(1)))),

        libc::FUTEX_CMP_REQUEUE if call.memory.half_word(address)? != last => Err(Errno::EAGAIN),
        libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE => {
            let mut count = wake_futex(program, call, futex(ALL_BITS), value);
            for index in waiters(&program.tasks, call, futex(ALL_BITS)).into_iter().take(fourth as u32 as usize) {
                if let Some(Parked { blocker: Blocker::Futex(futex), .. }) = &mut program.tasks.threads[index].parked {
                    futex.address = other;
                    count += 1;
                }
            }
            Ok(Action::Return(count))
        }

        libc::FUTEX_LOCK_PI | libc::FUTEX_UNLOCK_PI | libc::FUTEX_TRYLOCK_PI => {
            unsupported("uses a mutex with priority inheritance")
        }
        operation => unsupported(&format!("makes the system call `futex` with the operation {operation}")),
    }
}

fn await_futex(call: &Call, futex: Futex, deadline: Option<u64>) -> Handled {
    match call.woken_by {
        Some(Reason::Event | Reason::Failure) => DONE,
        Some(Reason::Timeout) => Err(Errno::ETIMEDOUT),
        Some(Reason::Signal) if deadline.is_some() => Err(Errno::EINTR),
        Some(Reason::Signal) => call.wait(Blocker::Futex(futex)),
        None if call.memory.half_word(futex.address)? != futex.expected => Err(Errno::EAGAIN),
        None => Ok(Action::Park(Blocker::Futex(futex), deadline)),
    }
}

/// Wakes up to `most` random waiters, and returns their number.
fn wake_futex(program: &mut Program, call: &Call, futex: Futex, most: u32) -> i64 {
    let mut waiters = waiters(&program.tasks, call, futex);
    let count = waiters.len().min(most as usize);
    for _ in 0..count {
        let chosen = waiters.swap_remove(program.scheduler.choose(waiters.len()));
        program.tasks.threads[chosen].wake(Reason::Event);
    }
    count as i64
}

/// Returns the indexes of the threads that wait for a futex.
fn waiters(tasks: &Tasks, call: &Call, futex: Futex) -> Vec<usize> {
    let mut found = Vec::new();
    for (index, thread) in tasks.threads.iter().enumerate() {
        let Some(Blocker::Futex(awaited)) = thread.blocker() else { continue };
        let is_same = if thread.process == call.process {
            awaited.address == futex.address
        } else if futex.is_shared && awaited.is_shared {
            let origin = origin(call.process, futex.address);
            origin.is_some() && origin == self::origin(thread.process, awaited.address)
        } else {
            false
        };
        if is_same && awaited.bits & futex.bits != 0 {
            found.push(index);
        }
    }
    found
}

/// Returns the file and the offset of an address, if processes can share it.
fn origin(process: Pid, address: u64) -> Option<(Identity, u64)> {
    Mapping::at(process, address)
        .filter(|mapping| mapping.is_shared)
        .map(|mapping| (mapping.file, mapping.offset_of(address)))
}
