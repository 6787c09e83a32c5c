//! The oracle of the family: it passes each fact to the checks that need it.

use crate::families::replicated_store::copies::{Copies, includes};
use crate::families::replicated_store::facts::place;
use crate::families::replicated_store::master::Master;
use crate::families::replicated_store::repairs::Repairs;
use crate::families::replicated_store::tables::{Tables, distinct};
use crate::families::replicated_store::timers::Timers;
use crate::families::replicated_store::{Partition, ReplicatedStore, RingVersion, StoreFact, Table};
use crate::families::rounds::Rounds;
use serde_json::Value;
use splitbrain_core::compact::LookupSet;
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, read_config, read_setting};
use splitbrain_core::spec::salt::salt_of;
use splitbrain_families::store::{Element, Key, Reply};

/// The configuration of the cluster. It comes from the scenario if it is there, and otherwise from the nodes at their
/// start.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Rules {
    pub copies: u32,
    pub reads: u32,
    pub writes: u32,
    pub master: NodeId,
}

impl Rules {
    /// Reads a configuration. Returns `None` if it lacks a key, and panics if a key has the wrong type.
    fn read(config: &Value) -> Option<Self> {
        let number = |key| read_setting::<Option<u32>>(config, key);
        let master = read_setting::<Option<NodeId>>(config, "master");
        Some(Rules { copies: number("copies")?, reads: number("reads")?, writes: number("writes")?, master: master? })
    }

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
    nodes: u32,
    config: Value,
    writes_back: bool,
    /// `None` without read repair.
    repairs: Option<Repairs>,
    /// `None` until a node names the members of a version, and after the master's disk has lost records.
    master: Option<Master>,
    is_master_damaged: bool,
    rounds: Rounds,
    timers: Timers,
    /// The versions of the ring under which each node has served each key.
    served: LookupSet<(RingVersion, Key, NodeId)>,
    /// The sets of members that faults have given to the administrator.
    ordered_sets: Vec<Vec<NodeId>>,
}

impl Oracle<ReplicatedStore> for StoreOracle {
    fn new(nodes: u32) -> Self {
        let rules = Rules { copies: 1, reads: 1, writes: 1, master: NodeId::default() };
        StoreOracle {
            rules,
            configured: false,
            tables: Tables::new(nodes),
            copies: Copies::default(),
            nodes,
            config: Value::Null,
            writes_back: false,
            repairs: None,
            master: None,
            is_master_damaged: false,
            rounds: Rounds::new(nodes),
            timers: Timers::new(nodes),
            served: LookupSet::new(),
            ordered_sets: Vec::new(),
        }
    }

    fn configured(&mut self, config: &Value) {
        if let Some(rules) = Rules::read(config) {
            self.rules = rules;
            self.configured = true;
        }

        let is_on = |key| read_setting::<Option<bool>>(config, key) == Some(true);
        self.writes_back = is_on("write_back");
        self.repairs = is_on("read_repair").then(Repairs::default);
        self.config = config.clone();
    }

    fn reconfigured(&mut self, _: NodeId, change: &str) {
        let change: Value = serde_json::from_str(change).expect("a change is JSON");
        for set in read_setting::<Option<_>>(&change["administrator"], "sets").unwrap_or(Vec::new()) {
            if !self.ordered_sets.contains(&set) {
                self.ordered_sets.push(set);
            }
        }
    }

    fn observe(&mut self, seen: &Observed<ReplicatedStore>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => {
                self.fact(node, fact, results);
                self.repair_fact(node, fact, results);
                self.master_fact(node, fact, results);
                self.quorum_fact(node, fact, results);
                self.timers.fact(node, fact, &self.config, results);
            }
            Observed::Asked(request, op) => self.copies.asked(request, *op),
            Observed::Answered(_, request, Outcome::Done(Reply::Written)) => self.answered(request, results),
            Observed::Answered(node, request, Outcome::Done(Reply::Value(value))) => {
                self.read(node, request, value, results);
            }
            Observed::Answered(..) => {}
            Observed::Crashed(node) => self.crashed(node),
            Observed::Restarted(node) => self.rounds.restarted(node),
            Observed::Lost(node) => {
                self.tables.lost(node);
                self.copies.lost(node);
                // The master may have forgotten a wish or a version, which is not its mistake.
                if node == self.rules.master {
                    self.master = None;
                    self.is_master_damaged = true;
                }
            }
            Observed::Holds(node, fact) => self.holds(node, fact),
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        self.copies.contain(request).then_some(place::VALIDITY)
    }

    fn begin_bound(&mut self) {
        self.rounds.end_faults();
    }

    fn at_end(&mut self, survivors: &[bool], results: &mut CheckResults) {
        if let Some(master) = &self.master {
            results.check(place::GOSSIP_INTERVAL, self.rounds.check(survivors, master.gossip()));
        }
        self.timers.at_end(results);
    }

