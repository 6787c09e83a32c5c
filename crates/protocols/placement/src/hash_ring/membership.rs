//! Membership changes: one node starts a change, and the others record it (DeCandia et al. 2007, 4.8.1).

use crate::families::placement::{Answer, Said, Standing, Status, View};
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
        let member = self.has(about, cx);
        if member && status == Status::Left && self.members(cx).nth(1).is_none() {
            return cx.reply(request, Outcome::Refused("the last member cannot leave"));
        }
        // An evicted node joins again when it learns of its eviction. To remove it for good, a new change is needed.
        let evicted = self.view.standing(about).is_some_and(|standing| standing.status == Status::Evicted);
        let so_already = if status == Status::In { member } else { !member && !evicted };
        if !so_already {
            self.order(about, status, cx);
        }
        cx.reply(request, Outcome::Done(Answer { view: self.view.clone(), said: Said::Changed }));
    }

    /// Starts the next change of a node. It is written to disk before any other node learns of it.
    pub(super) fn order(&mut self, about: NodeId, status: Status, cx: &mut Context<Self>) {
        let standing = Standing { incarnation: self.view.next_incarnation(about), status };
        cx.write(Change::Order { about, standing });
        self.adopt(about, standing, cx);
    }

    /// Merges another view: records all changes that are newer than the ones in this node's view.
    pub(super) fn hear(&mut self, view: &View, cx: &mut Context<Self>) {
        // Most gossip brings no news.
        if self.view == *view {
            return self.come_back(cx);
        }

        for (about, standing) in &view.0 {
            if self.view.standing(*about).is_none_or(|known| known < *standing) {
                cx.write(Change::Note { about: *about, standing: *standing });
                self.adopt(*about, *standing, cx);
            }
        }
        self.come_back(cx);
    }

    /// Joins again if this node was evicted by mistake. The higher incarnation overrides the eviction, like a suspected
    /// member that refutes the suspicion in SWIM (Das, Gupta & Motivala 2002, 4.2).
    pub(super) fn come_back(&mut self, cx: &mut Context<Self>) {
        let me = cx.id();
        if self.view.standing(me).is_some_and(|standing| standing.status == Status::Evicted) {
            self.order(me, Status::In, cx);
        }
    }

    /// Adds a change to the view, and updates the placement and the failure detector.
    fn adopt(&mut self, about: NodeId, standing: Standing, cx: &mut Context<Self>) {
        let before = self.has(about, cx);
        self.view.0.insert(about, standing);
        match (before, self.has(about, cx)) {
            (false, true) => {
                self.place(about, cx);
                self.watch(about, cx);
            }
            (true, false) => {
                self.displace(about, cx);
                self.unwatch(about, cx);
            }
            (true, true) | (false, false) => {}
        }
    }

    /// Whether the node is a member in this node's view.
    pub(super) fn has(&self, node: NodeId, cx: &Context<Self>) -> bool {
        self.view.has(node, cx.config().begins_with(node))
    }

    /// Iterates over the members in this node's view.
    pub(super) fn members<'n>(&'n self, cx: &'n Context<Self>) -> impl Iterator<Item = NodeId> + 'n {
        NodeId::all(cx.nodes()).filter(|node| self.has(*node, cx))
    }
}
