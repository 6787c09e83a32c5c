//! Tests the guarantees for nodes: the order of their effects, the role of the disk, the state after a restart, the
//! check of their messages against the disk, and nodes that contain other nodes.

mod crashes;
mod diskless;
mod effects;
mod honesty;
mod lost_writes;
mod panics;
mod parts;
mod rest;

use crate::engine::Outcome;
use crate::models::puppet::{Disk, Do, perform, seen};
use splitbrain::node::Node;
use splitbrain_engine::observe::summary::Ending;

/// Returns the events at the first of two nodes while a schedule is played.
fn effects_of(disk: Disk, programs: &[&[Do]], schedule: &[&str]) -> Vec<String> {
    seen(&perform(disk, programs, schedule, &[]))
}

/// Returns the violated invariant and the evidence.
fn violation<N: Node>(run: &Outcome<N>) -> Option<(&'static str, &str)> {
    match &run.summary.ending {
        Ending::Violated(violation) => Some((violation.invariant, &violation.evidence)),
        Ending::Completed | Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_) => None,
    }
}
