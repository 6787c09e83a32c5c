//! Lets the other threads run while one spins without a system call.
//!
//! Virtual machines hide the counters of instructions, so only the real time can interrupt such a thread. The
//! supervisor then steps through its instructions. The moment of the interrupt must not affect the run:
//!
//! - If all registers repeat, the loop changes nothing, and the number of its rounds does not matter. The thread
//!   continues to a fixed point of the loop, and yields there.
//! - Any other loop may be a long computation, and continues until the patience is over. Then the run starts again,
//!   with a [yield point](YieldPoint) in that loop.
//!
//! Both use the breakpoints of the processor, which leave the code as it is.

mod sample;

use crate::memory::SECOND;
use crate::program::Program;
use crate::thread::{self, Thread};
use crate::tracer::Next;
use crate::watchdog::{self, Look};
use crate::{mappings, scheduler, sys};
use nix::libc::{self, SIGTRAP};
use nix::sys::ptrace;
use nix::unistd::Pid;
use sample::Sample;
use splitbrain_core::programs::monitor::{Monitor, YieldPoint};
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

/// The processor has four breakpoints. The last one is for a loop that changes nothing.
const POINTS_MAX: usize = 3;
/// After this many yields, the supervisor checks again that a loop changes nothing. The thread may have left it.
const YIELDS_PER_CHECK: u64 = 200;
/// A thread is stuck after it has spun for this many simulated seconds.
const SPIN_SECONDS: u64 = 30;

/// The loops that have outlasted the patience in any run. Later runs do not wait for them that long.
static ENDLESS: Mutex<Vec<YieldPoint>> = Mutex::new(Vec::new());

/// What a thread has done since its last call.
#[derive(Default)]
pub struct Spin {
    pub passes: u64,
    pub yields: u64,
    pub paused: u64,
    /// Whether it has a breakpoint in a loop that changes nothing.
    pub is_idle: bool,
}

fn executable(thread: Pid) -> PathBuf {
    std::fs::read_link(format!("/proc/{thread}/exe")).unwrap_or_default()
}

fn set_breakpoint(thread: Pid, number: usize, address: Option<u64>) -> nix::Result<()> {
    let register = |number: usize| (std::mem::offset_of!(libc::user, u_debugreg) + 8 * number) as ptrace::AddressType;
    address.map_or(Ok(()), |address| ptrace::write_user(thread, register(number), address as i64))?;

    let others = ptrace::read_user(thread, register(7))? & !(1 << (2 * number));
    ptrace::write_user(thread, register(7), others | i64::from(address.is_some()) << (2 * number))
}

fn points_of(thread: Pid, monitor: &Monitor) -> Vec<u64> {
    let points = monitor.yield_points.borrow();
    let own = points.iter().filter(|point| point.executable == executable(thread));
    own.map(|point| point.address).collect()
}

/// Sets the yield points of a new thread, or of one that has executed a program.
pub fn arm(thread: Pid, monitor: &Monitor) -> nix::Result<()> {
    for (number, address) in points_of(thread, monitor).into_iter().enumerate() {
        set_breakpoint(thread, number, Some(address))?;
    }
    Ok(())
}

pub fn is_at_breakpoint(thread: Pid) -> bool {
    ptrace::getsiginfo(thread).is_ok_and(|signal| signal.si_code == libc::TRAP_HWBKPT)
}

impl Thread {
    /// Notes that it has reached a call.
    pub fn end_spin(&mut self) -> nix::Result<()> {
        if std::mem::take(&mut self.spin).is_idle { set_breakpoint(self.id, POINTS_MAX, None) } else { Ok(()) }
    }

    /// Names it, as in "thread 2 (worker) of process 1000 (server)".
    pub fn describe(&self) -> String {
        let name = |id: Pid| std::fs::read_to_string(format!("/proc/{id}/comm")).unwrap_or_default().trim().to_owned();
        let [process] = thread::status(self.id, ["NStgid:"], 10);
        format!("thread {} ({}) of process {process} ({})", self.number, name(self.id), name(self.process))
    }
}

/// Handles a thread that the watchdog has interrupted.
pub fn look_at(program: &mut Program, index: usize, look: Look) -> nix::Result<Next> {
    // The kernel would remove the handler of a blocked `SIGTRAP`.
    let id = program.tasks.threads[index].id;
    let mask = sys::change_mask(id, |mask| mask & !(1 << (SIGTRAP - 1)))?;
    let looked = step_through(program, index, look);
    sys::change_mask(id, |_| mask).and(looked)
}

fn step_through(program: &mut Program, index: usize, look: Look) -> nix::Result<Next> {
    let id = program.tasks.threads[index].id;
    let mut sample = Sample::take(id, look)?;
    if let Some(status) = sample.other_stop {
        return Ok(Next::HasStopped(status));
    }

    let is_alone = program.tasks.threads.len() == 1 && !program.timers.is_any_set();
    if let Some(address) = sample.finish_idle_loop()? {
        watchdog::note_spin();
        if is_alone {
            give_up(program, index, Some(address), "spins forever");
        } else {
            set_breakpoint(id, POINTS_MAX, Some(address))?;
            program.tasks.threads[index].spin.is_idle = true;
        }
        return Ok(Next::EndsTurn);
    }

    let mut endless = ENDLESS.lock().unwrap_or_else(PoisonError::into_inner);
    let executable = executable(id);
    let known = endless.iter().find(|point| point.executable == executable && sample.repeats(point.address));
    let point = match (known, look) {
        (Some(known), Look::Again | Look::Last) => Some(known.clone()),
        (None, Look::Last) => sample.head().map(|address| YieldPoint { executable, address }),
        _ => return Ok(Next::Continues),
    };

    watchdog::note_spin();
    let how = format!("computes for {} s", program.machine.options.patience);
    give_up(program, index, point.as_ref().map(|point| point.address), &how);
    if let Some(point) = point {
        if !endless.contains(&point) {
            endless.push(point.clone());
        }
        if !is_alone && points_of(id, &program.monitor).len() < POINTS_MAX {
            program.monitor.add_yield_point(point);
        }
    }
    Ok(Next::EndsTurn)
}

/// Handles a thread at a breakpoint.
pub fn pass_breakpoint(program: &mut Program, index: usize) -> nix::Result<Next> {
    if !scheduler::pauses_in_loop(&mut program.tasks.threads[index], &program.clock) {
        return Ok(Next::Continues);
    }

    let Thread { id, spin, .. } = &mut program.tasks.threads[index];
    if spin.yields.is_multiple_of(YIELDS_PER_CHECK) && std::mem::take(&mut spin.is_idle) {
        set_breakpoint(*id, POINTS_MAX, None)?;
    }
    if spin.paused > SPIN_SECONDS * SECOND {
        let address = ptrace::getregs(*id)?.rip;
        give_up(program, index, Some(address), &format!("spins for {SPIN_SECONDS} simulated seconds"));
    }
    Ok(Next::EndsTurn)
}

fn give_up(program: &mut Program, index: usize, address: Option<u64>, how: &str) {
    let thread = &program.tasks.threads[index];
    let place = address.map_or(String::new(), |address| format!(", in {}", mappings::describe(thread.id, address)));
    let why = format!("is stuck: {} {how} without a system call{place}", thread.describe());
    program.outbox.give_up(why);
}
