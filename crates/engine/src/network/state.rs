//! The state of the network between the nodes: its properties, cut and changed links, and message counters.

use crate::network::changed::{Changed, KnownLinks};
use crate::network::links::{Fate, Gone, Links};
use crate::network::model::{LinkModel, NetworkModel};
use crate::network::sides::Sides;
use crate::observe::trace::Sent;
use crate::overrides::{Draws, End};
use splitbrain_core::node::{Nanos, NodeId, Purpose};

/// Counters for all messages between nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct Traffic {
    /// Messages passed to the network.
    pub sent: u64,
    /// Messages handled by a node, including duplicates.
    pub delivered: u64,
    /// Messages lost on a link.
    pub lost: u64,
    /// Messages damaged on a link and dropped.
    pub corrupted: u64,
    /// Messages dropped because the queue of a link was full.
    pub overflowed: u64,
    /// Messages duplicated by a link.
    pub duplicated: u64,
    /// Messages with a much longer delay than others.
    pub straggled: u64,
    /// Messages scheduled for a late second delivery.
    pub replayed: u64,
    /// Messages lost because of a partition.
    pub cut: u64,
    /// Messages that arrived at a node that was down.
    pub at_down_node: u64,
}

/// Links that are cut, from each node in `from` to each node in `to`.
#[derive(Clone, Debug)]
pub(crate) struct Cut {
    /// The occurrence of the fault that cut the links.
    pub by: usize,
    pub from: Vec<NodeId>,
    pub to: Vec<NodeId>,
    /// In a swizzle, the node that it isolates.
    pub around: Option<NodeId>,
    /// Whether the cut has cost a message so far.
    pub effective: bool,
    pub sides: Sides,
}

impl Cut {
    pub fn new(by: usize, from: Vec<NodeId>, to: Vec<NodeId>) -> Self {
        Cut { by, sides: Sides::new(&from, &to), from, to, around: None, effective: false }
    }
}

/// The network remembers the state of the links between this many nodes.
pub(super) const REMEMBERED: usize = 16;

pub(crate) struct Network {
    pub model: NetworkModel,
    pub(super) links: Links,
    cuts: Vec<Cut>,
    /// Whether a link is cut, by sender and receiver. `None` if it has not been used since the last change.
    known_cuts: [[Option<bool>; REMEMBERED]; REMEMBERED],
    pub(super) changed: Vec<Changed>,
    /// Whether a change concerns only some kinds of messages.
    pub(super) selects_kinds: bool,
    /// The kinds that changes have named so far, each with whether a message has had it.
    pub(super) named_kinds: Vec<(String, bool)>,
    pub(super) known_links: KnownLinks,
    /// Whether the fate of a message depends only on its link and its number.
    pub(super) are_messages_alike: bool,
    /// The draws about messages between nodes.
    pub draws: Draws,
    /// Whether any link has limited bandwidth, so that the sizes of messages matter.
    pub sizes_count: bool,
    /// Whether the links carry the packets of TCP, and not whole messages.
    pub carries_packets: bool,
    /// Whether a walk decides when messages arrive.
    is_walked: bool,
    /// Whether all links are plain and none is cut or changed. This is the usual state and allows a faster path.
    pub are_links_plain: bool,
    /// Whether messages can take that path.
    quiet: bool,
    /// Occurrences that have lost or changed a message. The caller marks them as effective.
    pub effective: Vec<usize>,
    pub traffic: Traffic,
}

impl Network {
    pub fn new(model: NetworkModel, nodes: u32, seed: u64, draws: Draws, carries_packets: bool) -> Self {
        let links = Links::new(seed, Purpose::Link, nodes as usize, nodes as usize);
        let narrow = model.models.iter().any(|model| model.bandwidth.is_some());
        let sizes_count = narrow || model.changes.iter().any(|change| change.bandwidth.is_some());
        let (cuts, changed, effective, traffic) = (Vec::new(), Vec::new(), Vec::new(), Traffic::default());
        let known_cuts = Default::default();
        let mut network = Network {
            model,
            links,
            cuts,
            known_cuts,
            changed,
            selects_kinds: false,
            named_kinds: Vec::new(),
            known_links: KnownLinks::default(),
            are_messages_alike: false,
            draws,
            sizes_count,
            carries_packets,
            is_walked: false,
            are_links_plain: false,
            quiet: false,
            effective,
            traffic,
        };
        network.look_whether_quiet();
        network
    }

