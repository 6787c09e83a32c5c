//! The oracle of the family. It passes each event to the checks of its mechanism.

use super::facts::{Ballot, Version, VersionFact, VersionedStore};
use super::operations::Coordinator;
use super::rings::{Rings, clockwise};
use super::rules::Rules;
use super::timers::Timers;
use super::transactions::Ballots;
use super::versions::{Acknowledged, Versions};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle};
use splitbrain_families::store::Key;
use splitbrain_families::store::sessions::{Op, Reply};

/// A request that has arrived at some node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Request {
    pub key: Key,
    pub op: Op,
    /// The true time of its first arrival.
    pub arrived: Option<Nanos>,
    /// Whether it has arrived again. The answers to its attempts can then not be told apart.
    pub is_repeated: bool,
    pub due: Acknowledged,
    /// The latest version or proposal that each coordinator has made for it.
    pub versions: SortedMap<NodeId, Version>,
    pub ballots: SortedMap<NodeId, Ballot>,
}

/// The numbers for the report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Counts {
    pub writes: u64,
    /// Writes that lost against an earlier one, because of their timestamps.
    pub discarded: u64,
    /// Writes that lost against a later one whose client had not read them.
    pub overwritten: u64,
    pub siblings_max: usize,
    /// Acknowledged writes that lost against one which was complete before they began.
    pub lost: u64,
    pub stale_reads: u64,
    pub resurrected: u64,
}

/// The memory of the checks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct VersionOracle {
    pub(super) rules: Rules,
    pub(super) requests: Lookup<RequestId, Request>,
    pub(super) keys: SortedMap<Key, Versions>,
    pub(super) ballots: SortedMap<Key, Ballots>,
    pub(super) rings: Rings,
    pub(super) coordinators: Vec<Coordinator>,
    pub(super) timers: Timers,
    /// The clock of each node at its latest search for old tombstones.
    pub(super) swept: SortedMap<NodeId, Nanos>,
    /// For each root of a Merkle tree, the oracle's own hash of the data, and the other way round.
    pub(super) data_of_root: Lookup<u64, u128>,
    pub(super) root_of_data: Lookup<u128, u64>,
    pub(super) counts: Counts,
}

impl VersionOracle {
    /// Returns what is known about a key, and places a new key on the ring.
    pub(super) fn key(&mut self, key: Key) -> &mut Versions {
        let nodes = self.coordinators.len() as u32;
        let Rules { steps, salt, .. } = self.rules;
        self.keys.entry(key).or_insert_with(|| Versions {
            order: steps.map_or_else(Vec::new, |steps| clockwise(key, nodes, steps.virtual_nodes, salt)),
            ..Versions::default()
        })
    }

    fn asked(&mut self, request: RequestId, op: &Op, results: &CheckResults) {
        let Some(key) = op.action.key() else { return };
        if let Some(known) = self.requests.get_mut(&request) {
            known.is_repeated = true;
            return;
        }

        let asked = Request {
            key,
            op: op.clone(),
            arrived: results.time().map(|time| time.now),
            is_repeated: false,
            due: self.key(key).acknowledged.clone(),
            versions: SortedMap::new(),
            ballots: SortedMap::new(),
        };
        self.requests.insert(request, asked);
    }

    fn fact(&mut self, node: NodeId, fact: &VersionFact, results: &mut CheckResults) {
        match *fact {
            // The history check decides about transactions whose steps are unknown.
            _ if self.rules.has_transactions() && self.rules.steps.is_none() => {}

            VersionFact::Issued { request, version, ref replicas } => {
                self.issued(node, request, version, replicas, results);
            }
            VersionFact::Stored { key, ref versions } => self.stored(node, key, versions, results),
            VersionFact::Hinted { key, target, ref versions } => self.hinted(node, key, target, versions, results),
            VersionFact::HandedOff { key, target } => self.handed_off(node, key, target, results),
            VersionFact::Swept { clock } => self.sweep_began(node, clock, results),
            VersionFact::Purged { key } => self.purged(node, key, results),
            VersionFact::Compared { peer, root } => self.compared(node, peer, root, results),

            VersionFact::Coordinated { request, ref replicas } => self.coordinated(node, request, replicas, results),
            VersionFact::Served { request, coordinator, key } => self.served(node, request, coordinator, key, results),
            VersionFact::Heard { request, from } => self.heard(node, request, from, results),
            VersionFact::TimedOut { request } => self.timed_out(node, request, results),
            VersionFact::Substituted { request, replica, substitute } => {
                self.substituted(node, request, replica, substitute, results);
            }
            VersionFact::Trusted { peer } => drop(self.coordinators[node.index()].suspects.remove(&peer)),
            VersionFact::RepairSent { request, replica } => self.repair_sent(node, request, replica, results),
            VersionFact::Closed { request } => self.closed(node, request, results),

            VersionFact::Prepared { ballot } => self.prepared(node, ballot, results),
            VersionFact::Rejected { promised } => self.learned_round(node, promised),
            VersionFact::Promised { key, ballot } => self.promised(node, key, ballot, results),
            VersionFact::Proposed { key, ballot, base } => self.proposed(node, key, ballot, base, results),
            VersionFact::Voted { key, ballot, ref value } => self.voted(node, key, ballot, value, results),

            VersionFact::Adopted { epoch, ref members } => self.adopted(node, epoch, members, results),
            VersionFact::TookOver { giver } => self.took_over(node, giver, results),
            VersionFact::Released { taker, ref keys } => self.released(node, taker, keys, results),

            VersionFact::Offered { .. }
            | VersionFact::RetryScheduled { .. }
            | VersionFact::Repaired { .. }
            | VersionFact::Accepted { .. } => {}
        }
        self.timers.observe(node, fact, &self.rules, results);
    }

