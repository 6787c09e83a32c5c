//! Injects planned faults, ends them, and counts which of them had an effect.

use crate::erased::Blueprint;
use crate::faults::declared::Kind;
use crate::faults::frozen::frozen;
use crate::faults::plan::{Action, NodeFault, Remains, Window};
use crate::run::faults::{
    Blockade, Degrades, Disks, Lasting, Machines, Membership, Targets, guests, link_faults, machines, node_faults,
    transfers,
};
use crate::run::{FaultEvent, PendingCrash, Setup, World};
use splitbrain_core::node::{Nanos, NodeId};

/// The effects of the faults that have begun. Each part has the state of one kind of fault, and the methods that need
/// no other part. The methods of the injector combine them.
///
/// The effects that every step of a node must see, such as pauses and cut links, are in the transport instead.
pub(crate) struct Injector {
    pub disks: Disks,
    pub lasting: Lasting,
    pub machines: Machines,
    pub(super) targets: Targets,
    pub(super) membership: Membership,
    pub(super) degrades: Degrades,
    pub(super) blockade: Blockade,
    /// The crashes that take effect with the one for which their node waits.
    pub(super) queued_crashes: Vec<(NodeId, PendingCrash)>,
    /// The nodes that count against the failure limits of a design.
    pub(super) failed: Vec<NodeId>,
}

impl Injector {
    pub fn new(setup: &Setup, blueprint: &Blueprint) -> Self {
        Injector {
            disks: Disks::new(setup, blueprint),
            lasting: Lasting::new(setup.nodes, blueprint.cut_off),
            machines: Machines::default(),
            targets: Targets::new(&setup.faults),
            membership: Membership::new(&blueprint.first_members),
            degrades: Degrades::default(),
            blockade: Blockade::default(),
            queued_crashes: Vec::new(),
            failed: Vec::new(),
        }
    }

    #[inline(never)]
    pub fn handle(&mut self, world: &mut World, event: FaultEvent) {
        world.transport.disturbed |= !matches!(event, FaultEvent::Ahead { .. } | FaultEvent::Begin { .. });
        match event {
            // A nemesis has ended the faults early.
            FaultEvent::Ahead { .. } | FaultEvent::Begin { .. } if world.cluster.now >= world.faults_end => {}
            FaultEvent::Ahead { planned } => {
                world.agenda.queue_next(&mut world.transport);
                self.inject(world, planned);
            }
            FaultEvent::Begin { planned } => self.inject(world, planned),
            FaultEvent::Struck => self.carry_out_strikes(world),
            FaultEvent::Strobe { planned } => node_faults::strobe(world, planned),
            // After the end of the faults, the remaining faults belong to nodes that do not heal.
            _ if world.agenda.is_closed() => {}
            FaultEvent::Swizzle { planned, node, gone } => link_faults::on_swizzle(world, planned, node, gone),
            FaultEvent::Quiet { until } => self.begin_quiet_period(world, until),
            FaultEvent::End { planned } => self.end(world, planned),
            FaultEvent::Restart { node, boot } if boot == world.cluster.boot(node) => self.on_crash_ended(world, node),
            // The node has restarted since that crash.
            FaultEvent::Restart { .. } => {}
        }
    }

    /// Learns of an occurrence that a nemesis has queued.
    pub fn expect(&mut self, planned: usize) {
        self.targets.wait(planned);
    }

    /// Handles what an event has left behind: facts that trigger faults, effects of faults, and crashes.
    #[cold]
    pub fn after_step(&mut self, world: &mut World) {
        world.adopt_failpoint();
        self.disks.discount_kept_disks(world);
        self.react(world);
        for (node, by) in std::mem::take(&mut world.transport.crashed_nodes) {
            self.on_node_crashed(world, node, by);
        }
        if world.transport.disturbed {
            world.review_stability();
        } else if world.transport.has_new_stall {
            world.review_reachability();
        }
    }

