//! Links whose properties faults have changed, and the fates of their messages.

use crate::faults::plan::Ends;
use crate::network::links::{Arrival, Fate};
use crate::network::model::{LinkModel, ModelChange};
use crate::network::sides::Sides;
use crate::network::state::{Network, REMEMBERED};
use crate::observe::message_names::is_named;
use crate::observe::trace::kind_of_value;
use splitbrain_core::node::{Chance, Nanos, NodeId};

/// A new change of links. [`Changed`] explains the fields.
pub(crate) struct LinkEdit {
    pub by: usize,
    pub fault: usize,
    pub links: Option<Vec<Ends>>,
    pub kinds: Vec<String>,
    pub replaces: Vec<usize>,
}

/// Links whose properties a fault has changed.
pub(super) struct Changed {
    /// The occurrence that changed the links.
    pub by: usize,
    /// The index of the declared fault, which defines the change.
    fault: usize,
    /// The affected directed links, or `None` for all links.
    sides: Option<Vec<Sides>>,
    /// The affected kinds of messages. Empty for all kinds.
    kinds: Vec<String>,
    /// The earlier occurrences whose values it replaces on its links, even if they are harsher.
    replaces: Vec<usize>,
    /// Whether the message that is being sent has one of these kinds.
    is_selected: bool,
    /// Whether the change has affected a message so far.
    effective: bool,
    /// The properties of the affected links while no other change affects them. `None` if links differ, or have
    /// healed since.
    pub alone: Option<LinkModel>,
}

impl Changed {
    fn concerns(&self, from: NodeId, to: NodeId) -> bool {
        let within = |sides: &Vec<Sides>| sides.iter().any(|sides| sides.contain(from, to));
        self.is_selected && self.sides.as_ref().is_none_or(within)
    }
}

/// The properties of links on which no further message can tell anything new about a change.
#[derive(Default)]
pub(super) struct KnownLinks {
    /// The index in `models`, by sender and receiver.
    places: [[Option<u8>; REMEMBERED]; REMEMBERED],
    models: Vec<LinkModel>,
}

impl KnownLinks {
    #[inline(always)]
    fn get(&self, from: NodeId, to: NodeId) -> Option<&LinkModel> {
        self.models.get(usize::from((*self.places.get(from.index())?.get(to.index())?)?))
    }
}

impl Network {
    /// Sends a message that arrives once and with an ordinary delay, as most do even under faults. Otherwise returns
    /// `None`, and leaves the message to [`Network::send`].
    #[inline(always)]
    pub fn send_usually(&mut self, now: Nanos, from: NodeId, to: NodeId) -> Option<Arrival> {
        let arrival = if !self.are_messages_alike {
            return None;
        } else if from == to {
            self.links.loop_back(from.index(), now)
        } else if self.is_cut(from, to) {
            return None;
        } else if let Some(model) = self.known_links.get(from, to) {
            self.links.usual_arrival(from.index(), to.index(), now, model)?
        } else {
            self.learn_link(from, to);
            return None;
        };
        self.traffic.sent = self.traffic.sent.wrapping_add(1);
        Some(arrival)
    }

    #[inline(never)]
    fn learn_link(&mut self, from: NodeId, to: NodeId) {
        let is_settled = || self.changed.iter().all(|changed| changed.effective || !changed.concerns(from, to));
        if from.max(to).index() < REMEMBERED && is_settled() {
            let model = self.changed_link(from, to, None);
            let KnownLinks { places, models } = &mut self.known_links;
            places[from.index()][to.index()] = u8::try_from(models.len()).ok();
            models.push(model);
        }
    }

    /// Determines which changes affect the kind of the next message.
    #[inline(always)]
    pub fn select(&mut self, message: &dyn std::fmt::Debug) {
        if self.selects_kinds {
            self.select_kind_of(message);
        }
    }

    #[inline(never)]
    fn select_kind_of(&mut self, message: &dyn std::fmt::Debug) {
        self.select_kinds(&[&kind_of_value(&message)]);
    }

    /// Must be called whenever a change begins or ends, or concerns other links.
    pub(super) fn review_changes(&mut self) {
        self.selects_kinds = self.changed.iter().any(|changed| !changed.kinds.is_empty());
        self.known_links = KnownLinks::default();
        self.look_whether_quiet();
    }

    /// Determines which changes affect the next packet, which has messages of these kinds.
    pub fn select_kinds(&mut self, kinds: &[&str]) {
        for changed in self.changed.iter_mut().filter(|changed| !changed.kinds.is_empty()) {
            changed.is_selected = kinds.iter().any(|kind| changed.kinds.iter().any(|name| is_named(kind, name)));
        }
        for (name, was_sent) in self.named_kinds.iter_mut().filter(|(_, was_sent)| !was_sent) {
            *was_sent = kinds.iter().any(|kind| is_named(kind, name));
        }
    }

