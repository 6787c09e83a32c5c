//! Kills a thread that does not reach its next call. No other thread could run until it does.
//!
//! It counts the time that the thread has computed or slept, and not the time that has passed. A busy host therefore
//! causes no alarm.
#![expect(clippy::disallowed_methods, reason = "the real time only decides when to give up")]

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::sync::atomic::{AtomicI32, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, Once, OnceLock, PoisonError, Weak};
use std::time::Duration;

/// The time between two inspections, in hundredths of a second like the times in `/proc`.
const PERIOD: u64 = 10;

static WATCHED: Mutex<Vec<Inspection>> = Mutex::new(Vec::new());

/// How a thread has failed to reach its next call.
#[derive(Clone, Copy)]
pub enum Stuck {
    Computes,
    Blocks,
}

/// What one supervisor is waiting for.
#[derive(Default)]
pub struct Watch {
    /// The thread that is running, or 0.
    running: AtomicI32,
    turns: AtomicU64,
    pub alarm: OnceLock<Stuck>,
}

impl Watch {
    pub fn new(seconds: u32) -> Arc<Watch> {
        static STARTED: Once = Once::new();
        STARTED.call_once(|| _ = std::thread::spawn(patrol));

        let watch = Arc::new(Watch::default());
        let limit = u64::from(seconds) * 100;
        let inspection = Inspection { watch: Arc::downgrade(&watch), limit, turn: 0, computed_before: None, slept: 0 };
        WATCHED.lock().unwrap_or_else(PoisonError::into_inner).push(inspection);
        watch
    }

    pub fn begin_turn(&self, thread: Pid) {
        self.turns.store(self.turns.load(Relaxed) + 1, Relaxed);
        self.running.store(thread.as_raw(), Relaxed);
    }

    pub fn end_turn(&self) {
        self.running.store(0, Relaxed);
    }
}

struct Inspection {
    watch: Weak<Watch>,
    limit: u64,
    /// The turn at the last inspection, the processor time of its thread when it was first seen, and its sleep since.
    turn: u64,
    computed_before: Option<u64>,
    slept: u64,
}

fn patrol() {
    loop {
        std::thread::sleep(Duration::from_millis(PERIOD * 10));
        let mut watched = WATCHED.lock().unwrap_or_else(PoisonError::into_inner);
        watched.retain_mut(|inspection| inspection.watch.upgrade().map(|watch| inspection.inspect(&watch)).is_some());
    }
}

impl Inspection {
    fn inspect(&mut self, watch: &Watch) {
        let (turn, thread) = (watch.turns.load(Relaxed), watch.running.load(Relaxed));
        if std::mem::replace(&mut self.turn, turn) != turn || thread == 0 {
            (self.computed_before, self.slept) = (None, 0);
            return;
        }

        let Some((sleeps, computed)) = activity(thread) else { return };
        self.slept += PERIOD * u64::from(sleeps);
        let computed = computed.saturating_sub(*self.computed_before.get_or_insert(computed));
        if computed.max(self.slept) >= self.limit {
            let _ = watch.alarm.set(if computed >= self.slept { Stuck::Computes } else { Stuck::Blocks });
            let _ = kill(Pid::from_raw(thread), Signal::SIGKILL);
        }
    }
}

/// Returns whether a thread sleeps, and its processor time.
fn activity(thread: i32) -> Option<(bool, u64)> {
    let text = std::fs::read(format!("/proc/{thread}/task/{thread}/stat")).ok()?;
    let text = String::from_utf8_lossy(&text);
    let fields: Vec<&str> = text.rsplit_once(") ")?.1.split(' ').collect();
    let time = |index: usize| fields.get(index)?.parse::<u64>().ok();
    Some((fields[0] == "S", time(11)? + time(12)?))
}
