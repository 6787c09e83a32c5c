//! The check of what clients have received: the counts of each lock rise.

use crate::families::mutual_exclusion::{Lock, MutualExclusion};
use splitbrain_consistency::counts::Counts;
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::history::{History, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure};

/// Checks the history of a run: the counts of each lock are those of an atomic counter.
pub(super) fn rise(history: &History<MutualExclusion>) -> Checked {
    let mut locks: SortedMap<Lock, Counts> = SortedMap::new();
    let mut open = SortedMap::new();
    let mut count = 0;
    for (place, event) in history.iter().enumerate() {
        let counts = locks.entry(event.op.0).or_default();
        match event.stage {
            Stage::Invoke => {
                open.insert(event.request, counts.highest());
            }
            Stage::Ok(number) => {
                count += 1;
                let before = open.remove(&event.request).unwrap_or_default();
                if let Err(why) = counts.receive(event.request.to_string(), number, before) {
                    let evidence = evidence!("count-not-rising", "{}: {why}", event.op.0);
                    return Checked { count, verdict: Err(Failure::Refuted(evidence, place)) };
                }
            }
            Stage::Fail | Stage::Info => {
                open.remove(&event.request);
            }
        }
    }
    Checked { count, verdict: Ok(()) }
}
