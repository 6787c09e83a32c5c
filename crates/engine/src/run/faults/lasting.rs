//! Half-working nodes: those that keep a fault forever and stay connected to the others.
//!
//! They are not survivors, so they need not catch up. The cluster must serve its clients in spite of them.

use crate::faults::plan::{Action, Ends, Window};
use crate::run::World;
use crate::run::faults::Degrades;
use splitbrain_core::node::NodeId;

/// The faults that last forever.
#[derive(Default)]
pub(crate) struct Lasting {
    /// The occurrences that affect links.
    occurrences: Vec<usize>,
    /// Their links.
    links: Vec<Ends>,
    /// The nodes around which they affect the links.
    targets: Vec<NodeId>,
    /// The nodes that have crashed for good.
    crashed: Vec<NodeId>,
    /// The nodes that stay down unless the protocol needs them.
    kept_down: Vec<NodeId>,
    /// The nodes that heal when the faults end, although some of their links do not.
    half_connected: Vec<NodeId>,
    /// For each node, whether a fault that lasts forever has affected it.
    gone: Vec<bool>,
    /// Whether the nodes that do not heal are disconnected when the faults end.
    cuts_off: bool,
}

impl Lasting {
    pub fn new(nodes: u32, cuts_off: bool) -> Self {
        Lasting { gone: vec![false; nodes as usize], cuts_off, ..Lasting::default() }
    }

    /// Registers an occurrence that never ends.
    pub fn add(&mut self, world: &World, by: usize, mut action: Action, targets: &[NodeId]) {
        if let Some(links) = action.links_mut() {
            self.occurrences.push(by);
            self.links.extend(links.clone().ends(world.members, targets));
            return self.targets.extend(targets);
        }
        if matches!(action, Action::Crash { .. }) {
            self.crashed.extend(targets);
        }
        targets.iter().for_each(|node| self.gone[node.index()] = true);
    }

    /// Registers nodes that should not return after the faults.
    pub fn keep_down(&mut self, nodes: &[NodeId]) {
        self.kept_down.extend(nodes);
    }

    pub fn kept_down(&self) -> Vec<NodeId> {
        self.kept_down.clone()
    }

    /// Registers a node that will never recover, although no fault has said so.
    pub fn give_up(&mut self, node: NodeId) {
        self.gone[node.index()] = true;
    }

    /// Lets a node survive if repairs have ended all its faults that would have lasted forever.
    pub fn review_node(&mut self, world: &World, node: NodeId) {
        if world.cluster.is_up(node) {
            self.crashed.retain(|crashed| *crashed != node);
        }
        let lasts =
            world.transport.active_faults.of(node).any(|active| world.agenda[active.by].length == Window::Forever);
        self.gone[node.index()] &= lasts || self.crashed.contains(&node);
    }

    /// Forgets the faults of links that would have lasted forever, but have been healed.
    pub fn review_links(&mut self, world: &World, degrades: &Degrades) {
        let cuts = world.transport.network.cuts().iter().map(|cut| (cut.by, vec![(cut.from.clone(), cut.to.clone())]));
        let degraded = degrades.active().iter().map(|it| (it.by, it.links.clone().unwrap_or_default()));
        let left: Vec<_> = cuts.chain(degraded).filter(|(by, _)| self.occurrences.contains(by)).collect();

        self.occurrences.retain(|by| left.iter().any(|(other, _)| other == by));
        self.links = left.into_iter().flat_map(|(_, links)| links).collect();
    }

    /// Returns the occurrences that affect links forever.
    pub fn occurrences(&self) -> &[usize] {
        &self.occurrences
    }

    pub fn is_gone(&self, node: NodeId) -> bool {
        self.gone[node.index()]
    }

    pub fn has_crashed(&self, node: NodeId) -> bool {
        self.crashed.contains(&node)
    }

    pub fn cuts_off(&self) -> bool {
        self.cuts_off
    }

