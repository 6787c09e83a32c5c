//! The scheduler: decides which thread runs next, how much time its turn takes, and when it pauses.
//!
//! It has three goals. A seed must repeat a run exactly. Different seeds should show the races that a real machine
//! shows. And a simulated second should take few system calls, because each one costs real time. The whole policy is
//! in this file. It never reads the host's clock, and never orders threads by the host's IDs.
//!
//! # Turns
//!
//! Only one thread runs at a time. In its *turn*, the supervisor handles the call before which the thread has stopped.
//! If the kernel executes the call, the thread runs on to its next one. If the supervisor answers the call itself, the
//! turn ends there, and the thread runs on in its next turn. Threads can thus switch before and after a call, but not
//! between two instructions that only touch memory.
//!
//! A thread is either *ready* or *parked*. A call that would block parks its thread, so the kernel never decides which
//! thread continues. Before each turn, `wake.rs` makes the threads ready whose wait is over.
//!
//! # The next thread
//!
//! 1. A thread that has woken for a signal runs first. The kernel gives a signal for a process to the first thread
//!    that runs, so no other may come between.
//! 2. Otherwise the thread of the last turn usually continues ([`TURN_LENGTH`]), as it would on a real processor. It
//!    loses this right if its calls achieve nothing, because it is then waiting for another thread.
//! 3. Otherwise the seed picks any ready thread. It also picks the waiters that a futex wakes.
//!
//! After a turn, a thread is sometimes *preempted* for a while ([`PREEMPTION_INTERVAL`]). Without that, the work for
//! one message would nearly always end before the next one arrives, and races between their threads would not show.
//!
//! # Time
//!
//! Instructions take no time. The k-th call since the program was last idle takes k nanoseconds, up to [`CALL_MAX`].
//! Short work thus takes next to no time, and time still passes for a program that never waits. If no thread is ready,
//! the clock jumps to the next deadline. It may run ahead of its node up to the *horizon* ([`LEAD_MAX`]). The
//! supervisor then returns, so that the other nodes can catch up.
//!
//! # Busy waiting
//!
//! A thread that polls would need millions of calls for a simulated second, so it is *throttled* with growing pauses.
//!
//! - A *vain call* achieves nothing: it yields, reads a clock, finds no event, or sleeps very briefly. Pauses begin
//!   after [`VAIN_CALLS_MAX`] of them. Input, output or a longer wait ends the series.
//! - Most readings of the clock need no call. After [`READINGS_MAX`] in one turn, the next one is a call.
//! - A loop without any call gets a breakpoint from `spin.rs`, and pauses there ([`PASSES_MAX`]).
//! - A monitor thread, such as that of Go's runtime, alternates between futexes and short sleeps. Those sleeps become
//!   *naps*, which last longer while no other thread needs the monitor ([`NAP_SLACK`]).
//!
//! All times are nanoseconds. A change to a constant or to the order of the draws changes the digests of real programs.

use crate::clock::Clock;
use crate::thread::{Blocker, Parked, Thread};
use nix::unistd::Pid;
use splitbrain_core::node::{Nanos, Stream};

/// With a probability of one in this number, another thread may take over although the current one could continue.
const TURN_LENGTH: u64 = 8;
/// With a probability of one in this number, a thread is preempted after its turn.
const PREEMPTION_INTERVAL: u64 = 256;

/// The longest time that a call takes.
const CALL_MAX: u64 = 20_000;
/// How far the clock of a program may run ahead of its node. Go's runtime hands a message to its handler through
/// several sleeps of 20 µs, and those belong to the step that delivers the message.
const LEAD_MAX: u64 = 100_000;

/// The number of vain calls after which a thread needs the monitor thread, which may have to interrupt it.
const SPINNING: u64 = 20;
/// The number of vain calls after which a thread pauses before each further one.
const VAIN_CALLS_MAX: u64 = 100;
/// The number of readings of the clock in one turn that need no call.
const READINGS_MAX: u64 = 200;
/// A thread passes yield points this often after a call before it pauses. Most loops end on their own.
const PASSES_MAX: u64 = 32;
/// Each pause of a throttled thread is this much longer than its last one.
const PAUSE_GROWTH: u64 = 5000;
/// The longest preemption, and the longest pause after a vain call.
const PAUSE_MAX: u64 = 1_000_000;

/// The longest sleep that can be a nap.
const NAP_MAX: u64 = 20_000;
/// The number of idle sleeps before the first nap.
const NAPS_FROM: u32 = 8;
/// Like the timer slack of Linux, this saves wake-ups. The monitor thread of Go's runtime would otherwise make four in
/// ten calls of a server.
const NAP_SLACK: u64 = 50_000_000;

pub struct Scheduler {
    choices: Stream,
    preempts: bool,
    /// The thread that has the turn, or had the last one.
    current: Pid,
    /// The number of calls since the program was last idle.
    calls: u64,
}

/// The state at the beginning of a turn.
pub struct TurnStart {
    time: u64,
    vain_calls: u64,
}

/// What the scheduler remembers about a thread. The handlers of calls report to it.
#[derive(Clone, Copy, Default)]
pub struct Activity {
    /// The number of calls that achieved nothing since it has last done some work or waited.
    pub vain_calls: u64,
    /// How often it has waited for a futex and then slept, since its last input or output.
    pub idle_sleeps: u32,
    /// Whether it has waited for a futex since its last sleep.
    pub has_waited: bool,
}

impl Scheduler {
    /// Also sets the clock. Real nodes never start in the same nanosecond, and programs seed generators with that time.
    pub fn start(first: Pid, mut choices: Stream, preempts: bool, clock: &Clock, now: Nanos) -> Scheduler {
        clock.advance_to(clock.follow(now) + choices.below(LEAD_MAX / 2));
        Scheduler { choices, preempts, current: first, calls: 0 }
    }

