//! Membership changes: one node starts a change, and the others record it (DeCandia et al. 2007, 4.8.1).

use crate::families::placement::{Said, Standing, Status, View};
use crate::hash_ring::{Change, HashRing};
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId};

impl HashRing {
    /// "An administrator uses a command line tool or a browser to connect to a Dynamo node and issue a membership
    /// change to join a node to a ring or remove a node from a ring." If the node already has the requested status, the
    /// answer is the same, but nothing changes.
    pub(super) fn on_change(&mut self, request: RequestId, about: NodeId, status: Status, cx: &mut Context<Self>) {
        if about.index() >= cx.nodes() as usize {
            return cx.reply(request, Outcome::Refused("there is no such node"));
        }

        // Every key needs an owner.
        let member = self.is_member(about, cx);
        if member && status == Status::Left && self.members(cx).nth(1).is_none() {
            return cx.reply(request, Outcome::Refused("the last member cannot leave"));
        }

        // An evicted node joins again when it learns of its eviction. To remove it for good, a new change is needed.
        let evicted = self.view.standing(about).is_some_and(|standing| standing.status == Status::Evicted);
        let has_status = if status == Status::In { member } else { !member && !evicted };
        if !has_status {
            self.issue_change(about, status, cx);
        }
        self.answer(request, Said::Changed, cx);
    }

    /// Starts the next change of a node. It is written to disk before any other node learns of it.
    pub(super) fn issue_change(&mut self, about: NodeId, status: Status, cx: &mut Context<Self>) {
        let standing = Standing { incarnation: self.view.next_incarnation(about), status };
        cx.write(Change::Order { about, standing });
        self.apply_change(about, standing, cx);
    }

    /// Merges another view: records all changes that are newer than the ones in this node's view.
    pub(super) fn merge_view(&mut self, view: &View, cx: &mut Context<Self>) {
        // Most gossip brings no news.
        if self.view == *view {
            return self.refute_eviction(cx);
        }

        // The later change of a node wins everywhere, so the order of gossip does not matter.
        for (about, standing) in &view.0 {
            if self.view.standing(*about).is_none_or(|known| known < *standing) {
                cx.write(Change::Note { about: *about, standing: *standing });
                self.apply_change(*about, *standing, cx);
            }
        }
        self.refute_eviction(cx);
    }

    /// Joins again if this node was evicted by mistake. The higher incarnation overrides the eviction, like a suspected
    /// member that refutes the suspicion in SWIM (Das, Gupta & Motivala 2002, 4.2).
    pub(super) fn refute_eviction(&mut self, cx: &mut Context<Self>) {
        let me = cx.id();
        if self.view.standing(me).is_some_and(|standing| standing.status == Status::Evicted) {
            self.issue_change(me, Status::In, cx);
        }
    }

    /// Adds a change to the view, and updates the placement and the failure detector.
    fn apply_change(&mut self, about: NodeId, standing: Standing, cx: &mut Context<Self>) {
        let before = self.is_member(about, cx);
        let old = self.view.0.insert(about, standing);
        assert!(old < Some(standing), "the view of {} would go back for {about}", cx.id());

        match (before, self.is_member(about, cx)) {
            (false, true) => {
                self.add_to_placement(about, cx);
                self.reset_eviction_timer(about, cx);
            }
            (true, false) => {
                self.remove_from_placement(about, cx);
                self.cancel_eviction_timer(about, cx);
            }
            (true, true) | (false, false) => {}
        }
    }

    /// Whether the node is a member in this node's view.
    pub(super) fn is_member(&self, node: NodeId, cx: &Context<Self>) -> bool {
        self.view.has(node, cx.config().begins_with(node))
    }

    /// Iterates over the members in this node's view.
    pub(super) fn members<'n>(&'n self, cx: &'n Context<Self>) -> impl Iterator<Item = NodeId> + 'n {
        NodeId::all(cx.nodes()).filter(|node| self.is_member(*node, cx))
    }
}
