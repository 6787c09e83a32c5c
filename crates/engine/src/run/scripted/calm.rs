//! Lets a cluster go on without faults after a schedule.
//!
//! Any cluster stalls if its steps are removed. A part of a run shows a stall only if the nodes cannot recover from it.

use crate::erased::AnyOp;
use crate::run::schedule::ScheduleStep;
use crate::run::scripted::ScriptedRun;
use crate::run::scripted::names::Name;
use splitbrain_core::node::{Choices, Nanos, NodeId, Purpose, Stream};

/// A calm that has so many steps shows nothing, so that its cost has a limit.
const STEPS_MAX: u64 = 20_000;

/// The time after a schedule. Every new message arrives at once, and every timer on time.
#[derive(Clone, Copy, Debug)]
pub struct Calm {
    /// The time within which the nodes must stop waiting.
    pub limit: Nanos,
    /// Whether the messages that the schedule has not delivered are lost. Otherwise they arrive now.
    pub loses_messages: bool,
}

impl ScriptedRun {
    /// Lets the run stall if its nodes wait for something throughout a calm, in which clients make these `requests`.
    pub(in crate::run) fn wait_in(&mut self, calm: Calm, mut requests: Vec<&ScheduleStep<AnyOp>>) {
        let up = Vec::from_iter(NodeId::all(self.cluster.nodes()).map(|node| self.cluster.is_up(node)));
        if up.contains(&false) {
            return;
        }
        self.end_faults(calm);
        self.nodes.oracle().begin_bound();

        let (end, last_step) = (self.cluster.now + calm.limit, self.cluster.steps + STEPS_MAX);
        while self.cluster.judge.violation.is_none() && !self.nodes.oracle().is_at_rest(&up) {
            if self.cluster.steps > last_step {
                return;
            }
            let has_stepped = self.sync_any()
                || self.deliver_oldest()
                || requests.pop().map(|request| self.play_step(request)).is_some()
                || self.fire_earliest(end);
            if !has_stepped {
                self.waits_for = self.nodes.oracle().is_quiescent(&up).err();
                return;
            }
        }
    }

    fn end_faults(&mut self, calm: Calm) {
        self.transport.cuts.clear();
        if calm.loses_messages {
            self.transport.undelivered.iter_mut().for_each(|undelivered| undelivered.clear());
        }
        for node in NodeId::all(self.cluster.nodes()) {
            self.cluster.disarm_crash(node);
            *self.cluster.choices(node) = Choices::Seeded(Stream::new(0, Purpose::Fault, node.index() as u64));
        }
    }

    fn sync_any(&mut self) -> bool {
        let syncing = NodeId::all(self.cluster.nodes()).find(|node| self.nodes.disk(*node).syncing().is_some());
        syncing.is_some_and(|node| self.sync(node, None, false).is_ok())
    }

    fn deliver_oldest(&mut self) -> bool {
        let oldest = self.transport.undelivered.as_mut().and_then(|undelivered| undelivered.pop_front());
        oldest.map(|(channel, number)| self.try_to_deliver(channel, number)).is_some()
    }

    /// Lets the next timer expire, unless that is after the `end`.
    fn fire_earliest(&mut self, end: Nanos) -> bool {
        let now = self.cluster.now;
        let mut set: Vec<(Nanos, NodeId, Name)> = Vec::new();
        for node in NodeId::all(self.cluster.nodes()) {
            let clock = self.transport.clocks[node.index()].read(now);
            let timers = self.transport.timers[node.index()].iter();
            set.extend(timers.map(|(name, timer)| (now + timer.due.saturating_sub(clock), node, *name)));
        }

        let Some((due, node, timer)) = set.into_iter().min().filter(|(due, ..)| *due <= end) else { return false };
        (self.cluster.now, self.transport.timers_are_free) = (due, true);
        self.try_to_fire(node, timer)
    }
}