    /// Returns the index of the thread that runs next. `signalled` is one that has woken for a signal.
    pub fn pick(&mut self, threads: &[Thread], signalled: Option<usize>) -> Option<usize> {
        if signalled.is_some() {
            return signalled;
        }

        // Without a choice, nothing is drawn.
        let ready = || (0..threads.len()).filter(|index| threads[*index].parked.is_none());
        let count = ready().count();
        if count <= 1 {
            return ready().next();
        }

        if let Some(current) = ready().find(|index| threads[*index].id == self.current)
            && threads[current].activity.vain_calls == 0
            && self.choices.below(TURN_LENGTH) > 0
        {
            return Some(current);
        }
        ready().nth(self.choose(count))
    }

    /// Returns the index of one of `count` threads that have the same right to continue.
    pub fn choose(&mut self, count: usize) -> usize {
        self.choices.below(count as u64) as usize
    }

    /// Gives a thread the turn, and lets the time of its call pass.
    pub fn begin_turn(&mut self, thread: &Thread, clock: &Clock) -> TurnStart {
        assert!(thread.parked.is_none(), "only a ready thread gets a turn");
        let start = TurnStart { time: clock.now(), vain_calls: thread.activity.vain_calls };

        self.current = thread.id;
        self.calls += u64::from(thread.call.is_some());
        clock.advance_to(clock.after(self.calls.min(CALL_MAX)));
        clock.allow_readings(READINGS_MAX);
        start
    }

    /// Decides whether a thread that could continue pauses first. Returns the processor time of its turn.
    pub fn end_turn(&mut self, thread: &mut Thread, is_alone: bool, start: TurnStart, clock: &Clock) -> u64 {
        assert_eq!(thread.id, self.current, "only one thread has the turn");

        if thread.parked.is_none() {
            // Only a turn with a vain call is followed by a pause.
            let vain_calls = thread.activity.vain_calls;
            if vain_calls > VAIN_CALLS_MAX && vain_calls > start.vain_calls {
                let pause = ((vain_calls - VAIN_CALLS_MAX) * PAUSE_GROWTH).min(PAUSE_MAX);
                thread.park(Blocker::Throttle, Some(clock.after(pause)));
            } else if self.preempts && !is_alone && self.choices.below(PREEMPTION_INTERVAL) == 0 {
                thread.park(Blocker::Preempted, Some(clock.after(self.choices.below(PAUSE_MAX))));
            }
        }

        match thread.parked {
            // On a real machine, it would have spun through its pause.
            Some(Parked { blocker: Blocker::Throttle, deadline: Some(end) }) => end.saturating_sub(start.time),
            _ => clock.now().saturating_sub(start.time),
        }
    }

    /// Notes that no thread is ready, and returns whether the program is idle. A preempted thread is still at work.
    pub fn rest(&mut self, threads: &[Thread]) -> bool {
        assert!(threads.iter().all(|thread| thread.parked.is_some()), "time must not jump while a thread is ready");
        let is_idle = !threads.iter().any(|thread| matches!(thread.blocker(), Some(Blocker::Preempted)));
        if is_idle {
            self.calls = 0;
        }
        is_idle
    }
}

/// Returns the time up to which a program may run, in a step of its node that begins `now`.
pub fn horizon(now: u64) -> u64 {
    now + LEAD_MAX
}

/// Parks a thread whose call must wait. A loop of tiny sleeps spins as much as one without them.
pub fn park_in_call(thread: &mut Thread, blocker: Blocker, deadline: Option<u64>, clock: &Clock) {
    let is_short = deadline.is_some_and(|deadline| deadline < clock.after(LEAD_MAX));
    thread.activity.vain_calls = if is_short { thread.activity.vain_calls + 1 } else { 0 };
    thread.park(blocker, deadline);
}

/// Decides whether a thread pauses at a breakpoint in a loop. A loop that changes nothing cannot end on its own.
pub fn pauses_in_loop(thread: &mut Thread, clock: &Clock) -> bool {
    let spin = &mut thread.spin;
    spin.passes += 1;
    if !spin.is_idle && spin.passes <= PASSES_MAX {
        return false;
    }

    spin.yields += 1;
    let pause = spin.yields * PAUSE_GROWTH;
    spin.paused += pause;
    thread.park(Blocker::Throttle, Some(clock.after(pause)));
    true
}

/// Decides whether a sleep of this length is a nap.
pub fn begin_sleep(activity: &mut Activity, length: u64) -> Blocker {
    // A thread that polls a flag in memory must see it soon, so only one that has also waited for a futex naps.
    if std::mem::take(&mut activity.has_waited) {
        activity.idle_sleeps = activity.idle_sleeps.saturating_add(1);
    }
    if activity.idle_sleeps > NAPS_FROM && length <= NAP_MAX { Blocker::Nap } else { Blocker::Time }
}

/// Returns how much longer a nap lasts now. The monitor thread is needed at once if another one blocks or spins.
pub fn nap_slack(threads: &[Thread]) -> u64 {
    let needs_monitor = |thread: &Thread| match thread.blocker() {
        None => thread.activity.vain_calls >= SPINNING && thread.activity.idle_sleeps == 0,
        Some(Blocker::Time | Blocker::Nap | Blocker::Futex(_) | Blocker::Events(..) | Blocker::Preempted) => false,
        Some(_) => true,
    };
    if threads.iter().any(needs_monitor) { 0 } else { NAP_SLACK }
}
