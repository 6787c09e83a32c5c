//! Who leads, according to the facts of the nodes.

use super::TimedTransport;
use crate::observe::liveness::Circumstances;
use splitbrain_core::node::{Nanos, NodeId};

impl TimedTransport {
    /// Returns the live node that was elected in the highest term, if it still leads. Ignores leaders of earlier terms
    /// that have not heard of their successor.
    pub fn leader(&self) -> Option<NodeId> {
        let leads = self.leads.iter().position(|term| *term > 0 && *term == self.highest);
        leads.map(|node| NodeId::new(node as u32))
    }

    /// Returns the leader and the time since which it has led.
    pub fn led(&self) -> Option<(NodeId, Nanos)> {
        self.leader().zip(self.led_since)
    }

    pub fn highest_term(&self) -> u64 {
        self.highest
    }

    pub fn believes_to_lead(&self, node: NodeId) -> bool {
        self.leads[node.index()] > 0
    }

    /// Iterates over the nodes that still lead an earlier term.
    pub fn rival_leaders(&self) -> impl Iterator<Item = NodeId> {
        NodeId::all(self.leads.len() as u32).filter(|node| (1..self.highest).contains(&self.leads[node.index()]))
    }

    /// Notes that a fault has delayed a message until then.
    pub fn note_late_arrival(&mut self, at: Nanos) {
        self.events_late_until = self.events_late_until.max(at);
    }

    pub fn last_election(&self) -> Option<Nanos> {
        self.led_since
    }

    /// Returns whether a node still leads an earlier term, and the protocol promises to ignore it.
    pub fn is_ignored(&self, node: NodeId) -> bool {
        self.ignores_deposed_leaders && (1..self.highest).contains(&self.leads[node.index()])
    }

    pub(super) fn leads_no_more(&mut self, node: NodeId, now: Nanos) {
        if self.leads[node.index()] > 0 {
            // As a candidate, it can disturb the nodes that have ignored it.
            self.disturbed |= self.is_ignored(node) && self.network.cuts_any();
            self.leads[node.index()] = 0;
            if self.leader().is_none() {
                self.measures.on_leader_known(now, false);
                if self.terms_can_fall {
                    self.fall_back(now);
                }
            }
        }
    }

    /// If terms can fall, a node that is cut off may lead a higher term than the one that serves the clients. The
    /// leader is then that of the connected `group`.
    pub fn prefer_leader_among(&mut self, group: &[bool], now: Nanos) {
        if !self.terms_can_fall || self.leader().is_some_and(|leader| group[leader.index()]) {
            return;
        }
        let leaders = (0..group.len()).filter(|node| group[*node] && self.leads[*node] > 0);
        if let Some(leader) = leaders.max_by_key(|node| self.leads[*node]) {
            (self.highest, self.led_since) = (self.leads[leader], Some(self.elected_at[leader]));
            self.measures.on_leader_known(now, true);
            self.retry_faults(now);
        }
    }

    /// Tells the liveness checks who leads now.
    pub(super) fn review_leader(&mut self, now: Nanos) {
        if let Some(group) = self.liveness.nodes().filter(|_| self.terms_can_fall).cloned() {
            self.prefer_leader_among(&group, now);
        }
        self.liveness.note_leader(Circumstances { now, step: 0, led: self.led() });
    }

    /// Takes the highest term that still has a leader.
    fn fall_back(&mut self, now: Nanos) {
        self.highest = self.leads.iter().copied().max().unwrap_or(0);
        if self.highest > 0 {
            self.led_since = Some(now);
            self.measures.on_leader_known(now, true);
            self.retry_faults(now);
        }
    }
}
