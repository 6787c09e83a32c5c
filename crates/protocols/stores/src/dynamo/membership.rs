//! Nodes join and leave the ring (sections 4.8.1 and 4.9).
//!
//! An administrator adds or removes one node at a time, and numbers the rings with *epochs*. For each key, a change
//! replaces at most one replica. The old owner (the *giver*) sends its copy to the new one (the *taker*), which then
//! continues in its place. Quorums of different rings therefore intersect as if the ring had never changed, provided
//! that these rules hold:
//!
//! - Every message carries the ring of its sender. A node adopts a later ring and ignores messages from an earlier one.
//!   The giver thus accepts no write after it has sent its copy.
//! - The taker stores writes at once, but counts for no quorum until it has stored the copy.
//! - The giver drops its copy only after that.
//! - The next change begins when all givers are done.

use super::state::{Change, Disk, Message, Siblings, Timer};
use super::{Bug, Config, Dynamo};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::store::Key;
use splitbrain_placement::parts::placement::{Member, Ring, Salt};
use std::cell::RefCell;
use std::sync::Arc;

/// The number of points that each node has on the ring.
pub const VIRTUAL_NODES: u32 = 8;

/// A ring after a change.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Epoch {
    /// The number of changes so far, from 1.
    pub number: u32,
    pub members: Vec<NodeId>,
    /// The node that has joined or left.
    pub moved: NodeId,
}

impl Epoch {
    fn is_join(&self) -> bool {
        self.members.contains(&self.moved)
    }

    fn previous_members(&self) -> Vec<NodeId> {
        toggled(&self.members, self.moved)
    }

    /// Returns the nodes that may lose keys through this change.
    fn givers(&self) -> Vec<NodeId> {
        if self.is_join() { self.previous_members() } else { vec![self.moved] }
    }

    /// Returns the nodes that may gain keys through this change.
    fn takers(&self) -> Vec<NodeId> {
        if self.is_join() { vec![self.moved] } else { self.members.clone() }
    }
}

/// Returns the members with a node added, or removed if it is one of them.
fn toggled(members: &[NodeId], node: NodeId) -> Vec<NodeId> {
    let mut members = members.to_vec();
    match members.binary_search(&node) {
        Ok(place) => drop(members.remove(place)),
        Err(place) => members.insert(place, node),
    }
    members
}

/// The number of rings that are kept for other nodes.
const RINGS_KEPT: usize = 4;

/// A ring with its members and its salt.
type KeptRing = (Vec<NodeId>, u64, Arc<Ring>);

thread_local! {
    /// The latest rings. All nodes need the same ones, and 10,000 copies would take 13 GB.
    static RINGS: RefCell<Vec<KeptRing>> = const { RefCell::new(Vec::new()) };
}

/// Returns the ring of these members with this salt. It depends on nothing else.
pub fn ring_of(members: &[NodeId], salt: u64) -> Arc<Ring> {
    RINGS.with_borrow_mut(|rings| {
        if let Some((.., ring)) = rings.iter().find(|(others, other_salt, _)| *other_salt == salt && others == members)
        {
            return ring.clone();
        }

        let ring =
            Arc::new(Ring::salted(members.iter().copied().map(Member::plain), VIRTUAL_NODES, 64, Salt::of(salt)));
        rings.truncate(RINGS_KEPT - 1);
        rings.insert(0, (members.to_vec(), salt, ring.clone()));
        ring
    })
}

/// Returns the node that decides about changes: the first one that is not a proxy. It need not stay on the ring.
fn administrator(config: &Config) -> NodeId {
    NodeId::new(config.proxies)
}

/// Sends a message together with this node's ring. All nodes know the first ring from the configuration.
pub fn send(to: NodeId, message: Message, cx: &mut Context<Dynamo>) {
    match cx.stable().epoch.clone() {
        None => cx.send(to, message),
        Some(epoch) => cx.send(to, Message::InEpoch { epoch, message: Box::new(message) }),
    }
}

impl Disk {
    pub fn epoch_number(&self) -> u32 {
        self.epoch.as_ref().map_or(0, |epoch| epoch.number)
    }

    /// Returns the members of the latest ring that this node knows.
    pub fn members(&self, config: &Config, nodes: u32) -> Vec<NodeId> {
        self.epoch.as_ref().map_or_else(|| config.first_members(nodes), |epoch| epoch.members.clone())
    }

    /// Returns the ring before the latest change, if there was one.
    pub fn previous_ring(&self, salt: u64) -> Option<Arc<Ring>> {
        self.epoch.as_ref().map(|epoch| ring_of(&epoch.previous_members(), salt))
    }

    /// Returns the takers that have not confirmed the ranges of the node with this disk.
    fn unconfirmed(&self, node: NodeId) -> Vec<NodeId> {
        let Some(epoch) = self.epoch.as_ref().filter(|epoch| epoch.givers().contains(&node)) else { return Vec::new() };
        epoch.takers().into_iter().filter(|taker| !self.given.contains(taker)).collect()
    }
}

impl Dynamo {
    /// Starts the timer of the administrator. It has forgotten which givers are done, so it asks them again.
    pub(super) fn start_administrator(cx: &mut Context<Self>) {
        let config = cx.config();
        let Some(membership) = config.membership.as_ref().filter(|_| cx.id() == administrator(config)) else { return };
        let wait = if cx.stable().epoch.is_none() { membership.pause } else { config.timeout };
        cx.set_timer(Timer::Membership, wait);
    }

