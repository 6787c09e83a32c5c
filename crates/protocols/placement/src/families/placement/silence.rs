//! The failure detector: a member is evicted after `evict_after` without a new heartbeat, not earlier and not later.
//!
//! These checks apply to protocols that emit [`Gossiped`](super::PlacementFact::Gossiped).

use crate::families::placement::facts::place;
use crate::families::rounds::Rounds;
use serde::Deserialize;
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::CheckResults;

/// The times in the configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Times {
    pub gossip: Nanos,
    pub evict_after: Option<Nanos>,
}

/// What a node has heard since its last start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Watcher {
    started: Nanos,
    rounds: u64,
    /// For each node, a time at which it was still heard, by the clock of the watcher.
    heard_at: SortedMap<NodeId, Nanos>,
    /// For each node, the round of its last heartbeat or membership change.
    heard_in: SortedMap<NodeId, u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Silence {
    pub rounds: Rounds,
    watchers: Vec<Watcher>,
    /// The evidence of the first late eviction. It counts only at the end of a run, because a schedule may delay
    /// timers.
    late: Option<Evidence>,
}

impl Silence {
    pub fn new(nodes: u32) -> Self {
        Silence { rounds: Rounds::new(nodes), watchers: vec![Watcher::default(); nodes as usize], late: None }
    }

    pub fn restarted(&mut self, node: NodeId, results: &CheckResults) {
        self.rounds.restarted(node);
        self.watchers[node.index()] =
            Watcher { started: results.steady_clock().unwrap_or_default(), ..Watcher::default() };
    }

    /// Notes that a node has stored a membership change, which may start the timer for that member.
    pub fn changed(&mut self, node: NodeId, about: NodeId, results: &CheckResults) {
        self.rounds.synced(node, results);
        let watcher = &mut self.watchers[node.index()];
        watcher.heard_in.insert(about, watcher.rounds);
    }

    pub fn heard(&mut self, node: NodeId, about: NodeId, results: &CheckResults) {
        let watcher = &mut self.watchers[node.index()];
        watcher.heard_in.insert(about, watcher.rounds);
        if let Some(time) = self.rounds.prompt(node, results) {
            watcher.heard_at.insert(about, time.clock);
        }
    }

    /// Checks that an eviction is not early.
    pub fn evicted(&self, node: NodeId, about: NodeId, times: Times, results: &mut CheckResults) {
        let Some((now, patience)) = results.steady_clock().zip(times.evict_after) else { return };
        let watcher = &self.watchers[node.index()];
        let silent = now - watcher.heard_at.get(&about).copied().unwrap_or(watcher.started);
        results.require(place::TIMELY_EVICTION, silent >= patience, || {
            evidence!("evicted-early", "{node} evicted {about} after {silent} of silence, expected {patience}")
        });
    }

    /// Notes a round of gossip, and looks for members of the node's view whose eviction is overdue.
    pub fn gossiped(
        &mut self,
        node: NodeId,
        members: impl FnOnce() -> Vec<NodeId>,
        times: Times,
        results: &CheckResults,
    ) {
        // The exhaustive search has no time, and a count of rounds would give it endless states.
        if results.time().is_none() {
            return;
        }
        self.rounds.round(node, results);
        let watcher = &mut self.watchers[node.index()];
        watcher.rounds += 1;

        // A pause delays the rounds as much as the eviction, but a clock that jumps does not.
        let Some(patience) = times.evict_after.filter(|_| results.steady_clock().is_some()) else { return };
        let most = patience.0.div_ceil(times.gossip.0) + 1;
        for member in members().into_iter().filter(|member| *member != node) {
            let silent = watcher.rounds - watcher.heard_in.get(&member).copied().unwrap_or(0);
            if silent > most && self.late.is_none() {
                self.late = Some(evidence!(
                    "evicted-late",
                    "{node} kept {member} after {silent} silent rounds, longer than {patience}"
                ));
            }
        }
    }

    pub fn at_end(&mut self, survivors: &[bool], times: Times, results: &mut CheckResults) {
        results.check(place::GOSSIP_INTERVAL, self.rounds.check(survivors, times.gossip));
        if let Some(evidence) = self.late.take() {
            results.check(place::TIMELY_EVICTION, Err(evidence));
        }
    }
}