    /// Checks that no partition moves, that all survivors use the latest version of the ring, and that they own all
    /// partitions. Every key must have identical copies on its owners and nowhere else.
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        let Some((ring, table)) = self.tables.latest() else { return Ok(()) };
        if let Some((partition, placement)) = table.iter().find(|(_, placement)| placement.moves()) {
            return Err(phrase!("{partition} is still moving in {ring}: {placement}"));
        }
        let well = |node: &NodeId| survivors[node.index()];
        let lags = |node: &NodeId| well(node) && self.tables.adopted(*node) != ring;
        if let Some(node) = NodeId::all(survivors.len() as u32).find(lags) {
            return Err(phrase!("{node} still uses {}, although {ring} exists", self.tables.adopted(node)));
        }
        let gone = table.iter().find_map(|(partition, placement)| {
            placement.owners.iter().find(|owner| !well(owner)).map(|owner| (partition, *owner))
        });
        if let Some((partition, owner)) = gone {
            return Err(phrase!("{owner} owns {partition} in {ring}, but it does not recover"));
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
                results.check(
                    place::NO_LOST_KEY,
                    left.map_err(|why| evidence!("dropped-copy", "{node} dropped its copy: {why}")),
                );
            }
            // A wrong `Transferred` shows when the partition changes its owners, and acknowledged writes are checked
            // when the client receives the reply. The other facts concern repairs and the master.
            _ => {}
        }
    }

    /// Checks that a read counts only answers under its coordinator's version of the ring. Under an earlier one, a new
    /// owner may have answered before its transfer.
    fn quorum_fact(&mut self, node: NodeId, fact: &StoreFact, results: &mut CheckResults) {
        // In the exhaustive search, this memory would keep equal states apart.
        if results.time().is_none() {
            return;
        }

        match fact {
            StoreFact::Served { key, ring, .. } => _ = self.served.insert((*ring, *key, node)),
            StoreFact::Collected { key, found, .. } => {
                let (ring, reads) = (self.tables.adopted(node), self.rules.reads);
                results.require(place::OWNERS_SERVE, self.writes_back || found.len() as u32 >= reads, || {
                    evidence!("small-quorum", "{node} read {key} from {} of {reads} owners under {ring}", found.len())
                });
                for (owner, _) in found {
                    results.require(place::OWNERS_SERVE, self.served.contains(&(ring, *key, *owner)), || {
                        evidence!(
                            "unserved-copy",
                            "{node} counted a copy of {key} from {owner}, which has not served it under {ring}"
                        )
                    });
                }
            }
            _ => {}
        }
    }

    fn repair_fact(&mut self, node: NodeId, fact: &StoreFact, results: &mut CheckResults) {
        let Some(repairs) = &mut self.repairs else { return };
        match fact {
            StoreFact::Collected { key, writes, found } => {
                results.check(place::READ_REPAIR, repairs.collected(node, *key, writes, found));
            }
            StoreFact::Repairing { key, owner } => repairs.sent(node, *key, *owner),
            StoreFact::Repaired { key, ring, writes, kept } => {
                // Under another version of the ring, the node may no longer own the key.
                let may_serve = |partition| self.tables.may_serve(node, partition, *ring).is_ok();
                if self.copies.partition_of(*key).is_some_and(may_serve) {
                    let is_stored = writes.iter().all(|write| includes(kept, *write));
                    results.require(place::READ_REPAIR, is_stored, || {
                        evidence!(
                            "not-repaired",
                            "{node} got a newer copy of {key} with {writes:?}, but did not store it"
                        )
                    });
                }
            }
            _ => {}
        }
    }

    fn master_fact(&mut self, node: NodeId, fact: &StoreFact, results: &mut CheckResults) {
        use StoreFact::{Adopted, Dropped, Stored, Transferred, Wanted};
        if matches!(fact, Adopted { .. } | Dropped { .. } | Stored { .. } | Transferred { .. } | Wanted { .. }) {
            self.rounds.synced(node, results);
        }
        if matches!(fact, StoreFact::Aimed { .. }) && self.master.is_none() && !self.is_master_damaged {
            self.master = Some(Master::new(self.nodes, read_config(&self.config), salt_of(&self.config)));
        }

        let Some(master) = &mut self.master else { return };
        match fact {
            StoreFact::Aimed { ring, members } => {
                if let Some(table) = self.tables.get(*ring) {
                    master.aimed(*ring, members, table, results);
                }
            }
            StoreFact::Wanted { members } => master.wanted(members, &self.ordered_sets, results),
            StoreFact::Reviewed { .. } => {
                self.rounds.round(node, results);
                master.reviewed(results);
            }
            StoreFact::Heard { node } => master.heard(*node),
            StoreFact::Suspected { node, dead } => master.suspected(*node, *dead),
            _ => {}
        }
    }

    fn crashed(&mut self, node: NodeId) {
        self.timers.crashed(node);
        if let Some(repairs) = &mut self.repairs {
            repairs.crashed(node);
        }
        if let Some(master) = self.master.as_mut().filter(|_| node == self.rules.master) {
            master.crashed();
        }
    }

    /// Checks that a read has written its value back. Whether it is the right value is a matter of the history.
    fn read(&self, node: NodeId, request: RequestId, value: &[Element], results: &mut CheckResults) {
        let Some(key) = self.copies.key_of(request).filter(|_| self.writes_back) else { return };
        let [element] = value else { return };

        let is_held = |write| self.copies.is_held(key, write, self.owners_of(key), self.rules.writes).is_ok();
        results.require(place::WRITTEN_BACK, self.copies.puts(key, *element).any(is_held), || {
            evidence!(
                "minority-read",
                "{node} read {element} from {key}, which fewer than {} of its owners have",
                self.rules.writes
            )
        });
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
                let explained = |why| evidence!("wrong-move", "{partition} moves in {ring}: {why}");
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
            _ => {}
        }
    }
}
