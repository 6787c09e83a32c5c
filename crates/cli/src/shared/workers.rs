//! The threads that run seeds in parallel.

use crate::shared::output::Failure;

/// Returns the number of worker threads for the value of `--jobs`.
pub(crate) fn threads(jobs: Option<u32>) -> usize {
    jobs.map_or_else(|| std::thread::available_parallelism().map_or(1, usize::from), |n| n as usize)
}

/// Creates the worker threads.
pub(crate) fn workers(jobs: Option<u32>) -> Result<Workers, Failure> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads(jobs)).build().map(Workers);
    pool.map_err(|error| Failure::Internal(error.to_string()))
}

/// A pool of threads.
pub(crate) struct Workers(rayon::ThreadPool);

impl Workers {
    /// Runs `work` in the pool, so that its parallel loops use these threads.
    pub fn install<T: Send>(&self, work: impl FnOnce() -> T + Send) -> T {
        // Through a trait object, all commands share one copy of rayon's code.
        let (mut work, mut result) = (Some(work), None);
        let shared: &mut (dyn FnMut() + Send) = &mut || result = work.take().map(|work| work());
        self.0.install(shared);
        result.expect("the work has run")
    }
}
