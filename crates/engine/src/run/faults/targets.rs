//! Finds the nodes, links and clients that a fault affects at the time when it occurs.
//!
//! All faults of one instant find their targets before the first one applies, so `leader` and `follower` see the same
//! leader. A random target is a member that the fault can change. A repair hits what a fault with the same word has
//! hit.

use crate::faults::declared::{Fault, Kind, Target};
use crate::faults::plan::{Action, Links, Whom};
use crate::run::World;
use crate::run::faults::Injector;
use splitbrain_core::node::{NodeId, SortedMap};
use std::mem::discriminant;

#[derive(Default)]
pub(crate) struct Targets {
    /// The occurrences that wait in the queue or for a leader, apart from those that were planned before the run.
    waiting: Vec<usize>,
    /// The targets of the occurrences of this instant that have not applied yet.
    resolved: SortedMap<usize, Vec<NodeId>>,
    /// The nodes that the occurrences of this instant will hit.
    claims: Vec<Hit>,
    /// The targets of repairs that do not name their nodes.
    repaired_words: Vec<Target>,
    /// The nodes that faults with one of these targets have hit.
    hits: Vec<Hit>,
    /// For each occurrence on the links of some nodes, these nodes. `None` if no `heal` asks for them.
    centres: Option<SortedMap<usize, Vec<NodeId>>>,
}

#[derive(Clone, Copy)]
struct Hit {
    /// The occurrence.
    by: usize,
    target: Target,
    node: NodeId,
}

impl Targets {
    pub fn new(faults: &[Fault]) -> Self {
        let mut repaired_words = Vec::new();
        for target in faults.iter().filter(|fault| fault.kind.is_repair()).filter_map(|fault| fault.target) {
            if target != Target::All && target.named().is_empty() && !repaired_words.contains(&target) {
                repaired_words.push(target);
            }
        }
        let centres = faults.iter().any(|fault| matches!(fault.kind, Kind::Heal(_))).then(SortedMap::new);
        Targets { repaired_words, centres, ..Targets::default() }
    }

    /// Returns whether an occurrence is on the links of other nodes than these.
    pub fn is_around_others(&self, by: usize, nodes: &[NodeId]) -> bool {
        let centres = self.centres.as_ref().and_then(|centres| centres.get(&by));
        centres.is_some_and(|centres| !centres.iter().any(|centre| nodes.contains(centre)))
    }

    pub fn wait(&mut self, planned: usize) {
        self.forget(planned);
        self.waiting.push(planned);
    }

    pub fn forget(&mut self, planned: usize) {
        self.waiting.retain(|other| *other != planned);
        self.resolved.remove(&planned);
    }

    /// Returns whether an occurrence would find a node in another state than the one that it causes.
    fn can_change(&self, world: &World, by: usize, node: NodeId) -> bool {
        let kind = &world.agenda.declared(by).kind;
        let stops = |kind: &Kind| matches!(kind, Kind::Crash(_) | Kind::Kill(_) | Kind::Stop(_));
        let takes = |other: &Kind| stops(other) || discriminant(other) == discriminant(kind);
        let mut claims = self.claims.iter().filter(|claim| claim.node == node && claim.by != by);
        let is_free = !claims.any(|claim| takes(&world.agenda.declared(claim.by).kind));

        let network = &world.transport.network;
        let is_cut = |other: NodeId| other == node || network.would_cut(node, other) && network.would_cut(other, node);
        match kind {
            // These act on a disk at rest.
            Kind::DiskCorrupt(_) | Kind::Damage(_) => true,
            _ if !is_free || !world.is_running(node) => false,
            Kind::Pause(_) => world.transport.active_faults.paused(node).is_none(),
            Kind::Partition(_) => !network.cuts_any() || !NodeId::all(world.members).all(is_cut),
            _ => true,
        }
    }
}

fn is_drawn(target: Target) -> bool {
    matches!(target, Target::Random | Target::Minority | Target::Follower)
}

