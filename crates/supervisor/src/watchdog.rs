//! Interrupts a thread that does not reach its next call. No other thread can run until it does.
//!
//! It counts the time that the thread has computed or slept, and not the time that has passed. A busy host therefore
//! causes no alarm.
#![expect(clippy::disallowed_methods, reason = "the real time only decides when to look, and when to give up")]

use crate::sys;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, Once, PoisonError, Weak};
use std::time::Duration;

/// The time between two inspections, and the unit of the times in `/proc`.
const TICK: Duration = Duration::from_millis(10);

/// Most programs never spin, and a look costs as much as several ticks. So looks begin this late until one has spun.
const TICKS_BEFORE_A_SPIN: u64 = 25;
static HAS_SEEN_A_SPIN: AtomicBool = AtomicBool::new(false);

static WATCHED: Mutex<Vec<Weak<Watch>>> = Mutex::new(Vec::new());

/// Why the watchdog has killed a thread.
#[derive(Clone, Copy)]
pub enum Stuck {
    Computes,
    Blocks,
}

/// What one supervisor is waiting for.
pub struct Watch {
    patience: u64,
    interrupt: &'static AtomicBool,
    turn: Mutex<Turn>,
}

/// The time from one call of a thread to its next.
#[derive(Default)]
pub struct Turn {
    thread: Option<Pid>,
    /// Whether a `SIGSTOP` would leave no trace now.
    pub may_stop: bool,
    /// Set while a `SIGSTOP` of the watchdog is on its way.
    pub look: Option<Look>,
    pub alarm: Option<Stuck>,

    /// Most turns end before a second inspection, which is the first to read anything.
    is_seen: bool,
    computed_before: Option<u64>,
    slept: u64,
    looked_at: u64,
}

/// Why the supervisor should look at a thread.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Look {
    First,
    Again,
    /// The patience is over.
    Last,
}

impl Watch {
    pub fn new(seconds: u32, interrupt: &'static AtomicBool) -> Arc<Watch> {
        static STARTED: Once = Once::new();
        STARTED.call_once(|| _ = std::thread::spawn(patrol));

        let watch = Arc::new(Watch { patience: u64::from(seconds) * 100, interrupt, turn: Mutex::default() });
        WATCHED.lock().unwrap_or_else(PoisonError::into_inner).push(Arc::downgrade(&watch));
        watch
    }

    pub fn turn(&self) -> MutexGuard<'_, Turn> {
        self.turn.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn take_look(&self) -> Option<Look> {
        self.turn().look.take()
    }

    pub fn begin_turn(&self, thread: Pid) {
        self.turn().thread = Some(thread);
    }

    pub fn end_turn(&self) -> Turn {
        std::mem::take(&mut self.turn())
    }

    fn inspect(&self) {
        let mut turn = self.turn();
        let Some(thread) = turn.thread else { return };
        let Some((sleeps, total)) = std::mem::replace(&mut turn.is_seen, true).then(|| activity(thread)).flatten()
        else {
            return;
        };
        turn.slept += u64::from(sleeps);
        let computed = total.saturating_sub(*turn.computed_before.get_or_insert(total));

        // The last look ends a computation, unless that is inside the kernel.
        if turn.slept >= self.patience || computed >= 2 * self.patience + 100 || self.interrupt.load(Relaxed) {
            turn.alarm = Some(if computed >= turn.slept { Stuck::Computes } else { Stuck::Blocks });
            let _ = kill(thread, Signal::SIGKILL);
            return;
        }

        // Each look takes time, so they become rarer.
        let earliest = if HAS_SEEN_A_SPIN.load(Relaxed) { 0 } else { TICKS_BEFORE_A_SPIN };
        let is_due = computed > (4 * turn.looked_at).max(earliest).min(self.patience);
        if turn.may_stop && turn.look.is_none() && !sleeps && is_due {
            let look = match std::mem::replace(&mut turn.looked_at, computed) {
                _ if computed > self.patience => Look::Last,
                0 => Look::First,
                _ => Look::Again,
            };
            turn.look = sys::interrupt(thread).is_ok().then_some(look);
        }
    }
}

pub fn note_spin() {
    HAS_SEEN_A_SPIN.store(true, Relaxed);
}

fn patrol() {
    loop {
        std::thread::sleep(TICK);
        let mut watched = WATCHED.lock().unwrap_or_else(PoisonError::into_inner);
        watched.retain(|watch| watch.upgrade().inspect(|watch| watch.inspect()).is_some());
    }
}

/// Returns whether a thread sleeps, and its processor time.
fn activity(thread: Pid) -> Option<(bool, u64)> {
    let text = std::fs::read(format!("/proc/{thread}/task/{thread}/stat")).ok()?;
    let text = String::from_utf8_lossy(&text);
    let fields: Vec<&str> = text.rsplit_once(") ")?.1.split(' ').collect();
    let time = |index: usize| fields.get(index)?.parse::<u64>().ok();
    Some((fields[0] == "S", time(11)? + time(12)?))
}
