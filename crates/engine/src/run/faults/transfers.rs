//! The fault `transfer`: an administrator asks the leader to hand its role over.

use crate::run::World;
use splitbrain_core::node::NodeId;
use splitbrain_core::node::order::Order;
use splitbrain_core::programs::external::Event;

pub fn transfer(world: &mut World, by: usize, successor: NodeId) {
    let timeout = world.harness.transfer_timeout.expect("the scenario was checked against its protocol");

    // An earlier fault of this instant may have ended the leader.
    let Some(leader) = world.leader() else { return fail(world, successor, "no node leads") };
    if leader == successor {
        let text = || format!("{successor} already leads, so it needs no transfer");
        return world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, text()));
    }
    if world.transport.active_faults.paused(leader).is_some() {
        return fail(world, successor, &format!("the leader {leader} is paused"));
    }
    if !world.ask_oracle(|oracle| oracle.is_voter(successor)) {
        return fail(world, successor, "it is not a voter");
    }

    world.cluster.narrate(|chronicle, now| chronicle.on_transfer_begun(now, leader, successor, Some(timeout)));
    if world.transport.active_faults.paused(successor).is_some() {
        world.cluster.narrate(|chronicle, _| chronicle.on_successor_paused());
    }
    if world.notify(leader, Event::Order(Order::Transfer(successor))) {
        world.transport.effective.push(by);
    }
}

fn fail(world: &mut World, successor: NodeId, why: &str) {
    let text = || format!("the transfer of leadership to {successor} fails: {why}");
    world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, text()));
    world.cluster.note_fault(None, text);
}
