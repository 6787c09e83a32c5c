//! The faults of single nodes that stay up: pauses, slow steps, faults of disks and clocks, and planted bugs.

use crate::cluster::clocks::Wrong;
use crate::faults::active::ActiveFault;
use crate::faults::declared::{Clock, ClockChange, Kind};
use crate::faults::plan::NodeFault;
use crate::run::faults::Disks;
use crate::run::{FaultEvent, World};
use serde_json::Value;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::external;
use splitbrain_core::spec::story::some_of;

/// Begins a fault at each of the nodes.
pub fn begin(world: &mut World, disks: &mut Disks, by: usize, nodes: &[NodeId], node_fault: NodeFault) {
    let unaffected: &[NodeId] = match node_fault {
        NodeFault::Offset(_) | NodeFault::Jumped(_) | NodeFault::Strobes { .. } => &world.harness.with_monotonic_clocks,
        NodeFault::Stalled | NodeFault::SlowSync(_) => &world.harness.ignoring_slow_disks,
        _ => &[],
    };
    let nodes: Vec<NodeId> = nodes.iter().copied().filter(|node| !unaffected.contains(node)).collect();
    if nodes.is_empty() {
        return;
    }

    let mut affected = Vec::new();
    for node in &nodes {
        if node_fault == NodeFault::Lies && !disks.may_lose(world, by, *node) {
            continue;
        }
        affected.push(*node);
        world.transport.active_faults.add(by, *node, node_fault);
        match node_fault {
            NodeFault::Paused | NodeFault::Slow(_) | NodeFault::Stalled | NodeFault::SlowSync(_) => {}
            NodeFault::Killed => {
                world.clients.on_possible_loss();
                if world.notify(*node, external::Event::Kill) {
                    world.transport.effective.push(by);
                }
            }
            NodeFault::Full => world.nodes.disk(*node).set_full(true),
            NodeFault::Lies => world.nodes.disk(*node).set_lying(true),
            NodeFault::Offset(amount) | NodeFault::Jumped(amount) | NodeFault::Strobes { by: amount, .. } => {
                touch_clock(world, *node, by, |wrong, now| wrong.shift(now, amount));
            }
            NodeFault::Drifts(ppm) => touch_clock(world, *node, by, |wrong, now| wrong.drift(now, ppm)),
            NodeFault::Frozen => touch_clock(world, *node, by, |wrong, now| wrong.freeze(now, true)),
        }
    }

    if !affected.is_empty() {
        world.cluster.narrate(|chronicle, now| chronicle.on_fault_begun(now, by, node_fault.describe(&affected)));
    }
    if let Some(period) = strobe_period(world, by) {
        world.transport.schedule(world.cluster.now + period, FaultEvent::Strobe { planned: by });
    }
}

/// Restores nodes whose faults have ended. Another occurrence of the same kind may still affect them.
pub fn restore(world: &mut World, ended: Vec<ActiveFault>) {
    for ActiveFault { by, node, node_fault } in ended {
        match node_fault {
            NodeFault::Paused | NodeFault::Slow(_) => world.on_resumed(node),
            NodeFault::Killed => {
                if world.transport.active_faults.of(node).all(|left| left.node_fault != NodeFault::Killed) {
                    world.notify(node, external::Event::Restart);
                }
            }
            NodeFault::Stalled | NodeFault::Full => {
                let is_full = world.transport.active_faults.of(node).any(|left| left.node_fault == NodeFault::Full);
                world.nodes.disk(node).set_full(is_full);
                world.transport.sync_again(node, world.cluster.now);
            }
            NodeFault::SlowSync(_) | NodeFault::Jumped(_) => {}
            NodeFault::Lies => {
                let lies = world.transport.active_faults.lies(node).is_some();
                world.nodes.disk(node).set_lying(lies);
            }
            NodeFault::Offset(amount) | NodeFault::Strobes { by: amount, off: true } => {
                touch_clock(world, node, by, |wrong, now| wrong.shift(now, -amount));
            }
            NodeFault::Strobes { off: false, .. } => {}
            NodeFault::Drifts(ppm) => touch_clock(world, node, by, |wrong, now| wrong.drift(now, -ppm)),
            NodeFault::Frozen => touch_clock(world, node, by, |wrong, now| wrong.freeze(now, false)),
        }
    }
}

