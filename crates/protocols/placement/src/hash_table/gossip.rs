//! Gossip: the version of the ring and the heartbeats of all nodes spread from node to node.
//!
//! "Each member maintains a list with for each known member its address and an integer which is going to be used for
//! failure detection, the heartbeat counter. Every T_gossip seconds, each member increments its own heartbeat counter,
//! and selects one other member at random to send its list to. Upon receipt of such a gossip message, a member merges
//! the list in the message with its own list, and adopts the maximum heartbeat counter for each member." (Robbert van
//! Renesse, Yaron Minsky & Mark Hayden, *A Gossip-Style Failure Detection Service*, 1998, section 2)
//!
//! To measure silence, a node counts its own rounds and needs no clock.

use crate::families::replicated_store::{RingVersion, StoreFact};
use crate::hash_table::{Change, HashTable, Heard, Message, RingView, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use std::sync::Arc;

impl HashTable {
    /// Returns the heartbeats after a start. The node's own heartbeat is higher than all from before the restart.
    pub(super) fn first_beats(cx: &Context<Self>) -> Vec<Heard> {
        let mut heard = vec![Heard::default(); cx.nodes() as usize];
        heard[cx.id().index()].beat = u64::from(cx.stable().generation) << 32;
        heard
    }

    /// Runs one round of gossip.
    pub(super) fn gossip(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Gossip, cx.config().gossip);
        cx.fact(StoreFact::Gossiped { ring: self.view.ring });

        let me = cx.id();
        self.heard.iter_mut().for_each(|heard| heard.silent = heard.silent.saturating_add(1));
        let own = &mut self.heard[me.index()];
        *own = Heard { beat: own.beat + 1, silent: 0 };
        if cx.nodes() > 1 {
            let chosen = cx.choose(u64::from(cx.nodes()) - 1) as usize;
            let peer = cx.peers().nth(chosen).expect("an index below their number");
            let beats = self.heard.iter().map(|heard| heard.beat).collect();
            cx.send(peer, Message::Gossip { ring: self.view.ring, beats });
        }
        self.review_ring(cx);
    }

    pub(super) fn on_gossip(&mut self, from: NodeId, ring: RingVersion, beats: &[u64], cx: &mut Context<Self>) {
        for ((node, heard), beat) in NodeId::all(cx.nodes()).zip(&mut self.heard).zip(beats) {
            // The heartbeat of a crashed node goes on circulating, and must not keep it alive.
            if *beat <= heard.beat {
                continue;
            }

            *heard = Heard { beat: *beat, silent: 0 };
            if cx.id() == cx.config().master {
                cx.fact(StoreFact::Heard { node });
            }
        }

        self.compare_rings(from, ring, cx);
    }

    /// Compares the version of another node's ring. The node with the older version gets the newer ring.
    pub(super) fn compare_rings(&self, from: NodeId, ring: RingVersion, cx: &mut Context<Self>) {
        if ring < self.view.ring {
            cx.send(from, Message::Ring(self.view.clone()));
        } else if ring > self.view.ring {
            cx.send(from, Message::Behind { ring: self.view.ring });
        }
    }

    /// Adopts a newer ring and writes it to disk. After a restart, the node must not answer under an older version
    /// again.
    pub(super) fn on_ring(&mut self, view: Arc<RingView>, cx: &mut Context<Self>) {
        if view.ring <= self.view.ring {
            return;
        }

        planted!(cx, Bug::RingNotPersisted => return self.switch_ring(view, cx));
        cx.write(Change::Adopt(view.clone()));
        self.switch_ring(view, cx);
    }

    /// Switches to a new ring: deletes copies, fetches new ones and repeats open requests.
    pub(super) fn switch_ring(&mut self, view: Arc<RingView>, cx: &mut Context<Self>) {
        assert!(view.ring > self.view.ring, "{} would go back to an older ring", cx.id());
        self.view = view;
        self.partners.0 = None;

        self.drop_unowned_copies(cx);
        self.begin_pulls(cx);
        self.retry_requests(cx);
    }
}
