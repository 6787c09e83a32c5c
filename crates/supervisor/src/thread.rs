//! The threads and processes of a program.
//!
//! Their IDs here are those of the host, which differ between runs. They serve as names, and never decide an order.

use crate::calls;
use crate::descriptor::{Descriptor, Descriptors};
use crate::guests::GuestId;
use crate::machine::Identity;
use crate::places::Places;
use crate::report::Report;
use crate::scheduler::Activity;
use crate::spin::Spin;
use nix::fcntl::OFlag;
use nix::libc::user_regs_struct;
use nix::poll::PollFlags;
use nix::unistd::Pid;
use splitbrain_core::programs::failpoints::Strike;
use splitbrain_core::programs::places::CallKind;
use splitbrain_kernel::files::PAGE;
use std::fs::File;
use std::io::Read;
use std::rc::Rc;

pub struct Process {
    pub id: Pid,
    pub descriptors: Descriptors,
    /// The simulated time for which its threads have run.
    pub processor_time: u64,
    pub guest: Option<GuestId>,
    /// Its unfinished line in the report. The lines of several processes must not mix.
    pub report: Report,
    /// `None` until a failpoint needs them.
    pub places: Option<Places>,
}

impl Process {
    pub fn new(id: Pid, descriptors: Descriptors, guest: Option<GuestId>) -> Process {
        Process { id, descriptors, processor_time: 0, guest, report: Report::default(), places: None }
    }
}

/// A thread. Whenever the scheduler decides something, all threads are stopped.
pub struct Thread {
    pub id: Pid,
    pub process: Pid,
    /// Its name in logs: the threads are numbered from 1 in the order of their creation.
    pub number: u32,
    /// The call before which it has stopped. `None` if it has stopped elsewhere.
    pub call: Option<Pending>,
    /// `None` if it is ready to run.
    pub parked: Option<Parked>,
    pub activity: Activity,
    /// Whether its `wait` has found no child that has ended.
    pub lacks_child: bool,
    pub processor_time: u64,
    pub spin: Spin,
    /// The socket or the named pipe of its call, which stays open even if another thread closes its descriptor.
    pub held: Option<Rc<Descriptor>>,
    /// Whether its call waits for a time on the wall clock.
    pub follows_wall_clock: bool,
    /// The processors on which it may run, as a mask.
    pub affinity: u64,
    /// Its latest call at which a failpoint could have struck.
    pub last_act: Option<CallKind>,
    /// The strike that is due at the end of its call.
    pub strike: Option<Strike>,
}

impl Thread {
    pub fn new(id: Pid, process: Pid, number: u32) -> Self {
        Thread {
            id,
            process,
            number,
            call: None,
            parked: None,
            activity: Activity::default(),
            lacks_child: false,
            processor_time: 0,
            spin: Spin::default(),
            held: None,
            follows_wall_clock: false,
            affinity: u64::MAX,
            last_act: None,
            strike: None,
        }
    }

    pub fn blocker(&self) -> Option<&Blocker> {
        self.parked.as_ref().map(|parked| &parked.blocker)
    }

    pub fn is_at_failpoint(&self) -> bool {
        matches!(self.blocker(), Some(Blocker::Failpoint(_)))
    }

    /// Names the thread, and the call at which it has stopped.
    pub fn describe_call(&self) -> String {
        let place = if self.is_at_failpoint() { ", at a failpoint" } else { "" };
        let call = self.call.map_or(String::new(), |call| format!(", in `{}`", calls::name(&call)));
        format!("{}{call}{place}", self.describe())
    }

    pub fn park(&mut self, blocker: Blocker, deadline: Option<u64>) {
        assert!(self.parked.is_none(), "a thread waits for one thing at a time");
        self.parked = Some(Parked { blocker, deadline });
    }

