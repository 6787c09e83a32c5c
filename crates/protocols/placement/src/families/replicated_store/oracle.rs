//! The oracle of the family: it passes each fact to the checks that need it.

use crate::families::replicated_store::copies::Copies;
use crate::families::replicated_store::facts::place;
use crate::families::replicated_store::tables::{Tables, distinct};
use crate::families::replicated_store::{Partition, ReplicatedStore, RingVersion, StoreFact, Table};
use serde::Deserialize;
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle};
use splitbrain_families::store::{Key, Reply};

/// The configuration of the cluster. It comes from the scenario if it is there, and otherwise from the nodes at their
/// start.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Rules {
    pub copies: u32,
    pub reads: u32,
    pub writes: u32,
    pub master: NodeId,
}

impl Rules {
    /// Returns how many owners of a partition must work, so that clients can read and write it, and so that it can move
    /// to new owners. Before a move, enough of the old owners must stop to prevent reads and writes there.
    pub fn needed_of_owners(&self) -> u32 {
        let fence = (self.copies + 1).saturating_sub(self.reads.min(self.writes));
        self.reads.max(self.writes).max(fence).min(self.copies)
    }
}

/// The memory of all checks of the family.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StoreOracle {
    pub(super) rules: Rules,
    /// Whether the configuration comes from the scenario. If so, the oracle ignores what nodes claim.
    configured: bool,
    pub(super) tables: Tables,
    copies: Copies,
}

impl Oracle<ReplicatedStore> for StoreOracle {
    fn new(nodes: u32) -> Self {
        let rules = Rules { copies: 1, reads: 1, writes: 1, master: NodeId::default() };
        StoreOracle { rules, configured: false, tables: Tables::new(nodes), copies: Copies::default() }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        if let Ok(rules) = Rules::deserialize(config) {
            (self.rules, self.configured) = (rules, true);
        }
    }

    fn observe(&mut self, seen: &Observed<ReplicatedStore>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => self.copies.asked(request, *op),
            Observed::Answered(_, request, Outcome::Done(Reply::Written)) => self.answered(request, results),
            Observed::Answered(
                _,
                _,
                Outcome::Done(Reply::Value(_) | Reply::Swapped(_))
                | Outcome::Refused(_)
                | Outcome::Unknown
                | Outcome::Redirect(_),
            ) => {}
            Observed::Crashed(_) | Observed::Restarted(_) => {}
            Observed::Lost(node) => {
                self.tables.lost(node);
                self.copies.lost(node);
            }
            Observed::Holds(node, fact) => self.holds(node, fact),
        }
    }

    /// Checks that no partition moves, that all survivors use the latest version of the ring, and that they own all
    /// partitions. Every key must have identical copies on its owners and nowhere else.
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        let Some((ring, table)) = self.tables.latest() else { return Ok(()) };
        if let Some((partition, placement)) = table.iter().find(|(_, placement)| placement.moves()) {
            return Err(format!("{partition} is still moving in {ring}: {placement}"));
        }
        let well = |node: &NodeId| survivors[node.index()];
        let lags = |node: &NodeId| well(node) && self.tables.adopted(*node) != ring;
        if let Some(node) = NodeId::all(survivors.len() as u32).find(lags) {
            return Err(format!("{node} still uses {}, although {ring} exists", self.tables.adopted(node)));
        }
        let gone = table.iter().find_map(|(partition, placement)| {
            placement.owners.iter().find(|owner| !well(owner)).map(|owner| (partition, *owner))
        });
        if let Some((partition, owner)) = gone {
            return Err(format!("{owner} owns {partition} in {ring}, but it does not recover"));
        }
        self.copies.is_quiescent(survivors, |partition| self.tables.owners(partition))
    }

    /// Counts moving partitions, survivors with an older version of the ring, owners that do not survive, and copies
    /// that are missing, misplaced or different.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let Some((ring, table)) = self.tables.latest() else { return Backlog::default() };
        let moving = table.iter().filter(|(_, placement)| placement.moves()).count();
        let lagging = NodeId::all(survivors.len() as u32);
        let lagging = lagging.filter(|node| survivors[node.index()] && self.tables.adopted(*node) != ring).count();
        let owners = table.iter().flat_map(|(_, placement)| &placement.owners);
        let gone = owners.filter(|owner| !survivors[owner.index()]).count();
        let copies = self.copies.astray(survivors, |partition| self.tables.owners(partition));
        Backlog { missing: (moving + lagging + gone) as u64 + copies, unseen: 0 }
    }
}

