//! The threads that run seeds in parallel.

use crate::output::Failure;

/// Creates the worker threads.
pub(crate) fn workers(jobs: Option<u32>) -> Result<rayon::ThreadPool, Failure> {
    let jobs = jobs.map_or_else(|| std::thread::available_parallelism().map_or(1, usize::from), |n| n as usize);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build();
    pool.map_err(|error| Failure::Internal(error.to_string()))
}
