//! The phase after the faults: the surviving nodes heal and must settle.
//!
//! From this point on, links between survivors are intact and lose no messages. This is the global stabilization time
//! of partial synchrony (Dwork, Lynch & Stockmeyer 1988). All other nodes keep their faults and are disconnected. They
//! have failed for good, as the theory allows for a minority. (A partly working node that can still send messages could
//! prevent plain Raft from ever electing a leader, as in the Cloudflare outage of 2 November 2020.) Nodes without
//! faults always survive. A scenario can keep such a node connected: see [`lasting`](crate::run::faults::lasting).
//!
//! If the scenario sets `run.liveness`, the clients continue to work for this long, and the time limits of
//! [`liveness`](crate::observe::liveness) apply to the survivors. This reveals any damage that makes the
//! cluster slow.
//!
//! After that, the cluster must settle within the protocol's liveness limit. Every open operation must end, every
//! client must complete one new operation, and the survivors must become quiescent, as defined by their family.
//!
//! If the limit expires but the cluster has made progress, the limit starts again. A node that catches up is therefore
//! not stalled, however far it lags. Only necessary work is treated as progress, and its amount is finite. A cluster
//! that is merely busy therefore stalls after one limit, and every run ends. The report of a stalled run gives the
//! reason for each node.

use crate::clients::workload::ClientAction;
use crate::faults::plan::links_around;
use crate::faults::survivors::{Survivors, needed};
use crate::network::state::Cut;
use crate::observe::summary::{DiskLoss, Ending, TOO_FEW};
use crate::run::timed::TimedRun;
use splitbrain_core::node::{ClientId, Nanos, Need, NodeId, Purpose, Stream};
use splitbrain_core::spec::oracle::Backlog;

