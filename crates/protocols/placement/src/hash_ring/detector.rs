//! The failure detector, with `evict_after`: heartbeats in the gossip (van Renesse, Minsky & Hayden 1998).
//!
//! "Each member maintains a list with for each known member its address and an integer which is going to be used for
//! failure detection", the heartbeat counter. It occasionally increments its own counter and sends the list to another
//! member. "If the heartbeat counter has not increased for more than T_fail seconds, then the member is considered
//! failed."

use crate::families::placement::{PlacementFact, Status};
use crate::hash_ring::{Beat, Change, HashRing, Timer};
use splitbrain_core::node::{Context, NodeId, SortedMap};

impl HashRing {
    /// Starts a new generation of heartbeats and the timers for all members. Without generations, the counter of a
    /// restarted node would be lower than before.
    pub(super) fn start_detector(&mut self, cx: &mut Context<Self>) {
        if cx.config().evict_after.is_none() {
            return;
        }

        let generation = cx.stable().generation + 1;
        cx.write(Change::Boot { generation });
        self.beats.insert(cx.id(), Beat { generation, count: 0 });
        let members: Vec<NodeId> = self.members(cx).collect();
        members.into_iter().for_each(|member| self.reset_eviction_timer(member, cx));
    }

    /// Increments this node's own counter.
    pub(super) fn increment_heartbeat(&mut self, cx: &Context<Self>) {
        if let Some(beat) = self.beats.get_mut(&cx.id()) {
            beat.count += 1;
        }
    }

    /// Takes over higher counters, and restarts the timers of their members.
    pub(super) fn merge_heartbeats(&mut self, beats: &SortedMap<NodeId, Beat>, cx: &mut Context<Self>) {
        for (node, beat) in beats {
            // The counter of a crashed node goes on circulating, and must not keep it alive.
            if self.beats.get(node).is_some_and(|known| known >= beat) {
                continue;
            }

            cx.fact(PlacementFact::Heard { about: *node });
            self.beats.insert(*node, *beat);
            if self.is_member(*node, cx) {
                self.reset_eviction_timer(*node, cx);
            }
        }
    }

    /// Starts or restarts the timer after which the member is evicted.
    pub(super) fn reset_eviction_timer(&self, member: NodeId, cx: &mut Context<Self>) {
        if let Some(patience) = cx.config().evict_after.filter(|_| member != cx.id()) {
            cx.set_timer(Timer::Silence(member), patience);
        }
    }

    /// Cancels the timer of a node that is no longer a member.
    pub(super) fn cancel_eviction_timer(&self, node: NodeId, cx: &mut Context<Self>) {
        if cx.config().evict_after.is_some() {
            cx.cancel_timer(Timer::Silence(node));
        }
    }

    /// Evicts a member whose counter has not grown for too long.
    pub(super) fn on_eviction_timer(&mut self, member: NodeId, cx: &mut Context<Self>) {
        assert_ne!(member, cx.id(), "a node does not watch itself");
        if self.is_member(member, cx) {
            cx.fact(PlacementFact::Suspected { about: member });
            self.issue_change(member, Status::Evicted, cx);
        }
    }
}
