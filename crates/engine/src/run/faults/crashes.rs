//! Crashes and restarts. A node stays down until all crashes that have hit it are over.

use crate::faults::declared::Kind;
use crate::faults::plan::{NodeFault, Remains, Window};
use crate::run::faults::Injector;
use crate::run::{FaultEvent, PendingCrash, TimedTransport, World};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::external;

/// What keeps a node down.
#[derive(Clone, Copy, Default)]
pub(crate) struct Outage {
    /// The end of its longest crash.
    until: Nanos,
    /// The crash that declares a second one, after the restart.
    again: Option<PendingCrash>,
}

impl TimedTransport {
    /// Lets a crash keep a node down from now on. Returns whether that makes the outage longer.
    pub fn keep_down(&mut self, now: Nanos, node: NodeId, boot: u32, crash: PendingCrash) -> bool {
        let outage = &mut self.outages[node.index()];
        outage.again = outage.again.or(crash.again.map(|_| crash));

        let until = match crash.length {
            Window::For(length) => now + length,
            Window::UntilSettling | Window::Forever => Nanos(u64::MAX),
        };
        let is_longer = until > outage.until;
        outage.until = outage.until.max(until);

        if let Window::For(_) = crash.length {
            self.schedule(until, FaultEvent::Restart { node, boot });
        }
        is_longer
    }
}

impl Injector {
    /// Counts a node among those that fail in this run. Returns `false` if the design does not tolerate that.
    pub(super) fn reserve_failure(&mut self, world: &World, node: NodeId) -> bool {
        let Some(design) = world.harness.design.as_ref().filter(|_| !self.failed.contains(&node)) else { return true };
        let is_tolerated = design.tolerates(&[&self.failed[..], &[node]].concat());
        self.failed.extend(is_tolerated.then_some(node));
        is_tolerated
    }

    pub fn crash_target(&mut self, world: &mut World, node: NodeId, mut crash: PendingCrash) {
        // A crash that the user has written happens anyway, but it leaves fewer to a search.
        if world.harness.design.is_some() && !self.failed.contains(&node) {
            self.failed.push(node);
        }
        world.clients.on_possible_loss();
        let is_kill = matches!(world.agenda.declared(crash.by).kind, Kind::Kill(_));
        world.transport.expect_outage(node, is_kill, world.cluster.is_up(node));
        if !world.cluster.is_up(node) {
            return self.crash_while_down(world, node, crash);
        }

        // A node waits for only one point inside a step. Whichever crash comes first takes the others along.
        if let Some(waiting) = world.transport.pending_crashes[node.index()] {
            if crash.inside.is_some() {
                return self.queued_crashes.push((node, crash));
            }
            world.cluster.disarm_crash(node);
            self.queued_crashes.push((node, waiting));
        }

        // A stalled disk has received no part of the latest changes to a page cache.
        let is_stalled = world.transport.active_faults.no_sync_completes(node).is_some();
        if matches!(crash.remains, Remains::Nothing) && is_stalled {
            crash.remains = Remains::Exactly(0);
        }

        world.transport.pending_crashes[node.index()] = Some(crash);
        match crash.inside {
            Some(crash_point) => world.cluster.crash_point(node, crash_point, crash.remains, &mut *world.nodes),
            None => world.nodes.crash(node, crash.remains, &mut world.cluster, &mut world.transport),
        }
    }

    /// Handles a crash of a node that is already down. A node that had halted on a damaged disk starts with a new one.
    fn crash_while_down(&mut self, world: &mut World, node: NodeId, crash: PendingCrash) {
        let had_halted = world.cluster.slots[node.index()].halted;
        let is_changed = self.disks.refit(world, node, crash.by);

        let is_longer = world.transport.keep_down(world.cluster.now, node, world.cluster.boot(node), crash);
        if is_changed || is_longer && !had_halted {
            world.transport.effective.push(crash.by);
        }
    }

    /// Forgets the crashes that wait for a step of a node.
    pub fn disarm_crashes(&mut self, world: &mut World, node: NodeId) {
        world.cluster.disarm_crash(node);
        world.transport.pending_crashes[node.index()] = None;
        self.queued_crashes.retain(|(other, _)| *other != node);
    }

    /// Handles the crash of a node. The events in its inbox are lost.
    pub fn on_node_crashed(&mut self, world: &mut World, node: NodeId, by: Option<usize>) {
        if let Some(by) = by {
            self.disks.refit(world, node, by);
        }
        for (_, crash) in self.queued_crashes.extract_if(.., |(other, _)| *other == node).collect::<Vec<_>>() {
            self.crash_while_down(world, node, crash);
        }

        world.empty_inbox(node);
        self.blockade.review(world);
    }

    /// Restarts a node at the end of a crash, unless another one lasts longer. Arms the second crash, if there is one.
    pub fn on_crash_ended(&mut self, world: &mut World, node: NodeId) {
        let Outage { until, again } = world.transport.outages[node.index()];
        if world.cluster.now < until || !can_start(world, node) {
            return;
        }

        if let Some(crash @ PendingCrash { again: Some(crash_point), remains, .. }) = again {
            world.transport.pending_crashes[node.index()] = Some(PendingCrash { again: None, ..crash });
            world.cluster.crash_point(node, crash_point, remains, &mut *world.nodes);
        }
        self.start(world, node);
    }

    /// Restarts a node now, however long its crashes would last.
    pub fn restart(&mut self, world: &mut World, node: NodeId) {
        if can_start(world, node) {
            self.start(world, node);
        }
    }

    /// Starts a node. If it finds a corrupted record, the faults that caused it had an effect.
    pub fn start(&mut self, world: &mut World, node: NodeId) {
        assert!(!world.cluster.is_up(node), "only a node that is down can start");
        world.clients.on_possible_loss();
        let corrupted = world.nodes.disk(node).is_corrupted();
        world.transport.outages[node.index()] = Outage::default();
        world.transport.expect_outage(node, false, false);
        world.nodes.start(node, &mut world.cluster, &mut world.transport);

        self.blockade.on_started(world, node);
        self.deliver_damage(world, node);
        if corrupted {
            self.disks.on_corruption_found(world, node);
        }

        // The machine has forgotten that its processes must stay dead.
        let killed = world.transport.active_faults.find(node, |fault| (fault == NodeFault::Killed).then_some(()));
        if let Some((by, ())) = killed
            && world.notify(node, external::Event::Kill)
        {
            world.transport.effective.push(by);
        }
    }
}

fn can_start(world: &World, node: NodeId) -> bool {
    !world.cluster.is_up(node) && !world.cluster.slots[node.index()].halted
}
