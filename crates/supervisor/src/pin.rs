//! Keeps a supervisor and its programs on one processor. They take turns, and waking another processor for each turn
//! takes several times as long as the turn.

use crate::sys::Traps;
use nix::sched::{CpuSet, sched_getaffinity, sched_getcpu, sched_setaffinity};
use nix::unistd::Pid;
use std::cell::RefCell;
use std::rc::{Rc, Weak};
use std::sync::{Mutex, PoisonError};

const THIS_THREAD: Pid = Pid::from_raw(0);

/// The processor of each pinned thread.
static TAKEN: Mutex<Vec<usize>> = Mutex::new(Vec::new());

thread_local! {
    static CURRENT: RefCell<Weak<Pin>> = const { RefCell::new(Weak::new()) };
}

/// Pins the current thread until it is dropped.
pub struct Pin {
    processor: usize,
    before: CpuSet,
    traps: Traps,
}

impl Pin {
    /// Returns the pin of this thread. `None` if the system does not allow one, which only costs time.
    pub fn get() -> Option<Rc<Pin>> {
        CURRENT.with_borrow_mut(|current| {
            let pin = current.upgrade().or_else(|| Pin::new().ok().map(Rc::new))?;
            *current = Rc::downgrade(&pin);
            Some(pin)
        })
    }

    fn new() -> nix::Result<Pin> {
        // The kernel has chosen the current processor with other programs in mind.
        let (before, current) = (sched_getaffinity(THIS_THREAD)?, sched_getcpu()?);
        let mut taken = TAKEN.lock().unwrap_or_else(PoisonError::into_inner);
        let allowed = (0..CpuSet::count()).filter(|processor| before.is_set(*processor) == Ok(true));
        let users = |processor: &usize| taken.iter().filter(|other| *other == processor).count();
        let processor = allowed.min_by_key(|processor| (users(processor), *processor != current)).unwrap_or(current);
        taken.push(processor);

        let pin = Pin { processor, before, traps: Traps::set() };
        pin.add(THIS_THREAD);
        Ok(pin)
    }

    /// Pins another thread too. Its children inherit that.
    pub fn add(&self, thread: Pid) {
        let mut only = CpuSet::new();
        let _ = only.set(self.processor).and_then(|()| sched_setaffinity(thread, &only));
    }
}

/// Lets this thread start an ordinary process while it may have a supervisor, whose traps would kill that process.
pub fn unsupervised<T>(start: impl FnOnce() -> T) -> T {
    match CURRENT.with_borrow(Weak::upgrade) {
        Some(pin) => pin.traps.without(start),
        None => start(),
    }
}

impl Drop for Pin {
    fn drop(&mut self) {
        let _ = sched_setaffinity(THIS_THREAD, &self.before);
        let mut taken = TAKEN.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(index) = taken.iter().position(|processor| *processor == self.processor) {
            taken.swap_remove(index);
        }
    }
}