impl Injector {
    /// Returns the targets of an occurrence, and replaces the roles in its groups or links. Returns `None` if it must
    /// wait for a leader.
    pub fn resolve(&mut self, world: &mut World, planned: usize) -> Option<Vec<NodeId>> {
        if self.targets.resolved.is_empty() {
            self.resolve_instant(world, planned);
        }
        let resolved = self.targets.resolved.remove(&planned);
        self.targets.forget(planned);
        resolved.or_else(|| self.resolve_one(world, planned))
    }

    /// Finds the targets of all occurrences that are due with this one. Repairs find theirs when they apply.
    fn resolve_instant(&mut self, world: &mut World, first: usize) {
        let now = world.cluster.now;
        let ahead = world.agenda.upcoming().take_while(|planned| world.agenda[*planned].at <= now);
        let waiting = self.targets.waiting.iter().filter(|planned| world.agenda[**planned].at <= now);
        let mut due: Vec<usize> = ahead.chain(waiting.copied()).filter(|other| *other != first).collect();

        self.targets.claims.clear();
        if due.is_empty() {
            return;
        }
        due.push(first);
        due.retain(|planned| !world.agenda.declared(*planned).kind.is_repair());

        // A random target must avoid the nodes that the other faults cannot avoid.
        let draws = |by: usize| world.agenda.declared(by).targets().iter().any(|(target, _)| is_drawn(*target));
        let mut due: Vec<_> =
            due.into_iter().map(|planned| ((draws(planned), world.agenda[planned].fault), planned)).collect();
        due.sort_by_key(|(order, _)| *order);
        for (_, planned) in due {
            if let Some(nodes) = self.resolve_one(world, planned) {
                self.targets.resolved.insert(planned, nodes);
            }
        }
    }

    fn resolve_one(&mut self, world: &mut World, planned: usize) -> Option<Vec<NodeId>> {
        let fault = world.agenda.declared(planned);
        // A transfer names the successor, but it is the leader that acts.
        if world.agenda[planned].action == Action::Transfer && world.leader().is_none() {
            return None;
        }

        // The shape `any` declares no target.
        let declared = fault.target.or(fault.shape().and_then(|shape| Some(shape.target()?.0)));
        if let Some(whom) = world.agenda[planned].whom.clone() {
            return self.nodes_of(world, planned, declared, &whom);
        }

        let mut action = world.agenda[planned].action.clone();
        match action.links_mut() {
            Some(Links::Of { whom, .. }) => return self.nodes_of(world, planned, declared, whom),
            Some(Links::Named(shape, drawn)) => {
                // The targets that can wait go first, so that waiting leaves no traces.
                let needs_leader = |whom: &Whom| matches!(whom, Whom::Leader | Whom::LeaderOf(_) | Whom::Follower(_));
                for (_, whom) in drawn.iter().filter(|(_, whom)| needs_leader(whom)) {
                    self.drawn_nodes(world, planned, whom)?;
                }
                let mut targets = Vec::new();
                for (target, whom) in drawn.iter() {
                    targets.push((*target, self.nodes_of(world, planned, Some(*target), whom)?));
                }
                *shape = shape.resolved(&targets, world.members, world.setup.workload.clients);
                world.agenda.replace_action(planned, action);
            }
            Some(Links::Between(_) | Links::OneWay(_) | Links::Swizzled(_)) | None => {}
        }
        Some(Vec::new())
    }

