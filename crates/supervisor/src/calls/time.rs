//! Reading clocks, and sleeping.

use super::call::{Action, Call, DONE, Handled};
use crate::clock::{Clock, is_processor_clock, is_wall_clock};
use crate::memory::SECOND;
use crate::scheduler::begin_sleep;
use crate::tasks::Tasks;
use crate::thread::Reason;
use nix::errno::Errno;
use nix::libc::{self, CLOCK_MONOTONIC, CLOCK_REALTIME, TIMER_ABSTIME, timex};
use std::mem::offset_of;

pub fn read_clock(tasks: &mut Tasks, clock: &Clock, call: &Call) -> Handled {
    let ([first, second, ..], memory) = (call.arguments, call.memory);
    let mut result = 0;
    match call.number {
        libc::SYS_clock_gettime | libc::SYS_clock_getres if first as i32 > libc::CLOCK_TAI => {
            return Err(Errno::EINVAL);
        }
        libc::SYS_clock_gettime if is_processor_clock(first as i32) => {
            // In a negative ID, this bit marks the clock of a thread.
            let is_of_thread = first as i32 == libc::CLOCK_THREAD_CPUTIME_ID || first & 4 != 0;
            let own = tasks.threads[call.index].processor_time;
            let time = if is_of_thread { own } else { tasks.process(call.process).processor_time };
            memory.put_time(second, time, 1)?;
        }
        libc::SYS_clock_gettime => memory.put_time(second, clock.read(first as i32), 1)?,
        libc::SYS_clock_getres => memory.put_time(second, 1, 1)?,
        libc::SYS_gettimeofday => {
            memory.put_time(first, clock.read(CLOCK_REALTIME), 1000)?;
            memory.put_words(second, [0])?;
        }
        libc::SYS_time => {
            result = clock.read(CLOCK_REALTIME) / SECOND;
            memory.put_words(first, [result])?;
        }
        // `times` counts hundredths of a second.
        _ => {
            result = clock.read(CLOCK_MONOTONIC) / (SECOND / 100);
            memory.put_words(first, [tasks.process(call.process).processor_time / (SECOND / 100), 0, 0, 0])?;
        }
    }
    tasks.in_vain(call, Ok(Action::Return(result as i64)))
}

/// Describes a clock that a daemon keeps exact. See adjtimex(2).
pub fn clock_status(tasks: &mut Tasks, clock: &Clock, call: &Call) -> Handled {
    const TICK_MICROSECONDS: u64 = 10_000;
    let address = call.arguments[usize::from(call.number == libc::SYS_clock_adjtime)];
    if !matches!(call.memory.half_word(address)?, 0 | libc::ADJ_OFFSET_SS_READ) {
        return Err(Errno::EPERM);
    }

    let field = |offset: usize| address + offset as u64;
    call.memory.write(address, &[0; size_of::<timex>()])?;
    call.memory.put_words(field(offset_of!(timex, precision)), [1])?;
    call.memory.put_words(field(offset_of!(timex, tick)), [TICK_MICROSECONDS])?;
    call.memory.put_time(field(offset_of!(timex, time)), clock.read(CLOCK_REALTIME), 1000)?;
    tasks.in_vain(call, Ok(Action::Return(libc::TIME_OK.into())))
}

pub fn sleep(tasks: &mut Tasks, clock: &Clock, call: &Call) -> Handled {
    if call.woken_by == Some(Reason::Timeout) {
        return DONE;
    }
    let (id, is_absolute, time, rest) = match call.arguments {
        [time, rest, ..] if call.number == libc::SYS_nanosleep => (CLOCK_MONOTONIC, false, time, rest),
        [id, flags, time, rest, ..] => (id as i32, flags as i32 & TIMER_ABSTIME != 0, time, rest),
    };
    let time = call.memory.time(time, 1)?.ok_or(Errno::EFAULT)?;
    let deadline = if is_absolute { clock.when(id, time) } else { call.began + time };

    if call.is_interrupted() {
        call.memory.put_time(if is_absolute { 0 } else { rest }, deadline.saturating_sub(clock.now()), 1)?;
        return Err(Errno::EINTR);
    }

    let thread = &mut tasks.threads[call.index];
    thread.follows_wall_clock = is_absolute && is_wall_clock(id);
    let blocker = begin_sleep(&mut thread.activity, deadline.saturating_sub(call.began));
    Ok(Action::Park(blocker, Some(deadline)))
}
