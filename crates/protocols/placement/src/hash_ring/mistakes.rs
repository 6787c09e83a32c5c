//! Code that only planted bugs use. They concern rings, and leave other placements alone.

use crate::families::placement::{Rules, Scheme};
use crate::hash_ring::{Config, HashRing};
use crate::parts::placement::{Member, Placed, Salt, hash};
use splitbrain_core::node::{Context, NodeId};

impl HashRing {
    pub(super) fn look_up_each_key(&mut self, cx: &Context<Self>) -> Vec<Option<NodeId>> {
        (0..cx.config().keys).map(|key| self.preference_list(key.into(), 1, cx).first().copied()).collect()
    }

    /// Lets the members join one by one, because some bugs act at a join.
    pub(super) fn place_one_by_one(&mut self, rules: &Rules, cx: &Context<Self>) -> &Placed {
        self.placed = Some(Placed::salted(rules, [], Salt::of(cx.salt())));
        self.members(cx).collect::<Vec<_>>().into_iter().for_each(|node| self.add_to_placement(node, cx));
        self.placed.as_ref().expect("made just now")
    }
}

pub(super) fn with_modulo(rules: Rules) -> Rules {
    Rules { scheme: Scheme::Modulo, ..rules }
}

/// Takes the first point, in ascending order, that is not above the key.
pub(super) fn toy_lookup(placed: &Placed, key: u64, count: u32) -> Vec<NodeId> {
    let Placed::Ring(ring) = placed else { return placed.preference_list(key, count) };
    let position = ring.position(key);
    ring.points().iter().find(|point| position >= point.token).map(|point| point.node).into_iter().collect()
}

/// No hash is less than itself, so the search always ends with its default.
pub(super) fn first_node(placed: &Placed, key: u64, count: u32) -> Vec<NodeId> {
    let Placed::Ring(ring) = placed else { return placed.preference_list(key, count) };
    ring.points().iter().map(|point| point.node).min().into_iter().collect()
}

/// Stops at the last point instead of continuing at the first.
pub(super) fn without_wraparound(placed: &Placed, key: u64, count: u32) -> Vec<NodeId> {
    let Placed::Ring(ring) = placed else { return placed.preference_list(key, count) };
    let (position, mut nodes) = (ring.position(key), Vec::new());
    for point in ring.clockwise(position).take_while(|point| point.token >= position) {
        if !nodes.contains(&point.node) {
            nodes.push(point.node);
        }
    }
    ring.members().spread(nodes.into_iter(), count)
}

/// Takes the next `count` points, even if several belong to one node.
pub(super) fn points_counted(placed: &Placed, key: u64, count: u32) -> Vec<NodeId> {
    let Placed::Ring(ring) = placed else { return placed.preference_list(key, count) };
    ring.clockwise(ring.position(key)).take(count as usize).map(|point| point.node).collect()
}

/// Whether a point of the member would share its position with another one.
pub(super) fn collides(placed: &Placed, member: Member) -> bool {
    let Placed::Ring(ring) = placed else { return false };
    ring.tokens_of(member).any(|token| ring.clockwise(token).next().is_some_and(|point| point.token == token))
}

/// Removes all points at the positions of the member.
pub(super) fn vacate(placed: &mut Placed, member: Member) {
    let Placed::Ring(ring) = placed else { return };
    ring.tokens_of(member).for_each(|token| ring.vacate(token));
}

/// Hashes labels such as `n111`, for both `n1` with 11 and `n11` with 1.
pub(super) fn join_by_label(placed: &mut Placed, member: Member, config: &Config) {
    let Placed::Ring(ring) = placed else { return placed.join(member) };
    let token = |number: u32| hash(format!("{}{number}", member.node).as_bytes()) >> (64 - config.hash_bits);
    ring.join_at(member, (0..config.virtual_nodes.saturating_mul(member.weight)).map(token));
}
