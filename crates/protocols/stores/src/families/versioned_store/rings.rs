//! The placement of keys, and the checks of nodes that join and leave.

use super::checks::Check;
use super::oracle::VersionOracle;
use super::rules::{Changes, Rules};
use super::versions::Versions;
use splitbrain_core::node::{Nanos, NodeId, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{CheckResults, ensure};
use splitbrain_families::store::Key;
use splitbrain_placement::parts::placement::{Salt, hash_key};

/// Returns all nodes, ordered by the clockwise distance from a key to their nearest point. The preference list on any
/// ring consists of its members in this order.
pub(super) fn clockwise(key: Key, nodes: u32, virtual_nodes: u32, salt: u64) -> Vec<NodeId> {
    let (position, salt) = (hash_key(key.0.into()), Salt::of(salt));
    let mut distances = Vec::new();
    for node in NodeId::all(nodes) {
        let nearest = (0..virtual_nodes).map(|point| salt.hash_virtual_node(node, point).wrapping_sub(position)).min();
        distances.push((nearest, node));
    }

    distances.sort_by_key(|distance| *distance);
    distances.into_iter().map(|(_, node)| node).collect()
}

/// All rings of a run, and the state of the latest hand-over.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Rings {
    /// The number of replicas at the start of a preference list.
    copies: usize,
    proxies: usize,
    plan: Option<Changes>,
    /// The members in each epoch.
    members: Vec<SortedSet<NodeId>>,
    /// The epoch on the disk of each node.
    epochs: Vec<usize>,
    /// The pairs of a giver and a taker in which the taker has not stored the keys yet.
    untaken: SortedSet<(NodeId, NodeId)>,
    /// Those in which the giver has not dropped them yet.
    unreleased: SortedSet<(NodeId, NodeId)>,
    /// The true time at which the latest hand-over made its last step.
    completed: Nanos,
    /// Whether a disk has lost records. A node may then repeat or miss steps of a hand-over.
    is_damaged: bool,
}

impl Rings {
    pub fn new(nodes: u32, rules: &Rules) -> Self {
        let plan = rules.steps.and_then(|steps| steps.membership);
        let proxies = rules.steps.map_or(0, |steps| steps.proxies as usize);
        let spares = plan.map_or(0, |plan| plan.spares);
        Rings {
            // Without a description of the ring, the oracle knows only the replicas of each key.
            copies: if rules.steps.is_some() { rules.copies } else { usize::MAX },
            proxies,
            plan,
            members: vec![NodeId::all(nodes.saturating_sub(spares)).skip(proxies).collect()],
            epochs: vec![0; nodes as usize],
            ..Rings::default()
        }
    }

    fn latest(&self) -> usize {
        self.members.len() - 1
    }

    fn list_in<'a>(&'a self, epoch: usize, key: &'a Versions) -> impl Iterator<Item = NodeId> + Clone {
        key.order.iter().copied().filter(move |node| self.members[epoch].contains(node))
    }

    /// Iterates over the preference list of a key, on the ring that `viewer` has.
    pub fn preference_list<'a>(&'a self, viewer: NodeId, key: &'a Versions) -> impl Iterator<Item = NodeId> + Clone {
        self.list_in(self.epochs[viewer.index()], key)
    }

    pub fn replicas<'a>(&'a self, viewer: NodeId, key: &'a Versions) -> impl Iterator<Item = NodeId> + Clone {
        self.preference_list(viewer, key).take(self.copies)
    }

    pub fn latest_replicas<'a>(&'a self, key: &'a Versions) -> impl Iterator<Item = NodeId> + Clone {
        self.list_in(self.latest(), key).take(self.copies)
    }

    /// Returns whether a node is a replica of a key, on the ring that `viewer` has.
    pub fn owns(&self, node: NodeId, viewer: NodeId, key: &Versions) -> bool {
        self.replicas(viewer, key).any(|replica| replica == node)
    }

    /// Returns the giver and the taker of a key, if the latest change has moved it.
    fn move_of(&self, key: &Versions) -> Option<(NodeId, NodeId)> {
        let before = self.list_in(self.latest().checked_sub(1)?, key).take(self.copies);
        let after = self.latest_replicas(key);
        let giver = before.clone().find(|old| after.clone().all(|new| new != *old))?;
        let taker = after.clone().find(|new| before.clone().all(|old| old != *new))?;
        Some((giver, taker))
    }

    pub fn switch(&mut self, node: NodeId, epoch: u32) {
        self.epochs[node.index()] = self.latest().min(epoch as usize);
    }

    pub fn lost(&mut self, node: NodeId) {
        self.epochs[node.index()] = 0;
        self.is_damaged = true;
    }

    /// Checks a ring that no node has had before. `now` is the true time, if the clocks show it.
    fn check_change(&self, epoch: usize, members: &SortedSet<NodeId>, now: Option<Nanos>) -> Result<(), Evidence> {
        let changes = self.plan.map_or(0, |plan| plan.changes as usize);
        ensure(epoch == self.latest() + 1, || phrase!("the latest ring is {}", self.latest()))?;
        ensure(epoch <= changes, || phrase!("the configuration allows {changes} changes"))?;

        let old = &self.members[self.latest()];
        let moved = NodeId::all(self.epochs.len() as u32).filter(|node| old.contains(node) != members.contains(node));
        ensure(moved.count() == 1, || phrase!("it must differ from {old:?} in exactly one node"))?;
        ensure(members.len() >= self.copies, || phrase!("each key needs {} nodes", self.copies))?;
        ensure(members.iter().all(|node| node.index() >= self.proxies), || phrase!("it contains a proxy"))?;

        if let Some((giver, taker)) = self.unreleased.first().filter(|_| !self.is_damaged) {
            return Err(phrase!("{giver} is still handing keys over to {taker}"));
        }
        let earliest = self.completed + self.plan.map_or(Nanos::ZERO, |plan| plan.pause);
        ensure(now.is_none_or(|now| now >= earliest), || phrase!("the pause lasts until {}", earliest.rounded()))
    }

    /// Starts the hand-over to a new ring. A node that joins takes from all others, and one that leaves gives to all.
    fn begin_change(&mut self, members: SortedSet<NodeId>) {
        let old = &self.members[self.latest()];
        self.untaken.clear();
        for giver in old.iter() {
            for taker in members.iter() {
                if !members.contains(giver) || !old.contains(taker) {
                    self.untaken.insert((*giver, *taker));
                }
            }
        }

        self.unreleased = self.untaken.clone();
        self.members.push(members);
    }

    /// Returns the number of changes that are not complete. None is due if it may have to wait for a failed node.
    pub fn changes_left(&self, survivors: &[bool]) -> u64 {
        let Some(plan) = self.plan.filter(|_| !self.is_damaged && !survivors.contains(&false)) else { return 0 };
        u64::from(plan.changes).saturating_sub(self.latest() as u64) + u64::from(!self.unreleased.is_empty())
    }

    pub fn check_complete(&self, survivors: &[bool]) -> Result<(), Evidence> {
        ensure(self.changes_left(survivors) == 0, || match self.unreleased.first() {
            Some((giver, taker)) => phrase!("{giver} has not handed its keys over to {taker}"),
            None => phrase!("the ring has changed only {} times", self.latest()),
        })
    }
}

