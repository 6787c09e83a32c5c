//! Timers that make a descriptor ready or send a signal.

use super::call::{Action, After, Call, DONE, Handled};
use crate::clock::{Clock, is_processor_clock, is_wall_clock};
use crate::descriptor::Descriptor;
use crate::memory::SECOND;
use crate::program::Program;
use crate::sys;
use crate::tasks::Tasks;
use crate::wake::Hints;
use nix::errno::Errno;
use nix::libc::{self, CLOCK_MONOTONIC, ITIMER_REAL, SIGALRM, SIGEV_NONE, SIGEV_THREAD_ID, TIMER_ABSTIME};
use nix::poll::PollFlags;
use nix::unistd::{Pid, read, write};
use std::rc::{Rc, Weak};

/// All timers of a program. Those that are due together fire in the order of their creation.
#[derive(Default)]
pub struct Timers(Vec<Timer>);

struct Timer {
    target: Target,
    clock: i32,
    /// A time on the monotonic clock, or else a processor time.
    due: Option<u64>,
    /// Whether it was set for a time on the wall clock.
    follows_wall_clock: bool,
    /// The time between two expiries, or 0 if there is only one.
    interval: u64,
}

enum Target {
    /// The timer ends with the last descriptor.
    Descriptor(Weak<Descriptor>),
    /// A timer of `alarm` and `setitimer`. A process has one for each of three signals.
    Alarm { process: Pid, signal: i32 },
    /// A timer from `timer_create`. The signal 0 is none.
    Posix { process: Pid, id: u64, thread: Option<Pid>, signal: i32, value: u64 },
}

impl Timer {
    fn belongs_to(&self, owner: Pid) -> bool {
        matches!(self.target, Target::Alarm { process, .. } | Target::Posix { process, .. } if process == owner)
    }

    fn counts_processor_time(&self) -> bool {
        is_processor_clock(self.clock)
    }

    /// Returns the time with which `due` compares.
    fn now(&self, clock: &Clock, tasks: &mut Tasks) -> u64 {
        match self.target {
            Target::Alarm { process, .. } | Target::Posix { process, .. } if self.counts_processor_time() => {
                tasks.process(process).processor_time
            }
            _ => clock.now(),
        }
    }

    fn id_in(&self, owner: Pid) -> Option<u64> {
        match self.target {
            Target::Posix { process, id, .. } if process == owner => Some(id),
            _ => None,
        }
    }
}

impl Timers {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn add(&mut self, target: Target, clock: i32) -> usize {
        self.0.push(Timer { target, clock, due: None, follows_wall_clock: false, interval: 0 });
        self.0.len() - 1
    }

    /// Removes the timers that do not survive an `exec`. See execve(2).
    pub fn remove_at_exec(&mut self, process: Pid) {
        self.0.retain(|timer| timer.id_in(process).is_none());
    }

    pub fn remove_at_exit(&mut self, process: Pid) {
        self.0.retain(|timer| !timer.belongs_to(process));
    }

    pub fn is_any_set(&self) -> bool {
        self.0.iter().any(|timer| timer.due.is_some())
    }

    /// Returns the next expiry while all threads wait. No processor time passes then.
    pub fn next_deadline(&self) -> Option<u64> {
        self.0.iter().filter(|timer| !timer.counts_processor_time()).filter_map(|timer| timer.due).min()
    }

    pub fn wall_clock_deadlines(&mut self) -> impl Iterator<Item = &mut u64> {
        self.0.iter_mut().filter(|timer| timer.follows_wall_clock).filter_map(|timer| timer.due.as_mut())
    }

    pub fn fire(&mut self, clock: &Clock, tasks: &mut Tasks, hints: &mut Hints) {
        self.0.retain(|timer| !matches!(&timer.target, Target::Descriptor(weak) if weak.strong_count() == 0));
        for timer in &mut self.0 {
            let now = timer.now(clock, tasks);
            let Some(due) = timer.due.filter(|due| *due <= now) else { continue };
            let count = 1 + (now - due).checked_div(timer.interval).unwrap_or(0);
            timer.due = (timer.interval > 0).then(|| due + count * timer.interval);

            // These fail only if the receiver has gone.
            let _ = match &timer.target {
                Target::Descriptor(descriptor) => {
                    hints.has_moved_data = true;
                    let written =
                        descriptor.upgrade().and_then(|open| Some(write(open.stream()?, &count.to_le_bytes())));
                    written.transpose().map(drop)
                }
                Target::Alarm { process, signal } => sys::send_timer_signal(*process, None, *signal, (0, 0)),
                Target::Posix { process, id, thread, signal, value } => {
                    sys::send_timer_signal(*process, *thread, *signal, (*id, *value))
                }
            };
            hints.has_signalled |= !matches!(timer.target, Target::Descriptor(_));
        }
    }
}

/// Writes the setting of a timer to the address `old`, and reads a new one from `new`. Both may be null.
fn set_timer(
    program: &mut Program,
    call: &Call,
    index: usize,
    (new, old): (u64, u64),
    flags: u64,
    unit: u64,
) -> Handled {
    let (timer, memory) = (&mut program.timers.0[index], call.memory);
    let now = timer.now(&program.clock, &mut program.tasks);
    let setting = memory.time(new, unit)?.map(|interval| Ok((interval, memory.time(new + 16, unit)?))).transpose()?;
    if old != 0 {
        memory.put_time(old, timer.interval, unit)?;
        memory.put_time(old + 16, timer.due.map_or(0, |due| due.saturating_sub(now).max(unit)), unit)?;
    }

    if let Some((interval, time)) = setting {
        let is_absolute = flags as i32 & TIMER_ABSTIME != 0;
        timer.follows_wall_clock = is_absolute && is_wall_clock(timer.clock);
        timer.due = match time {
            None | Some(0) => None,
            Some(time) if !is_absolute => Some(now + time),
            Some(time) if timer.counts_processor_time() => Some(time),
            Some(time) => Some(program.clock.when(timer.clock, time)),
        };
        timer.interval = interval;
    }
    DONE
}

