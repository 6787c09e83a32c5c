//! Timers that make a descriptor ready or send a signal.

use super::call::{Action, After, Call, DONE, Handled};
use super::time::processor_time;
use crate::clock::{Clock, is_processor_clock, is_wall_clock};
use crate::descriptor::Descriptor;
use crate::memory::SECOND;
use crate::supervisor::Supervisor;
use crate::{sys, thread};
use nix::errno::Errno;
use nix::libc::{
    self, CLOCK_MONOTONIC, ITIMER_REAL, SIGALRM, SIGEV_NONE, SIGEV_THREAD_ID, TIMER_ABSTIME, user_regs_struct,
};
use nix::poll::PollFlags;
use nix::sys::ptrace;
use nix::unistd::{Pid, read, write};
use std::rc::{Rc, Weak};

pub struct Timer {
    target: Target,
    clock: i32,
    /// A time on the monotonic clock, or else a processor time.
    pub due: Option<u64>,
    /// Whether it was set for a time on the wall clock.
    pub follows_wall_clock: bool,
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
    pub fn belongs_to(&self, owner: Pid) -> bool {
        matches!(self.target, Target::Alarm { process, .. } | Target::Posix { process, .. } if process == owner)
    }

    pub fn survives_exec(&self, process: Pid) -> bool {
        !self.belongs_to(process) || matches!(self.target, Target::Alarm { .. })
    }

    pub fn counts_processor_time(&self) -> bool {
        is_processor_clock(self.clock)
    }

