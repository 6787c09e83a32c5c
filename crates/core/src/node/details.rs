//! Lets nodes log more than usual while splitbrain looks for the first difference between two runs.

use std::cell::Cell;

thread_local! {
    static ARE_WANTED: Cell<bool> = const { Cell::new(false) };
}

/// Returns whether the current run should log every detail. Only logs may depend on this.
pub fn are_wanted() -> bool {
    ARE_WANTED.get()
}

/// Asks for details in the runs that `work` makes.
pub fn wanted_in<T>(work: impl FnOnce() -> T) -> T {
    ARE_WANTED.set(true);
    let result = work();
    ARE_WANTED.set(false);
    result
}
