//! Gossip: views spread from node to node.
//!
//! "Each node contacts a peer chosen at random every second and the two nodes efficiently reconcile their persisted
//! membership change histories" (DeCandia et al. 2007, 4.8.1). Each node contacts its peers in random order, and every
//! peer once per round. This ensures "time-bounded completeness" (Das, Gupta & Motivala 2002, 4.3).

use crate::families::placement::{PlacementFact, View};
use crate::hash_ring::turns::Turns;
use crate::hash_ring::{Beat, HashRing, Message, Timer};
use splitbrain_core::node::{Context, Nanos, NodeId, SortedMap, Span};

type Heartbeats = SortedMap<NodeId, Beat>;

impl HashRing {
    /// Starts the timer with a random delay, so that nodes that start together do not gossip at the same time.
    pub(super) fn start_gossiping(&self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Gossip, Span::new(Nanos(1), cx.config().gossip));
    }

    /// Sends the view to the next peer.
    pub(super) fn on_gossip_timer(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Gossip, cx.config().gossip);
        cx.fact(PlacementFact::Gossiped { changed: self.view.0.len() as u32 });
        self.increment_heartbeat(cx);

        if cx.nodes() == 1 {
            return;
        }

        // Drawing without replacement reaches each peer within a round. Independent draws could miss one for long.
        if self.turns.len() == 0 {
            self.turns = Turns::all(cx.nodes() - 1);
        }
        let turn = cx.choose(self.turns.len().into()) as u32;
        let peer = self.turns.peer(turn, cx.id());
        self.turns.swap_remove(turn);
        cx.send(peer, Message::Push { view: self.view.clone(), beats: self.beats.clone() });
    }

    /// Merges the view of a peer, and answers if this node knows more.
    pub(super) fn on_push(&mut self, from: NodeId, view: &View, beats: &Heartbeats, cx: &mut Context<Self>) {
        self.merge(view, beats, cx);

        // After the merge, this node knows all that the peer knows. So any difference is news for the peer.
        if self.view != *view || self.beats != *beats {
            cx.send(from, Message::Pull { view: self.view.clone(), beats: self.beats.clone() });
        }
    }

    /// Merges what a peer knows.
    pub(super) fn merge(&mut self, view: &View, beats: &Heartbeats, cx: &mut Context<Self>) {
        self.merge_view(view, cx);
        self.merge_heartbeats(beats, cx);
    }
}