    /// Returns the time with which `due` compares.
    fn now(&self, clock: &Clock, processes: &[thread::Process]) -> u64 {
        match self.target {
            Target::Alarm { process, .. } | Target::Posix { process, .. } if self.counts_processor_time() => {
                processor_time(processes, process)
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

impl Supervisor {
    fn add_timer(&mut self, target: Target, clock: i32) -> usize {
        self.timers.push(Timer { target, clock, due: None, follows_wall_clock: false, interval: 0 });
        self.timers.len() - 1
    }

    pub(crate) fn fire_timers(&mut self) {
        self.timers.retain(|timer| !matches!(&timer.target, Target::Descriptor(weak) if weak.strong_count() == 0));
        for timer in &mut self.timers {
            let now = timer.now(&self.clock, &self.processes);
            let Some(due) = timer.due.filter(|due| *due <= now) else { continue };
            let count = 1 + (now - due).checked_div(timer.interval).unwrap_or(0);
            timer.due = (timer.interval > 0).then(|| due + count * timer.interval);

            // These fail only if the receiver has gone.
            let _ = match &timer.target {
                Target::Descriptor(descriptor) => {
                    self.has_moved_data = true;
                    let written =
                        descriptor.upgrade().and_then(|open| Some(write(open.stream()?, &count.to_le_bytes())));
                    written.transpose().map(drop)
                }
                Target::Alarm { process, signal } => sys::send_timer_signal(*process, None, *signal, (0, 0)),
                Target::Posix { process, id, thread, signal, value } => {
                    sys::send_timer_signal(*process, *thread, *signal, (*id, *value))
                }
            };
            self.has_signalled |= !matches!(timer.target, Target::Descriptor(_));
        }
    }

    /// Writes the setting of a timer to the address `old`, and reads a new one from `new`. Both may be null.
    fn set_timer(&mut self, call: &Call, index: usize, (new, old): (u64, u64), flags: u64, unit: u64) -> Handled {
        let (timer, memory) = (&mut self.timers[index], call.memory);
        let now = timer.now(&self.clock, &self.processes);
        let setting =
            memory.time(new, unit)?.map(|interval| Ok((interval, memory.time(new + 16, unit)?))).transpose()?;
        if old != 0 {
            memory.put_time(old, timer.interval, unit)?;
            memory.put_time(old + 16, timer.due.map_or(0, |due| due.saturating_sub(now).max(unit)), unit)?;
        }

        if let Some((interval, time)) = setting {
            let is_absolute = flags as i32 & TIMER_ABSTIME != 0;
            timer.follows_wall_clock = is_absolute && is_wall_clock(timer.clock);
            timer.due = time.filter(|time| *time > 0).map(|time| match is_absolute {
                true if timer.counts_processor_time() => time,
                true => self.clock.when(timer.clock, time),
                false => now + time,
            });
            timer.interval = interval;
        }
        DONE
    }

    pub(super) fn create_timer_descriptor(&mut self, call: &Call) -> Handled {
        // Both calls have the same flags in their second argument.
        self.rewrite(call, |registers| (registers.orig_rax, registers.rdi) = (libc::SYS_eventfd2 as u64, 0))?;
        Ok(Action::Run(After::Timer(call.arguments[0] as i32)))
    }

    pub(super) fn add_timer_descriptor(
        &mut self,
        call: &Call,
        registers: &user_regs_struct,
        clock: i32,
        result: i64,
    ) -> nix::Result<()> {
        if result >= 0 {
            let descriptors = self.descriptors(call.process);
            let descriptor = Rc::new(Descriptor::Timer(descriptors.duplicate(result as i32)?));
            descriptors.insert(result as i32, descriptor.clone());
            self.add_timer(Target::Descriptor(Rc::downgrade(&descriptor)), clock);
        }
        ptrace::setregs(call.memory.0, user_regs_struct { rax: result as u64, ..*registers })
    }

    pub(super) fn timer_descriptor(&mut self, call: &Call) -> Handled {
        let [number, second, new, old, ..] = call.arguments;
        let descriptor = self.descriptor(call, number)?;
        let own = Rc::as_ptr(&descriptor);
        let is_own = |timer: &Timer| matches!(&timer.target, Target::Descriptor(weak) if weak.as_ptr() == own);
        let index = self.timers.iter().position(is_own).ok_or(Errno::EINVAL)?;
        if call.number == libc::SYS_timerfd_gettime {
            return self.set_timer(call, index, (0, second), 0, 1);
        }

        // A new setting discards the expiries so far.
        if let Some(stream) = descriptor.stream().filter(|_| descriptor.is_ready(PollFlags::POLLIN)) {
            read(stream, &mut [0; 8])?;
        }
        self.set_timer(call, index, (new, old), second, 1)
    }

    pub(super) fn alarm(&mut self, call: &Call) -> Handled {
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
        let index = self.timers.iter().position(is_own);
        let index =
            index.unwrap_or_else(|| self.add_timer(Target::Alarm { process: call.process, signal: wanted }, clock));

        if call.number == libc::SYS_alarm {
            let (timer, seconds) = (&mut self.timers[index], u64::from(first as u32));
            let left = timer.due.map_or(0, |due| due.saturating_sub(self.clock.now()).div_ceil(SECOND));
            (timer.due, timer.interval) = ((seconds > 0).then(|| self.clock.after(seconds * SECOND)), 0);
            return Ok(Action::Return(left as i64));
        }
        let (new, old) = if call.number == libc::SYS_setitimer { (second, third) } else { (0, second) };
        self.set_timer(call, index, (new, old), 0, 1000)
    }

    pub(super) fn create_posix_timer(&mut self, call: &Call) -> Handled {
        let ([clock, event, result, ..], process) = (call.arguments, call.process);
        let id = self.timers.iter().filter_map(|timer| timer.id_in(process)).max().map_or(0, |highest| highest + 1);

        let [value, notice, inner_id] = if event == 0 { [id, SIGALRM as u64, 0] } else { call.memory.words(event)? };
        let (signal, thread) = match (notice >> 32) as i32 {
            SIGEV_NONE => (0, None),
            SIGEV_THREAD_ID => {
                let is_named = |id: &Pid| thread::status(*id, ["NSpid:"], 10) == [u64::from(inner_id as u32)];
                (notice as i32, Some(self.threads.iter().map(|thread| thread.id).find(is_named).ok_or(Errno::EINVAL)?))
            }
            _ => (notice as i32, None),
        };

        call.memory.write(result, &(id as u32).to_le_bytes())?;
        self.add_timer(Target::Posix { process, id, thread, signal, value }, clock as i32);
        DONE
    }

    pub(super) fn posix_timer(&mut self, call: &Call) -> Handled {
        let [id, second, new, old, ..] = call.arguments;
        let is_named = |timer: &Timer| timer.id_in(call.process) == Some(u64::from(id as u32));
        let index = self.timers.iter().position(is_named).ok_or(Errno::EINVAL)?;
        match call.number {
            libc::SYS_timer_settime => self.set_timer(call, index, (new, old), second, 1),
            libc::SYS_timer_gettime => self.set_timer(call, index, (0, second), 0, 1),
            libc::SYS_timer_delete => {
                self.timers.remove(index);
                DONE
            }
            _ => DONE,
        }
    }
}
