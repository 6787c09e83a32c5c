//! Shares the items of a list among threads.

use std::cell::OnceCell;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};

/// How often the calling thread looks whether its helpers have finished, before it sleeps.
const YIELDS_MAX: usize = 1000;

/// The calling thread and its helpers. They are started when there is enough work for them.
pub(super) struct Threads {
    count: usize,
    helpers: OnceCell<Option<rayon::ThreadPool>>,
}

impl Threads {
    /// With 0 jobs, uses one thread for each core.
    pub fn new(jobs: usize) -> Self {
        let cores = || std::thread::available_parallelism().map_or(1, usize::from);
        Threads { count: if jobs == 0 { cores() } else { jobs }, helpers: OnceCell::new() }
    }

    /// Calls `work` with each item and its index, on at most `most` threads.
    ///
    /// Each thread begins with its own part of the list, whose items are still in its cache from the last call. Then it
    /// takes items from the ends of the other parts.
    pub fn each<T: Send>(&self, most: usize, items: &mut [T], work: &(dyn Fn(usize, &mut T) + Sync)) {
        let count = self.count.min(most).min(items.len()).max(1);
        let length = items.len().div_ceil(count).max(1);
        let parts: Vec<_> = items.chunks_mut(length).map(|part| Mutex::new(part.iter_mut().enumerate())).collect();

        self.together(parts.len(), &|own| {
            for place in (own..parts.len()).chain(0..own) {
                let take = || {
                    let mut part = parts[place].lock().expect("nothing panics while it holds the lock");
                    if place == own { part.next() } else { part.next_back() }
                };
                while let Some((index, item)) = take() {
                    work(place * length + index, item);
                }
            }
        });
    }

    /// Calls `work` on this number of threads, each with its number.
    fn together(&self, count: usize, work: &(dyn Fn(usize) + Sync)) {
        if count <= 1 {
            return work(0);
        }

        // If the system refuses more threads, this one does all the work. The result is the same.
        let start = || rayon::ThreadPoolBuilder::new().num_threads(self.count.min(super::batch::CHUNKS) - 1).build();
        let Some(helpers) = self.helpers.get_or_init(|| start().ok()) else { return work(0) };
        let busy = &AtomicUsize::new(count - 1);
        helpers.in_place_scope(|scope| {
            for number in 1..count {
                scope.spawn(move |_| {
                    work(number);
                    busy.fetch_sub(1, Ordering::Relaxed);
                });
            }
            work(0);

            // The end of the scope would put this thread to sleep, and waking it takes longer than an item of work.
            for _ in (0..YIELDS_MAX).take_while(|_| busy.load(Ordering::Relaxed) > 0) {
                std::thread::yield_now();
            }
        });
    }
}