impl VersionOracle {
    pub(super) fn adopted(&mut self, node: NodeId, epoch: u32, members: &[NodeId], results: &mut CheckResults) {
        let rings = &mut self.rings;
        let members: SortedSet<NodeId> = members.iter().copied().collect();
        let own = rings.epochs[node.index()];

        let verdict = match rings.members.get(epoch as usize) {
            Some(_) if epoch as usize <= own => Err(phrase!("it already had the ring {own}")),
            Some(first) => ensure(*first == members, || phrase!("other nodes have {first:?}")),
            None => {
                let now = results.true_time();
                let verdict = rings.check_change(epoch as usize, &members, now);
                rings.begin_change(members.clone());
                verdict
            }
        };
        let but = |why| evidence!("wrong-ring", "{node} adopted the ring {epoch} with {members:?}, but {why}");
        results.check(Check::RingChanges as usize, verdict.map_err(but));
        rings.switch(node, epoch);

        // The node ignores its own messages from the earlier ring.
        self.coordinators[node.index()].own_repairs.clear();
    }

    /// Checks that the new owner of a key counts for no quorum before it has the key. `viewer` is the node that uses
    /// the answer or gives it.
    pub(super) fn check_may_answer(&self, node: NodeId, viewer: NodeId, key: Key, results: &mut CheckResults) {
        let rings = &self.rings;
        let moved = self.keys.get(&key).and_then(|known| rings.move_of(known));
        let Some((giver, taker)) = moved.filter(|_| !rings.is_damaged) else { return };

        if node == taker && rings.epochs[viewer.index()] == rings.latest() {
            results.require(Check::RangeHandedOver as usize, !rings.untaken.contains(&(giver, taker)), || {
                evidence!("answered-early", "{node} answered for {key} before {giver} had handed the key over")
            });
        }
    }

    pub(super) fn took_over(&mut self, taker: NodeId, giver: NodeId, results: &mut CheckResults) {
        self.rings.untaken.remove(&(giver, taker));
        if self.rings.is_damaged {
            return;
        }

        let has_switched = self.rings.epochs.get(giver.index()) == Some(&self.rings.latest());
        results.require(Check::RangeHandedOver as usize, has_switched, || {
            evidence!("giver-still-writes", "{taker} took over the keys of {giver}, which still accepts writes to them")
        });

        for (key, known) in self.keys.iter().filter(|(_, known)| self.rings.move_of(known) == Some((giver, taker))) {
            for version in known.copy(giver).iter().filter(|version| known.live.contains_key(*version)) {
                results.require(Check::RangeHandedOver as usize, known.copy(taker).contains(version), || {
                    evidence!("version-missing", "{taker} took over {key} from {giver} without {version}")
                });
            }
        }
    }

    pub(super) fn released(&mut self, giver: NodeId, taker: NodeId, keys: &[Key], results: &mut CheckResults) {
        if !self.rings.is_damaged {
            let verdict = self.check_release(giver, taker, keys);
            results.check(Check::RangeHandedOver as usize, verdict);
        }

        for key in keys {
            self.key(*key).copies.remove(&giver);
        }
        if self.rings.unreleased.remove(&(giver, taker))
            && let Some(time) = results.time()
        {
            self.rings.completed = time.now;
        }
    }

    /// Checks that a giver drops exactly the keys that its taker has stored.
    fn check_release(&self, giver: NodeId, taker: NodeId, keys: &[Key]) -> Result<(), Evidence> {
        let is_taken = !self.rings.untaken.contains(&(giver, taker));
        ensure(is_taken, || evidence!("dropped-early", "{giver} dropped {keys:?} before {taker} had stored them"))?;

        for (key, known) in self.keys.iter().filter(|(_, known)| !known.copy(giver).is_empty()) {
            if self.rings.move_of(known) == Some((giver, taker)) {
                ensure(keys.contains(key), || {
                    evidence!("key-kept", "{giver} keeps {key}, which now belongs to {taker}")
                })?;
            } else {
                ensure(!keys.contains(key), || {
                    evidence!("unmoved-key-dropped", "{giver} dropped {key}, which has not moved to {taker}")
                })?;
            }
        }
        Ok(())
    }
}
