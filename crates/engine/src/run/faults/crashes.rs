//! Crashes and restarts. A node stays down until all crashes that have hit it are over.

use crate::faults::declared::Kind;
use crate::faults::plan::{NodeFault, Remains, Window};
use crate::run::event::{Event, PendingCrash};
use crate::run::timed::TimedRun;
use crate::run::transport::TimedTransport;
use splitbrain_core::node::{Nanos, NodeId, Revision, external};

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
            self.queue.push(until, Event::Restart { node, boot });
        }
        is_longer
    }
}

impl TimedRun<'_> {
    pub fn crash_target(&mut self, node: NodeId, mut crash: PendingCrash) {
        let is_kill = matches!(self.setup.faults[self.plan[crash.by].fault].kind, Kind::Kill(_));
        self.transport.expect_outage(node, is_kill, self.cluster.is_up(node));
        if !self.cluster.is_up(node) {
            return self.crash_while_down(node, crash);
        }

        // A node waits for only one point inside a step. Whichever crash comes first takes the others along.
        if let Some(waiting) = self.transport.pending_crashes[node.index()] {
            if !self.faults_compose {
                return;
            }
            if crash.inside.is_some() {
                return self.queued_crashes.push((node, crash));
            }
            self.cluster.disarm_crash(node);
            self.queued_crashes.push((node, waiting));
        }

        // A stalled disk has received no part of the latest changes to a page cache. Earlier releases always lost them.
        let is_stalled = self.transport.active_faults.no_sync_completes(node).is_some();
        if matches!(crash.remains, Remains::Nothing) && (is_stalled || self.cluster.revision <= Revision::Fourth) {
            crash.remains = Remains::Exactly(0);
        }

        self.transport.pending_crashes[node.index()] = Some(crash);
        match crash.inside {
            Some(crash_point) => self.cluster.crash_point(node, crash_point, crash.remains, &mut *self.nodes),
            None => self.nodes.crash(node, crash.remains, &mut self.cluster, &mut self.transport),
        }
    }

    /// Handles a crash of a node that is already down. A node that had halted on a damaged disk starts with a new one.
    fn crash_while_down(&mut self, node: NodeId, crash: PendingCrash) {
        let had_halted = self.cluster.slots[node.index()].halted;
        let is_changed = self.refit(node, crash.by);

        let holds = self.faults_compose || had_halted && is_changed;
        let is_longer = holds && self.transport.keep_down(self.cluster.now, node, self.cluster.boot(node), crash);
        if is_changed || is_longer && !had_halted {
            self.transport.effective.push(crash.by);
        }
    }

    /// Forgets the crashes that wait for a step of a node.
    pub fn disarm_crashes(&mut self, node: NodeId) {
        self.cluster.disarm_crash(node);
        self.transport.pending_crashes[node.index()] = None;
        self.queued_crashes.retain(|(other, _)| *other != node);
    }

    /// Handles the crash of a node. The events in its inbox are lost.
    pub fn on_node_crashed(&mut self, node: NodeId, by: Option<usize>) {
        if let Some(by) = by {
            self.refit(node, by);
        }
        for (_, crash) in self.queued_crashes.extract_if(.., |(other, _)| *other == node).collect::<Vec<_>>() {
            self.crash_while_down(node, crash);
        }

        if !self.faults_compose {
            self.transport.active_faults.wake(node);
        }
        self.on_resumed(node);
        self.review_blockade();
    }

    /// Restarts a node at the end of a crash, unless another one lasts longer. Arms the second crash, if there is one.
    pub fn on_crash_ended(&mut self, node: NodeId) {
        let Outage { until, again } = self.transport.outages[node.index()];
        if self.cluster.now < until || !self.can_start(node) {
            return;
        }

        if let Some(crash @ PendingCrash { again: Some(crash_point), remains, .. }) = again {
            self.transport.pending_crashes[node.index()] = Some(PendingCrash { again: None, ..crash });
            self.cluster.crash_point(node, crash_point, remains, &mut *self.nodes);
        }
        self.start(node);
    }

    /// Restarts a node now, however long its crashes would last.
    pub fn restart(&mut self, node: NodeId) {
        if self.can_start(node) {
            self.start(node);
        }
    }

    fn can_start(&self, node: NodeId) -> bool {
        !self.cluster.is_up(node) && !self.cluster.slots[node.index()].halted
    }

    /// Starts a node. If it finds a corrupted record, the faults that caused it had an effect.
    pub fn start(&mut self, node: NodeId) {
        let corrupted = self.nodes.disk(node).is_corrupted();
        self.transport.outages[node.index()] = Outage::default();
        self.transport.expect_outage(node, false, false);
        self.nodes.start(node, &mut self.cluster, &mut self.transport);
        self.blocks_until_started(node);
        self.deliver_damage(node);
        if corrupted {
            self.transport.effective.append(&mut self.corrupted[node.index()]);
        }

        // The machine has forgotten that its processes must stay dead.
        let killed = self.transport.active_faults.find(node, |fault| (fault == NodeFault::Killed).then_some(()));
        if let Some((by, ())) = killed.filter(|_| self.faults_compose)
            && self.notify(node, external::Event::Kill)
        {
            self.transport.effective.push(by);
        }
    }
}
