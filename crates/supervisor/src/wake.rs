//! Parks threads, and wakes them when their time has come, a descriptor is ready, or a signal is pending.

use crate::descriptor::Descriptor;
use crate::supervisor::{LEAD_MAX, Supervisor};
use crate::thread::{self, Blocker, Parked, Reason, Thread};
use nix::libc::{SIGCHLD, SIGCONT, SIGURG, SIGWINCH};
use std::io::Write;

const fn bit(signal: i32) -> u64 {
    1 << (signal - 1)
}

const IGNORED_BY_DEFAULT: u64 = bit(SIGCHLD) | bit(SIGCONT) | bit(SIGURG) | bit(SIGWINCH);

/// Like the timer slack of Linux, this saves wake-ups. The monitor thread of Go's runtime would otherwise make four in
/// ten calls of a server.
const NAP_SLACK: u64 = 50_000_000;
/// A thread spins after this many calls that achieve nothing.
const SPINNING: u64 = 20;

impl Thread {
    fn deadline(&self, slack: u64) -> Option<u64> {
        let Parked { blocker, deadline } = self.parked.as_ref()?;
        deadline.map(|deadline| if matches!(blocker, Blocker::Nap) { deadline + slack } else { deadline })
    }

    pub fn wake(&mut self, reason: Reason) {
        let was_in_call = !matches!(
            self.parked.take(),
            Some(Parked { blocker: Blocker::Throttle | Blocker::Preempted | Blocker::Failpoint(_), .. })
        );
        if let Some(call) = self.call.as_mut().filter(|_| was_in_call) {
            call.woken_by = Some(reason);
        }
    }

    /// Returns whether any signal is pending, and how the signals end the thread's wait, if they do.
    fn signals(&self) -> (bool, Option<Reason>) {
        let keys = ["SigPnd:", "ShdPnd:", "SigBlk:", "SigIgn:", "SigCgt:"];
        let [own, shared, blocked, ignored, caught] = thread::status(self.id, keys, 16);

        // The kernel queues even ignored signals for a traced thread.
        let pending = own | shared;
        let effective = pending & !ignored & (caught | !IGNORED_BY_DEFAULT);
        let reason = match &self.parked {
            None | Some(Parked { blocker: Blocker::Vfork(_) | Blocker::Siblings | Blocker::Disk { .. }, .. }) => None,
            Some(Parked { blocker: Blocker::Throttle | Blocker::Preempted | Blocker::Failpoint(_), .. }) => None,
            Some(Parked { blocker: Blocker::Signals(awaited), .. }) if pending & awaited != 0 => Some(Reason::Event),
            Some(Parked { blocker: Blocker::Descriptors(_, Some(mask)) | Blocker::Events(_, Some(mask)), .. }) => {
                (effective & !mask != 0).then_some(Reason::Signal)
            }
            Some(_) => (effective & !blocked != 0).then_some(Reason::Signal),
        };
        (effective | pending & blocked != 0, reason)
    }
}

impl Supervisor {
    pub(crate) fn park(&mut self, index: usize, blocker: Blocker, deadline: Option<u64>) {
        // A loop of tiny sleeps spins as much as one without them.
        let thread = &mut self.threads[index];
        let is_short = deadline.is_some_and(|deadline| deadline < self.clock.after(LEAD_MAX));
        thread.vain_calls = if is_short { thread.vain_calls + 1 } else { 0 };
        thread.parked = Some(Parked { blocker, deadline });

        // A signal may have arrived while the thread was ready, or been blocked until this call.
        self.has_signalled |= self.has_pending_signals && thread.signals().1.is_some();
    }

    /// Wakes the threads that can continue. Returns the index of one that must run next to receive its signal.
    pub(crate) fn wake(&mut self) -> Option<usize> {
        self.fill_input();
        self.fire_timers();
        self.show_sockets();
        if self.has_signalled {
            self.show_signals();
        }

        let (now, has_moved_data) = (self.clock.now(), std::mem::take(&mut self.has_moved_data));
        let slack = self.slack();
        for thread in &mut self.threads {
            match &thread.parked {
                Some(Parked { blocker: Blocker::Descriptors(all, _) | Blocker::Events(all, _), .. })
                    if has_moved_data && all.iter().any(|(descriptor, events)| descriptor.is_ready(*events)) =>
                {
                    thread.wake(Reason::Event);
                }
                _ if thread.deadline(slack).is_some_and(|deadline| deadline <= now) => thread.wake(Reason::Timeout),
                Some(_) | None => {}
            }
        }

        if self.has_signalled { self.wake_for_signal() } else { None }
    }

    /// Wakes the first thread that a signal interrupts. The kernel gives a signal for a process to the first thread
    /// that runs, so no other may come between.
    fn wake_for_signal(&mut self) -> Option<usize> {
        self.has_pending_signals = false;
        for (index, thread) in self.threads.iter_mut().enumerate() {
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

    /// Wakes the threads whose wait this function selects.
    pub(crate) fn wake_all(&mut self, is_over: impl Fn(&Thread, &Blocker) -> bool) {
        for thread in &mut self.threads {
            if thread.parked.as_ref().is_some_and(|parked| is_over(thread, &parked.blocker)) {
                thread.wake(Reason::Event);
            }
        }
    }

    pub(crate) fn show_sockets(&mut self) {
        if !self.has_news() {
            return;
        }
        self.shown_version = self.network.borrow().version();
        self.wake_all(|_, blocker| matches!(blocker, Blocker::Network));
        self.sockets.retain(|descriptor| match descriptor.upgrade().as_deref() {
            Some(Descriptor::Socket(socket)) => {
                self.has_moved_data |= socket.show();
                true
            }
            _ => false,
        });
    }

    fn fill_input(&mut self) {
        if self.input.is_empty() {
            self.has_moved_data |= self.is_input_over && self.machine.feed().take().is_some();
            return;
        }
        // A full pipe gives an error.
        if let Some(Ok(count)) = self.machine.feed().as_mut().map(|feed| feed.write(self.input.make_contiguous())) {
            self.input.drain(..count);
            self.has_moved_data = true;
        }
    }

    /// Returns how much longer a nap lasts now. A watcher is needed at once if a thread blocks or spins.
    fn slack(&self) -> u64 {
        let is_content = |thread: &Thread| match &thread.parked {
            None => thread.vain_calls < SPINNING || thread.idle_sleeps > 0,
            Some(Parked {
                blocker: Blocker::Time | Blocker::Nap | Blocker::Futex(_) | Blocker::Events(..) | Blocker::Preempted,
                ..
            }) => true,
            Some(_) => false,
        };
        if self.threads.iter().all(is_content) { NAP_SLACK } else { 0 }
    }

    pub(crate) fn next_deadline(&self) -> Option<u64> {
        let slack = self.slack();
        let of_threads = self.threads.iter().filter_map(|thread| thread.deadline(slack));
        of_threads
            .chain(self.timers.iter().filter(|timer| !timer.counts_processor_time()).filter_map(|timer| timer.due))
            .min()
    }
}
