//! What is measured in each run of a sweep.

use serde::Serialize;
use splitbrain_scenario::VerdictKind;

/// The measurements of one run. All times are in nanoseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Measured {
    /// The seed.
    pub seed: u64,
    /// The verdict on the run.
    pub verdict: VerdictKind,
    /// The cause of a failure, such as the name of a check. Empty if the run passed.
    pub cause: String,
    /// The number of steps.
    pub steps: u64,
    /// The operations that clients began.
    pub begun: u64,
    /// The operations that were completed.
    pub done: u64,
    /// The median duration of completed operations.
    pub median_latency: Option<u64>,
    /// The duration that 99 % of the completed operations did not exceed.
    pub latency_99: Option<u64>,
    /// The longest time in which clients waited and none was served, between the start-up and the end of the faults.
    pub unavailable: u64,
    /// The time that the cluster took to recover after the faults.
    pub recovery: Option<u64>,
    /// The messages that nodes sent to each other.
    pub messages: u64,
    /// The number of times that a different node was elected than before.
    pub leader_changes: Option<u64>,
}
