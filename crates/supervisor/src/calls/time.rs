//! Reading clocks, and sleeping.

use super::call::{Action, Call, DONE, Handled};
use crate::clock::{is_processor_clock, is_wall_clock};
use crate::memory::SECOND;
use crate::supervisor::Supervisor;
use crate::thread::{Blocker, Process, Reason};
use nix::errno::Errno;
use nix::libc::{self, CLOCK_MONOTONIC, CLOCK_REALTIME, TIMER_ABSTIME, timex};
use nix::unistd::Pid;
use std::mem::offset_of;

/// The longest sleep that can be a nap, and the number of idle sleeps before the first.
const NAP_MAX: u64 = 20_000;
const NAPS_FROM: u32 = 8;

pub fn processor_time(processes: &[Process], id: Pid) -> u64 {
    processes.iter().find(|process| process.id == id).map_or(0, |process| process.processor_time)
}

impl Supervisor {
    pub(super) fn read_clock(&mut self, call: &Call) -> Handled {
        let ([first, second, ..], memory) = (call.arguments, call.memory);
        let mut result = 0;
        match call.number {
            libc::SYS_clock_gettime | libc::SYS_clock_getres if first as i32 > libc::CLOCK_TAI => {
                return Err(Errno::EINVAL);
            }
            libc::SYS_clock_gettime if is_processor_clock(first as i32) => {
                // In a negative ID, this bit marks the clock of a thread.
                let is_of_thread = first as i32 == libc::CLOCK_THREAD_CPUTIME_ID || first & 4 != 0;
                let own = self.threads[call.index].processor_time;
                memory.put_time(
                    second,
                    if is_of_thread { own } else { processor_time(&self.processes, call.process) },
                    1,
                )?;
            }
            libc::SYS_clock_gettime => memory.put_time(second, self.clock.read(first as i32), 1)?,
            libc::SYS_clock_getres => memory.put_time(second, 1, 1)?,
            libc::SYS_gettimeofday => {
                memory.put_time(first, self.clock.read(CLOCK_REALTIME), 1000)?;
                memory.put_words(second, [0])?;
            }
            libc::SYS_time => {
                result = self.clock.read(CLOCK_REALTIME) / SECOND;
                memory.put_words(first, [result])?;
            }
            // `times` counts hundredths of a second.
            _ => {
                result = self.clock.read(CLOCK_MONOTONIC) / (SECOND / 100);
                memory.put_words(first, [processor_time(&self.processes, call.process) / (SECOND / 100), 0, 0, 0])?;
            }
        }
        self.in_vain(call, Ok(Action::Return(result as i64)))
    }

    /// Describes a clock that a daemon keeps exact. See adjtimex(2).
    pub(super) fn clock_status(&mut self, call: &Call) -> Handled {
        const TICK_MICROSECONDS: u64 = 10_000;
        let address = call.arguments[usize::from(call.number == libc::SYS_clock_adjtime)];
        if !matches!(call.memory.half_word(address)?, 0 | libc::ADJ_OFFSET_SS_READ) {
            return Err(Errno::EPERM);
        }

        let field = |offset: usize| address + offset as u64;
        call.memory.write(address, &[0; size_of::<timex>()])?;
        call.memory.put_words(field(offset_of!(timex, precision)), [1])?;
        call.memory.put_words(field(offset_of!(timex, tick)), [TICK_MICROSECONDS])?;
        call.memory.put_time(field(offset_of!(timex, time)), self.clock.read(CLOCK_REALTIME), 1000)?;
        self.in_vain(call, Ok(Action::Return(libc::TIME_OK.into())))
    }

    pub(super) fn sleep(&mut self, call: &Call) -> Handled {
        if call.woken_by == Some(Reason::Timeout) {
            return DONE;
        }
        let (clock, is_absolute, time, rest) = match call.arguments {
            [time, rest, ..] if call.number == libc::SYS_nanosleep => (CLOCK_MONOTONIC, false, time, rest),
            [clock, flags, time, rest, ..] => (clock as i32, flags as i32 & TIMER_ABSTIME != 0, time, rest),
        };
        let time = call.memory.time(time, 1)?.ok_or(Errno::EFAULT)?;
        let deadline = if is_absolute { self.clock.when(clock, time) } else { call.began + time };

        if call.is_interrupted() {
            call.memory.put_time(if is_absolute { 0 } else { rest }, deadline.saturating_sub(self.clock.now()), 1)?;
            return Err(Errno::EINTR);
        }

        // A thread that polls a flag in memory must see it soon, so only one that has also waited for a futex naps.
        let thread = &mut self.threads[call.index];
        thread.follows_wall_clock = is_absolute && is_wall_clock(clock);
        thread.idle_sleeps = thread.idle_sleeps.saturating_add(u32::from(std::mem::take(&mut thread.has_waited)));
        let naps = thread.idle_sleeps > NAPS_FROM && deadline <= call.began + NAP_MAX;
        Ok(Action::Park(if naps { Blocker::Nap } else { Blocker::Time }, Some(deadline)))
    }
}
