//! Wakes parked threads when their time has come, a descriptor is ready, or a signal is pending.

use crate::calls::show_signals;
use crate::program::Program;
use crate::scheduler::nap_slack;
use crate::thread::{self, Blocker, Parked, Reason, Thread};
use nix::libc::{SIGCHLD, SIGCONT, SIGURG, SIGWINCH};

const fn bit(signal: i32) -> u64 {
    1 << (signal - 1)
}

const IGNORED_BY_DEFAULT: u64 = bit(SIGCHLD) | bit(SIGCONT) | bit(SIGURG) | bit(SIGWINCH);

/// What may have happened since the last turn. Looking at descriptors and signals takes real system calls, so the
/// supervisor does that only after a hint.
#[derive(Clone, Copy, Default)]
pub struct Hints {
    /// Whether a descriptor may have become ready.
    pub has_moved_data: bool,
    /// Whether a signal may have been sent.
    pub has_signalled: bool,
    /// Whether the last look has found a signal that woke no thread.
    has_pending_signals: bool,
}

impl Thread {
    fn deadline(&self, slack: u64) -> Option<u64> {
        let Parked { blocker, deadline } = self.parked.as_ref()?;
        deadline.map(|deadline| if matches!(blocker, Blocker::Nap) { deadline + slack } else { deadline })
    }

    /// Returns whether any signal is pending, and how the signals end the thread's wait, if they do.
    fn signals(&self) -> (bool, Option<Reason>) {
        let keys = ["SigPnd:", "ShdPnd:", "SigBlk:", "SigIgn:", "SigCgt:"];
        let [own, shared, blocked, ignored, caught] = thread::status(self.id, keys, 16);

        // The kernel queues even ignored signals for a traced thread.
        let pending = own | shared;
        let effective = pending & !ignored & (caught | !IGNORED_BY_DEFAULT);
        let reason = match self.blocker() {
            None | Some(Blocker::Vfork(_) | Blocker::Siblings | Blocker::Disk { .. }) => None,
            Some(Blocker::Throttle | Blocker::Preempted | Blocker::Failpoint(_)) => None,
            Some(Blocker::Signals(awaited)) if pending & awaited != 0 => Some(Reason::Event),
            Some(Blocker::Descriptors(_, Some(mask)) | Blocker::Events(_, Some(mask))) => {
                (effective & !mask != 0).then_some(Reason::Signal)
            }
            Some(_) => (effective & !blocked != 0).then_some(Reason::Signal),
        };
        (effective | pending & blocked != 0, reason)
    }
}

impl Hints {
    /// Notes that a thread has parked. A signal may have arrived while it was ready, or been blocked until this call.
    pub fn note_parked(&mut self, thread: &Thread) {
        self.has_signalled |= self.has_pending_signals && thread.signals().1.is_some();
    }

    /// Notes that a thread has taken a signal, which may be one of those that were pending.
    pub fn note_delivery(&mut self) {
        self.has_signalled |= self.has_pending_signals;
    }

    /// Wakes the first thread that a signal interrupts. The hint stays until there is none.
    fn wake_for_signal(&mut self, threads: &mut [Thread]) -> Option<usize> {
        self.has_pending_signals = false;
        for (index, thread) in threads.iter_mut().enumerate() {
            let (is_pending, reason) = thread.signals();
            self.has_pending_signals |= is_pending;
            if let Some(reason) = reason {
                thread.wake(reason);
                return Some(index);
            }
        }
        self.has_signalled = false;
        None
    }
}

/// Wakes the threads that can continue. Returns the index of one that has woken for a signal.
pub fn wake_threads(program: &mut Program) -> Option<usize> {
    program.hints.has_moved_data |= program.stdin.fill(&program.machine);
    program.timers.fire(&program.clock, &mut program.tasks, &mut program.hints);
    show_network(program);

    let Program { hints, tasks, clock, .. } = program;
    if hints.has_signalled {
        show_signals(tasks, hints);
    }

    let has_moved_data = std::mem::take(&mut hints.has_moved_data);
    let slack = nap_slack(&tasks.threads);
    for thread in &mut tasks.threads {
        if has_moved_data
            && let Some(Blocker::Descriptors(all, _) | Blocker::Events(all, _)) = thread.blocker()
            && all.iter().any(|(descriptor, events)| descriptor.is_ready(*events))
        {
            thread.wake(Reason::Event);
        } else if thread.deadline(slack).is_some_and(|deadline| deadline <= clock.now()) {
            thread.wake(Reason::Timeout);
        }
    }

    if hints.has_signalled { hints.wake_for_signal(&mut tasks.threads) } else { None }
}

/// Lets the program see what has changed in the network.
pub fn show_network(program: &mut Program) {
    if program.sockets.has_news() {
        program.hints.has_moved_data |= program.sockets.show();
        program.tasks.wake_all(|_, blocker| matches!(blocker, Blocker::Network));
    }
}

/// Returns the next time at which a thread wakes or a timer fires.
pub fn next_deadline(Program { tasks, timers, .. }: &Program) -> Option<u64> {
    let slack = nap_slack(&tasks.threads);
    tasks.threads.iter().filter_map(|thread| thread.deadline(slack)).chain(timers.next_deadline()).min()
}