pub fn create_timer_descriptor(call: &Call) -> Handled {
    // Both calls have the same flags in their second argument.
    call.replace(libc::SYS_eventfd2, &[0])?;
    Ok(Action::Run(After::Timer(call.arguments[0] as i32)))
}

pub fn add_timer_descriptor(program: &mut Program, call: &Call, clock: i32, result: i64) -> nix::Result<()> {
    if result >= 0 {
        let descriptors = program.tasks.descriptors(call.process);
        let descriptor = Rc::new(Descriptor::Timer(descriptors.duplicate(result as i32)?));
        descriptors.insert(result as i32, descriptor.clone());
        program.timers.add(Target::Descriptor(Rc::downgrade(&descriptor)), clock);
    }
    call.restore(result)
}

pub fn timer_descriptor(program: &mut Program, call: &Call) -> Handled {
    let [number, second, new, old, ..] = call.arguments;
    let descriptor = program.descriptor(call, number)?;
    let own = Rc::as_ptr(&descriptor);
    let is_own = |timer: &Timer| matches!(&timer.target, Target::Descriptor(weak) if weak.as_ptr() == own);
    let index = program.timers.0.iter().position(is_own).ok_or(Errno::EINVAL)?;
    if call.number == libc::SYS_timerfd_gettime {
        return set_timer(program, call, index, (0, second), 0, 1);
    }

    // A new setting discards the expiries so far.
    if let Some(stream) = descriptor.stream().filter(|_| descriptor.is_ready(PollFlags::POLLIN)) {
        read(stream, &mut [0; 8])?;
    }
    set_timer(program, call, index, (new, old), second, 1)
}

pub fn alarm(program: &mut Program, call: &Call) -> Handled {
    let [first, second, third, ..] = call.arguments;
    let (clock, wanted) = match if call.number == libc::SYS_alarm { ITIMER_REAL } else { first as i32 } {
        ITIMER_REAL => (CLOCK_MONOTONIC, SIGALRM),
        libc::ITIMER_VIRTUAL => (libc::CLOCK_PROCESS_CPUTIME_ID, libc::SIGVTALRM),
        libc::ITIMER_PROF => (libc::CLOCK_PROCESS_CPUTIME_ID, libc::SIGPROF),
        _ => return Err(Errno::EINVAL),
    };
    let is_own = |timer: &Timer| {
        timer.belongs_to(call.process) && matches!(timer.target, Target::Alarm { signal, .. } if signal == wanted)
    };
    let index = program.timers.0.iter().position(is_own);
    let index =
        index.unwrap_or_else(|| program.timers.add(Target::Alarm { process: call.process, signal: wanted }, clock));

    if call.number == libc::SYS_alarm {
        let (timer, seconds) = (&mut program.timers.0[index], u64::from(first as u32));
        let left = timer.due.map_or(0, |due| due.saturating_sub(program.clock.now()).div_ceil(SECOND));
        timer.due = (seconds > 0).then(|| program.clock.after(seconds * SECOND));
        timer.interval = 0;
        return Ok(Action::Return(left as i64));
    }
    let (new, old) = if call.number == libc::SYS_setitimer { (second, third) } else { (0, second) };
    set_timer(program, call, index, (new, old), 0, 1000)
}

pub fn create_posix_timer(program: &mut Program, call: &Call) -> Handled {
    let ([clock, event, result, ..], process) = (call.arguments, call.process);
    let id = program.timers.0.iter().filter_map(|timer| timer.id_in(process)).max().map_or(0, |highest| highest + 1);

    let [value, notice, inner_id] = if event == 0 { [id, SIGALRM as u64, 0] } else { call.memory.words(event)? };
    let (signal, thread) = match (notice >> 32) as i32 {
        SIGEV_NONE => (0, None),
        SIGEV_THREAD_ID => {
            let index = program.tasks.index_of_inner(inner_id as u32).ok_or(Errno::EINVAL)?;
            (notice as i32, Some(program.tasks.threads[index].id))
        }
        _ => (notice as i32, None),
    };

    call.memory.write(result, &(id as u32).to_le_bytes())?;
    program.timers.add(Target::Posix { process, id, thread, signal, value }, clock as i32);
    DONE
}

pub fn posix_timer(program: &mut Program, call: &Call) -> Handled {
    let [id, second, new, old, ..] = call.arguments;
    let is_named = |timer: &Timer| timer.id_in(call.process) == Some(u64::from(id as u32));
    let index = program.timers.0.iter().position(is_named).ok_or(Errno::EINVAL)?;
    match call.number {
        libc::SYS_timer_settime => set_timer(program, call, index, (new, old), second, 1),
        libc::SYS_timer_gettime => set_timer(program, call, index, (0, second), 0, 1),
        libc::SYS_timer_delete => {
            program.timers.0.remove(index);
            DONE
        }
        _ => DONE,
    }
}
