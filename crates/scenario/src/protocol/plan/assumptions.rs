//! The faults that a user's design rules out.

use splitbrain_core::design::{Assumptions, Design};
use splitbrain_engine::faults::declared::{Fault, Kind};

/// Returns what a design allows of a fault of a plan, if anything.
pub(crate) fn within(mut fault: Fault, design: Option<&Design>) -> Option<Fault> {
    let Some(Design { assumes, failure_limits, .. }) = design else { return Some(fault) };
    let is_ruled_out = match &mut fault.kind {
        Kind::Crash(crash) => {
            crash.within_failures = !failure_limits.is_empty();
            false
        }
        _ if *assumes == Assumptions::default() => false,
        Kind::Degrade(degrade) => {
            let change = &mut degrade.network;
            if assumes.no_loss {
                (change.loss, change.corruption) = (None, None);
            }
            if assumes.no_duplicates {
                (change.duplication, change.replay) = (None, None);
            }
            if assumes.timing {
                (change.latency, change.straggle, change.replay) = (None, None, None);
            }
            if assumes.ordered_links {
                change.replay = None;
            }
            change.is_empty()
        }
        Kind::Partition(_) => assumes.no_loss,
        Kind::Hold(_) | Kind::Pause(_) | Kind::Slow(_) | Kind::Clock(_) => assumes.timing,
        Kind::DiskSlow(_) | Kind::DiskStall(_) | Kind::DiskFull(_) => assumes.timing,
        _ => false,
    };
    (!is_ruled_out).then_some(fault)
}
