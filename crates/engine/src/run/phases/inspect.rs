//! Stops a run at the moment of an inspection, and lets machines show their insides.
//!
//! Up to that moment, the run is the same as any other of its seed. What follows it means nothing to the checks.

use crate::cluster::nodes::Nodes;
use crate::cluster::state::Cluster;
use crate::cluster::transport::Transport;
use crate::observe::summary::Ending;
use crate::run::{Event, TimedRun, interrupt};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::external;
use splitbrain_core::programs::inspection::{Breakpoint, Inspection, Point};
use std::rc::Rc;

impl Cluster {
    pub fn inspection(&self) -> Option<Rc<Inspection>> {
        self.slots[0].surroundings.monitor.inspection.clone()
    }

    /// Returns whether a schedule must stop for an inspection before its next line, which may have a time.
    pub fn stops_before(&mut self, next: Option<Nanos>) -> bool {
        let Some(inspection) = self.inspection() else { return false };
        let next = next.unwrap_or(self.now);
        self.announce_step(&inspection, next);

        match inspection.moment {
            Breakpoint::Time(time) if next > time => {
                self.now = time.max(self.now);
                true
            }
            Breakpoint::Step(step) => self.steps >= step,
            Breakpoint::Time(_) | Breakpoint::Strike(_) | Breakpoint::End => false,
        }
    }

    fn announce_step(&self, inspection: &Inspection, time: Nanos) {
        inspection.now.set(Point { time, step: self.steps });
    }

    /// Lets the nodes write what they have, if the run has got to the moment. Returns whether it has.
    pub fn inspect(&mut self, inspection: &Inspection, nodes: &mut dyn Nodes, transport: &mut dyn Transport) -> bool {
        let end = Point { time: self.now, step: self.steps };
        let is_reached = match inspection.moment {
            Breakpoint::Time(time) => end.time >= time,
            Breakpoint::Step(step) => end.step >= step,
            Breakpoint::Strike(count) => inspection.findings.borrow().strikes >= count,
            Breakpoint::End => true,
        };
        inspection.findings.borrow_mut().end = end;
        inspection.findings.borrow_mut().is_reached = is_reached;

        for &node in inspection.nodes.iter().filter(|_| is_reached) {
            // Only the next start draws what a power failure has left. No program runs in it.
            if !self.is_up(node) && !self.slots[node.index()].halted {
                inspection.findings.borrow_mut().booted.push(node);
                nodes.start(node, self, transport);
            }
            if let Some(timer) = nodes.timer_for(node, external::Event::Inspect, transport).filter(|_| self.is_up(node))
            {
                nodes.fire(node, timer, self, transport);
            }
        }
        is_reached
    }
}

impl TimedRun<'_> {
    /// Handles events like [`TimedRun::run_until_enough`], but ends the run at the moment.
    #[cold]
    pub fn run_to_moment(&mut self, end: Nanos, enough: fn(&mut Self) -> bool) -> Option<Ending> {
        let inspection = self.inspection.clone().expect("the run is inspected");
        let stopped = Some(Ending::Undecided("stopped for an inspection".to_owned()));
        loop {
            let is_there = match inspection.moment {
                Breakpoint::Step(step) => self.world.cluster.steps >= step,
                Breakpoint::Strike(count) => self.faults.machines.strikes(&self.world) >= count,
                Breakpoint::Time(_) | Breakpoint::End => false,
            };
            if let Some(ending) = self.world.ending_so_far().or(stopped.clone().filter(|_| is_there)) {
                return Some(ending);
            }
            if self.limits.is_check_due()
                && let Some(ending) = self.check_limits(end)
            {
                return Some(ending);
            }
            if enough(self) {
                return None;
            }

            let time = if let Breakpoint::Time(time) = inspection.moment {
                Some(time).filter(|time| *time < end)
            } else {
                None
            };
            let Some(key) = self.world.transport.queue.pop_key_before(time.map_or(end, |time| time + Nanos(1))) else {
                self.world.cluster.now = time?.max(self.world.cluster.now);
                return stopped;
            };
            self.world.cluster.announce_step(&inspection, key.time());
            self.advance_slow(key);
        }
    }

    /// Carries out the inspection of a run that has ended, if it has one.
    pub fn inspect(&mut self) {
        let Some(inspection) = self.inspection.clone() else { return };
        let violation = self.world.cluster.judge.violation.take();
        inspection.findings.borrow_mut().strikes = self.faults.machines.strikes(&self.world);

        if self.world.cluster.inspect(&inspection, &mut *self.world.nodes, &mut self.world.transport)
            && let Some(errand) = &inspection.command
        {
            self.begin_errand(&inspection, inspection.nodes[0]);
            self.await_errand(&inspection, errand.timeout);
        }
        self.world.cluster.judge.violation = violation;
    }

    fn begin_errand(&mut self, inspection: &Inspection, node: NodeId) {
        let is_struck = self.world.failpoints().struck.iter().any(|strike| strike.call.node == node);
        let is_halted = self.faults.machines.halts_of(node).next().is_some();
        inspection.is_held.set(is_struck || is_halted || self.world.transport.active_faults.paused(node).is_some());

        // No fault may stop the command itself.
        self.world.failpoints().armed.clear();
        self.world.transport.active_faults.wake(node);
        self.world.on_resumed(node);
        self.faults.disarm_crashes(&mut self.world, node);

        if !self.world.notify(node, external::Event::Errand) {
            inspection.end_errand(Err(format!("cannot run, because {node} does not start")));
        }
    }

    /// Lets the machines and the network go on. Clients are silent, and no fault begins or ends.
    fn await_errand(&mut self, inspection: &Inspection, timeout: Nanos) {
        let end = self.world.cluster.now + timeout;
        while inspection.findings.borrow().exit.is_none() && !interrupt::is_set() {
            let Some(key) = self.world.transport.queue.pop_key_before(end) else {
                return inspection.end_errand(Err(format!("has not ended after {timeout}: see `--timeout`")));
            };
            let event = self.world.transport.queue.event(key);
            if matches!(event, Event::Deliver(_) | Event::Timer { .. } | Event::Synced { .. } | Event::PollInbox { .. })
            {
                self.advance_slow(key);
            }
        }
    }
}