/// Lets the next timer of a node expire. If it did so without a jump of the clock, the node would break its own
/// settings, and checks would blame the protocol.
pub fn time_out(world: &mut World, by: usize, node: NodeId) {
    let Some(due) = world.transport.timers[node.index()].next_reading() else { return };
    let left = due.saturating_sub(world.transport.clocks[node.index()].clock.read(world.cluster.now));
    let amount = i64::try_from(left.0).unwrap_or(i64::MAX);

    world.transport.active_faults.add(by, node, NodeFault::Jumped(amount));
    touch_clock(world, node, by, |wrong, now| wrong.shift(now, amount));
    let text = || format!("{node} times out {} early", left.rounded());
    world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, text()));
}

/// Returns the time between two jumps of a clock that jumps back and forth. Returns `None` for other faults.
fn strobe_period(world: &World, by: usize) -> Option<Nanos> {
    match &world.agenda.declared(by).kind {
        Kind::Clock(Clock { change: ClockChange::Strobe(strobe), .. }) => Some(strobe.period),
        _ => None,
    }
}

/// Makes clocks that jump back and forth jump once.
pub fn strobe(world: &mut World, by: usize) {
    let Some(period) = strobe_period(world, by) else { return };
    let mut goes_on = false;
    for node in NodeId::all(world.setup.nodes) {
        if let Some(amount) = world.transport.active_faults.turn(by, node) {
            goes_on = true;
            touch_clock(world, node, by, |wrong, now| wrong.shift(now, amount));
        }
    }
    if goes_on {
        world.transport.schedule(world.cluster.now + period, FaultEvent::Strobe { planned: by });
    }
}

fn touch_clock(world: &mut World, node: NodeId, by: usize, touch: impl FnOnce(&mut Wrong, Nanos)) {
    let now = world.cluster.now;
    let read_before = world.transport.clocks[node.index()].clock.read(now);
    touch(&mut world.transport.clocks[node.index()], now);
    let reads = world.transport.clocks[node.index()].clock.read(now);
    world.transport.note_clock_change(node, now, read_before, reads);
    world.cluster.clock_put(node, world.transport.clocks[node.index()].clock);

    let moves_timer = world.transport.retime(node, now);
    if world.cluster.is_recording() {
        for timer in world.transport.timers[node.index()].pending() {
            world.cluster.draw_timer(node, timer, None, &world.transport);
        }
    }
    let is_noticed = reads != read_before && world.notify(node, external::Event::ClockStep);
    if moves_timer || is_noticed {
        world.transport.effective.push(by);
    }
}

/// Makes a clock run at the true speed again. It keeps its offset: a jump would be another fault, which can break a
/// lease although the clock never ran too fast or too slow.
pub fn set_clock_right(world: &mut World, id: NodeId) {
    let now = world.cluster.now;
    let wrong = &mut world.transport.clocks[id.index()];
    if wrong.clock.ppm() != 0 {
        wrong.repair(now);
        let clock = wrong.clock;
        world.cluster.clock_put(id, clock);
        world.transport.note_clock_change(id, now, clock.read(now), clock.read(now));
        world.transport.retime(id, now);
    }
}

/// Replaces the planted bugs of nodes. Unlike other settings, these need no restart.
pub fn plant(world: &mut World, by: usize, nodes: &[NodeId], bugs: &[String]) {
    let bugs = if bugs.is_empty() { "none".to_owned() } else { bugs.join(", ") };
    let text = format!("the planted bugs of {} are now: {bugs}", some_of(nodes));
    world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, text));

    let change = Value::Object(world.agenda.declared(by).change_of_config(None)).to_string();
    for &node in nodes {
        if world.nodes.configure(node, &change, &mut world.cluster) {
            world.transport.effective.push(by);
        }
    }
}
