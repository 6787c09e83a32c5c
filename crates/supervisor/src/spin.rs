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

use crate::mappings;
use crate::memory::SECOND;
use crate::output::Status;
use crate::supervisor::Supervisor;
use crate::sys;
use crate::thread::{self, Blocker, Parked, Thread};
use crate::watchdog::Look;
use nix::libc::{self, SIGTRAP};
use nix::sys::ptrace;
use nix::unistd::Pid;
use sample::Sample;
use splitbrain_core::node::monitor::{Monitor, YieldPoint};
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

/// The processor has four breakpoints. The last one is for a loop that changes nothing.
const POINTS_MAX: usize = 3;
/// A thread passes yield points this often after a call before it yields. Most loops end on their own.
const PASSES_MAX: u64 = 32;
/// Each pause is this much longer than the last one, in nanoseconds.
const PAUSE_GROWTH: u64 = 5000;
/// After this many yields, the supervisor checks again that a loop changes nothing. The thread may have left it.
const YIELDS_PER_CHECK: u64 = 200;
/// A thread is stuck after it has spun for this many simulated seconds.
const SPIN_SECONDS: u64 = 30;

/// The loops that have outlasted the patience in any run. Later runs do not wait for them that long.
static ENDLESS: Mutex<Vec<YieldPoint>> = Mutex::new(Vec::new());

/// What a thread has done since its last call.
#[derive(Default)]
pub struct Spin {
    passes: u64,
    yields: u64,
    paused: u64,
    /// Whether it has a breakpoint in a loop that changes nothing.
    is_idle: bool,
}

/// What a thread does after a look.
pub enum Looked {
    /// It may already have stopped with this status for a reason of its own.
    Continues(Option<i32>),
    EndsTurn,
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
    (0..)
        .zip(points_of(thread, monitor))
        .try_for_each(|(number, address)| set_breakpoint(thread, number, Some(address)))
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

impl Supervisor {
    /// Handles a thread that the watchdog has interrupted.
    pub(crate) fn look_at(&mut self, index: usize, look: Look) -> nix::Result<Looked> {
        // The kernel would remove the handler of a blocked `SIGTRAP`.
        let id = self.threads[index].id;
        let mask = sys::change_mask(id, |mask| mask & !(1 << (SIGTRAP - 1)))?;
        let looked = self.step_through(index, look);
        sys::change_mask(id, |_| mask).and(looked)
    }

    fn step_through(&mut self, index: usize, look: Look) -> nix::Result<Looked> {
        let id = self.threads[index].id;
        let mut sample = Sample::take(id, look)?;
        if let Some(status) = sample.other_stop {
            return Ok(Looked::Continues(Some(status)));
        }

        let is_alone = self.threads.len() == 1 && self.timers.iter().all(|timer| timer.due.is_none());
        if let Some(address) = sample.finish_idle_loop()? {
            if is_alone {
                self.give_up(index, Some(address), "spins forever");
            } else {
                set_breakpoint(id, POINTS_MAX, Some(address))?;
                self.threads[index].spin.is_idle = true;
            }
            return Ok(Looked::EndsTurn);
        }

        let mut endless = ENDLESS.lock().unwrap_or_else(PoisonError::into_inner);
        let executable = executable(id);
        let known = endless.iter().find(|point| point.executable == executable && sample.repeats(point.address));
        let point = match (known, look) {
            (Some(known), Look::Again | Look::Last) => Some(known.clone()),
            (None, Look::Last) => sample.head().map(|address| YieldPoint { executable, address }),
            _ => return Ok(Looked::Continues(None)),
        };

        let how = format!("computes for {} s", self.machine.options.patience);
        self.give_up(index, point.as_ref().map(|point| point.address), &how);
        if let Some(point) = point {
            if !endless.contains(&point) {
                endless.push(point.clone());
            }
            if !is_alone && points_of(id, &self.monitor).len() < POINTS_MAX {
                self.monitor.add_yield_point(point);
            }
        }
        Ok(Looked::EndsTurn)
    }

    /// Handles a thread at a breakpoint. Returns whether it yields.
    pub(crate) fn pass_breakpoint(&mut self, index: usize) -> nix::Result<bool> {
        let Thread { id, spin, parked, .. } = &mut self.threads[index];
        spin.passes += 1;
        if !spin.is_idle && spin.passes <= PASSES_MAX {
            return Ok(false);
        }

        spin.yields += 1;
        let pause = spin.yields * PAUSE_GROWTH;
        spin.paused += pause;
        *parked = Some(Parked { blocker: Blocker::Throttle, deadline: Some(self.clock.after(pause)) });
        if spin.yields.is_multiple_of(YIELDS_PER_CHECK) && std::mem::take(&mut spin.is_idle) {
            set_breakpoint(*id, POINTS_MAX, None)?;
        }

        if spin.paused > SPIN_SECONDS * SECOND {
            let address = ptrace::getregs(*id)?.rip;
            self.give_up(index, Some(address), &format!("spins for {SPIN_SECONDS} simulated seconds"));
        }
        Ok(true)
    }

    fn give_up(&mut self, index: usize, address: Option<u64>, how: &str) {
        let thread = &self.threads[index];
        let place = address.map_or(String::new(), |address| format!(", in {}", mappings::describe(thread.id, address)));
        let why = format!("is stuck: {} {how} without a system call{place}", thread.describe());
        self.end = Some(Status::Unsupported(why));
    }
}
