//! Half-working nodes: those that keep a fault forever and stay connected to the others.
//!
//! They are not survivors, so they need not catch up. The cluster must serve its clients in spite of them.

use crate::faults::plan::{Action, Ends, Window};
use crate::run::timed::TimedRun;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::NodeId;

/// The faults that last forever.
#[derive(Default)]
pub(crate) struct Lasting {
    /// The occurrences that affect links.
    pub occurrences: Vec<usize>,
    /// Their links.
    links: Vec<Ends>,
    /// The nodes around which they affect the links.
    targets: Vec<NodeId>,
    /// The nodes that have crashed for good.
    crashed: Vec<NodeId>,
    /// The nodes that heal when the faults end, although some of their links do not.
    pub half_connected: Vec<NodeId>,
}

impl Lasting {
    /// Returns the nodes to or from which this one has a faulty link.
    fn unreached_by(&self, node: NodeId) -> impl Iterator<Item = NodeId> {
        let both_ways = self.links.iter().flat_map(|(from, to)| [(from, to), (to, from)]);
        let theirs = both_ways.filter(move |(own, _)| own.contains(&node)).flat_map(|(_, theirs)| theirs);
        theirs.copied().filter(move |other| *other != node)
    }

    /// Returns candidates without faulty links between them. Prefers `first`, and then the nodes with few such links.
    fn connected_group(&self, candidates: &[bool], first: Option<NodeId>) -> Vec<bool> {
        let mut order: Vec<(bool, bool, usize, NodeId)> = Vec::new();
        for node in NodeId::all(candidates.len() as u32) {
            order.push((Some(node) != first, self.targets.contains(&node), self.unreached_by(node).count(), node));
        }
        order.compact_sort();

        let mut group = candidates.to_vec();
        for (.., node) in order {
            if group[node.index()] {
                self.unreached_by(node).for_each(|other| group[other.index()] = false);
            }
        }
        group
    }
}

impl TimedRun<'_> {
    /// Registers an occurrence that never ends.
    pub fn make_lasting(&mut self, by: usize, mut action: Action, targets: &[NodeId]) {
        if let Some(links) = action.links_mut() {
            self.lasting.occurrences.push(by);
            self.lasting.links.extend(links.clone().ends(self.members, targets));
            return self.lasting.targets.extend(targets);
        }
        if matches!(action, Action::Crash { .. }) {
            self.lasting.crashed.extend(targets);
        }
        targets.iter().for_each(|node| self.gone[node.index()] = true);
    }

    /// Lets a node survive if repairs have ended all its faults that would have lasted forever.
    pub fn review_lasting_node(&mut self, node: NodeId) {
        if self.cluster.is_up(node) {
            self.lasting.crashed.retain(|crashed| *crashed != node);
        }
        let lasts = self.transport.active_faults.of(node).any(|active| self.plan[active.by].length == Window::Forever);
        self.gone[node.index()] &= lasts || self.lasting.crashed.contains(&node);
    }

    /// Forgets the faults of links that would have lasted forever, but have been healed.
    pub fn review_lasting_links(&mut self) {
        let cuts = self.transport.network.cuts().iter().map(|cut| (cut.by, vec![(cut.from.clone(), cut.to.clone())]));
        let degraded = self.degraded.iter().map(|degraded| (degraded.by, degraded.links.clone().unwrap_or_default()));
        let left: Vec<(usize, Vec<Ends>)> =
            cuts.chain(degraded).filter(|(by, _)| self.lasting.occurrences.contains(by)).collect();

        self.lasting.occurrences.retain(|by| left.iter().any(|(other, _)| other == by));
        self.lasting.links = left.into_iter().flat_map(|(_, links)| links).collect();
    }

    /// Returns whether some nodes may be half working after the faults.
    pub fn keeps_half_working(&self) -> bool {
        !self.cuts_off || !self.lasting.occurrences.is_empty()
    }

    /// Returns the survivors among the nodes that heal: a group whose links all work.
    pub fn without_half_connected(&mut self, healed: &[bool]) -> Vec<bool> {
        if self.lasting.links.is_empty() {
            return healed.to_vec();
        }
        let leader = self.leader().filter(|leader| !self.lasting.targets.contains(leader));
        let mut group = self.lasting.connected_group(healed, leader);
        if !self.ask_oracle(|oracle| oracle.suffice(&group)) {
            group = self.lasting.connected_group(healed, None);
        }
        let is_left_out = |node: &NodeId| healed[node.index()] && !group[node.index()];
        self.lasting.half_connected = NodeId::all(self.setup.nodes).filter(is_left_out).collect();
        group
    }

    /// Adds the half-working nodes to the survivors. Returns `None` if there are none.
    pub fn with_half_working(&self, survivors: &[bool]) -> Option<Vec<bool>> {
        if !self.keeps_half_working() {
            return None;
        }
        let is_connected = |node: NodeId| !self.cuts_off || self.lasting.half_connected.contains(&node);
        let works = |node: NodeId| survivors[node.index()] || is_connected(node) && self.cluster.is_up(node);
        let all: Vec<bool> = NodeId::all(self.setup.nodes).map(works).collect();
        (all != survivors).then_some(all)
    }

    /// Ends the other faults of a node that keeps one forever and stays connected.
    pub fn heal_partly(&mut self, node: NodeId) {
        let active = self.transport.active_faults.of(node).map(|active| active.by);
        for by in active.filter(|by| self.plan[*by].length != Window::Forever).collect::<Vec<_>>() {
            let ended = self.transport.active_faults.end(by, |other| other == node);
            self.on_healed_nodes(ended);
        }
        if !self.lasting.crashed.contains(&node) {
            self.restart(node);
        }
    }

    /// Chooses the survivors again if a half-working node has become a leader. The nodes that cannot reach it never
    /// catch up, although clients are served.
    pub fn follow_leaders(&mut self) {
        let Some(mut survivors) = self.survivors.as_deref().map(<[bool]>::to_vec) else { return };
        let is_half_working = |node: &NodeId| !self.cuts_off || self.lasting.half_connected.contains(node);
        if let Some(leader) = self.leader().filter(is_half_working) {
            survivors[leader.index()] = true;
            self.lasting.half_connected.iter().for_each(|node| survivors[node.index()] = true);
            survivors = self.lasting.connected_group(&survivors, Some(leader));
        }
        for leader in self.transport.group_leaders.all().filter(is_half_working) {
            self.lasting.unreached_by(leader).for_each(|node| survivors[node.index()] = false);
        }

        let before = self.survivors.replace(survivors.as_slice().into()).unwrap_or_default();
        let is_left_out = |node: &NodeId| before[node.index()] && !survivors[node.index()];
        self.lasting.half_connected.extend(NodeId::all(self.setup.nodes).filter(is_left_out));
    }
}
