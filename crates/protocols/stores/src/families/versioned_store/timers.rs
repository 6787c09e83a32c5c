//! The check that the timers of a node have their configured lengths.
//!
//! True time cannot show that a timer is late, because a node may be paused, or its disk may delay its facts. But the
//! timers of a node expire in the order of their deadlines. The oracle therefore measures each timer with another one:
//! between k rounds of a periodic timer, at least k - 1 periods have passed.

use super::checks::Check;
use super::facts::VersionFact;
use super::rules::{Rules, Steps};
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::Key;

/// The timers of all nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Timers {
    nodes: Vec<NodeTimers>,
    has_measured: bool,
    /// The evidence about the first late timer.
    late: Option<Evidence>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct NodeTimers {
    /// The number of rounds of anti-entropy in the whole run.
    rounds: u64,
    crashes: u64,
    /// The number of attempts to deliver hints since the latest round.
    offers: u64,
    /// The hints on disk.
    hints: SortedSet<(Key, NodeId)>,
    /// The value of `rounds` since which the hints have been waiting for an attempt.
    hints_since: u64,
    /// The value of `rounds` when the timer of each open request was set.
    requests: SortedMap<RequestId, u64>,
}

/// Returns whether more than `limit` has certainly passed between the first and the last of some rounds.
fn exceeds(rounds: u64, period: Nanos, limit: Nanos) -> bool {
    period * rounds.saturating_sub(1) > limit
}

impl Timers {
    pub fn new(nodes: u32) -> Self {
        Timers { nodes: vec![NodeTimers::default(); nodes as usize], ..Timers::default() }
    }

    pub fn observe(&mut self, node: NodeId, fact: &VersionFact, rules: &Rules, results: &mut CheckResults) {
        let Some(steps) = rules.timed_steps() else { return };

        // A clock that jumps back delays the timers that are set. A timer that is set after the jump overtakes them.
        if results.time().is_some_and(|time| !time.clocks_are_true) {
            return;
        }

        let own = &mut self.nodes[node.index()];
        match *fact {
            VersionFact::TimedOut { request } if rules.has_transactions() => drop(own.requests.remove(&request)),
            VersionFact::Closed { request } => drop(own.requests.remove(&request)),
            VersionFact::Coordinated { request, .. }
            | VersionFact::TimedOut { request }
            | VersionFact::RetryScheduled { request } => drop(own.requests.insert(request, own.rounds)),

            VersionFact::Hinted { key, target, .. } => {
                if own.hints.is_empty() {
                    own.hints_since = own.rounds;
                }
                own.hints.insert((key, target));
            }
            VersionFact::HandedOff { key, target } => drop(own.hints.remove(&(key, target))),
            VersionFact::Offered { .. } => self.offered(node, &steps),

            VersionFact::Compared { .. } => {
                // The wait of a transaction grows with each attempt.
                let longest = steps.timeout * if rules.has_transactions() { steps.attempts + 1 } else { 1 };
                self.compared(node, &steps, longest, results);
            }
            _ => {}
        }
    }

    fn offered(&mut self, node: NodeId, steps: &Steps) {
        let own = &mut self.nodes[node.index()];
        own.offers += 1;
        own.hints_since = own.rounds;

        self.has_measured = true;
        if exceeds(own.offers, steps.timeout, steps.anti_entropy) {
            let period = steps.anti_entropy;
            self.late.get_or_insert_with(|| {
                evidence!("late-comparison", "{node} compared no Merkle trees for more than {period}")
            });
        }
    }

    fn compared(&mut self, node: NodeId, steps: &Steps, longest: Nanos, results: &mut CheckResults) {
        let own = &mut self.nodes[node.index()];
        own.rounds += 1;
        own.offers = 0;

        // The first round after each start can come at once.
        let period = steps.anti_entropy;
        if let Some(time) = results.time() {
            let is_early = exceeds(own.rounds.saturating_sub(own.crashes), period, time.now);
            results.require(Check::TimersOnTime as usize, !is_early, || {
                evidence!(
                    "frequent-comparisons",
                    "{node} compared Merkle trees {} times in {}, expected one per {period}",
                    own.rounds,
                    time.now
                )
            });
        }

        self.has_measured = true;
        if !own.hints.is_empty() && exceeds(own.rounds - own.hints_since, period, steps.timeout) {
            self.late.get_or_insert_with(|| {
                evidence!("late-hints", "{node} did not send its hints for more than {}", steps.timeout)
            });
        }
        for (request, since) in &own.requests {
            if exceeds(own.rounds - since, period, longest) {
                self.late.get_or_insert_with(|| {
                    evidence!("late-timeout", "{node} waited more than {longest} for answers to {request}")
                });
            }
        }
    }

    pub fn crashed(&mut self, node: NodeId) {
        let own = &mut self.nodes[node.index()];
        own.crashes += 1;
        own.offers = 0;
        own.hints_since = own.rounds;
        own.requests.clear();
    }

    pub fn lost(&mut self, node: NodeId) {
        self.nodes[node.index()].hints.clear();
    }

    /// Reports a late timer. Only a timed run may do this, because a schedule lets timers expire in any order.
    pub fn report(&mut self, results: &mut CheckResults) {
        match self.late.take() {
            Some(evidence) => results.check(Check::TimersOnTime as usize, Err(evidence)),
            None if self.has_measured => results.met(Check::TimersOnTime as usize, 1),
            None => {}
        }
    }
}