    fn nodes_of(&mut self, world: &mut World, by: usize, target: Option<Target>, whom: &Whom) -> Option<Vec<NodeId>> {
        let Some(target) = target else { return self.drawn_nodes(world, by, whom) };
        let is_repair = world.agenda.declared(by).kind.is_repair();
        if is_repair && let Some(nodes) = self.broken_nodes(world, by, target) {
            return Some(nodes);
        }

        let mut nodes = self.drawn_nodes(world, by, whom)?;
        let members = || NodeId::all(world.members).filter(|node| !self.membership.outside().contains(node));
        let has_spares = !self.membership.outside().is_empty();
        let can_change = |node: &NodeId| self.targets.can_change(world, by, *node);
        match target {
            Target::Random | Target::Minority if has_spares || !nodes.iter().all(can_change) => {
                let count = if target == Target::Random { 1 } else { (members().count().max(3) - 1) / 2 };
                nodes = self.with_substitutes(world, by, nodes, count);
            }
            Target::Next if has_spares => {
                let turn = world.agenda[by].number % members().count().max(1) as u64;
                nodes = Vec::from_iter(members().nth(turn as usize));
            }
            _ => {}
        }

        if world.agenda.declared(by).shape().is_some_and(|shape| shape.target().is_some()) {
            self.targets.centres.iter_mut().for_each(|centres| _ = centres.insert(by, nodes.clone()));
        }
        if !is_repair && target != Target::All {
            let hits = nodes.iter().map(|&node| Hit { by, target, node });
            self.targets.claims.extend(hits.clone());
            self.targets.hits.extend(hits.filter(|_| self.targets.repaired_words.contains(&target)));
        }
        Some(nodes)
    }

    /// Returns the nodes as they were drawn before the run, or those that have a role now.
    fn drawn_nodes(&self, world: &mut World, by: usize, whom: &Whom) -> Option<Vec<NodeId>> {
        match whom {
            Whom::Nodes(nodes) => Some(nodes.clone()),
            Whom::Leader => world.leader().map(|leader| vec![leader]),
            Whom::LeaderOf(group) => world.transport.group_leaders.of(*group).map(|leader| vec![leader]),
            Whom::Emitter => Some(world.agenda[by].emitter.into_iter().collect()),
            Whom::Follower(order) => Some(self.follower_of(world, by, world.leader()?, order).into_iter().collect()),
        }
    }

    /// Returns `count` nodes. It prefers those that the occurrence can change, and among them the drawn ones.
    fn with_substitutes(&self, world: &World, by: usize, drawn: Vec<NodeId>, count: usize) -> Vec<NodeId> {
        let mut nodes = drawn.clone();
        nodes.extend(world.agenda.substitutes(by).into_iter().filter(|node| !drawn.contains(node)));

        // A `join` wants the nodes outside of the cluster, and every other fault wants its members.
        let joins = world.agenda[by].action == Action::Join;
        let is_outside = |node| self.membership.outside().contains(&node);
        nodes.sort_by_key(|node| (is_outside(*node) != joins, !self.targets.can_change(world, by, *node)));
        nodes.truncate(count);
        nodes.sort_unstable();
        nodes
    }

    /// Returns the nodes that a fault with this target has hit, and that still need the repair. If there are none,
    /// `random` is any node that needs it.
    fn broken_nodes(&self, world: &World, by: usize, target: Target) -> Option<Vec<NodeId>> {
        let hits = self.targets.hits.iter().filter(|hit| hit.target == target);
        let mut nodes: Vec<NodeId> =
            hits.filter(|hit| self.needs_repair(world, by, hit.node, Some(hit.by))).map(|hit| hit.node).collect();
        if nodes.is_empty() && target == Target::Random {
            let all = world.agenda.substitutes(by);
            nodes.extend(all.into_iter().find(|node| self.needs_repair(world, by, *node, None)));
        }
        nodes.sort_unstable();
        nodes.dedup();
        (!nodes.is_empty()).then_some(nodes)
    }

    /// Returns the first of these nodes that could replace the leader.
    fn follower_of(&self, world: &mut World, by: usize, leader: NodeId, order: &[NodeId]) -> Option<NodeId> {
        let can_lead =
            |node: &NodeId| world.harness.leaders.as_ref().is_none_or(|leaders| leaders.members.contains(node));
        let mut others: Vec<NodeId> = order.iter().copied().filter(|node| *node != leader && can_lead(node)).collect();
        if let Some(peers) = world.harness.peers.iter().find(|peers| peers.contains(&leader)) {
            others.retain(|node| peers.contains(node));
        }

        let outside = self.membership.outside();
        others.sort_by_key(|node| (outside.contains(node), !self.targets.can_change(world, by, *node)));
        let voter = world.ask_oracle(|oracle| others.iter().find(|node| oracle.is_voter(**node)));
        voter.or(others.first()).copied()
    }
}
