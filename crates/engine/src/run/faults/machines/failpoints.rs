//! Arms failpoints, and carries out their faults when programs have reached them.

use crate::faults::declared::Failpoint;
use crate::faults::plan::{Action, NodeFault, Remains, Window};
use crate::run::faults::machines::Halt;
use crate::run::faults::{Injector, Machines, node_faults};
use crate::run::{FaultEvent, PendingCrash, World};
use splitbrain_core::node::NodeId;
use splitbrain_core::programs::external;
use splitbrain_core::programs::failpoints::{Armed, FailpointAction, Strike};

impl Machines {
    /// Returns how often failpoints have struck, even if their faults have not begun.
    pub fn strikes(&self, world: &World) -> u64 {
        self.strikes + world.failpoints().struck.len() as u64
    }

    pub fn arm(&mut self, world: &mut World, by: usize, nodes: Vec<NodeId>, failpoint: &Failpoint) {
        self.note_strike(world, by, false);

        // A repeated fault must not pile up while its call does not come.
        let is_same = |armed: &Armed| world.agenda[armed.by].fault == world.agenda[by].fault && armed.nodes == nodes;
        if world.failpoints().armed.iter().any(is_same) {
            return;
        }

        let (selector, spared) = (failpoint.selector(), failpoint.skip.unwrap_or(0));
        world.failpoints().armed.push(Armed {
            by,
            nodes,
            selector,
            spared,
            side: failpoint.side,
            action: failpoint.does,
        });
    }

    /// A mistake in a name must not let a search pass.
    fn note_strike(&mut self, world: &World, by: usize, has_struck: bool) {
        let fault = world.agenda.declared(by);
        self.patterns.note(&format!("a call reaches the {}", fault.headline()), has_struck);
    }

    /// Returns the occurrences that have stopped threads of a node.
    pub fn halts_of(&self, node: NodeId) -> impl Iterator<Item = usize> {
        self.halts.iter().filter(move |halt| halt.node == node).map(|halt| halt.by)
    }

    /// Lets the threads continue that an occurrence holds, if there are any.
    pub fn release(&mut self, world: &mut World, by: usize) {
        self.halts.retain(|halt| halt.by != by);
        if !world.failpoints().holding.remove(&by) {
            return;
        }

        NodeId::all(world.setup.nodes).for_each(|node| _ = world.notify(node, external::Event::Release));
    }
}

impl Injector {
    pub fn carry_out_strikes(&mut self, world: &mut World) {
        let struck = std::mem::take(&mut world.failpoints().struck);
        self.machines.strikes += struck.len() as u64;
        struck.into_iter().for_each(|strike| self.carry_out(world, strike));
    }

    fn carry_out(&mut self, world: &mut World, strike: Strike) {
        let (by, node, length) = (strike.by, strike.call.node, world.agenda[strike.by].length);
        let lasts =
            if let Window::For(length) = length { format!(", for {}", length.rounded()) } else { String::new() };
        let text = format!("reaches a failpoint: {}{lasts}", strike.describe());
        world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, format!("{node} {text}")));
        world.cluster.note_fault(Some(node), || text);
        self.machines.note_strike(world, by, true);
        world.transport.effective.push(by);
        self.machines.begin(world, by, length);

        let nodes =
            if strike.action == FailpointAction::CrashAll { NodeId::all(world.members).collect() } else { vec![node] };
        self.blockade.on_begun(world, by, &nodes);
        match strike.action {
            FailpointAction::Kill => node_faults::begin(world, &mut self.disks, by, &nodes, NodeFault::Killed),
            FailpointAction::Crash | FailpointAction::CrashAll => {
                nodes.into_iter().for_each(|node| self.cut_power(world, by, node))
            }
            // The supervisor has done the others.
            FailpointAction::Stall | FailpointAction::Pause => self.machines.halts.push(Halt { by, node }),
            _ => {}
        }

        if let Window::For(length) = length {
            world.transport.schedule(world.cluster.now + length, FaultEvent::End { planned: by });
        }
    }

    fn cut_power(&mut self, world: &mut World, by: usize, node: NodeId) {
        // The records describe the page cache, so all of them stay. The next start decides what the disk has kept.
        let (length, remains) = (world.agenda[by].length, Remains::Exactly(u64::MAX));
        let crash = PendingCrash { by, length, inside: None, again: None, remains };
        if !world.cluster.is_up(node) {
            return self.crash_target(world, node, crash);
        }

        let Action::Arm(failpoint) = &world.agenda[by].action else { unreachable!("only a failpoint strikes") };
        world.failpoints().disk_states.insert(node, failpoint.choice.expect("the plan has drawn it"));
        self.crash_target(world, node, crash);
    }

    /// Ends all failpoints, and returns the occurrences that have not struck.
    pub fn end_failpoints(&mut self, world: &mut World) -> Vec<usize> {
        self.carry_out_strikes(world);
        let holding = world.failpoints().holding.clone();
        holding.into_iter().for_each(|by| self.machines.release(world, by));
        world.failpoints().armed.drain(..).map(|armed| armed.by).collect()
    }
}
