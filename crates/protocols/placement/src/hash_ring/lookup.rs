//! Lookups: every node answers at once from its own view (Karger et al. 1997, 4; DeCandia et al. 2007, 4.2 and 4.3).
//!
//! The placement is computed for the first lookup. After that, each membership change updates it.

use crate::families::placement::{Answer, Said};
use crate::hash_ring::mistakes;
use crate::hash_ring::{HashRing, surveys};
use crate::parts::placement::{Placed, Salt};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId};
use splitbrain_families::store::Key;

impl HashRing {
    /// Answers with the nodes that store a key.
    pub(super) fn on_lookup(&mut self, request: RequestId, key: Key, cx: &mut Context<Self>) {
        let replicas = self.preference_list(key.0.into(), cx.config().replicas, cx);
        self.answer(request, Said::Replicas(replicas), cx);
    }

    /// Answers with the owner of every key, as Cassandra's `nodetool ring` does for administrators.
    pub(super) fn on_survey(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let owners = self.owners(cx);
        let outside = NodeId::all(cx.nodes()).filter(|node| !self.is_member(*node, cx)).collect();
        self.answer(request, Said::Owners { owners, outside }, cx);
    }

    /// Another node may answer differently, so the client gets the view that the answer rests on.
    pub(super) fn answer(&self, request: RequestId, said: Said, cx: &mut Context<Self>) {
        cx.reply(request, Outcome::Done(Answer { view: self.view.clone(), said }));
    }

    /// Returns up to `count` nodes that store a key, starting with its owner (DeCandia et al. 2007, 4.3).
    pub(super) fn preference_list(&mut self, key: u64, count: u32, cx: &Context<Self>) -> Vec<NodeId> {
        let placement = self.placement(cx);
        let nodes = placement.preference_list(key, count);
        planted!(cx, Bug::PointsCounted => let nodes = mistakes::points_counted(placement, key, count));
        planted!(cx, Bug::NoWraparound => let nodes = mistakes::without_wraparound(placement, key, count));
        planted!(cx, Bug::HashComparedWithItself => let nodes = mistakes::first_node(placement, key, count));
        planted!(cx, Bug::ToyLookup => let nodes = mistakes::toy_lookup(placement, key, count));
        nodes
    }

    /// Returns the owner of every key. They stay the same until the members change.
    fn owners(&mut self, cx: &Context<Self>) -> Vec<Option<NodeId>> {
        planted!(cx, _ => return self.look_up_each_key(cx));
        if self.owners.0.is_empty() {
            self.owners.0 = surveys::owners_in(self.placement(cx), cx.config().keys, cx.nodes());
        }
        self.owners.0.clone()
    }

    /// Returns the placement for the members in this node's view. It depends on nothing else, so nodes with equal views
    /// agree on every key.
    fn placement(&mut self, cx: &Context<Self>) -> &Placed {
        if self.placed.is_none() {
            let rules = cx.config().rules();
            planted!(cx, Bug::ModuloBehindRing => let rules = mistakes::with_modulo(rules));
            planted!(cx, _ => return self.place_one_by_one(&rules, cx));

            let members = self.members(cx).map(|node| cx.config().member(node));
            self.placed = Some(Placed::salted(&rules, members, Salt::of(cx.salt())));
        }
        self.placed.as_ref().expect("made just now")
    }

    /// Adds a new member. It takes keys from the others, and no key moves between those.
    pub(super) fn add_to_placement(&mut self, node: NodeId, cx: &Context<Self>) {
        assert!(self.is_member(node, cx), "{node} is not in the view of {}", cx.id());
        self.owners.0.clear();
        let Some(placement) = &mut self.placed else { return };

        let member = cx.config().member(node);
        planted!(cx, Bug::CollisionOverwrites if mistakes::collides(placement, member) =>
            mistakes::vacate(placement, member));
        planted!(cx, Bug::LabelWithoutSeparator if mistakes::shares_a_label(placement, member, cx.config()) =>
            return mistakes::join_by_label(placement, member, cx.config()));
        placement.join(member);
    }

    /// Removes a former member. Only its own keys move.
    pub(super) fn remove_from_placement(&mut self, node: NodeId, cx: &Context<Self>) {
        assert!(!self.is_member(node, cx), "{node} is still in the view of {}", cx.id());
        self.owners.0.clear();
        let Some(placement) = &mut self.placed else { return };

        planted!(cx, Bug::RemovalTakesSharedPoints => mistakes::vacate(placement, cx.config().member(node)));
        placement.leave(node);
    }
}