    pub fn wake(&mut self, reason: Reason) {
        let Parked { blocker, .. } = self.parked.take().expect("only a parked thread wakes");
        // These pauses are not a part of a call, so its handler must not learn of them.
        if !matches!(blocker, Blocker::Throttle | Blocker::Preempted | Blocker::Failpoint(_))
            && let Some(call) = &mut self.call
        {
            call.woken_by = Some(reason);
        }
    }
}

/// The wait of a thread.
pub struct Parked {
    pub blocker: Blocker,
    /// The time at which it stops waiting.
    pub deadline: Option<u64>,
}

/// A call that has not been answered. Its handler runs again each time that the thread wakes.
#[derive(Clone, Copy)]
pub struct Pending {
    pub registers: user_regs_struct,
    /// The time of the first attempt, from which a relative timeout counts.
    pub began: Option<u64>,
    pub woken_by: Option<Reason>,
    /// The number of bytes that a blocking call has transferred so far.
    pub moved: usize,
}

impl Pending {
    pub fn new(registers: user_regs_struct) -> Self {
        Pending { registers, began: None, woken_by: None, moved: 0 }
    }
}

/// Why a parked thread has become ready.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    /// What it waited for has happened.
    Event,
    Timeout,
    /// A signal will be delivered as soon as it runs.
    Signal,
    /// Its sync has failed.
    Failure,
}

/// What a parked thread waits for.
pub enum Blocker {
    /// Only its deadline or a signal.
    Time,
    /// The same for a short sleep of a thread that only watches the others. It lasts longer while they are all idle.
    Nap,
    Futex(Futex),
    /// An event of one of these descriptors. Meanwhile, the mask of signals may be another one.
    Descriptors(Vec<(Rc<Descriptor>, PollFlags)>, Option<u64>),
    /// The same in a call of the poll family, in which an event loop is idle.
    Events(Vec<(Rc<Descriptor>, PollFlags)>, Option<u64>),
    /// One of this set of signals.
    Signals(u64),
    /// The end of the sync with this number.
    Disk {
        id: u64,
        file: Option<Identity>,
    },
    /// The end of a process.
    Child,
    /// An open of this named pipe with another mode of access.
    Fifo {
        fifo: Identity,
        access: OFlag,
    },
    /// The release of any lock on a file, or any change of a semaphore.
    Lock,
    /// Any change in the network.
    Network,
    /// The `exec` or the end of this child, which uses the thread's memory.
    Vfork(Pid),
    /// The end of the other threads of its process.
    Siblings,
    /// The end of a pause for a thread that spins.
    Throttle,
    /// The end of a pause in which, on a real machine, something else would have the processor.
    Preempted,
    /// The end of this occurrence of a failpoint.
    Failpoint(usize),
}

#[derive(Clone, Copy)]
pub struct Futex {
    pub address: u64,
    pub expected: u32,
    pub bits: u32,
    /// Whether another process can wake the thread.
    pub is_shared: bool,
}

/// Returns the values of some lines of a thread's status in `/proc`. Of a list, it returns the last value.
pub fn status<const N: usize>(thread: Pid, keys: [&str; N], radix: u32) -> [u64; N] {
    // The file claims to be empty, so `fs::read` would begin with many small reads.
    let mut text = Vec::with_capacity(PAGE);
    let _ = File::open(format!("/proc/{thread}/status")).and_then(|file| file.take(u64::MAX).read_to_end(&mut text));
    keys.map(|key| {
        let start = memchr::memmem::find_iter(&text, key).find(|start| text[..*start].ends_with(b"\n"));
        let line = start.and_then(|start| text[start + key.len()..].split(|byte| *byte == b'\n').next());
        let value = line.and_then(|line| str::from_utf8(line).ok()?.split_whitespace().last());
        value.and_then(|value| u64::from_str_radix(value, radix).ok()).unwrap_or(0)
    })
}

/// Returns the signals that are pending for a thread or its process, as a mask.
pub fn pending_signals(thread: Pid) -> u64 {
    let [own, shared] = status(thread, ["SigPnd:", "ShdPnd:"], 16);
    own | shared
}
