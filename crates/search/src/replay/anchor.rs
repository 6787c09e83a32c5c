//! Ties a restart at a fixed time to the call that it has interrupted.
//!
//! In another seed, that time seldom falls into the same narrow window. A failpoint can follow the call.

use super::Stored;
use super::aim::failpoint_at;
use super::moves::DISKS;
use crate::hunt::Calls;
use serde::{Deserialize, Serialize};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::Nanos;
use splitbrain_core::node::failpoints::{FailpointAction, Side};
use splitbrain_core::node::places::CallKind;
use splitbrain_engine::faults::declared::{Failpoint, Fault, Kind, Target};
use splitbrain_scenario::{RunOptions, Runnable};

/// The number of calls before a restart that may have opened its window.
const RECENT_CALLS: usize = 8;
/// The number of runs after which no anchor is found.
const TRIES: usize = 20;

/// A failpoint that replaces one stored fault, and causes the same failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Anchor {
    /// The index of that fault.
    pub(super) index: usize,
    pub(super) fault: Fault,
}

impl Stored<'_> {
    /// Returns an anchor with which the stored seed fails in the same way, and the time of its call.
    pub(super) fn find_anchor(&self) -> Option<(Anchor, Nanos)> {
        let finished = self.ready.run_with(self.seed, RunOptions { places: true, ..RunOptions::default() });
        let calls = Calls::of_run(self.ready, &finished.observations);

        let file = &self.ready.scenario().file;
        let struck = file.faults.iter().enumerate().filter(|(index, _)| finished.summary.faults[*index].effective > 0);
        let candidates = struck.rev().flat_map(|(index, fault)| {
            // Any failpoint could replace a fault that the failure does not need.
            let mut in_its_place = failpoints_for(fault, &calls, file.nodes);
            if !in_its_place.is_empty() && self.fails_without(index) {
                in_its_place.clear();
            }
            in_its_place.into_iter().map(move |(fault, time)| (Anchor { index, fault }, time))
        });

        candidates.take(TRIES).find(|(anchor, _)| self.with_anchor(anchor).is_some_and(|ready| self.fails_in(&*ready)))
    }

    fn fails_without(&self, index: usize) -> bool {
        let mut file = self.ready.scenario().file.clone();
        file.faults.remove(index);
        (self.load)(&file).is_some_and(|ready| self.fails_in(&*ready))
    }

    /// Returns whether the stored seed fails in the same way in another scenario.
    fn fails_in(&self, ready: &dyn Runnable) -> bool {
        self.has_its_reason(&self.judge(ready, self.seed, &ready.run(self.seed, false).summary, None))
    }

    pub(super) fn with_anchor(&self, anchor: &Anchor) -> Option<Box<dyn Runnable>> {
        let mut file = self.ready.scenario().file.clone();
        file.faults.get_mut(anchor.index)?.clone_from(&anchor.fault);
        (self.load)(&file)
    }
}

/// Returns failpoints that act like a restart, each with the time of its call. A rare place tells the most about a
/// window, so those come first.
fn failpoints_for(fault: &Fault, calls: &Calls, nodes: u32) -> Vec<(Fault, Nanos)> {
    let node = match fault.target {
        Some(Target::Node(node)) => Some(node),
        Some(Target::All) => None,
        _ => return Vec::new(),
    };
    let hits_several = node.is_none() && nodes > 1;
    let (action, choices) = match &fault.kind {
        Kind::Kill(_) if !hits_several => (FailpointAction::Kill, vec![None]),
        Kind::Crash(crash) => {
            // A fixed state of the disk fails in more seeds than a random one.
            let any = || DISKS.into_iter().map(Some).chain([None]).collect();
            let action = if hits_several { FailpointAction::CrashAll } else { FailpointAction::Crash };
            (action, crash.choice.map_or_else(any, |choice| vec![Some(choice)]))
        }
        _ => return Vec::new(),
    };
    let Some(at) = fault.timing.at.filter(|at| at.min == at.max) else { return Vec::new() };

    let earlier = (0..calls.all.len()).rev().filter(|index| {
        let call = &calls.all[*index];
        call.time < at.min && node.is_none_or(|node| node == call.node) && call.place.call != CallKind::Read
    });
    let place_of = |index: &usize| calls.all[*index].place.id;
    let mut recent: Vec<usize> = Vec::new();
    for index in earlier.take(RECENT_CALLS) {
        if recent.iter().all(|later| place_of(later) != place_of(&index)) {
            recent.push(index);
        }
    }
    recent.compact_sort_by_key(|index| calls.all.iter().filter(|call| call.place.id == place_of(index)).count());

    let after = |call: usize, choice: Option<u32>| {
        let mut failpoint = Failpoint::new(action).side(Side::After);
        failpoint.choice = choice;
        let mut anchored = failpoint_at(calls, call, failpoint);
        anchored.timing.length.clone_from(&fault.timing.length);
        (anchored, calls.all[call].time)
    };
    recent.into_iter().flat_map(|call| choices.iter().map(move |choice| after(call, *choice))).collect()
}