    fn answered(&mut self, node: NodeId, request: RequestId, outcome: &Outcome<Reply>, results: &mut CheckResults) {
        if self.rules.has_transactions() {
            return self.transaction_ended(node, request, outcome, results);
        }
        if let Outcome::Done(reply) = outcome {
            self.completed(node, request, reply, results);
        }
        self.replied(node, request, outcome, results);
    }

    /// Forgets the disk of a node.
    fn lost(&mut self, node: NodeId) {
        for known in self.keys.values_mut() {
            known.copies.remove(&node);
            known.hints.retain(|(holder, _), _| *holder != node);
        }
        for ballots in self.ballots.values_mut() {
            ballots.acceptors.remove(&node);
        }
        self.rings.lost(node);
        self.timers.lost(node);
    }

    /// Rebuilds the disk of a node from the records that it still has.
    fn holds(&mut self, node: NodeId, fact: &VersionFact) {
        match *fact {
            VersionFact::Stored { key, ref versions } => drop(self.key(key).copies.insert(node, versions.clone())),
            VersionFact::Purged { key } => drop(self.key(key).copies.remove(&node)),
            VersionFact::Hinted { key, target, ref versions } => {
                self.key(key).hints.insert((node, target), versions.clone());
            }
            VersionFact::HandedOff { key, target } => drop(self.key(key).hints.remove(&(node, target))),
            VersionFact::Promised { key, ballot } => self.ballots.entry(key).or_default().promise(node, ballot),
            VersionFact::Voted { key, ballot, .. } => self.ballots.entry(key).or_default().accept(node, ballot),
            VersionFact::Adopted { epoch, .. } => self.rings.switch(node, epoch),
            VersionFact::Released { ref keys, .. } => {
                for key in keys {
                    self.key(*key).copies.remove(&node);
                }
            }
            _ => {}
        }
    }
}

impl Oracle<VersionedStore> for VersionOracle {
    fn new(nodes: u32) -> Self {
        VersionOracle {
            rings: Rings::new(nodes, &Rules::default()),
            coordinators: vec![Coordinator::default(); nodes as usize],
            timers: Timers::new(nodes),
            ..Self::default()
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = Rules::of(Some(config));
        self.rings = Rings::new(self.coordinators.len() as u32, &self.rules);
    }

    fn observe(&mut self, seen: &Observed<VersionedStore>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => self.asked(request, op, results),
            Observed::Answered(node, request, outcome) => self.answered(node, request, outcome, results),
            Observed::Crashed(node) => {
                self.coordinators[node.index()] = Coordinator::default();
                self.timers.crashed(node);
            }
            Observed::Restarted(_) => {}
            Observed::Lost(node) => self.lost(node),
            Observed::Holds(node, fact) => self.holds(node, fact),
        }
    }

    fn at_end(&mut self, _: &[bool], results: &mut CheckResults) {
        self.timers.report(results);
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        if self.rules.has_transactions() {
            return Vec::new();
        }

        let vanished: usize = self.keys.values().map(|known| known.vanished(self.rules.has_siblings())).sum();
        vec![
            ("writes", self.counts.writes),
            ("discarded for an earlier write", self.counts.discarded),
            ("overwritten without being read", self.counts.overwritten),
            ("most siblings", self.counts.siblings_max as u64),
            ("acknowledged writes lost", self.counts.lost + vanished as u64),
            ("stale reads", self.counts.stale_reads),
            ("deleted values returned", self.counts.resurrected),
        ]
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        self.rings.check_complete(survivors)?;
        for (key, known) in &self.keys {
            self.check_converged(*key, known, survivors)?;
        }
        Ok(())
    }

    /// Only the changes of the ring happen one after another. Hints and Merkle trees carry all keys at once.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        Backlog { missing: self.rings.changes_left(survivors), unseen: 0 }
    }
}