    /// Describes the links of a node that is not a survivor, if they are faulty.
    pub fn describe_links(&self, node: NodeId) -> Option<&'static str> {
        let is_half_connected = self.half_connected.contains(&node);
        if is_half_connected { Some("some of its links stay faulty") } else { self.cuts_off.then_some("cut off") }
    }

    /// Returns whether some nodes may be half working after the faults.
    pub fn keeps_half_working(&self) -> bool {
        !self.cuts_off || !self.occurrences.is_empty()
    }

    /// Returns the survivors among the nodes that heal: a group whose links all work.
    pub fn without_half_connected(&mut self, world: &mut World, healed: &[bool]) -> Vec<bool> {
        if self.links.is_empty() {
            return healed.to_vec();
        }

        // The leader goes first, so that the cluster needs no election, unless its group is too small.
        let leader = world.leader().filter(|leader| !self.targets.contains(leader));
        let mut group = self.connected_group(healed, leader);
        if !world.ask_oracle(|oracle| oracle.suffice(&group)) {
            group = self.connected_group(healed, None);
        }

        let is_left_out = |node: &NodeId| healed[node.index()] && !group[node.index()];
        self.half_connected = NodeId::all(world.setup.nodes).filter(is_left_out).collect();
        group
    }

    /// Adds the half-working nodes to the survivors. Returns `None` if there are none.
    pub fn with_half_working(&self, world: &World, survivors: &[bool]) -> Option<Vec<bool>> {
        if !self.keeps_half_working() {
            return None;
        }
        let is_connected = |node: NodeId| !self.cuts_off || self.half_connected.contains(&node);
        let works = |node: NodeId| survivors[node.index()] || is_connected(node) && world.cluster.is_up(node);
        let all: Vec<bool> = NodeId::all(world.setup.nodes).map(works).collect();
        (all != survivors).then_some(all)
    }

    /// Chooses the survivors again if a half-working node has become a leader. The nodes that cannot reach it never
    /// catch up, although clients are served.
    pub fn follow_leaders(&mut self, world: &World, before: &[bool]) -> Vec<bool> {
        let mut survivors = before.to_vec();
        let is_half_working = |node: &NodeId| !self.cuts_off || self.half_connected.contains(node);
        if let Some(leader) = world.leader().filter(is_half_working) {
            survivors[leader.index()] = true;
            self.half_connected.iter().for_each(|node| survivors[node.index()] = true);
            survivors = self.connected_group(&survivors, Some(leader));
        }
        for leader in world.transport.group_leaders.all().filter(is_half_working) {
            self.unreached_by(leader).for_each(|node| survivors[node.index()] = false);
        }

        let is_left_out = |node: &NodeId| before[node.index()] && !survivors[node.index()];
        self.half_connected.extend(NodeId::all(world.setup.nodes).filter(is_left_out));
        survivors
    }

    /// Returns the nodes to or from which this one has a faulty link.
    fn unreached_by(&self, node: NodeId) -> impl Iterator<Item = NodeId> {
        let both_ways = self.links.iter().flat_map(|(from, to)| [(from, to), (to, from)]);
        let theirs = both_ways.filter(move |(own, _)| own.contains(&node)).flat_map(|(_, theirs)| theirs);
        theirs.copied().filter(move |other| *other != node)
    }

    /// Returns candidates without faulty links between them. Prefers `first`, and then the nodes with few such links.
    fn connected_group(&self, candidates: &[bool], first: Option<NodeId>) -> Vec<bool> {
        let rank = |node| (Some(node) != first, self.targets.contains(&node), self.unreached_by(node).count(), node);
        let mut order = Vec::from_iter(NodeId::all(candidates.len() as u32).map(rank));
        order.sort_unstable();

        let mut group = candidates.to_vec();
        for (.., node) in order {
            if group[node.index()] {
                self.unreached_by(node).for_each(|other| group[other.index()] = false);
            }
        }
        group
    }
}
