//! The links and the kinds of messages that a walk stops for a while.
//!
//! These are not the cuts of the network. An old message passes them, and a schedule needs no line for them.

use super::style::pick;
use crate::cluster::nodes::Envelope;
use splitbrain_core::node::{Nanos, NodeId, SortedMap, Stream, mix};

/// A set of nodes. In a larger cluster, several nodes share a bit.
type Nodes = u64;

fn bit(node: NodeId) -> Nodes {
    1 << (node.index() as u32 % Nodes::BITS)
}

#[derive(Clone, Copy)]
enum Shape {
    Whole,
    /// These nodes are apart from the others.
    Apart(Nodes),
    /// A quarter of the directed links is cut. The word selects them.
    Scattered(u64),
}

pub(super) struct Cuts {
    nodes: u32,
    shape: Shape,
    /// A word that selects a quarter of the kinds of messages, and whether each link has its own selection.
    kinds: Option<(u64, bool)>,
    /// The time of the latest single loss between two nodes.
    losses: SortedMap<(NodeId, NodeId), Nanos>,
}

impl Cuts {
    pub fn new(nodes: u32) -> Self {
        Cuts { nodes, shape: Shape::Whole, kinds: None, losses: SortedMap::new() }
    }

    /// Replaces all cuts.
    pub fn change(&mut self, leader: Option<NodeId>, draws: &mut Stream) {
        let any = NodeId::new(draws.below(self.nodes.into()) as u32);
        let one = pick(&[leader.unwrap_or(any), any], draws);
        self.shape = match draws.below(8) {
            0 | 1 => Shape::Whole,
            2..=4 => Shape::Apart(bit(one)),
            5 | 6 => Shape::Apart(draws.next_word()),
            _ => Shape::Scattered(draws.next_word()),
        };
        self.kinds = (draws.below(2) == 0).then(|| (draws.next_word(), draws.below(2) == 0));
    }

    pub fn stop(&self, Envelope { from, to, .. }: Envelope, kind: u32) -> bool {
        let link = (from.index() as u64) << 48 | (to.index() as u64) << 32;
        let is_selected = |word: u64, what: u64| mix(word ^ what).is_multiple_of(4);

        let is_cut = match self.shape {
            Shape::Whole => false,
            Shape::Apart(nodes) => (nodes & bit(from) == 0) != (nodes & bit(to) == 0),
            Shape::Scattered(word) => is_selected(word, link),
        };
        let of_kind = |(word, by_link)| is_selected(word, u64::from(kind) | if by_link { link } else { 0 });
        is_cut || self.kinds.is_some_and(of_kind)
    }

    /// Notes a single loss, unless these two nodes have had one within `pace`. Neither may look dead to the other.
    pub fn may_lose(&mut self, Envelope { from, to, .. }: Envelope, now: Nanos, pace: Nanos) -> bool {
        let pair = (from.min(to), from.max(to));
        let may_lose = self.losses.get(&pair).is_none_or(|latest| now > *latest + pace * 2);
        if may_lose {
            self.losses.insert(pair, now);
        }
        may_lose
    }
}