impl TimedRun<'_> {
    /// Returns whether the faults have ended.
    #[inline]
    pub fn is_settling(&self) -> bool {
        self.survivors.is_some()
    }

    /// Ends the faults and heals the survivors. Lets the clients continue for as long as the scenario says, and then
    /// waits until the cluster settles.
    pub fn settle(&mut self) -> Ending {
        let ending = self.recover();
        if !matches!(ending, Ending::Violated(_)) {
            self.cluster.add_recovery_to_story(&mut *self.nodes);
        }
        if ending != Ending::Completed {
            return ending;
        }

        if let Some(ending) = self.read_finally().or_else(|| self.read_back()) {
            self.settled_in = None;
            return ending;
        }
        self.check_at_end()
    }

    fn recover(&mut self) -> Ending {
        let resting = self.end_faults();
        let began = self.setup.run_for + self.setup.after_faults;
        if self.setup.after_faults > Nanos::ZERO
            && let Some(ending) = self.continue_after_faults(resting, began)
        {
            return ending;
        }
        self.clients.settle(began);
        self.wind_down();
        for id in self.clients.ids() {
            self.perform(id, ClientAction::BeginAt(began));
        }
        self.come_to_rest(began)
    }

    /// Heals the survivors and disconnects all other nodes. Returns the idle clients.
    fn end_faults(&mut self) -> Vec<ClientId> {
        let began = self.setup.run_for;
        self.cluster.now = began;
        self.end_failpoints();
        self.tell_changed_messages();
        self.cluster.keep_story(&mut *self.nodes);
        self.close_stable_period();
        self.find_corruption();
        let healed = self.choose_survivors();
        let survivors = self.without_half_connected(&healed);
        self.survivors = Some(survivors.as_slice().into());
        self.heal_links(&healed);
        self.heal_connections();
        self.transport.awaiting_leader.clear();
        let resting = self.clients.end_faults(began, &survivors);
        self.clients.block(false, began);
        self.transport.measures.close(began);
        for id in NodeId::all(self.setup.nodes) {
            self.disarm_crashes(id);
            if healed[id.index()] {
                let on_healed_nodes = self.transport.active_faults.heal_node(id);
                self.on_healed_nodes(on_healed_nodes);
                self.set_clock_right(id);
                if !self.cluster.is_up(id) && !self.cluster.slots[id.index()].halted {
                    self.start(id);
                }
            } else if !self.cuts_off && self.gone[id.index()] {
                self.heal_partly(id);
            }
        }
        self.draw_health();
        self.tell_end_of_faults();
        resting
    }

    fn tell_end_of_faults(&mut self) {
        if self.cluster.chronicle.is_none() {
            return;
        }
        let outside = self.outside();
        let lasts =
            |by| self.lasting.occurrences.contains(&by) || self.transport.active_faults.nodes_of(by).next().is_some();
        self.cluster.narrate(|chronicle, now| chronicle.settles(now, lasts, &outside));
    }

    /// Lets the clients continue on the healed cluster, to which the protocol's time limits apply.
    fn continue_after_faults(&mut self, resting: Vec<ClientId>, until: Nanos) -> Option<Ending> {
        let began = self.cluster.now;
        self.transport.liveness.go_by(self.setup.bounds_after_faults);
        self.review_stability();
        for id in resting {
            self.perform(id, ClientAction::BeginAt(began));
        }
        let ending = self.run_until(until);
        if ending.is_none() {
            self.cluster.now = until;
            self.close_stable_period();
        }
        ending
    }

    /// Waits until every client has completed its last operation and the survivors are quiescent.
    fn come_to_rest(&mut self, began: Nanos) -> Ending {
        let bound = self.setup.liveness_bound;
        let mut survivors = self.survivors.clone().unwrap_or_default();
        let mut left = self.left(&survivors);
        let mut granted = self.clients.script_end().saturating_sub(began) + bound + self.search_time(left.1);
        loop {
            self.ask_oracle(|oracle| oracle.begin_bound());
            let known = self.ask_oracle(|oracle| oracle.known(&survivors));
            if let Some(ending) = self.run_until_enough(began + granted, Self::settled) {
                return ending;
            }
            if self.keeps_half_working() && self.clients.settled() {
                self.follow_leaders();
                survivors = self.survivors.clone().unwrap_or_default();
            }
            // A cluster that never becomes quiescent can still keep up. This is accepted only if all clients had
            // finished before the limit began.
            if self.settled() || left.0 == 0 && self.keeps_up(&survivors) {
                self.settled_in = Some((self.cluster.now.saturating_sub(began), granted));
                return Ending::Completed;
            }
            let now = self.left(&survivors);
            let learns = self.ask_oracle(|oracle| oracle.known(&survivors)) > known;
            if now.0 >= left.0 && now.1.missing >= left.1.missing && !learns {
                return Ending::Stalled(self.reasons());
            }
            granted = granted + bound + self.search_time(now.1);
            left = (left.0.min(now.0), Backlog { missing: left.1.missing.min(now.1.missing), ..now.1 });
        }
    }

    /// Returns the remaining work: the number of unfinished clients, and what the nodes still lack.
    fn left(&mut self, survivors: &[bool]) -> (u64, Backlog) {
        (self.clients.unsettled_count(), self.ask_oracle(|oracle| oracle.backlog(survivors)))
    }

    /// Returns the time in addition to the liveness limit that may pass until the first missing item arrives.
    fn search_time(&self, backlog: Backlog) -> Nanos {
        self.setup.exchange * backlog.unseen
    }

    /// Starts the nodes that are down with a corrupted disk. This must happen before the survivors are chosen, because
    /// only the protocol knows whether such a node can recover.
    fn find_corruption(&mut self) {
        for id in NodeId::all(self.setup.nodes) {
            let slot = &self.cluster.slots[id.index()];
            let corrupted = self.nodes.disk(id).is_corrupted();
            if corrupted && !slot.is_up && !slot.halted && !self.gone[id.index()] {
                self.start(id);
            }
        }
    }

    /// Chooses the nodes that heal. Nodes without faults are always included.
    fn choose_survivors(&mut self) -> Vec<bool> {
        let nodes = self.setup.nodes;
        let lost = self.lost();
        let mut draws = Stream::new(self.setup.seed, Purpose::Survivors, 0);
        let healed = match &self.setup.survivors {
            Survivors::Drawn if self.keeps_half_working() => NodeId::all(nodes).collect(),
            Survivors::Drawn => self.ask_oracle(|oracle| oracle.survivors(nodes, &lost, &mut draws)),
            Survivors::All => NodeId::all(nodes).collect(),
            Survivors::Nodes(listed) => listed.clone(),
        };
        let mut survivors: Vec<bool> = NodeId::all(nodes).map(|id| !self.suffers(id)).collect();
        for id in healed.into_iter().filter(|id| lost.get(id.index()) == Some(&false)) {
            survivors[id.index()] = true;
        }
        if self.setup.survivors == Survivors::Drawn {
            meet_needs(&self.setup.needs, &mut survivors, &lost, &mut draws);
        }
        survivors
    }

    /// Returns for each node whether it cannot recover.
    fn lost(&self) -> Vec<bool> {
        self.gone.iter().zip(&self.cluster.slots).map(|(gone, slot)| *gone || slot.halted).collect()
    }

    fn suffers(&self, id: NodeId) -> bool {
        let links = self.transport.network.touches(id) || self.transport.holds.touches(id);
        !self.cluster.is_up(id) || links || self.transport.active_faults.of(id).next().is_some()
    }

    /// Heals the links, and then disconnects the nodes that do not heal.
    fn heal_links(&mut self, heals: &[bool]) {
        let healed = self.transport.network.heal_all(&self.lasting.occurrences);
        self.on_healed_links(healed);
        if !self.transport.client_cuts.is_empty() {
            self.transport.client_cuts.occurrences().into_iter().for_each(|by| self.heal_clients(by));
        }
        let released = self.transport.holds.release_all();
        self.transport.redeliver(self.cluster.now, released);
        for outside in NodeId::all(self.setup.nodes) {
            if heals[outside.index()] || !self.cuts_off {
                continue;
            }
            for (to, from) in links_around(self.setup.nodes, &[outside], true, true) {
                self.cluster.links(false, Some(SILENCE), &from, &to);
                self.transport.network.cut(Cut { effective: true, ..Cut::new(SILENCE, from, to) });
            }
        }
        let outside = self.outside();
        if !outside.is_empty() {
            self.cluster.note_fault(None, || format!("all faults end except those of {}", outside.join(", ")));
        }
    }

    /// Makes a clock run at the true speed again. It keeps its offset: a jump would be another fault, which can break a
    /// lease although the clock never ran too fast or too slow.
    fn set_clock_right(&mut self, id: NodeId) {
        let now = self.cluster.now;
        let wrong = &mut self.transport.clocks[id.index()];
        if wrong.clock.ppm() != 0 {
            wrong.repair(now);
            let clock = wrong.clock;
            self.cluster.clock_put(id, clock);
            self.transport.note_clock_change(now, clock.read(now), clock.read(now));
            self.transport.retime(id, now);
        }
    }

    /// Returns whether every client has completed its fresh operation and the survivors are quiescent.
    fn settled(&mut self) -> bool {
        if !self.clients.settled() {
            return false;
        }
        let Some(survivors) = self.survivors.clone() else { return false };
        // A protocol may go on using a half-working node, which has then caught up over its other links.
        self.is_at_rest(&survivors) || self.with_half_working(&survivors).is_some_and(|all| self.is_at_rest(&all))
    }

    fn is_at_rest(&mut self, nodes: &[bool]) -> bool {
        self.ask_oracle(|oracle| oracle.is_at_rest(nodes)) && self.remains(nodes).is_none()
    }

    /// Returns whether the survivors know everything that was known when the limit began, even if they are not
    /// quiescent.
    fn keeps_up(&mut self, survivors: &[bool]) -> bool {
        self.ask_oracle(|oracle| oracle.keeps_up(survivors)) && self.remains(survivors).is_none()
    }

    /// Describes data that a survivor should have removed from its disk. Returns `None` if a disk has lost synced
    /// records, because this can prevent other nodes from removing theirs.
    fn remains(&self, survivors: &[bool]) -> Option<String> {
        if self.lossy_disks.contains(&true) {
            return None;
        }
        let within = NodeId::all(self.setup.nodes).filter(|id| survivors[id.index()]);
        let remains = |id: NodeId| self.nodes.remains(id, survivors);
        within.filter_map(|id| remains(id).map(|what| format!("{id}: {what}"))).next()
    }

    /// Lists the nodes that do not heal, with their faults.
    pub fn outside(&self) -> Vec<String> {
        let Some(survivors) = &self.survivors else { return Vec::new() };
        let outside = NodeId::all(self.setup.nodes).filter(|id| !survivors[id.index()]);
        outside.map(|id| format!("{id} ({})", self.condition(id))).collect()
    }

    /// Describes the faults of a node.
    fn condition(&self, id: NodeId) -> String {
        let slot = &self.cluster.slots[id.index()];
        if slot.halted {
            return "halted: a record on its disk is damaged".to_owned();
        }
        if !slot.is_up {
            return "down".to_owned();
        }
        let mut words = self.transport.active_faults.describe(id);
        if self.survivors.as_ref().is_some_and(|survivors| !survivors[id.index()]) {
            if self.lasting.half_connected.contains(&id) {
                words.push("some of its links stay faulty");
            } else if self.cuts_off {
                words.push("cut off");
            }
        }
        words.join(", ")
    }

    /// Returns the reason why no protocol could serve clients here, if there is one: too few nodes are left, or
    /// timeouts are too short.
    fn hindrance(&mut self, survivors: &[bool]) -> Option<String> {
        let mut works = survivors.to_vec();
        for (works, slot) in works.iter_mut().zip(&self.cluster.slots) {
            *works &= slot.is_up;
        }
        if let Some(needed) = unmet_need(&self.setup.needs, &works) {
            let failed = self.outside().join(", ");
            return Some(format!("{TOO_FEW} are left: the protocol needs {needed}, and {failed} will not recover"));
        }
        // If the membership can change, the oracle knows which nodes may be needed.
        let may_be_needed =
            self.setup.needs.is_empty() && self.lost().contains(&true) && !self.nodes.oracle().suffice(&works);
        if may_be_needed {
            return Some(format!("{TOO_FEW} may be left: {} will not recover", self.outside().join(", ")));
        }
        self.setup.too_short.clone()
    }

    /// Explains why the run has stalled: pending operations of clients, lagging nodes, and what each node waits for.
    pub fn reasons(&mut self) -> Vec<String> {
        let survivors = self.survivors.clone().unwrap_or_default();
        let lags = self.ask_oracle(|oracle| oracle.is_quiescent(&survivors)).err().or_else(|| self.remains(&survivors));
        let mut reasons = Vec::new();
        reasons.extend(self.hindrance(&survivors));
        reasons.extend(self.clients.unsettled());
        reasons.extend(lags);
        for id in NodeId::all(self.setup.nodes) {
            let reason = self.reason(id);
            reasons.push(reason);
        }
        reasons.extend(DiskLoss::sentence(&self.cluster.judge.disk_losses));
        reasons
    }

    /// Says what a node waits for, and which faults affect it.
    fn reason(&mut self, id: NodeId) -> String {
        let condition = self.condition(id);
        if !self.cluster.is_up(id) {
            return format!("{id}: {condition}");
        }
        let mut reason = format!("{id}: {}", self.cluster.waits_for(id, &*self.nodes));
        if self.transport.blocks(id) {
            reason += "; its writes do not become durable";
        }
        if !condition.is_empty() {
            reason += &format!("; {condition}");
        }
        reason
    }
}

/// Adds survivors until the configured quorums are possible, or no nodes are left. The family's selection is sufficient
/// only for its default quorums.
fn meet_needs(needs: &[Need], survivors: &mut [bool], lost: &[bool], draws: &mut Stream) {
    for need in needs {
        while need.missing(|node| survivors[node.index()]) > 0 {
            let left = |node: &NodeId| !survivors[node.index()] && !lost[node.index()];
            let left: Vec<NodeId> = need.nodes.iter().copied().filter(left).collect();
            if left.is_empty() {
                break;
            }
            survivors[left[draws.below(left.len() as u64) as usize].index()] = true;
        }
    }
}

/// Describes the first need that the working nodes do not meet.
fn unmet_need(needs: &[Need], works: &[bool]) -> Option<String> {
    needs.iter().find(|need| need.missing(|node| works[node.index()]) > 0).map(needed)
}

/// The occurrence number of cuts that no fault has caused. No fault is marked as effective for them.
const SILENCE: usize = usize::MAX;
