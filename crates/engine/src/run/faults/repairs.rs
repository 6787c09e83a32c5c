//! Ends faults before their time: `restart`, `resume`, `heal`, and a `degrade` that replaces another. The helpers
//! return whether they have ended any.

use crate::faults::declared::Heal;
use crate::faults::plan::{Action, Ends, Links, NodeFault, Remains, Window, links_without};
use crate::network::state::Cut;
use crate::run::faults::{Injector, link_faults, machines, node_faults};
use crate::run::{FaultEvent, PendingCrash, World};
use splitbrain_core::node::{Nanos, NodeId};
use std::collections::BTreeSet;

impl Injector {
    /// Returns whether the occurrence of a repair would change a node. For `heal`, only `cause` counts if there is one.
    pub fn needs_repair(&self, world: &World, by: usize, node: NodeId, cause: Option<usize>) -> bool {
        match world.agenda[by].action {
            Action::Restart { .. } => !world.is_running(node),
            Action::Resume => {
                let has_halts = self.machines.halts_of(node).next().is_some();
                has_halts || world.transport.active_faults.paused(node).is_some()
            }
            Action::Heal(_) => match cause {
                Some(cause) => self.link_faults(world).contains(&cause),
                None => world.transport.network.touches(node) || world.transport.holds.touches(node),
            },
            Action::Join => self.membership.outside().contains(&node),
            _ => false,
        }
    }

    /// Starts the nodes that are down. If there are none, all nodes stop and start again.
    pub fn restart_or_reboot(&mut self, world: &mut World, by: usize, nodes: &[NodeId], only_down: bool) {
        if only_down || !nodes.iter().all(|node| world.is_running(*node)) {
            return self.restart_early(world, by, nodes);
        }

        if machines::have_processes(world) {
            node_faults::begin(world, &mut self.disks, by, nodes, NodeFault::Killed);
            world.transport.schedule(world.cluster.now, FaultEvent::End { planned: by });
        } else {
            let length = Window::For(Nanos::ZERO);
            let crash = PendingCrash { by, length, inside: None, again: None, remains: Remains::Nothing };
            nodes.iter().for_each(|node| self.crash_target(world, *node, crash));
        }

        // The new process is not the one that was paused.
        for &node in nodes {
            self.end_node_faults(world, node, NodeFault::Paused);
            self.lasting.review_node(world, node);
        }
    }

    /// Starts the nodes that have crashed, or whose processes are dead.
    fn restart_early(&mut self, world: &mut World, by: usize, nodes: &[NodeId]) {
        for &node in nodes {
            let was_down = !world.cluster.is_up(node);
            let was_killed = self.end_node_faults(world, node, NodeFault::Killed);
            self.restart(world, node);
            self.lasting.review_node(world, node);

            // A node with a damaged disk may stay down.
            if was_killed || was_down && world.cluster.is_up(node) {
                world.transport.effective.push(by);
            }
        }
    }

    pub fn resume_early(&mut self, world: &mut World, by: usize, nodes: &[NodeId]) {
        for &node in nodes {
            // Both must end, so the operator does not short-circuit.
            if self.end_node_faults(world, node, NodeFault::Paused) | self.end_halts(world, node) {
                world.transport.effective.push(by);
            }
            self.lasting.review_node(world, node);
        }
    }

    /// Heals the links between `nodes` and `peer`, or all other nodes and the clients.
    pub fn heal_early(&mut self, world: &mut World, by: usize, nodes: &[NodeId], heal: &Heal) {
        let (peer, one_way) = (heal.other_end(), heal.one_way);
        let has_healed = if peer.is_none() && nodes.len() == world.members as usize {
            self.heal_everything(world)
        } else {
            let peers: Vec<NodeId> =
                peer.map_or_else(|| NodeId::all(world.setup.nodes).collect(), |peers| peers.named().to_vec());

            // A node that another fault isolates stays isolated, unless the repair names that link.
            let mut spared = self.link_faults(world);
            spared.retain(|other| peer.is_none() && self.targets.is_around_others(*other, nodes));

            let mut healed = link_faults::heal_one_way(world, nodes, &peers, &spared);
            if !one_way {
                healed.extend(link_faults::heal_one_way(world, &peers, nodes, &spared));
            }
            if peer.is_none() {
                healed.extend(world.transport.client_cuts.heal_nodes(nodes, one_way));
            }

            healed.extend(self.restore_one_way(world, nodes, &peers, &spared));
            if !one_way {
                healed.extend(self.restore_one_way(world, &peers, nodes, &spared));
            }
            healed.iter().for_each(|by| self.end_if_healed(world, *by));
            !healed.is_empty()
        };
        self.lasting.review_links(world, &self.degrades);

        if has_healed {
            world.transport.effective.push(by);
        }
    }

