//! Periodic exchanges with each peer in turn.

use splitbrain_core::node::{Context, Nanos, Node, NodeId, Span};

/// The peer of the latest exchange.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Rounds(NodeId);

impl Rounds {
    /// Sets the timer to a random part of the period, so that the nodes do not all gossip at the same time.
    pub fn start<N: Node>(timer: N::Timer, period: Nanos, cx: &mut Context<N>) -> Self {
        cx.set_timer(timer, Span::new(Nanos::ZERO, period));
        Rounds(cx.id())
    }

    /// Sets the timer again and returns the next peer, unless the node is alone.
    pub fn next<N: Node>(&mut self, timer: N::Timer, period: Nanos, cx: &mut Context<N>) -> Option<NodeId> {
        cx.set_timer(timer, period);
        let later = (self.0.index() as u32 + 1..cx.nodes()).map(NodeId::new).find(|peer| *peer != cx.id());
        self.0 = later.or(cx.peers().next())?;
        Some(self.0)
    }
}
