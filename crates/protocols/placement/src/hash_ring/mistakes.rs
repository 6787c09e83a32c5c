//! Code that only planted bugs use. They concern rings, and leave other placements alone.

use crate::families::placement::{Rules, Scheme};
use crate::hash_ring::{Config, HashRing};
use crate::parts::placement::{Member, Placed, Salt};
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

/// Returns the point of an earlier node that has the same label without a separator: `n111` is both `n1` with 11 and
/// `n11` with 1.
fn namesake(member: Member, number: u32, config: &Config) -> Option<(Member, u32)> {
    let label = format!("{}{number}", member.node);
    NodeId::all(member.node.index() as u32).find_map(|node| {
        let (other, rest) = (config.member(node), label.strip_prefix(&node.to_string())?);
        let number = rest.parse().ok().filter(|_| !rest.starts_with('0'))?;
        (number < config.virtual_nodes.saturating_mul(other.weight)).then_some((other, number))
    })
}

pub(super) fn shares_a_label(placed: &Placed, member: Member, config: &Config) -> bool {
    let mut numbers = 0..config.virtual_nodes.saturating_mul(member.weight);
    matches!(placed, Placed::Ring(_)) && numbers.any(|number| namesake(member, number, config).is_some())
}

/// Gives equal labels the same token. All other tokens stay, so that only a collision can show the mistake.
pub(super) fn join_by_label(placed: &mut Placed, member: Member, config: &Config) {
    let Placed::Ring(ring) = placed else { return placed.join(member) };
    let shared = |number| namesake(member, number, config).and_then(|(other, n)| ring.tokens_of(other).nth(n as usize));
    let tokens = Vec::from_iter(ring.tokens_of(member).zip(0..).map(|(own, number)| shared(number).unwrap_or(own)));
    ring.join_at(member, tokens);
}