    /// Makes the next change, or reminds the givers of the current one.
    pub(super) fn administer(&mut self, cx: &mut Context<Self>) {
        let config = cx.config();
        let membership = config.membership.as_ref().expect("only an administrator sets this timer");

        if self.busy_givers(cx).is_empty() {
            if cx.stable().epoch_number() >= membership.changes {
                return;
            }
            let epoch = Self::draw_change(cx);
            self.adopt(epoch, cx);
        }

        for giver in self.busy_givers(cx) {
            send(giver, Message::Announce, cx);
        }
        cx.set_timer(Timer::Membership, config.timeout);
    }

    /// Returns the givers that have not told the administrator that they are done.
    fn busy_givers(&self, cx: &Context<Self>) -> Vec<NodeId> {
        let givers = cx.stable().epoch.as_ref().map(Epoch::givers).unwrap_or_default();
        givers.into_iter().filter(|giver| !self.done_givers.contains(giver)).collect()
    }

    /// Chooses a node that joins or leaves.
    fn draw_change(cx: &mut Context<Self>) -> Epoch {
        let config = cx.config();
        let members = cx.stable().members(config, cx.nodes());

        // Each key needs N different nodes, so a ring of N nodes can only grow.
        let mut movable: Vec<NodeId> = NodeId::all(cx.nodes()).skip(config.proxies as usize).collect();
        if members.len() <= config.copies as usize {
            movable.retain(|node| !members.contains(node));
        }

        let moved = movable[cx.choose(movable.len() as u64) as usize];
        Epoch { number: cx.stable().epoch_number() + 1, members: toggled(&members, moved), moved }
    }

    /// Switches to a later ring.
    pub(super) fn adopt(&mut self, epoch: Epoch, cx: &mut Context<Self>) {
        assert!(epoch.number > cx.stable().epoch_number(), "{} returns to the ring {}", cx.id(), epoch.number);
        self.ring = ring_of(&epoch.members, cx.salt());
        cx.write(Change::Adopt(epoch));
        self.previous_ring = cx.stable().previous_ring(cx.salt());
        self.done_givers.clear();

        self.restart_operations(cx);
        self.give_ranges(cx);
    }

    /// Returns the giver and the taker of a key, if the latest change has moved it.
    fn move_of(&self, key: Key, config: &Config) -> Option<(NodeId, NodeId)> {
        let before = self.previous_ring.as_ref()?.preference_list(key.0.into(), config.copies);
        let after = self.preferred(key, config.copies);
        let giver = before.iter().find(|node| !after.contains(node))?;
        let taker = after.iter().find(|node| !before.contains(node)).expect("both rings have N replicas");
        Some((*giver, *taker))
    }

    /// Returns whether this node is the new owner of a key, and has not received it yet.
    pub(super) fn awaits(&self, key: Key, cx: &Context<Self>) -> bool {
        let Some((giver, taker)) = self.move_of(key, cx.config()) else { return false };
        taker == cx.id() && !cx.stable().taken.contains(&giver) && !cx.config().bugs.makes(Bug::NewOwnerAnswersEarly)
    }

    /// Returns the copies that this node must give to a taker.
    fn copies_for(&self, taker: NodeId, cx: &Context<Self>) -> Vec<(Key, Siblings)> {
        let mut copies = Vec::new();
        for (key, copy) in &cx.stable().copies {
            if self.move_of(*key, cx.config()) == Some((cx.id(), taker)) {
                copies.push((*key, copy.clone()));
            }
        }
        copies
    }

    /// Sends the moved keys to each taker that has not confirmed them. An empty list tells it not to wait.
    pub(super) fn give_ranges(&self, cx: &mut Context<Self>) {
        for taker in cx.stable().unconfirmed(cx.id()) {
            let copies = self.copies_for(taker, cx);
            send(taker, Message::Ranges(copies), cx);
        }
    }

    pub(super) fn on_ranges(&mut self, giver: NodeId, copies: &[(Key, Siblings)], cx: &mut Context<Self>) {
        // A repeated message must not bring back what this node has purged since.
        if !cx.stable().taken.contains(&giver) {
            for (key, copy) in copies {
                self.store(*key, cx.id(), copy, cx);
            }
            // This record comes last, so that a crash cannot leave it without the copies.
            cx.write(Change::Take(giver));
        }
        send(giver, Message::Taken, cx);
    }

    /// Drops the copies that a taker has stored.
    pub(super) fn on_taken(&mut self, taker: NodeId, cx: &mut Context<Self>) {
        if cx.stable().given.contains(&taker) {
            return;
        }

        let keys: Vec<Key> = self.copies_for(taker, cx).into_iter().map(|(key, _)| key).collect();
        for key in &keys {
            self.hashes.remove(key);
        }
        cx.write(Change::Give(taker, keys));
        Self::report_if_done(cx);
    }

    /// Tells the administrator if this node has nothing left to give.
    pub(super) fn report_if_done(cx: &mut Context<Self>) {
        if cx.stable().unconfirmed(cx.id()).is_empty() {
            send(administrator(cx.config()), Message::Done, cx);
        }
    }

    /// Starts the pause before the next change when the last giver is done.
    pub(super) fn on_done(&mut self, giver: NodeId, cx: &mut Context<Self>) {
        let membership = cx.config().membership.as_ref().expect("only a changing ring has givers");
        // A repeated report must not start the pause again.
        if !self.busy_givers(cx).contains(&giver) {
            return;
        }

        self.done_givers.insert(giver);
        if self.busy_givers(cx).is_empty() {
            cx.set_timer(Timer::Membership, membership.pause);
        }
    }
}
