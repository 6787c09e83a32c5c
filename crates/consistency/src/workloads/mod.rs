//! Workloads of Jepsen and Maelstrom whose histories can be checked without a search for an order.
//!
//! Each file states the operations of its workload and the anomalies that it reports. A read with the name
//! `final-read` comes after the faults have healed and the system has had time to converge.

mod bank;
mod convergent;
mod counter;
pub mod finals;
mod kafka;
mod lease;
mod monotonic;
mod queue;
mod report;
mod set;
mod unique_ids;
mod watch;
mod workload;

pub use report::{Finding, Report};
pub use workload::{FINAL_READ, Options, Workload};
