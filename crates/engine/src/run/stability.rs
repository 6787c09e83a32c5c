//! Detection of stable periods: times in which no fault disturbs a sufficient part of the cluster.

use crate::faults::active::ActiveFault;
use crate::faults::plan::NodeFault;
use crate::network::state::Network;
use crate::observe::liveness::{Circumstances, StablePeriod};
use crate::run::World;
use splitbrain_core::node::{ClientId, NodeId};
use splitbrain_core::spec::picture::Health;

/// The maximum number of nodes for which stable periods are detected while links are cut. The search would take too
/// long in larger clusters.
const NODES_MAX: usize = 64;

impl World<'_> {
    /// Returns the time and the circumstances for a liveness check.
    fn moment(&self) -> Circumstances {
        Circumstances { now: self.cluster.now, step: self.cluster.steps, led: self.transport.led() }
    }

    /// Ends the current stable period after a change of a fault, and starts a new one if possible.
    #[cold]
    pub fn review_stability(&mut self) {
        (self.transport.disturbed, self.lacks_members) = (false, false);
        self.clients.notice_fault();
        self.draw_health();
        self.review_reachability();
        if !self.is_held_to_bounds() {
            return;
        }

        self.check_stable_period();
        let now = self.cluster.now;
        let affects_any = self.transport.network.is_changed() || !self.transport.client_cuts.is_empty();
        let hasty = self.hasty_candidates();
        let conditions = if affects_any { Vec::new() } else { self.conditions(&hasty) };

        let network = &self.transport.network;
        let oracle = self.nodes.oracle();
        let suffice = |nodes: &Vec<bool>| oracle.suffice(nodes);
        let undisturbed = undisturbed_group(&conditions, network).filter(suffice);
        let around = || self.transport.led().filter(|_| self.setup.keeps_connected_leaders).map(|(leader, _)| leader);
        let (liveness, only_leader) = match undisturbed {
            None => (around().and_then(|leader| group_around(leader, &conditions, network)).filter(suffice), true),
            group => (group, false),
        };

        let period = liveness.map(|nodes| {
            let backlog = self.ask_oracle(|oracle| oracle.backlog(&nodes));
            let disturbed_until = now.max(self.transport.delays_until()).max(self.connections_recover_at());
            let calm = self.transport.liveness.calm(disturbed_until);
            let serves = |node: NodeId| nodes[node.index()] && self.nodes.oracle().is_voter(node);
            let serving = NodeId::all(self.setup.nodes).map(serves).collect();
            let ready = self.transport.liveness.ready(calm, backlog.missing, backlog.unseen);
            StablePeriod { since: now, calm, ready, nodes, serving, only_leader }
        });
        if let Some(period) = &period {
            self.transport.prefer_leader_among(&period.nodes, now);
        }
        self.transport.liveness.begin(period, self.moment());
        self.look_at_change();
    }

    /// Checks that a change of members advances.
    #[inline]
    fn look_at_change(&mut self) {
        if self.harness.administrator.is_some() && self.transport.liveness.may_look_at_change(self.moment()) {
            let works = self.transport.liveness.nodes().cloned().unwrap_or_default();
            let change = self.ask_oracle(|oracle| oracle.open_change(&works));
            self.transport.liveness.look_at_change(change, self.transport.network.traffic.lost, self.moment());
        }
    }

    /// Adds the faults of each node to the picture of a recorded run, if they have changed.
    pub fn draw_health(&mut self) {
        let Some(recording) = &mut self.cluster.recording else { return };
        for node in NodeId::all(self.setup.nodes) {
            let health = self.transport.active_faults.health(node);
            if recording.health.get(&node).unwrap_or(&Health::default()) != &health {
                recording.picture_now().health(node, &health);
                recording.health.insert(node, health);
            }
        }
    }

    /// Returns whether the liveness limits apply. They do until the clients receive their last operation.
    #[inline]
    fn is_held_to_bounds(&self) -> bool {
        self.transport.liveness.is_on() && !self.clients.are_settling()
    }

    /// Makes the pending checks of the stable period. If the membership has changed so that the fault-free
    /// nodes are no longer sufficient, it makes none.
    pub fn check_stable_period(&mut self) {
        let moment = self.moment();
        if !self.still_suffices() {
            return self.transport.liveness.begin(None, moment);
        }
        self.transport.liveness.end(self.clients.waits(), moment);
        self.look_at_change();
        if self.transport.liveness.is_all_due(moment) {
            let unfinished = self.ask_oracle(|oracle| oracle.unfinished());
            self.transport.liveness.check_unfinished(unfinished, moment);
        }
    }

    /// Passes an attempt of a client to the liveness checks, while some node cannot serve.
    #[inline(never)]
    pub fn note_attempt(&mut self, client: ClientId, node: NodeId, attempt: u32) {
        let (moment, sent_by) = (self.moment(), self.clients.take_redirect(client));
        self.transport.liveness.on_attempt(client.index() as u32, node, sent_by, moment);

        // The members may have changed, so that the cluster needs a node that is gone. Its recovery then begins anew.
        if attempt > 1 && !self.still_suffices() {
            self.transport.liveness.begin(None, moment);
            self.lacks_members = true;
        }
    }

    fn still_suffices(&mut self) -> bool {
        let suffice = |nodes: &Vec<bool>| self.nodes.oracle().suffice(nodes);
        self.transport.liveness.nodes().is_some_and(suffice)
    }

    /// Passes the end of a client's operation to the liveness checks.
    #[inline(always)]
    pub fn note_ended(&mut self) {
        if self.clients.ended.is_some() {
            self.check_ended();
        }
    }

    #[inline(never)]
    fn check_ended(&mut self) {
        let Some((ended, since)) = self.clients.ended.take() else { return };
        if !self.is_held_to_bounds() {
            return;
        }

        if self.lacks_members && ended.done && self.cluster.now < self.faults_end + self.setup.after_faults {
            self.review_stability();
            self.lacks_members = self.transport.liveness.nodes().is_none();
        }

        let (moment, finds) = (self.moment(), self.transport.liveness.finds());
        self.transport.liveness.on_ended(ended, since, moment);
        // This check is expensive, so it runs only after a failure.
        if self.transport.liveness.finds() > finds && !self.still_suffices() {
            self.transport.liveness.take_back(finds);
            self.transport.liveness.begin(None, moment);
        }
        self.look_at_change();
    }

    /// Returns the nodes with a fast clock that may be up to date. If such a node is deaf, it asks for votes before any
    /// other node, gets them all, and never learns of it. Only a leader that it has missed makes it harmless.
    fn hasty_candidates(&mut self) -> Vec<NodeId> {
        let nodes = if self.setup.deaf_are_harmless { self.setup.nodes } else { 0 };
        let (elected, before) = (self.transport.last_election(), std::mem::take(&mut self.deaf_since));

        // A node can miss an election before its clock speeds up.
        let network = &self.transport.network;
        let is_deaf = |id: &NodeId| NodeId::all(nodes).all(|other| other == *id || network.would_cut(other, *id));
        for id in NodeId::all(nodes).filter(is_deaf) {
            self.deaf_since.insert(id, before.get(&id).copied().unwrap_or(elected));
        }

        let mut hasty: Vec<NodeId> =
            NodeId::all(nodes).filter(|id| self.transport.clocks[id.index()].clock.ppm() > 0).collect();
        hasty.retain(|id| {
            let alone: Vec<bool> = NodeId::all(nodes).map(|other| other == *id).collect();
            let has_missed_one = self.deaf_since.get(id).is_some_and(|since| *since != elected);
            !has_missed_one || self.ask_oracle(|oracle| oracle.backlog(&alone)).missing == 0
        });
        hasty
    }

    /// Returns the condition of each node.
    fn conditions(&self, hasty: &[NodeId]) -> Vec<Condition> {
        let well = |id: NodeId| {
            let held = self.transport.holds.touches(id);
            // A clock may stay ahead or behind after its fault. A jump is over at once.
            let acts = |active: &ActiveFault| !matches!(active.node_fault, NodeFault::Jumped(_));
            let sound = !self.transport.active_faults.of(id).any(acts);
            self.cluster.is_up(id) && self.cluster.slots[id.index()].crash_point.is_none() && !held && sound
        };
        let condition = |id| Condition {
            speaks: self.cluster.is_up(id) && self.transport.active_faults.paused(id).is_none(),
            well: well(id),
            harmless_if_deaf: self.setup.deaf_are_harmless && !hasty.contains(&id) || self.transport.is_ignored(id),
        };
        NodeId::all(self.setup.nodes).map(condition).collect()
    }

    /// Makes the pending checks when the faults end, or at the end of the stable period after them.
    pub fn close_stable_period(&mut self) {
        self.check_stable_period();
        self.has_judged_recovery = self.has_judged_period();
        self.transport.liveness.begin(None, self.moment());
    }

    /// Returns whether the current stable period has judged all time limits by their strict values.
    pub fn has_judged_period(&self) -> bool {
        let liveness = &self.transport.liveness;
        self.setup.strict_bounds.is_some_and(|bounds| liveness.has_judged_period(&self.due_checks, &bounds))
    }

    /// Returns whether the protocol has had its time to recover.
    pub fn must_serve(&self) -> bool {
        self.transport.liveness.serves_since(self.moment()).is_some_and(|since| since <= self.cluster.now)
    }
}

