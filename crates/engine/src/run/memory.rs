//! Counts the memory of each run, and that of the process.
//!
//! The allocator of the program reports every request here. A run stays on one thread, so the growth of that thread's
//! count is the memory of the run, whatever other runs do. Without such an allocator, all counts stay 0.

use crate::units::Size;
use std::cell::Cell;
use std::fmt;
use std::sync::atomic::{AtomicI64, Ordering};

/// A thread updates the count of the process once for this many bytes, so that threads rarely share a cache line.
const BATCH: i64 = 1 << 18;

/// A run can end only between two events. Within one, it may take this many times its limit, which lets any vector
/// double once more.
const CEILING_FACTOR: i64 = 2;

static OF_PROCESS: AtomicI64 = AtomicI64::new(0);
static PROCESS_MAX: AtomicI64 = AtomicI64::new(i64::MAX);

/// The bytes that a thread has allocated, minus those that it has freed.
struct Account {
    /// The part that the count of the process includes.
    reported: Cell<i64>,
    unreported: Cell<i64>,
    /// The count beyond which the current run gets no memory.
    ceiling: Cell<i64>,
}

thread_local! {
    static ACCOUNT: Account =
        const { Account { reported: Cell::new(0), unreported: Cell::new(0), ceiling: Cell::new(i64::MAX) } };
}

/// The reason why a request for memory cannot be met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortage {
    /// A run is far beyond its limit, and has not come to its next check.
    Run,
    /// All threads together are beyond the limit of the process.
    Process,
    /// The operating system has refused the request.
    System,
}

impl fmt::Display for Shortage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let advice = "use a smaller input, or fewer threads with --jobs";
        match self {
            Shortage::Run => write!(f, "a run needs more than twice its limit of memory at once: see `run.memory`"),
            Shortage::Process => write!(f, "the command needs more than three quarters of all memory: {advice}"),
            Shortage::System => write!(f, "the operating system gives the command no more memory: {advice}"),
        }
    }
}

/// Limits the process to three quarters of the memory of its machine.
pub fn limit_process(machine: Size) {
    PROCESS_MAX.store(signed(machine) / 4 * 3, Ordering::Relaxed);
}

/// Counts bytes that the calling thread is about to allocate.
///
/// # Errors
/// If they exceed a limit.
#[inline]
pub fn take(bytes: usize) -> Result<(), Shortage> {
    ACCOUNT.with(|account| {
        let unreported = account.unreported.get().saturating_add(bytes as i64);
        account.unreported.set(unreported);
        if unreported < BATCH { Ok(()) } else { account.report_and_check() }
    })
}

/// Counts bytes that the calling thread has freed.
#[inline]
pub fn give_back(bytes: usize) {
    ACCOUNT.with(|account| {
        let unreported = account.unreported.get().wrapping_sub(bytes as i64);
        account.unreported.set(unreported);
        if unreported < -BATCH {
            account.report();
        }
    });
}

impl Account {
    fn held(&self) -> i64 {
        self.reported.get().saturating_add(self.unreported.get())
    }

    /// Brings the count of the process up to date, and returns it.
    #[cold]
    fn report(&self) -> i64 {
        self.reported.set(self.held());
        let change = self.unreported.take();
        OF_PROCESS.fetch_add(change, Ordering::Relaxed).saturating_add(change)
    }

    #[cold]
    fn report_and_check(&self) -> Result<(), Shortage> {
        let of_process = self.report();
        if self.held() > self.ceiling.get() {
            return Err(Shortage::Run);
        }
        if of_process > PROCESS_MAX.load(Ordering::Relaxed) {
            return Err(Shortage::Process);
        }
        Ok(())
    }
}

/// The memory that a run on this thread may take, for as long as this value exists.
pub(crate) struct Allowance {
    /// The count of the thread at which the run has reached its limit.
    limit: i64,
    /// The ceiling before this run began.
    outer_ceiling: i64,
}

impl Allowance {
    pub fn new(most: Option<Size>) -> Self {
        let most = most.map_or(i64::MAX, signed);
        // A small limit must end a run at a check, which gives a report.
        let headroom = most.max(signed(Size::DEFAULT_MEMORY)).saturating_mul(CEILING_FACTOR);

        ACCOUNT.with(|account| {
            let outer_ceiling = account.ceiling.replace(account.held().saturating_add(headroom));
            Allowance { limit: account.held().saturating_add(most), outer_ceiling }
        })
    }

    pub fn is_exceeded(&self) -> bool {
        ACCOUNT.with(Account::held) > self.limit
    }
}

impl Drop for Allowance {
    fn drop(&mut self) {
        ACCOUNT.with(|account| account.ceiling.set(self.outer_ceiling));
    }
}

fn signed(size: Size) -> i64 {
    i64::try_from(size.0).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_pays_only_for_what_it_holds() {
        take(5_000).unwrap();
        let allowance = Allowance::new(Some(Size(1_000_000)));

        take(1_000_000).unwrap();
        assert!(!allowance.is_exceeded());
        take(1).unwrap();
        assert!(allowance.is_exceeded());
        give_back(1);
        assert!(!allowance.is_exceeded());

        std::thread::scope(|other| other.spawn(|| take(2_000_000)).join()).unwrap().unwrap();
        assert!(!allowance.is_exceeded());
    }

    #[test]
    #[cfg(target_pointer_width = "64")]
    fn the_ceiling_ends_with_its_run() {
        let allowance = Allowance::new(Some(Size::DEFAULT_MEMORY));
        assert_eq!(take(4_000_000_000), Ok(()));
        assert_eq!(take(1_000_000), Err(Shortage::Run));

        drop(allowance);
        assert_eq!(take(1_000_000), Ok(()));
    }
}
