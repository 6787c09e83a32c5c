//! Simulated clients: workloads, sessions, retries and timeouts.

pub(crate) mod operations;
pub(crate) mod scripted;
pub(crate) mod timeouts;
pub(crate) mod workload;
