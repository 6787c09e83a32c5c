//! Work on all threads of the current pool, with results that do not depend on their number.

use rayon::prelude::*;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

/// Returns the results for the numbers from 0 to `count`, in this order.
pub fn map<T: Send>(count: usize, work: impl Fn(usize) -> T + Sync) -> Vec<T> {
    map_until(count, work, |_| false)
}

/// Returns the results in order, up to and including the first one that `is_last`.
pub fn map_until<T: Send>(
    count: usize,
    work: impl Fn(usize) -> T + Sync,
    is_last: impl Fn(&T) -> bool + Sync,
) -> Vec<T> {
    let slots = Mutex::new(Vec::from_iter((0..count).map(|_| None)));
    let last = first_where(count, &|number| {
        let result = work(number);
        let ends = is_last(&result);
        slots.lock().unwrap_or_else(PoisonError::into_inner)[number] = Some(result);
        ends
    });

    let mut slots = slots.into_inner().unwrap_or_else(PoisonError::into_inner);
    slots.truncate(last.map_or(count, |last| last + 1));
    slots.into_iter().map(|slot| slot.expect("every number before the last one has its turn")).collect()
}

/// Returns the result for the lowest number that has one.
pub fn find_map_first<T: Send>(count: usize, work: impl Fn(usize) -> Option<T> + Sync) -> Option<T> {
    let lowest: Mutex<Option<(usize, T)>> = Mutex::new(None);
    first_where(count, &|number| {
        let Some(result) = work(number) else { return false };
        let mut lowest = lowest.lock().unwrap_or_else(PoisonError::into_inner);
        if lowest.as_ref().is_none_or(|(other, _)| number < *other) {
            *lowest = Some((number, result));
        }
        true
    });
    lowest.into_inner().unwrap_or_else(PoisonError::into_inner).map(|(_, result)| result)
}

/// Returns the lowest number that passes a test. Through the trait object, all callers share one copy of rayon's code.
///
/// The numbers begin in their order, and none begins after a lower one has passed, so little work is wasted.
pub fn first_where(count: usize, test: &(dyn Fn(usize) -> bool + Sync)) -> Option<usize> {
    let next = AtomicUsize::new(0);
    let end = AtomicUsize::new(count);

    (0..count.min(rayon::current_num_threads())).into_par_iter().with_max_len(1).for_each(|_| {
        loop {
            let number = next.fetch_add(1, Ordering::Relaxed);
            if number >= end.load(Ordering::Relaxed) {
                return;
            }
            if test(number) {
                end.fetch_min(number, Ordering::Relaxed);
            }
        }
    });

    let end = end.into_inner();
    if end < count { Some(end) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_threads_changes_no_result() {
        for threads in [1, 2, 7] {
            let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
            pool.install(|| {
                assert_eq!(map(500, |number| number * 2), Vec::from_iter((0..1000).step_by(2)));
                assert_eq!(map_until(500, |number| number, |number| number % 100 == 42), Vec::from_iter(0..=42));
                assert_eq!(find_map_first(500, |number| number.checked_sub(300)), Some(0));
                assert_eq!(first_where(500, &|number| number == 500), None);
                assert_eq!(first_where(0, &|_| true), None);
            });
        }
    }
}