    /// Returns whether a fault has changed the properties of any link.
    pub fn is_changed(&self) -> bool {
        !self.changed.is_empty() || self.is_walked
    }

    pub fn is_walked(&self) -> bool {
        self.is_walked
    }

    pub fn set_walked(&mut self, is_walked: bool) {
        self.is_walked = is_walked;
        self.look_whether_quiet();
    }

    /// Changes the fates of all later messages.
    pub fn rekey(&mut self, salt: u64) {
        self.links.rekey(salt);
    }

    /// Updates `quiet` and forgets `known_cuts`. Must be called whenever links are cut, changed or healed.
    pub(super) fn look_whether_quiet(&mut self) {
        self.known_cuts = [[None; REMEMBERED]; REMEMBERED];
        let plain = self.model.models.iter().all(LinkModel::is_plain) && !self.sizes_count;
        self.are_links_plain = plain && self.cuts.is_empty() && self.changed.is_empty();
        self.are_messages_alike = self.draws.are_plain()
            && !(self.carries_packets || self.sizes_count || self.selects_kinds || self.is_walked);
        self.quiet = self.are_links_plain && self.are_messages_alike;
    }

    /// Returns whether a message on this link can only be lost or arrive once. If so, the caller can use
    /// [`Network::send_quietly`], which is faster than [`Network::send`].
    #[inline]
    pub fn is_quiet(&self, from: NodeId, to: NodeId) -> bool {
        self.quiet && from != to
    }

    /// Sends a message on a link for which [`Network::is_quiet`] returns `true`. Returns its number on the link and its
    /// time of arrival, or `None` if it is lost.
    #[inline(always)]
    pub fn send_quietly(&mut self, now: Nanos, from: NodeId, to: NodeId) -> (u64, Option<Nanos>) {
        self.traffic.sent = self.traffic.sent.wrapping_add(1);
        let model = self.model.link(from, to);
        let (number, arrives) = self.links.fate_fast(from.index(), to.index(), now, model);
        if arrives.is_none() {
            self.traffic.lost += 1;
        }
        (number, arrives)
    }

    /// Sends a message of `size` bytes. Returns its fate, and the summary of its fate for the trace.
    #[inline(always)]
    pub fn send(&mut self, now: Nanos, from: NodeId, to: NodeId, size: u64) -> (Fate, Sent) {
        self.traffic.sent += 1;
        if from == to {
            // A message to the sender itself does not use the network.
            let fate = self.links.fate(from.index(), to.index(), now, self.model.link(from, to), 0);
            return (
                Fate { arrives: Ok(now), copy_arrives: None, replayed: None, straggles: false, ..fate },
                Sent::OnItsWay,
            );
        }
        let cut = self.is_cut(from, to);
        // On a cut link, other changes make no difference, so they are not marked as effective.
        let mut fate = if cut || self.changed.is_empty() {
            self.links.fate(from.index(), to.index(), now, self.model.link(from, to), size)
        } else {
            self.changed_fate(now, from, to, size)
        };
        if cut {
            self.traffic.cut += 1;
            return (Fate { arrives: Err(Gone::Lost), copy_arrives: None, replayed: None, ..fate }, Sent::Cut);
        }
        if !self.draws.are_plain() {
            self.draws.fate(now, End::Node(from), End::Node(to), &mut fate);
            self.look_whether_quiet();
        }
        let sent = self.count(&fate);
        (fate, sent)
    }

