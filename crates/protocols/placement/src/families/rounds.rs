//! The pace of gossip in true time. Failure detectors and repairs are only as quick as their rounds.
//!
//! A fact that follows a write reaches the oracle late, together with the facts of that write. All other facts are
//! *prompt*, and show when their handler ran.

use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{CheckResults, Time};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Pace {
    /// When a record of the node last became durable. `None` while the record of its start may be missing.
    synced: Option<Nanos>,
    /// The time of its last round, if that was after the faults.
    round: Option<Nanos>,
    /// The longest time between two such rounds.
    longest: Nanos,
}

/// The rounds of all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Rounds {
    nodes: Vec<Pace>,
    faults_have_ended: bool,
}

impl Rounds {
    pub fn new(nodes: u32) -> Self {
        Rounds { nodes: vec![Pace::default(); nodes as usize], faults_have_ended: false }
    }

    /// From now on, no survivor is paused or slow, and their clocks run at the true speed.
    pub fn end_faults(&mut self) {
        self.faults_have_ended = true;
    }

    pub fn restarted(&mut self, node: NodeId) {
        self.nodes[node.index()] = Pace::default();
    }

    /// Notes a fact that follows from a record.
    pub fn synced(&mut self, node: NodeId, results: &CheckResults) {
        self.nodes[node.index()].synced = results.time().map(|time| time.now);
    }

    /// Returns the time of the current fact, if it is prompt.
    pub fn prompt(&mut self, node: NodeId, results: &CheckResults) -> Option<Time> {
        let time = results.time()?;
        let synced = *self.nodes[node.index()].synced.get_or_insert(time.now);
        (time.now > synced).then_some(time)
    }

    /// Notes a round of gossip. The time that its timer has waited behind messages is not the node's choice.
    pub fn round(&mut self, node: NodeId, results: &CheckResults) {
        let prompt = self.prompt(node, results);
        let pace = &mut self.nodes[node.index()];
        if let Some((before, time)) = pace.round.zip(prompt) {
            pace.longest = pace.longest.max(time.now.saturating_sub(before + time.waited));
        }
        pace.round = results.time().filter(|_| self.faults_have_ended).map(|time| time.now);
    }

    /// Checks that the survivors have kept their interval since the faults.
    pub fn check(&self, survivors: &[bool], interval: Nanos) -> Result<(), Evidence> {
        for (node, pace) in NodeId::all(self.nodes.len() as u32).zip(&self.nodes) {
            if survivors[node.index()] && pace.longest > interval {
                return Err(evidence!(
                    "slow-gossip",
                    "{node} needed {} for a round of gossip, expected {interval}",
                    pace.longest
                ));
            }
        }
        Ok(())
    }
}