impl StoreOracle {
    fn fact(&mut self, node: NodeId, fact: &StoreFact, results: &mut CheckResults) {
        match fact {
            StoreFact::Configured { .. } if self.configured => {}
            StoreFact::Configured { copies, reads, writes, master } => {
                self.rules = Rules { copies: *copies, reads: *reads, writes: *writes, master: *master };
            }
            StoreFact::Adopted { ring, table } => self.adopted(node, *ring, table, results),
            StoreFact::Served { partition, ring, .. } => {
                results.check(place::OWNERS_SERVE, self.tables.may_serve(node, *partition, *ring));
            }
            StoreFact::Stored { key, partition, writes } => {
                results.check(place::VALIDITY, self.copies.valid(node, *key, writes));
                self.copies.stored(node, *key, *partition, writes);
            }
            StoreFact::Dropped { key, partition } => {
                self.copies.dropped(node, *key);
                let left = self.copies.all_held(*key, self.tables.owners(*partition), self.rules.writes);
                results.check(place::NO_LOST_KEY, left.map_err(|why| format!("{node} dropped its copy: {why}")));
            }
            // Nothing to check here. A wrong `Transferred` shows when the partition changes its owners, a wrong
            // suspicion loses no data, and acknowledged writes are checked when the client receives the reply.
            StoreFact::Transferred { .. } | StoreFact::Suspected { .. } | StoreFact::Acknowledged { .. } => {}
        }
    }

    fn adopted(&mut self, node: NodeId, ring: RingVersion, table: &Table, results: &mut CheckResults) {
        let is_first = self.tables.report(node, ring, table);
        results.check(place::VERSION_MONOTONE, self.tables.adopt(node, ring));
        if is_first == Ok(true) {
            results.check(place::DISTINCT_OWNERS, distinct(node, ring, table, self.rules.copies));
            self.changes_hands(ring, table, results);
        }
        results.check(place::ONE_TABLE_PER_VERSION, is_first.map(|_| ()));
    }

    /// Checks all partitions whose owners differ from those in the previous version.
    fn changes_hands(&self, ring: RingVersion, table: &Table, results: &mut CheckResults) {
        let Some(before) = self.tables.before(ring) else { return };
        for (partition, placement) in table.iter() {
            let same = before.get(partition).is_some_and(|before| before.owners == placement.owners);
            if same {
                continue;
            }
            for key in self.copies.keys_of(partition) {
                let whole = self.copies.all_held(key, &placement.owners, self.rules.writes);
                let explained = |why| format!("{partition} moves in {ring}: {why}");
                results.check(place::HANDED_OVER_WHOLE, whole.map_err(explained));
            }
        }
    }

    /// Checks a write that a node reports as complete to its client.
    fn answered(&mut self, request: RequestId, results: &mut CheckResults) {
        let Some(key) = self.copies.written_by(request) else { return };
        self.copies.acknowledged(request, key);
        let owners = self.owners_of(key);
        let held = self.copies.is_held(key, request, owners, self.rules.writes);
        results.check(place::ACKNOWLEDGED_IS_DURABLE, held);
    }

    fn owners_of(&self, key: Key) -> &[NodeId] {
        let owners = |partition: Partition| self.tables.owners(partition);
        self.copies.partition_of(key).map_or(&[], owners)
    }

    /// Restores a fact that is still on a node's disk after the disk has lost records.
    fn holds(&mut self, node: NodeId, fact: &StoreFact) {
        match fact {
            StoreFact::Adopted { ring, .. } => self.tables.holds(node, *ring),
            StoreFact::Stored { key, partition, writes } => self.copies.stored(node, *key, *partition, writes),
            StoreFact::Dropped { key, .. } => self.copies.dropped(node, *key),
            StoreFact::Configured { .. }
            | StoreFact::Served { .. }
            | StoreFact::Transferred { .. }
            | StoreFact::Suspected { .. }
            | StoreFact::Acknowledged { .. } => {}
        }
    }
}