    /// Draws faults that react to facts emitted in this step. Then counts the faults that had an effect.
    fn react(&mut self, world: &mut World) {
        let World { agenda, cluster, transport, clients, .. } = world;
        for planned in agenda.add_reactions(std::mem::take(&mut cluster.judge.tripped), cluster.now) {
            transport.schedule(agenda[planned].at, FaultEvent::Begin { planned });
            self.targets.wait(planned);
        }

        transport.effective.append(&mut transport.network.effective);
        transport.effective.drain(..).for_each(|planned| agenda.count_effective(planned));
        clients.untested.retain(|by| !agenda[*by].effective);
    }

    /// Injects a planned fault, or defers it until there is a leader.
    #[cold]
    fn inject(&mut self, world: &mut World, planned: usize) {
        if self.machines.is_quiet(world.cluster.now) {
            world.transport.disturbed = true;
            return self.postpone(world, planned);
        }

        // A fault that waits for a leader disturbs nothing, so it must not restart the time limit for an election.
        let Some(mut nodes) = self.resolve(world, planned) else {
            world.agenda.count_of(planned).deferred += 1;
            self.targets.wait(planned);
            return world.transport.awaiting_leader.push(planned);
        };
        if !self.keep_within_failures(world, planned, &mut nodes) {
            return;
        }
        world.transport.disturbed = true;

        // A node without processes ends as in a crash. Only its connections show the difference.
        let is_kill = world.agenda[planned].action == Action::Node(NodeFault::Killed);
        if is_kill && world.transport.network.carries_packets && !machines::have_processes(world) {
            let crash = Action::Crash { inside: None, again: None, remains: Remains::Nothing };
            world.agenda.replace_action(planned, crash);
        }

        let (fault, length) = (world.agenda.declared(planned), world.agenda[planned].length);
        let mut action = world.agenda[planned].action.clone();
        world.agenda.count_applied(planned, world.cluster.now);
        if let Some(recording) = &mut world.cluster.recording {
            let (planned, count) = (&world.agenda[planned], world.setup.nodes);
            recording.faults.extend(frozen(fault, planned, &nodes, world.cluster.now, count));
        }

        // The fault of a failpoint begins only when a call reaches it.
        if let Action::Arm(failpoint) = &action {
            return self.machines.arm(world, planned, nodes, failpoint);
        }

        narrate_trigger(world, planned);
        if let Action::Degrade(links) = &mut action {
            links.iter_mut().for_each(|links| link_faults::cut_clients(world, planned, links));
            if self.end_replaced(world, planned, links, &nodes) {
                return;
            }
        } else if let Some(links) = action.links_mut() {
            link_faults::cut_clients(world, planned, links);
        }

        if length == Window::Forever {
            self.lasting.add(world, planned, action.clone(), &nodes);
        }
        if matches!(&world.agenda.declared(planned).kind, Kind::Crash(crash) if crash.stays_down) {
            self.lasting.keep_down(&nodes);
        }
        self.machines.begin(world, planned, length);
        note_injection(world, planned, &nodes, true);
        link_faults::narrate(world, planned, &action, &nodes);
        self.blockade.on_begun(world, planned, &nodes);

        // A crash may wait for a later step, so its length counts from there.
        let is_crash = matches!(action, Action::Crash { .. });
        self.apply(world, planned, action, &nodes);
        if !is_crash && let Window::For(length) = length {
            world.transport.schedule(world.cluster.now + length, FaultEvent::End { planned });
        }
        if !fault.kind.is_repair() {
            world.resume_clients(planned);
        }
    }

    /// Removes the nodes that a crash must spare. Returns whether the fault still happens.
    fn keep_within_failures(&mut self, world: &mut World, planned: usize, nodes: &mut Vec<NodeId>) -> bool {
        if !matches!(&world.agenda.declared(planned).kind, Kind::Crash(crash) if crash.within_failures) {
            return true;
        }
        nodes.retain(|node| self.reserve_failure(world, *node));
        !nodes.is_empty()
    }