    /// Ends the other faults of a node that keeps one forever and stays connected.
    pub fn heal_partly(&mut self, world: &mut World, node: NodeId) {
        let active = world.transport.active_faults.of(node).map(|active| active.by);
        for by in active.filter(|by| world.agenda[*by].length != Window::Forever).collect::<Vec<_>>() {
            let ended = world.transport.active_faults.end(by, |other| other == node);
            node_faults::restore(world, ended);
        }
        if !self.lasting.has_crashed(node) {
            self.restart(world, node);
        }
    }

    /// Ends the occurrences of which a new `degrade` leaves nothing. Returns whether that is all that it does, because
    /// it gives the links their usual properties.
    pub fn end_replaced(&mut self, world: &mut World, by: usize, links: &Option<Links>, nodes: &[NodeId]) -> bool {
        // The earlier values return when a `degrade` with a length ends.
        if matches!(world.agenda[by].length, Window::For(_)) {
            return false;
        }
        let links = links.clone().map(|links| links.ends(world.members, nodes));

        let spent = self.degrades.spent_by(world, by, &links);
        if spent.is_empty() {
            return false;
        }
        spent.into_iter().for_each(|earlier| self.end_early(world, earlier));
        world.transport.effective.push(by);
        self.degrades.is_idle(world, by, &links)
    }

    fn end_node_faults(&mut self, world: &mut World, node: NodeId, kind: NodeFault) -> bool {
        let of_kind = world.transport.active_faults.of(node).filter(|active| active.node_fault == kind);
        let occurrences: Vec<usize> = of_kind.map(|active| active.by).collect();

        for &by in &occurrences {
            if world.transport.active_faults.nodes_of(by).all(|affected| affected == node) {
                self.end_early(world, by);
                continue;
            }

            // The occurrence goes on at its other nodes.
            world.cluster.note_fault(Some(node), || "runs again".to_owned());
            world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, format!("{node} runs again")));
            let ended = world.transport.active_faults.end(by, |affected| affected == node);
            node_faults::restore(world, ended);
        }
        !occurrences.is_empty()
    }

    /// Lets the threads of a node continue that failpoints have stopped.
    fn end_halts(&mut self, world: &mut World, node: NodeId) -> bool {
        let occurrences: Vec<usize> = self.machines.halts_of(node).collect();
        occurrences.iter().for_each(|by| self.end_early(world, *by));
        !occurrences.is_empty()
    }

    /// Returns the occurrences that affect any link now, also between clients and nodes.
    fn link_faults(&self, world: &World) -> BTreeSet<usize> {
        let mut occurrences = world.transport.client_cuts.occurrences();
        occurrences.extend(world.transport.network.cuts().iter().map(|cut| cut.by));
        occurrences.extend(world.transport.holds.links().iter().map(|held| held.by));
        occurrences.extend(self.degrades.active().iter().map(|degraded| degraded.by));
        occurrences
    }

    /// Ends an occurrence that has no links left. A swizzle may still cut others.
    fn end_if_healed(&mut self, world: &mut World, by: usize) {
        let action = &world.agenda[by].action;
        let is_swizzle = matches!(action, Action::Cut(Links::Swizzled(_)) | Action::Hold(Links::Swizzled(_)));
        if !self.link_faults(world).contains(&by) && !is_swizzle {
            self.end_early(world, by);
        }
    }

    fn heal_everything(&mut self, world: &mut World) -> bool {
        let occurrences = self.link_faults(world);
        occurrences.iter().for_each(|by| self.end_early(world, *by));
        !occurrences.is_empty()
    }

    /// Ends the holds and degrades of some links. Returns the occurrences that have lost links.
    fn restore_one_way(
        &mut self,
        world: &mut World,
        senders: &[NodeId],
        receivers: &[NodeId],
        spared: &BTreeSet<usize>,
    ) -> BTreeSet<usize> {
        let is_hit = |by: usize, (from, to): &Ends| {
            let mut freed = from.iter().filter(|node| senders.contains(node));
            !spared.contains(&by) && freed.any(|one| to.iter().any(|other| other != one && receivers.contains(other)))
        };
        let mut occurrences = BTreeSet::new();

        for Cut { by, from, to, .. } in world.transport.holds.links().to_vec() {
            let held = [(from, to)];
            if is_hit(by, &held[0]) {
                occurrences.insert(by);
                let released = world.transport.holds.release(by, |link| link.from == held[0].0 && link.to == held[0].1);
                for (from, to) in links_without(&held, senders, receivers) {
                    world.transport.holds.hold(Cut::new(by, from, to));
                }
                world.transport.redeliver(world.cluster.now, released);
            }
        }

        occurrences.extend(self.degrades.restore(world, senders, receivers, is_hit));
        occurrences
    }
}
