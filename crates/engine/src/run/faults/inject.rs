//! Injects planned faults, ends them, and counts which of them had an effect.

use crate::cluster::clocks::Wrong;
use crate::faults::active::ActiveFault;
use crate::faults::declared::{Clock, ClockChange, Kind};
use crate::faults::frozen::frozen;
use crate::faults::plan::{Action, NodeFault, Planned, Remains, Window};
use crate::observe::summary::FaultCount;
use crate::run::event::{Event, PendingCrash};
use crate::run::timed::TimedRun;
use splitbrain_core::node::{Nanos, NodeId, external};

impl TimedRun<'_> {
    /// Injects a planned fault, or defers it until there is a leader.
    #[cold]
    pub fn inject(&mut self, planned: usize) {
        if self.cluster.now < self.machines.quiet_until {
            return self.postpone(planned);
        }
        let Some(nodes) = self.resolve(planned) else {
            self.faults[self.plan[planned].fault].deferred += 1;
            self.targets.wait(planned);
            return self.transport.awaiting_leader.push(planned);
        };

        // A node without processes ends as in a crash. Only its connections show the difference.
        let is_kill = self.plan[planned].action == Action::Node(NodeFault::Killed);
        if is_kill && self.transport.network.carries_packets && !self.machines.have_processes {
            self.plan[planned].action = Action::Crash { inside: None, again: None, remains: Remains::Nothing };
        }

        let Planned { fault, length, .. } = self.plan[planned];
        let mut action = self.plan[planned].action.clone();
        self.faults[fault].applied += 1;
        self.first_fault.get_or_insert(self.cluster.now);
        if let Some(recording) = &mut self.cluster.recording {
            let (planned, count) = (&self.plan[planned], self.setup.nodes);
            recording.faults.extend(frozen(&self.setup.faults[fault], planned, &nodes, self.cluster.now, count));
        }

        // The fault of a failpoint begins only when a call reaches it.
        if let Action::Arm(failpoint) = &action {
            return self.arm(planned, nodes, failpoint);
        }

        self.narrate_trigger(planned);
        if let Action::Degrade(links) = &mut action {
            links.iter_mut().for_each(|links| self.cut_clients(planned, links));
            if self.end_replaced(planned, links, &nodes) {
                return;
            }
        } else if let Some(links) = action.links_mut() {
            self.cut_clients(planned, links);
        }
        if length == Window::Forever {
            self.make_lasting(planned, action.clone(), &nodes);
        }
        self.machines.begin(planned, length);
        self.note_injection(planned, &nodes, true);
        self.narrate_injection(planned, &action, &nodes);
        self.blocks_from_now(planned, &nodes);

        // A crash may wait for a later step, so its length counts from there.
        let is_crash = matches!(action, Action::Crash { .. });
        self.apply(planned, action, &nodes);
        if !is_crash && let Window::For(length) = length {
            self.transport.queue.push(self.cluster.now + length, Event::End { planned });
        }
        if !self.setup.faults[fault].kind.is_repair() {
            self.resume_clients(planned);
        }
    }

    /// Names the node whose fact has triggered a fault that occurs once. It need not be the node that the fault hits.
    fn narrate_trigger(&mut self, planned: usize) {
        let fault = &self.setup.faults[self.plan[planned].fault];
        if let (Some(fact), Some(emitter)) = (&fault.timing.when, self.plan[planned].emitter) {
            let when = match fault.timing.after.filter(|after| after.max > Nanos::ZERO) {
                Some(after) if after.min == after.max => format!(" {} earlier", after.min),
                Some(after) => format!(" {} to {} earlier", after.min, after.max),
                None => String::new(),
            };
            let text = || format!("{emitter} has emitted {fact}{when}, which triggers `{}`", fault.headline());
            self.cluster.narrate(|chronicle, now| chronicle.strikes(now, text()));
        }
    }

    /// Carries out the action of the occurrence `by`.
    fn apply(&mut self, by: usize, action: Action, nodes: &[NodeId]) {
        match action {
            Action::Crash { inside, again, remains } => {
                for &node in nodes {
                    self.crash_target(node, PendingCrash { by, length: self.plan[by].length, inside, again, remains });
                }
            }
            Action::Node(node_fault) => self.begin_node_faults(by, nodes, node_fault),
            Action::Corrupt(word) => self.corrupt_disks(by, nodes, word),
            Action::Rot(draw) => self.rot_disks(by, nodes, draw),
            Action::Cut(links) => self.cut(by, links, nodes),
            Action::Hold(links) => self.hold(by, links, nodes),
            Action::Degrade(links) => self.degrade(by, links, nodes),
            Action::Order { order, lasts } => self.order_all(by, nodes, order, lasts),
            Action::Restart { only_down } => self.restart_or_reboot(by, nodes, only_down),
            Action::Resume => self.resume_early(by, nodes),
            Action::Heal(heal) => self.heal_early(by, nodes, heal),
            Action::Request => self.send_request(by, nodes),
            Action::Plant(bugs) => self.plant(by, nodes, &bugs),
            Action::Timeout => nodes.iter().for_each(|node| self.time_out(by, *node)),
            Action::Members => self.want_members(by, nodes),
            Action::Join => self.join(by, nodes),
            Action::Leave => self.leave(by, nodes),
            Action::Arm(_) => unreachable!("a failpoint waits for its call"),
        }
    }

    /// Begins a fault at each of the nodes.
    pub fn begin_node_faults(&mut self, by: usize, nodes: &[NodeId], node_fault: NodeFault) {
        let mut affected = Vec::new();
        for node in nodes {
            if node_fault == NodeFault::Lies && !self.may_lose(self.plan[by].fault, *node) {
                continue;
            }
            affected.push(*node);
            self.transport.active_faults.add(by, *node, node_fault);
            match node_fault {
                NodeFault::Paused | NodeFault::Slow(_) | NodeFault::Stalled | NodeFault::SlowSync(_) => {}
                NodeFault::Killed => {
                    if self.notify(*node, external::Event::Kill) {
                        self.transport.effective.push(by);
                    }
                }
                NodeFault::Full => self.nodes.disk(*node).set_full(true),
                NodeFault::Lies => self.nodes.disk(*node).set_lying(true),
                NodeFault::Offset(amount) | NodeFault::Jumped(amount) | NodeFault::Strobes { by: amount, .. } => {
                    self.touch_clock(*node, by, |wrong, now| wrong.shift(now, amount));
                }
                NodeFault::Drifts(ppm) => self.touch_clock(*node, by, |wrong, now| wrong.drift(now, ppm)),
                NodeFault::Frozen => self.touch_clock(*node, by, |wrong, now| wrong.freeze(now, true)),
            }
        }
        if !affected.is_empty() {
            self.cluster.narrate(|chronicle, now| chronicle.fault_begins(now, by, node_fault.describe(&affected)));
        }
        if let Some(period) = self.strobe_period(by) {
            self.transport.queue.push(self.cluster.now + period, Event::Strobe { planned: by });
        }
    }

    /// Lets the next timer of a node expire. If it did so without a jump of the clock, the node would break its own
    /// settings, and checks would blame the protocol.
    fn time_out(&mut self, by: usize, node: NodeId) {
        let Some(due) = self.transport.timers[node.index()].next_reading() else { return };
        let left = due.saturating_sub(self.transport.clocks[node.index()].clock.read(self.cluster.now));
        let amount = i64::try_from(left.0).unwrap_or(i64::MAX);

        self.transport.active_faults.add(by, node, NodeFault::Jumped(amount));
        self.touch_clock(node, by, |wrong, now| wrong.shift(now, amount));
        self.cluster
            .narrate(|chronicle, now| chronicle.strikes(now, format!("{node} times out {} early", left.rounded())));
    }

    /// Returns the time between two jumps of a clock that jumps back and forth. Returns `None` for other faults.
    fn strobe_period(&self, by: usize) -> Option<Nanos> {
        match &self.setup.faults[self.plan[by].fault].kind {
            Kind::Clock(Clock { change: ClockChange::Strobe(strobe), .. }) => Some(strobe.period),
            _ => None,
        }
    }

    /// Makes clocks that jump back and forth jump once.
    pub fn strobe(&mut self, by: usize) {
        let Some(period) = self.strobe_period(by) else { return };
        let mut goes_on = false;
        for node in NodeId::all(self.setup.nodes) {
            if let Some(amount) = self.transport.active_faults.turn(by, node) {
                goes_on = true;
                self.touch_clock(node, by, |wrong, now| wrong.shift(now, amount));
            }
        }
        if goes_on {
            self.transport.queue.push(self.cluster.now + period, Event::Strobe { planned: by });
        }
    }

    fn touch_clock(&mut self, node: NodeId, by: usize, touch: impl FnOnce(&mut Wrong, Nanos)) {
        let now = self.cluster.now;
        let read_before = self.transport.clocks[node.index()].clock.read(now);
        touch(&mut self.transport.clocks[node.index()], now);
        let reads = self.transport.clocks[node.index()].clock.read(now);
        self.transport.note_clock_change(now, read_before, reads);
        self.cluster.clock_put(node, self.transport.clocks[node.index()].clock);

        let moves_timer = self.transport.retime(node, now);
        if self.cluster.is_recording() {
            for timer in self.transport.timers[node.index()].pending() {
                self.cluster.draw_timer(node, timer, None, &self.transport);
            }
        }
        let is_noticed = reads != read_before && self.notify(node, external::Event::ClockStep);
        if moves_timer || is_noticed {
            self.transport.effective.push(by);
        }
    }

    /// Ends an occurrence.
    pub fn end(&mut self, planned: usize) {
        if !self.machines.end(planned) {
            return;
        }
        self.blocks_no_more(planned);
        self.release(planned);
        self.cluster.narrate(|chronicle, now| chronicle.fault_ends(now, planned));
        let healed = self.transport.network.heal_where(|cut| cut.by == planned);
        self.on_healed_links(healed);
        let released = self.transport.holds.release(planned, |_| true);
        self.transport.redeliver(self.cluster.now, released);
        self.transport.network.unchange(planned);
        self.degraded.retain(|degraded| degraded.by != planned);
        self.clients.untested.retain(|by| *by != planned);
        self.heal_clients(planned);
        let ended = self.transport.active_faults.end(planned, |_| true);
        let nodes: Vec<NodeId> = ended.iter().map(|active| active.node).collect();
        self.note_injection(planned, &nodes, false);
        self.on_healed_nodes(ended);
    }

    /// Restores nodes whose faults have ended.
    pub fn on_healed_nodes(&mut self, ended: Vec<ActiveFault>) {
        for ActiveFault { by, node, node_fault } in ended {
            match node_fault {
                NodeFault::Paused | NodeFault::Slow(_) => self.on_resumed(node),
                NodeFault::Killed => {
                    if self.transport.active_faults.of(node).all(|left| left.node_fault != NodeFault::Killed) {
                        self.notify(node, external::Event::Restart);
                    }
                }
                NodeFault::Stalled | NodeFault::Full => {
                    let is_full = self.transport.active_faults.of(node).any(|left| left.node_fault == NodeFault::Full);
                    self.nodes.disk(node).set_full(is_full);
                    self.transport.sync_again(node, self.cluster.now);
                }
                NodeFault::SlowSync(_) | NodeFault::Jumped(_) => {}
                NodeFault::Lies => {
                    let lies = self.transport.active_faults.lies(node).is_some();
                    self.nodes.disk(node).set_lying(lies);
                }
                NodeFault::Offset(amount) | NodeFault::Strobes { by: amount, off: true } => {
                    self.touch_clock(node, by, |wrong, now| wrong.shift(now, -amount));
                }
                NodeFault::Strobes { off: false, .. } => {}
                NodeFault::Drifts(ppm) => self.touch_clock(node, by, |wrong, now| wrong.drift(now, -ppm)),
                NodeFault::Frozen => self.touch_clock(node, by, |wrong, now| wrong.freeze(now, false)),
            }
        }
    }

    /// Adds a fault to the trace if no step would show it.
    fn note_injection(&mut self, planned: usize, nodes: &[NodeId], begins: bool) {
        let Planned { fault, ref action, .. } = self.plan[planned];
        let is_shown = match action {
            Action::Hold(_) | Action::Degrade(_) | Action::Order { lasts: true, .. } => false,
            Action::Node(node_fault) => node_fault.is_of_clock(),
            _ => true,
        };
        if self.cluster.recording.is_none() || is_shown {
            return;
        }
        let node = if let [node] = nodes { Some(*node) } else { None };
        self.cluster.note_period(node, begins, || self.setup.faults[fault].headline());
    }

    /// Draws faults that react to facts emitted in this step. Then counts the faults that had an effect. Each
    /// occurrence is counted once.
    #[cold]
    pub fn react(&mut self) {
        let mut tripped = std::mem::take(&mut self.cluster.judge.tripped);
        self.draws.sort_reactions(&mut tripped);
        for (fault, emitter) in tripped {
            let (now, declared) = (self.cluster.now, &self.setup.faults[fault]);
            if self.is_settling() {
                continue;
            }
            if let Some(planned) = self.draws.reacting(fault, declared, now, emitter) {
                self.faults[fault].scheduled += 1;
                self.transport.queue.push(planned.at, Event::Fault { planned: self.plan.len() });
                self.targets.wait(self.plan.len());
                self.plan.push(planned);
            }
        }
        self.transport.effective.append(&mut self.transport.network.effective);
        count_effective(&mut self.transport.effective, &mut self.plan, &mut self.faults);
        self.clients.untested.retain(|by| !self.plan[*by].effective);
    }
}

/// Counts the faults whose occurrences have had an effect, each occurrence once.
fn count_effective(effective: &mut Vec<usize>, plan: &mut [Planned], faults: &mut [FaultCount]) {
    for planned in effective.drain(..) {
        let known = std::mem::replace(&mut plan[planned].effective, true);
        if !known {
            faults[plan[planned].fault].effective += 1;
        }
    }
}
