//! Lets a scenario load on a host that lacks its programs, if nothing will start.

use std::cell::RefCell;

thread_local! {
    static MISSING: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

/// Notes that a program is missing.
///
/// # Errors
/// Returns `why`, except in [`without_programs`].
pub fn excuse(why: String) -> Result<(), String> {
    MISSING.with_borrow_mut(|missing| {
        let Some(missing) = missing else { return Err(why) };
        missing.push(why);
        Ok(())
    })
}

/// Returns the result of `work`, and what it has excused.
pub fn without_programs<T>(work: impl FnOnce() -> T) -> (T, Vec<String>) {
    MISSING.set(Some(Vec::new()));
    let result = work();
    (result, MISSING.take().unwrap_or_default())
}
