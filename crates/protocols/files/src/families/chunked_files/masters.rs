//! The masters and their shadows: their log, how far each of them has got in it, and which of them may answer clients.

use super::checks::Check;
use super::oracle::FileOracle;
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_families::replicated_log::{LogFact, ReplicatedLog};

/// The number of heartbeats after which a master must treat a chunk server as dead.
pub(super) const PATIENCE: u64 = 4;

/// Checks that a master relies on a silent node for fewer than `limit` heartbeats.
pub(crate) fn check_silence(master: NodeId, node: NodeId, heartbeats: u64, limit: u64, results: &mut CheckResults) {
    results.require(Check::FailureDetected as usize, heartbeats < limit, || {
        evidence!(
            "silent-server",
            "{master} relies on {node} after {heartbeats} silent heartbeats, expected fewer than {limit}"
        )
    });
}

/// A master or a shadow master since its last start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Master {
    /// The position in the log that its metadata has reached.
    pub applied: u64,
    /// The position that the model had reached at its election. `None` unless it leads the log.
    elected_at: Option<u64>,
    /// The time on its clock and its position in the log when it began to act. `None` unless it acts.
    pub took_over: Option<(Nanos, u64)>,
    /// The life and the number of the latest report that it has used from each server.
    heard: SortedMap<NodeId, (u32, u64)>,
}

impl FileOracle {
    pub(super) fn master(&mut self, node: NodeId) -> &mut Master {
        self.masters.entry(node).or_default()
    }

    /// Passes an event of a master to the checks of its log.
    pub(super) fn in_log(&mut self, node: NodeId, seen: &Observed<ReplicatedLog>, results: &mut CheckResults) {
        if self.rules.is_master(node) {
            self.log.observe(seen, results);
        }
    }

    pub(super) fn logged(&mut self, node: NodeId, fact: &LogFact, results: &mut CheckResults) {
        self.in_log(node, &Observed::Fact(node, fact), results);

        if let LogFact::Elected { .. } = fact {
            self.master(node).elected_at = Some(self.namespace.index);
        } else if let LogFact::TermAdopted { .. } = fact {
            let master = self.master(node);
            master.elected_at = None;
            master.took_over = None;

            // A former master can be the first to apply the result of a clone that its successor has started.
            self.clones.remove(&node);
        }
    }

    /// Checks that a master begins to act only as the leader, with everything that its predecessors have applied.
    pub(super) fn took_over(&mut self, node: NodeId, index: u64, at: Nanos, results: &mut CheckResults) {
        let annotates = self.rules.annotates;
        let master = self.master(node);
        let is_up_to_date = !annotates || master.elected_at.is_some_and(|needed| index >= needed);
        results.require(Check::Namespace as usize, is_up_to_date, || match master.elected_at {
            Some(needed) => evidence!(
                "behind-log",
                "{node} began to act at position {index} of the log, expected at least {needed}"
            ),
            None => evidence!("not-leader", "{node} began to act, although it does not lead the log"),
        });
        master.took_over = Some((at, index));
        master.applied = index;

        self.clones.remove(&node);
        for known in self.chunks.values_mut() {
            known.granted.remove(&node);
        }
    }

    pub(super) fn copied(&mut self, node: NodeId, index: u64, results: &mut CheckResults) {
        let is_shadow = !self.rules.is_master(node);
        let before = std::mem::replace(&mut self.master(node).applied, index);
        results.require(Check::FreshLocations as usize, is_shadow && index >= before, || {
            evidence!("older-copy", "{node} replaced its metadata of position {before} with a copy of position {index}")
        });
    }

    /// Checks that a master does not go back to an older list of replicas. It would leave a good replica out of the
    /// next version, or count one that is gone.
    pub(super) fn heard(
        &mut self,
        node: NodeId,
        server: NodeId,
        stamp: (u32, u64),
        is_complete: bool,
        results: &mut CheckResults,
    ) {
        let latest = self.master(node).heard.entry(server).or_default();
        results.require(Check::FreshLocations as usize, !is_complete || stamp >= *latest, || {
            let [old, new] = [stamp, *latest].map(|(life, number)| format!("report {number} of life {life}"));
            evidence!("old-report", "{node} took the replicas of {server} from {old}, although it knows {new}")
        });
        *latest = stamp.max(*latest);
    }

    /// Notes how old the metadata is from which a request got its answer.
    pub(super) fn consulted(&mut self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        let is_shadow = self.rules.shadow_masters().contains(&node.index());
        let master = self.master(node);
        results.require(Check::FreshLocations as usize, is_shadow || master.took_over.is_some(), || {
            evidence!(
                "not-master",
                "{node} answered {request}, although it is neither an acting master nor a shadow master"
            )
        });

        let applied = master.applied;
        let Some(open) = self.requests.get_mut(&request) else { return };

        // Only a shadow may lag. A master that has been replaced must not answer.
        let applied = if is_shadow { applied } else { applied.max(open.index) };
        open.consulted = Some(open.consulted.map_or(applied, |other| other.min(applied)));
    }
}
