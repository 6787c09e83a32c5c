//! The fault `request`: an additional client, the guest, performs one operation.

use crate::run::World;
use splitbrain_core::node::NodeId;

pub fn send_request(world: &mut World, by: usize, nodes: &[NodeId]) {
    assert!(nodes.len() <= 1, "a request has one client");
    // The target `follower` can be nobody.
    let &[node] = nodes else { return };

    let fault = world.agenda[by].fault;
    let seed = world.setup.seed;
    let now = world.cluster.now;
    let Some((guest, action)) = world.of_clients(|clients| clients.admit(fault, node, seed, now)) else { return };

    let (_, op, _) = world.clients.attempt(guest).expect("the guest has just begun");
    let text = world.of_clients(|clients| format!("{guest} asks {node} for `{}`", clients.operations.op_text(op)));
    world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, text));
    world.perform(guest, action);
    world.transport.effective.push(by);
}
