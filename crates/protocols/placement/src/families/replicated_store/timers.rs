//! The timers of requests, transfers and anti-entropy, measured in the node's own rounds of gossip. A pause or a slow
//! disk delays the rounds as much as the timers, so it raises no alarm.
//!
//! This check applies to protocols that emit [`Gossiped`](super::StoreFact::Gossiped).

use crate::families::replicated_store::facts::place;
use crate::families::replicated_store::{RingVersion, StoreFact};
use serde::Deserialize;
use serde_json::Value;
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{CheckResults, read_config};

/// The times in the configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
struct Times {
    gossip: Nanos,
    patience: Nanos,
    anti_entropy: Option<Nanos>,
}

/// The running timers of a node, each with the round in which it started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Running {
    round: u64,
    comparison: u64,
    pull: Option<(RingVersion, u64)>,
    requests: SortedMap<RequestId, u64>,
}

impl Running {
    /// Describes a timer that has run for more than twice its length.
    fn overdue(&self, times: Times) -> Option<String> {
        let is_late = |since: u64, length: Nanos| self.round - since > 2 * (length.0.div_ceil(times.gossip.0) + 1);

        if let Some((request, _)) = self.requests.iter().find(|(_, since)| is_late(**since, times.patience)) {
            return Some(format!("did not end {request} within {}", times.patience));
        }
        if let Some((ring, _)) = self.pull.filter(|(_, since)| is_late(*since, times.patience)) {
            return Some(format!("did not repeat its transfer for {ring} within {}", times.patience));
        }
        let interval = times.anti_entropy.filter(|interval| is_late(self.comparison, *interval))?;
        Some(format!("did not compare its copies within {interval}"))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Timers {
    /// `None` until a node reports a round of gossip.
    times: Option<Times>,
    nodes: Vec<Running>,
    /// The evidence of the first late timer. It counts only at the end of a run, because a schedule may delay timers.
    late: Option<Evidence>,
}

impl Timers {
    pub fn new(nodes: u32) -> Self {
        Timers { times: None, nodes: vec![Running::default(); nodes as usize], late: None }
    }

    pub fn crashed(&mut self, node: NodeId) {
        let running = &mut self.nodes[node.index()];
        (running.round, running.comparison, running.pull) = (0, 0, None);
        running.requests.clear();
    }

    pub fn fact(&mut self, node: NodeId, fact: &StoreFact, config: &Value, results: &CheckResults) {
        // A clock that jumps can delay one timer and spare another.
        if results.steady_clock().is_none() {
            return self.crashed(node);
        }

        let running = &mut self.nodes[node.index()];
        match *fact {
            StoreFact::Coordinating { request } => _ = running.requests.insert(request, running.round),
            StoreFact::Finished { request } => _ = running.requests.remove(&request),
            StoreFact::Pulling { ring } => running.pull = Some((ring, running.round)),
            StoreFact::Comparing { .. } => running.comparison = running.round,
            StoreFact::Gossiped { ring } => {
                running.round += 1;
                // A transfer ends with its version of the ring.
                running.pull.take_if(|(pulled, _)| *pulled != ring);

                let times = *self.times.get_or_insert_with(|| read_config(config));
                if self.late.is_none() {
                    self.late = running.overdue(times).map(|what| evidence!("overdue", "{node} {what}"));
                }
            }
            _ => {}
        }
    }

    pub fn at_end(&mut self, results: &mut CheckResults) {
        if self.times.is_some() {
            results.check(place::TIMERS_KEPT, self.late.take().map_or(Ok(()), Err));
        }
    }
}