/// The condition of a node, apart from its links.
struct Condition {
    /// Whether it is up and not paused.
    speaks: bool,
    /// Whether it is up and no fault affects it.
    well: bool,
    /// Whether the other nodes work in spite of its messages, if it hears none of them.
    harmless_if_deaf: bool,
}

/// Returns the largest group of connected nodes that are well and cut off from every other node that speaks. A deaf
/// node that is harmless may still send messages to the group.
///
/// Returns `None` if there is no such group. `nodes` is empty if links are changed or clients are cut off, which may
/// affect any operation.
fn undisturbed_group(nodes: &[Condition], network: &Network) -> Option<Vec<bool>> {
    if nodes.is_empty() {
        return None;
    }
    let well: Vec<bool> = nodes.iter().map(|node| node.well).collect();
    if !network.cuts_any() {
        let silent = nodes.iter().all(|node| node.well || !node.speaks);
        return silent.then_some(well);
    }
    if well.len() > NODES_MAX {
        return None;
    }
    let all = || NodeId::all(nodes.len() as u32);
    let bits = |is_in: &dyn Fn(NodeId) -> bool| all().fold(0, |bits, id| bits | u64::from(is_in(id)) << id.index());
    let has = |group: u64, id: NodeId| group >> id.index() & 1 == 1;
    let reaches: Vec<u64> = all().map(|from| bits(&|to| !network.would_cut(from, to))).collect();

    let connected =
        |id: NodeId| reaches[id.index()] & bits(&|other| well[other.index()] && has(reaches[other.index()], id));
    let is_closed = |group: &u64| {
        let reached = all().filter(|id| has(*group, *id)).fold(0, |reached, id| reached | reaches[id.index()]);
        all().zip(nodes).zip(&reaches).all(|((id, node), reaches)| match has(*group, id) {
            true => reaches & group == *group,
            false => !node.speaks || !has(reached, id) && (node.harmless_if_deaf || reaches & group == 0),
        })
    };
    let groups = all().filter(|id| well[id.index()]).map(connected);
    let largest = groups.filter(is_closed).max_by_key(|group| group.count_ones())?;
    Some(all().map(|id| has(largest, id)).collect())
}

/// Returns nodes that are well and all connected to each other and to the leader. The other nodes may have any links.
fn group_around(leader: NodeId, nodes: &[Condition], network: &Network) -> Option<Vec<bool>> {
    let is_well = |id: NodeId| nodes.get(id.index()).is_some_and(|node| node.well);
    if !is_well(leader) || nodes.len() > NODES_MAX {
        return None;
    }
    let mut group = vec![leader];
    for id in NodeId::all(nodes.len() as u32).filter(|id| *id != leader && is_well(*id)) {
        if group.iter().all(|member| !network.would_cut(id, *member) && !network.would_cut(*member, id)) {
            group.push(id);
        }
    }
    Some(NodeId::all(nodes.len() as u32).map(|id| group.contains(&id)).collect())
}
