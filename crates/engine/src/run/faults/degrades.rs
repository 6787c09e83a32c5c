//! The fault `degrade`, and what a later one does to it.
//!
//! A `degrade` without `for` sets a property until further notice, as the section `network` does. So a later one
//! replaces its value on the same links, or on some of them. In all other overlaps, the harsher value applies.

use crate::faults::declared::{Degrade, Kind};
use crate::faults::plan::{Ends, Links, Window, links_without};
use crate::network::model::ModelChange;
use crate::network::state::LinkEdit;
use crate::run::timed::TimedRun;
use splitbrain_core::node::NodeId;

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

impl<'s> TimedRun<'s> {
    fn degrade_of(&self, by: usize) -> &'s Degrade {
        match &self.setup.faults[self.plan[by].fault].kind {
            Kind::Degrade(degrade) => degrade,
            other => unreachable!("`{}` changes no properties of links", other.word()),
        }
    }

    fn change_of(&self, by: usize) -> &ModelChange {
        &self.transport.network.model.changes[self.plan[by].fault]
    }

    /// Returns the active occurrences whose values a new one replaces on its links.
    fn replaced_by(&self, by: usize, links: &Option<Vec<Ends>>) -> impl Iterator<Item = &Degraded> {
        let kinds = &self.degrade_of(by).messages;
        self.degraded.iter().filter(move |earlier| {
            let theirs = &self.degrade_of(earlier.by).messages;
            let covers_kinds = theirs.is_empty() || !kinds.is_empty() && kinds.iter().all(|kind| theirs.contains(kind));
            let is_open = self.plan[earlier.by].length == Window::UntilSettling;
            self.runs_as_written() && is_open && covers_kinds && covers(&earlier.links, links)
        })
    }

    /// Ends the occurrences of which a new one leaves nothing. Returns whether that is all that it does, because it
    /// gives the links their usual properties.
    pub fn end_replaced(&mut self, by: usize, links: &Option<Links>, nodes: &[NodeId]) -> bool {
        if matches!(self.plan[by].length, Window::For(_)) {
            return false;
        }
        let links = links.clone().map(|links| links.ends(self.members, nodes));

        let is_spent = |earlier: &&Degraded| {
            let left = self.change_of(earlier.by).clone().without(self.change_of(by));
            let has_same_kinds = self.degrade_of(earlier.by).messages.len() == self.degrade_of(by).messages.len();
            left == ModelChange::default() && has_same_kinds && covers(&links, &earlier.links)
        };
        let spent: Vec<usize> = self.replaced_by(by, &links).filter(is_spent).map(|earlier| earlier.by).collect();
        if spent.is_empty() {
            return false;
        }
        spent.into_iter().for_each(|earlier| self.end_early(earlier));
        self.transport.effective.push(by);

        let is_usual = self.transport.network.model.models.iter().all(|link| link.with(self.change_of(by)) == *link);
        is_usual && self.replaced_by(by, &links).next().is_none()
    }

    pub fn degrade(&mut self, by: usize, links: Option<Links>, nodes: &[NodeId]) {
        let links = links.map(|links| links.ends(self.members, nodes));
        let replaces = self.replaced_by(by, &links).map(|earlier| earlier.by).collect();
        let (fault, kinds) = (self.plan[by].fault, self.degrade_of(by).messages.clone());

        self.degraded.push(Degraded { by, links: links.clone() });
        self.transport.network.change(LinkEdit { by, fault, links, kinds, replaces });
    }
}
