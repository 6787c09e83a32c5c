//! Ends faults before their time: `restart`, `resume` and `heal`. The helpers return whether they have ended any.

use crate::faults::declared::Heal;
use crate::faults::plan::{Action, Ends, Links, NodeFault, Remains, Window, links_without};
use crate::network::state::Cut;
use crate::run::event::{Event, PendingCrash};
use crate::run::timed::TimedRun;
use splitbrain_core::node::{Nanos, NodeId};
use std::collections::BTreeSet;

impl TimedRun<'_> {
    /// Returns whether the occurrence of a repair would change a node. For `heal`, only `cause` counts if there is one.
    pub fn needs_repair(&self, by: usize, node: NodeId, cause: Option<usize>) -> bool {
        match self.plan[by].action {
            Action::Restart { .. } => !self.is_running(node),
            Action::Resume => {
                let has_halts = self.machines.halts.iter().any(|(_, halted)| *halted == node);
                has_halts || self.transport.active_faults.paused(node).is_some()
            }
            Action::Heal(_) => match cause {
                Some(cause) => self.link_faults().contains(&cause),
                None => self.transport.network.touches(node) || self.transport.holds.touches(node),
            },
            Action::Join => self.membership.outside.contains(&node),
            _ => false,
        }
    }

    /// Starts the nodes that are down. If there are none, all nodes stop and start again.
    pub fn restart_or_reboot(&mut self, by: usize, nodes: &[NodeId], only_down: bool) {
        if only_down || !self.runs_as_written() || !nodes.iter().all(|node| self.is_running(*node)) {
            return self.restart_early(by, nodes);
        }

        if self.machines.have_processes {
            self.begin_node_faults(by, nodes, NodeFault::Killed);
            self.transport.queue.push(self.cluster.now, Event::End { planned: by });
        } else {
            let length = Window::For(Nanos::ZERO);
            let crash = PendingCrash { by, length, inside: None, again: None, remains: Remains::Nothing };
            nodes.iter().for_each(|node| self.crash_target(*node, crash));
        }

        // The new process is not the one that was paused.
        for &node in nodes {
            self.end_node_faults(node, NodeFault::Paused);
            self.review_lasting_node(node);
        }
    }

    /// Starts the nodes that have crashed, or whose processes are dead.
    fn restart_early(&mut self, by: usize, nodes: &[NodeId]) {
        for &node in nodes {
            let was_down = !self.cluster.is_up(node);
            let was_killed = self.end_node_faults(node, NodeFault::Killed);
            self.restart(node);
            self.review_lasting_node(node);

            // A node with a damaged disk may stay down.
            if was_killed || was_down && self.cluster.is_up(node) {
                self.transport.effective.push(by);
            }
        }
    }

    pub fn resume_early(&mut self, by: usize, nodes: &[NodeId]) {
        for &node in nodes {
            if self.end_node_faults(node, NodeFault::Paused) | self.end_halts(node) {
                self.transport.effective.push(by);
            }
            self.review_lasting_node(node);
        }
    }

    /// Heals the links between `nodes` and `peer`, or all other nodes and the clients.
    pub fn heal_early(&mut self, by: usize, nodes: &[NodeId], Heal { peer, one_way }: Heal) {
        let has_healed = if peer.is_none() && nodes.len() == self.members as usize {
            self.heal_everything()
        } else {
            let peers: Vec<NodeId> = peer.map_or_else(|| NodeId::all(self.setup.nodes).collect(), |peer| vec![peer]);

            // A node that another fault isolates stays isolated, unless the repair names that link.
            let mut spared = self.link_faults();
            spared.retain(|other| peer.is_none() && self.targets.is_around_others(*other, nodes));

            let mut healed = self.heal_one_way(nodes, &peers, &spared);
            if !one_way {
                healed.extend(self.heal_one_way(&peers, nodes, &spared));
            }
            if peer.is_none() && self.faults_compose {
                healed.extend(self.transport.client_cuts.heal_nodes(nodes, one_way));
            }

            if self.runs_as_written() {
                healed.extend(self.restore_one_way(nodes, &peers, &spared));
                if !one_way {
                    healed.extend(self.restore_one_way(&peers, nodes, &spared));
                }
            }
            healed.iter().for_each(|by| self.end_if_healed(*by));
            !healed.is_empty()
        };
        self.review_lasting_links();

        if has_healed {
            self.transport.effective.push(by);
        }
    }

    fn end_node_faults(&mut self, node: NodeId, kind: NodeFault) -> bool {
        let of_kind = self.transport.active_faults.of(node).filter(|active| active.node_fault == kind);
        let occurrences: Vec<usize> = of_kind.map(|active| active.by).collect();

        for &by in &occurrences {
            if self.transport.active_faults.nodes_of(by).all(|affected| affected == node) {
                self.end_early(by);
                continue;
            }

            // The occurrence goes on at its other nodes.
            self.cluster.note_fault(Some(node), || "runs again".to_owned());
            self.cluster.narrate(|chronicle, now| chronicle.strikes(now, format!("{node} runs again")));
            let ended = self.transport.active_faults.end(by, |affected| affected == node);
            self.on_healed_nodes(ended);
        }
        !occurrences.is_empty()
    }

    /// Lets the threads of a node continue that failpoints have stopped.
    fn end_halts(&mut self, node: NodeId) -> bool {
        let halts = self.machines.halts.iter().filter(|(_, halted)| *halted == node && self.faults_compose);
        let occurrences: Vec<usize> = halts.map(|(by, _)| *by).collect();

        occurrences.iter().for_each(|by| self.end_early(*by));
        !occurrences.is_empty()
    }

    /// Returns the occurrences that affect any link now, also between clients and nodes.
    fn link_faults(&self) -> BTreeSet<usize> {
        let mut occurrences = self.transport.client_cuts.occurrences();
        occurrences.extend(self.transport.network.cuts().iter().map(|cut| cut.by));
        if self.runs_as_written() {
            occurrences.extend(self.transport.holds.links().iter().map(|held| held.by));
            occurrences.extend(self.degraded.iter().map(|degraded| degraded.by));
        }
        occurrences
    }

    /// Ends an occurrence that has no links left. A swizzle may still cut others.
    fn end_if_healed(&mut self, by: usize) {
        let action = &self.plan[by].action;
        let is_swizzle = matches!(action, Action::Cut(Links::Swizzled(_)) | Action::Hold(Links::Swizzled(_)));
        if !self.link_faults().contains(&by) && !is_swizzle {
            self.end_early(by);
        }
    }

    fn heal_everything(&mut self) -> bool {
        let occurrences = self.link_faults();
        for &by in &occurrences {
            self.end_early(by);
        }
        !occurrences.is_empty()
    }

    /// Ends the holds and degrades of some links. Returns the occurrences that have lost links.
    fn restore_one_way(
        &mut self,
        senders: &[NodeId],
        receivers: &[NodeId],
        spared: &BTreeSet<usize>,
    ) -> BTreeSet<usize> {
        let is_hit = |(from, to): &Ends| {
            let mut freed = from.iter().filter(|node| senders.contains(node));
            freed.any(|sender| to.iter().any(|node| node != sender && receivers.contains(node)))
        };
        let mut occurrences = BTreeSet::new();

        for Cut { by, from, to, .. } in self.transport.holds.links().to_vec() {
            let held = [(from, to)];
            if is_hit(&held[0]) && !spared.contains(&by) {
                occurrences.insert(by);
                let released = self.transport.holds.release(by, |link| link.from == held[0].0 && link.to == held[0].1);
                for (from, to) in links_without(&held, senders, receivers) {
                    self.transport.holds.hold(Cut::new(by, from, to));
                }
                self.transport.redeliver(self.cluster.now, released);
            }
        }

        let all = || Vec::from_iter(NodeId::all(self.setup.nodes));
        for degraded in &mut self.degraded {
            let links = degraded.links.clone().unwrap_or_else(|| vec![(all(), all())]);
            if links.iter().any(is_hit) && !spared.contains(&degraded.by) {
                occurrences.insert(degraded.by);
                let left = degraded.links.insert(links_without(&links, senders, receivers));
                self.transport.network.narrow(degraded.by, left);
            }
        }
        self.degraded.retain(|degraded| degraded.links.as_ref().is_none_or(|links| !links.is_empty()));
        occurrences
    }

    /// Returns the partitions that have lost links.
    fn heal_one_way(&mut self, senders: &[NodeId], receivers: &[NodeId], spared: &BTreeSet<usize>) -> BTreeSet<usize> {
        let mut occurrences = BTreeSet::new();
        for Cut { by, from, to, around, .. } in self.transport.network.cuts().to_vec() {
            let (freed, other_senders): (Vec<NodeId>, _) = from.iter().partition(|node| senders.contains(node));
            let other_receivers: Vec<NodeId> = to.iter().copied().filter(|node| !receivers.contains(node)).collect();
            if freed.is_empty() || other_receivers.len() == to.len() || spared.contains(&by) {
                continue;
            }

            let healed = self.transport.network.heal_where(|cut| cut.by == by && cut.from == from && cut.to == to);
            self.on_healed_links(healed);
            occurrences.insert(by);

            // The other links stay cut until their occurrence ends.
            for (from, to) in [(other_senders, to), (freed, other_receivers)] {
                if !from.is_empty() && !to.is_empty() {
                    self.cluster.links(false, Some(by), &from, &to);
                    self.transport.network.cut(Cut { around, ..Cut::new(by, from, to) });
                }
            }
        }
        occurrences
    }
}