    /// Returns the kinds that a change has named, and no message has had.
    pub fn idle_kinds(&self) -> Vec<String> {
        self.named_kinds.iter().filter(|(_, was_sent)| !was_sent).map(|(name, _)| name.clone()).collect()
    }

    /// Determines the fate of a message on a link whose properties have changed. Marks a change as effective if the
    /// message would have had a different fate without it.
    #[inline(never)]
    pub(super) fn changed_fate(&mut self, now: Nanos, from: NodeId, to: NodeId, size: u64) -> Fate {
        let ends = (from.index(), to.index());
        let base = self.model.link(from, to);
        let mut concerning = self.changed.iter().filter(|changed| changed.concerns(from, to));
        let Some(first) = concerning.next() else { return self.links.fate(ends.0, ends.1, now, base, size) };
        if let (true, Some(model), None) = (first.effective, &first.alone, concerning.next()) {
            return self.links.fate(ends.0, ends.1, now, model, size);
        }

        if let Some(model) = self.known_links.get(from, to) {
            return self.links.fate(ends.0, ends.1, now, model, size);
        }
        self.fate_with_all_changes(now, from, to, size)
    }

    #[inline(never)]
    fn fate_with_all_changes(&mut self, now: Nanos, from: NodeId, to: NodeId, size: u64) -> Fate {
        let ends = (from.index(), to.index());
        let active = self.changed_link(from, to, None);
        for place in 0..self.changed.len() {
            let changed = &self.changed[place];
            if changed.effective || !changed.concerns(from, to) {
                continue;
            }
            let without = self.changed_link(from, to, Some(changed.by));
            if self.links.differs(ends, now, [&active, &without], size) {
                self.effective.push(changed.by);
                self.changed[place].effective = true;
            }
        }
        self.links.fate(ends.0, ends.1, now, &active, size)
    }

    /// Returns the properties of a link with all its changes, except for those of one occurrence.
    fn changed_link(&self, from: NodeId, to: NodeId, except: Option<usize>) -> LinkModel {
        self.link_with(from, to, &|changed| Some(changed.by) != except && changed.concerns(from, to))
    }

    /// Returns whether a link loses every message, of every kind.
    pub fn loses_all(&self, from: NodeId, to: NodeId) -> bool {
        let is_dead = |link: &LinkModel| link.loss == Chance::ALWAYS || link.corruption == Chance::ALWAYS;
        if self.changed.is_empty() {
            return is_dead(self.model.link(from, to));
        }
        is_dead(&self.link_with(from, to, &|changed| changed.kinds.is_empty() && changed.concerns(from, to)))
    }

    fn link_with(&self, from: NodeId, to: NodeId, applies: &dyn Fn(&Changed) -> bool) -> LinkModel {
        let concerning = self.changed.iter().filter(|changed| applies(changed));
        let base = self.model.link(from, to);
        let change_of = |changed: &Changed| &self.model.changes[changed.fault];

        let mut all = ModelChange::default();
        for changed in concerning.clone() {
            let later = concerning.clone().filter(|later| later.replaces.contains(&changed.by));
            all = all.harsher(&later.fold(change_of(changed).clone(), |left, later| left.without(change_of(later))));
        }
        base.with(&all)
    }

    /// Makes a change of links.
    pub fn change(&mut self, LinkEdit { by, fault, links, kinds, replaces }: LinkEdit) {
        let sides = links.map(|links| links.iter().map(|(from, to)| Sides::new(from, to)).collect());
        let alone = (self.model.models.len() == 1).then(|| self.model.models[0].with(&self.model.changes[fault]));
        for kind in &kinds {
            if self.named_kinds.iter().all(|(known, _)| known != kind) {
                self.named_kinds.push((kind.clone(), false));
            }
        }
        self.changed.push(Changed { by, fault, sides, kinds, replaces, is_selected: true, effective: false, alone });
        self.review_changes();
    }

    /// Limits the change that occurrence `by` has made to these links.
    pub fn narrow(&mut self, by: usize, links: &[Ends]) {
        for changed in self.changed.iter_mut().filter(|changed| changed.by == by) {
            changed.sides = Some(links.iter().map(|(from, to)| Sides::new(from, to)).collect());
        }
        self.review_changes();
    }

    /// Reverts the changes that occurrence `by` has made.
    pub fn unchange(&mut self, by: usize) {
        self.changed.retain(|changed| changed.by != by);
        self.review_changes();
    }
}