    #[inline]
    fn count(&mut self, fate: &Fate) -> Sent {
        let traffic = &mut self.traffic;
        match fate.arrives {
            Err(Gone::Lost) => {
                traffic.lost += 1;
                Sent::Lost
            }
            Err(Gone::Corrupted) => {
                traffic.corrupted += 1;
                Sent::Corrupted
            }
            Err(Gone::Overflowed) => {
                traffic.overflowed += 1;
                Sent::Overflowed
            }
            Ok(_) if fate.copy_arrives.is_none() && fate.replayed.is_none() && !fate.straggles => Sent::OnItsWay,
            Ok(_) => {
                traffic.straggled += u64::from(fate.straggles);
                traffic.replayed += u64::from(fate.replayed.is_some());
                traffic.duplicated += u64::from(fate.copy_arrives.is_some());
                match (fate.copy_arrives, fate.replayed) {
                    (Some(_), _) => Sent::Twice,
                    (None, Some(_)) => Sent::Again,
                    (None, None) => Sent::HeldBack,
                }
            }
        }
    }

    /// Returns whether a message cannot pass because the link is cut. Marks the partitions that cut it as effective.
    #[inline]
    pub fn is_cut(&mut self, from: NodeId, to: NodeId) -> bool {
        if self.cuts.is_empty() {
            return false;
        }
        let known = self.known_cut(from, to).and_then(|known| *known);
        known.unwrap_or_else(|| self.is_cut_by_any(from, to))
    }

    #[inline]
    fn known_cut(&mut self, from: NodeId, to: NodeId) -> Option<&mut Option<bool>> {
        self.known_cuts.get_mut(from.index())?.get_mut(to.index())
    }

    #[inline(never)]
    fn is_cut_by_any(&mut self, from: NodeId, to: NodeId) -> bool {
        let mut cut = false;
        for place in 0..self.cuts.len() {
            let active = &self.cuts[place];
            if active.sides.contain(from, to) {
                cut = true;
                if !active.effective {
                    self.mark_effective(active.by);
                }
            }
        }
        // All cuts of the link are marked now, so asking again would change nothing.
        if let Some(known) = self.known_cut(from, to) {
            *known = Some(cut);
        }
        cut
    }

    /// Marks an occurrence as effective. An occurrence is counted once, even if it consists of several cuts.
    fn mark_effective(&mut self, by: usize) {
        self.effective.push(by);
        self.cuts.iter_mut().filter(|cut| cut.by == by).for_each(|cut| cut.effective = true);
    }

    pub fn cuts(&self) -> &[Cut] {
        &self.cuts
    }

    pub fn cut(&mut self, cut: Cut) {
        self.cuts.push(cut);
        self.look_whether_quiet();
    }

    /// Returns whether the link is cut. Marks no fault as effective.
    pub fn would_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.cuts.iter().any(|cut| cut.sides.contain(from, to))
    }

    /// Returns whether any link is cut.
    #[inline]
    pub fn cuts_any(&self) -> bool {
        !self.cuts.is_empty()
    }

    /// Returns whether any link of this node is cut.
    pub fn touches(&self, node: NodeId) -> bool {
        self.cuts.iter().any(|cut| cut.sides.touch(node))
    }

    /// Heals some cuts, and returns them. A link that is also part of another cut stays cut.
    pub fn heal_where(&mut self, is_healed: impl Fn(&Cut) -> bool) -> Vec<Cut> {
        let healed = self.cuts.extract_if(.., |cut| is_healed(cut)).collect();
        self.look_whether_quiet();
        healed
    }

    /// Heals all links and stops all message loss. This is the global stabilization time of partial synchrony (Dwork,
    /// Lynch & Stockmeyer 1988). Only the effects of the occurrences in `lasting` stay.
    pub fn heal_all(&mut self, lasting: &[usize]) -> Vec<Cut> {
        self.model.heal();
        self.changed.retain(|changed| lasting.contains(&changed.by));
        self.changed.iter_mut().for_each(|changed| changed.alone = None);
        let healed = self.cuts.extract_if(.., |cut| !lasting.contains(&cut.by)).collect();
        self.review_changes();
        healed
    }
}
