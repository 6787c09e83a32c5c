//! Arms failpoints, and carries out their faults when programs have reached them.

use crate::faults::declared::Failpoint;
use crate::faults::plan::{Action, NodeFault, Remains, Window};
use crate::run::event::{Event, PendingCrash};
use crate::run::timed::TimedRun;
use splitbrain_core::node::failpoints::{Armed, FailpointAction, Failpoints, Strike};
use splitbrain_core::node::{NodeId, external};
use std::cell::RefMut;

impl TimedRun<'_> {
    pub fn failpoints(&self) -> RefMut<'_, Failpoints> {
        self.cluster.slots[0].surroundings.failpoints.borrow_mut()
    }

    /// Returns how often failpoints have struck, even if their faults have not begun.
    pub fn strikes(&self) -> u64 {
        self.machines.strikes + self.failpoints().struck.len() as u64
    }

    pub fn arm(&mut self, by: usize, nodes: Vec<NodeId>, failpoint: &Failpoint) {
        self.note_strike(by, false);

        // A repeated fault must not pile up while its call does not come.
        let is_same = |armed: &Armed| self.plan[armed.by].fault == self.plan[by].fault && armed.nodes == nodes;
        if self.failpoints().armed.iter().any(is_same) {
            return;
        }

        let (selector, spared) = (failpoint.selector(), failpoint.skip.unwrap_or(0));
        self.failpoints().armed.push(Armed {
            by,
            nodes,
            selector,
            spared,
            side: failpoint.side,
            action: failpoint.does,
        });
    }

    /// A mistake in a name must not let a search pass.
    fn note_strike(&mut self, by: usize, has_struck: bool) {
        let fault = &self.setup.faults[self.plan[by].fault];
        self.machines.patterns.note(&format!("a call reaches the {}", fault.headline()), has_struck);
    }

    pub fn carry_out_strikes(&mut self) {
        let struck = std::mem::take(&mut self.failpoints().struck);
        self.machines.strikes += struck.len() as u64;
        struck.into_iter().for_each(|strike| self.carry_out(strike));
    }

    fn carry_out(&mut self, strike: Strike) {
        let (by, node, length) = (strike.by, strike.call.node, self.plan[strike.by].length);
        let lasts =
            if let Window::For(length) = length { format!(", for {}", length.rounded()) } else { String::new() };
        let text = format!("reaches a failpoint: {}{lasts}", strike.describe());
        self.cluster.narrate(|chronicle, now| chronicle.strikes(now, format!("{node} {text}")));
        self.cluster.note_fault(Some(node), || text);
        self.note_strike(by, true);
        self.transport.effective.push(by);
        self.machines.begin(by, length);

        let nodes =
            if strike.action == FailpointAction::CrashAll { NodeId::all(self.members).collect() } else { vec![node] };
        self.blocks_from_now(by, &nodes);
        match strike.action {
            FailpointAction::Kill => self.begin_node_faults(by, &nodes, NodeFault::Killed),
            FailpointAction::Crash | FailpointAction::CrashAll => {
                nodes.into_iter().for_each(|node| self.cut_power(by, node))
            }
            // The supervisor has done the others.
            FailpointAction::Stall | FailpointAction::Pause => self.machines.halts.push((by, node)),
            _ => {}
        }

        if let Window::For(length) = length {
            self.transport.queue.push(self.cluster.now + length, Event::End { planned: by });
        }
    }

    fn cut_power(&mut self, by: usize, node: NodeId) {
        // The records describe the page cache, so all of them stay. The next start decides what the disk has kept.
        let (length, remains) = (self.plan[by].length, Remains::Exactly(u64::MAX));
        let crash = PendingCrash { by, length, inside: None, again: None, remains };
        if !self.cluster.is_up(node) {
            return self.crash_target(node, crash);
        }

        let Action::Arm(failpoint) = &self.plan[by].action else { unreachable!("only a failpoint strikes") };
        self.failpoints().disk_states.insert(node, failpoint.choice.expect("the plan has drawn it"));

        if !self.faults_compose {
            self.disarm_crashes(node);
        }
        self.crash_target(node, crash);
    }

    /// Lets the threads continue that an occurrence holds, if there are any.
    pub fn release(&mut self, by: usize) {
        self.machines.halts.retain(|(other, _)| *other != by);
        if !self.failpoints().holding.remove(&by) {
            return;
        }

        NodeId::all(self.setup.nodes).for_each(|node| _ = self.notify(node, external::Event::Release));
    }

    /// Ends all failpoints, and returns the occurrences that have not struck.
    pub fn end_failpoints(&mut self) -> Vec<usize> {
        self.carry_out_strikes();
        let holding = self.failpoints().holding.clone();
        holding.into_iter().for_each(|by| self.release(by));
        self.failpoints().armed.drain(..).map(|armed| armed.by).collect()
    }
}
