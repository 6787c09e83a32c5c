//! Observation of a run: checks, liveness limits, measurements, the trace and the summary.

pub mod checks;
pub(crate) mod chronicle;
pub mod coverage;
mod event;
pub mod fields;
pub mod liveness;
pub(crate) mod measures;
pub(crate) mod message_names;
pub mod plain;
pub(crate) mod refusals;
pub mod requests;
pub mod story;
pub mod summary;
pub mod trace;
