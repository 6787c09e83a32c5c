//! The fault `degrade`, and what a later one does to it.
//!
//! A `degrade` without `for` sets a property until further notice, as the section `network` does. So a later one
//! replaces its value on the same links, or on some of them. In all other overlaps, the harsher value applies.

use crate::faults::declared::{Degrade, Kind};
use crate::faults::plan::{Ends, Links, Window, links_without};
use crate::network::changed::LinkEdit;
use crate::network::model::ModelChange;
use crate::run::World;
use splitbrain_core::node::NodeId;
use std::collections::BTreeSet;

#[derive(Default)]
pub(crate) struct Degrades {
    active: Vec<Degraded>,
}

/// An active occurrence of a `degrade`.
pub(crate) struct Degraded {
    pub by: usize,
    /// `None` means all links.
    pub links: Option<Vec<Ends>>,
}

/// Returns whether all `inner` links are among the `outer` ones.
fn covers(outer: &Option<Vec<Ends>>, inner: &Option<Vec<Ends>>) -> bool {
    match (outer, inner) {
        (None, _) => true,
        (Some(_), None) => false,
        (Some(outer), Some(inner)) => {
            outer.iter().fold(inner.clone(), |left, (from, to)| links_without(&left, from, to)).is_empty()
        }
    }
}

impl Degrades {
    pub fn active(&self) -> &[Degraded] {
        &self.active
    }

    pub fn begin(&mut self, world: &mut World, by: usize, links: Option<Links>, nodes: &[NodeId]) {
        let links = links.map(|links| links.ends(world.members, nodes));
        let replaces = self.replaced_by(world, by, &links).map(|earlier| earlier.by).collect();
        let (fault, kinds) = (world.agenda[by].fault, degrade_of(world, by).messages.clone());

        self.active.push(Degraded { by, links: links.clone() });
        world.transport.network.change(LinkEdit { by, fault, links, kinds, replaces });
    }

    pub fn end(&mut self, by: usize) {
        self.active.retain(|degraded| degraded.by != by);
    }

    /// Returns the active occurrences whose values a new one replaces on its links.
    fn replaced_by(&self, world: &World, by: usize, links: &Option<Vec<Ends>>) -> impl Iterator<Item = &Degraded> {
        let kinds = &degrade_of(world, by).messages;
        self.active.iter().filter(move |earlier| {
            let theirs = &degrade_of(world, earlier.by).messages;
            let covers_kinds = theirs.is_empty() || !kinds.is_empty() && kinds.iter().all(|kind| theirs.contains(kind));
            let is_open = world.agenda[earlier.by].length == Window::UntilSettling;
            is_open && covers_kinds && covers(&earlier.links, links)
        })
    }

    /// Returns the active occurrences of which a new one leaves nothing.
    pub fn spent_by(&self, world: &World, by: usize, links: &Option<Vec<Ends>>) -> Vec<usize> {
        let is_spent = |earlier: &&Degraded| {
            let left = change_of(world, earlier.by).clone().without(change_of(world, by));
            let has_same_kinds = degrade_of(world, earlier.by).messages.len() == degrade_of(world, by).messages.len();
            left == ModelChange::default() && has_same_kinds && covers(links, &earlier.links)
        };
        self.replaced_by(world, by, links).filter(is_spent).map(|earlier| earlier.by).collect()
    }

    /// Returns whether a new occurrence would change nothing, because it gives the links their usual properties.
    pub fn is_idle(&self, world: &World, by: usize, links: &Option<Vec<Ends>>) -> bool {
        let is_usual = world.transport.network.model.models.iter().all(|link| link.with(change_of(world, by)) == *link);
        is_usual && self.replaced_by(world, by, links).next().is_none()
    }

    /// Restores the links from `senders` to `receivers` in each occurrence that `is_hit` accepts with one of its links.
    /// Returns these occurrences.
    pub fn restore(
        &mut self,
        world: &mut World,
        senders: &[NodeId],
        receivers: &[NodeId],
        is_hit: impl Fn(usize, &Ends) -> bool,
    ) -> BTreeSet<usize> {
        let mut occurrences = BTreeSet::new();
        let all = || Vec::from_iter(NodeId::all(world.setup.nodes));
        for degraded in &mut self.active {
            let links = degraded.links.clone().unwrap_or_else(|| vec![(all(), all())]);
            if links.iter().any(|ends| is_hit(degraded.by, ends)) {
                occurrences.insert(degraded.by);
                let left = degraded.links.insert(links_without(&links, senders, receivers));
                world.transport.network.narrow(degraded.by, left);
            }
        }
        self.active.retain(|degraded| degraded.links.as_ref().is_none_or(|links| !links.is_empty()));
        occurrences
    }
}

fn degrade_of<'s>(world: &World<'s>, by: usize) -> &'s Degrade {
    match &world.agenda.declared(by).kind {
        Kind::Degrade(degrade) => degrade,
        other => unreachable!("`{}` changes no properties of links", other.word()),
    }
}

fn change_of<'w>(world: &'w World, by: usize) -> &'w ModelChange {
    &world.transport.network.model.changes[world.agenda[by].fault]
}
