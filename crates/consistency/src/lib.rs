//! Consistency models and the histories that are checked against them. These checks use only what clients
//! observed, so a protocol cannot deceive them.
//!
//! A history is a list of events ([`history::Event`]): a process calls an operation, and later learns that it
//! succeeded, that it failed, or nothing. [`format`](mod@format) reads the formats of Jepsen and Elle and our own.
//! [`history`] pairs the events into operations with a call, a return and their line numbers. All checkers read these
//! operations ([`history::Operation`]), whatever the format. Families pass the operations of a run to [`linearizable`]
//! and [`transactions`] directly, without a format in between.
//!
//! Every checker has three possible results: the model holds, it is violated (with an explanation), or the checker gave
//! up.

pub mod answers;
pub mod counts;
#[cfg(feature = "formats")]
pub mod format;
pub mod history;
pub mod linearizable;
pub mod order;
pub mod pairing;
pub mod transactions;
pub mod weak;
pub mod workloads;