    /// Carries out the action of the occurrence `by`.
    fn apply(&mut self, world: &mut World, by: usize, action: Action, nodes: &[NodeId]) {
        match action {
            Action::Crash { inside, again, remains } => {
                let crash = PendingCrash { by, length: world.agenda[by].length, inside, again, remains };
                nodes.iter().for_each(|node| self.crash_target(world, *node, crash));
            }
            Action::Node(node_fault) => node_faults::begin(world, &mut self.disks, by, nodes, node_fault),
            Action::Corrupt(word) => self.disks.corrupt(world, by, nodes, word),
            Action::Rot(draw) => self.disks.rot(world, by, nodes, draw),
            Action::Cut(links) => link_faults::cut(world, by, links, nodes),
            Action::Hold(links) => link_faults::hold(world, by, links, nodes),
            Action::Degrade(links) => self.degrades.begin(world, by, links, nodes),
            Action::Order { order, lasts } => self.order_all(world, by, nodes, order, lasts),
            Action::Restart { only_down } => self.restart_or_reboot(world, by, nodes, only_down),
            Action::Resume => self.resume_early(world, by, nodes),
            Action::Heal(heal) => self.heal_early(world, by, nodes, &heal),
            Action::Request => guests::send_request(world, by, nodes),
            Action::Plant(bugs) => node_faults::plant(world, by, nodes, &bugs),
            Action::Timeout => nodes.iter().for_each(|node| node_faults::time_out(world, by, *node)),
            Action::Members => self.membership.want_members(world, by, nodes),
            Action::Join => self.membership.join(world, by, nodes),
            Action::Leave => self.membership.leave(world, by, nodes),
            Action::Transfer => nodes.iter().for_each(|successor| transfers::transfer(world, by, *successor)),
            Action::Walk(rules) => world.begin_walk(by, &rules),
            Action::Arm(_) => unreachable!("a failpoint waits for its call"),
        }
    }

    /// Ends an occurrence, unless it has ended early.
    fn end(&mut self, world: &mut World, planned: usize) {
        self.machines.end(planned);
        if world.agenda.was_cut_short(planned) {
            return;
        }

        self.blockade.on_ended(world, planned);
        world.clients.on_possible_loss();
        self.machines.release(world, planned);
        world.cluster.narrate(|chronicle, now| chronicle.on_fault_ended(now, planned));

        let healed = world.transport.network.heal_where(|cut| cut.by == planned);
        link_faults::on_healed(world, healed);
        let released = world.transport.holds.release(planned, |_| true);
        world.transport.redeliver(world.cluster.now, released);
        world.transport.network.unchange(planned);
        self.degrades.end(planned);
        world.end_walk(Some(planned));
        world.clients.untested.retain(|by| *by != planned);
        link_faults::heal_clients(world, planned);

        let ended = world.transport.active_faults.end(planned, |_| true);
        let nodes: Vec<NodeId> = ended.iter().map(|active| active.node).collect();
        note_injection(world, planned, &nodes, false);
        node_faults::restore(world, ended);
    }

    /// Ends an occurrence now. The event of its planned end then does nothing.
    pub fn end_early(&mut self, world: &mut World, planned: usize) {
        self.end(world, planned);
        world.agenda.cut_short(planned);
    }
}

/// Names the node whose fact has triggered a fault that occurs once. It need not be the node that the fault hits.
fn narrate_trigger(world: &mut World, planned: usize) {
    let fault = world.agenda.declared(planned);
    if let (Some(fact), Some(emitter)) = (&fault.timing.when, world.agenda[planned].emitter) {
        let when = match fault.timing.after.filter(|after| after.max > Nanos::ZERO) {
            Some(after) if after.min == after.max => format!(" {} earlier", after.min),
            Some(after) => format!(" {} to {} earlier", after.min, after.max),
            None => String::new(),
        };
        let text = || format!("{emitter} has emitted {fact}{when}, which triggers `{}`", fault.headline());
        world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, text()));
    }
}

/// Adds a fault to the trace if no step would show it.
fn note_injection(world: &mut World, planned: usize, nodes: &[NodeId], begins: bool) {
    let is_shown = match &world.agenda[planned].action {
        Action::Hold(_) | Action::Degrade(_) | Action::Order { lasts: true, .. } => false,
        Action::Node(node_fault) => node_fault.is_of_clock(),
        _ => true,
    };
    if world.cluster.recording.is_none() || is_shown {
        return;
    }
    let node = if let [node] = nodes { Some(*node) } else { None };
    world.cluster.note_period(node, begins, || world.agenda.declared(planned).headline());
}
