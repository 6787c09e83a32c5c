//! Chooses the nodes that survive the faults, heals them, and tells whether they have settled.

mod stall;

use crate::faults::plan::links_around;
use crate::faults::survivors::Survivors;
use crate::network::state::Cut;
use crate::run::World;
use crate::run::faults::{Injector, link_faults, node_faults};
use splitbrain_core::node::{ClientId, Need, NodeId, Purpose, Stream};
use splitbrain_core::spec::evidence::{Evidence, phrase};
use std::rc::Rc;

#[derive(Default)]
pub(crate) struct Recovery {
    /// For each node, whether it survives. Empty until the faults end.
    survivors: Rc<[bool]>,
}

impl Recovery {
    pub fn survivors(&self) -> Rc<[bool]> {
        self.survivors.clone()
    }

    /// Heals the survivors and disconnects all other nodes. Returns the idle clients.
    pub fn begin(&mut self, world: &mut World, faults: &mut Injector) -> Vec<ClientId> {
        let began = world.faults_end;
        world.cluster.now = began;
        faults.end_failpoints(world);
        world.tell_changed_messages();
        world.cluster.keep_story(&mut *world.nodes);
        world.close_stable_period();
        world.end_walk(None);

        find_corruption(world, faults);
        give_up_spare_nodes(world, faults);
        let healed = choose_survivors(world, faults);
        let survivors = faults.lasting.without_half_connected(world, &healed);
        assert!(survivors.iter().zip(&healed).all(|(survives, heals)| *heals || !survives), "every survivor heals");
        self.survivors = survivors.as_slice().into();
        world.agenda.close();

        self.heal_links(world, faults, &healed);
        world.heal_connections();
        world.transport.awaiting_leader.clear();
        let resting = world.clients.end_faults(began, &survivors);
        world.clients.block(false, began);
        world.transport.measures.close(began);

        for id in NodeId::all(world.setup.nodes) {
            faults.disarm_crashes(world, id);
            if healed[id.index()] {
                let ended = world.transport.active_faults.heal_node(id);
                node_faults::restore(world, ended);
                node_faults::set_clock_right(world, id);
                if !world.cluster.is_up(id) && !world.cluster.slots[id.index()].halted {
                    faults.start(world, id);
                }
            } else if !faults.lasting.cuts_off() && faults.lasting.is_gone(id) {
                faults.heal_partly(world, id);
            }
        }

        world.draw_health();
        self.tell_end_of_faults(world, faults);
        resting
    }

    fn tell_end_of_faults(&self, world: &mut World, faults: &Injector) {
        if world.cluster.chronicle.is_none() {
            return;
        }
        let outside = self.outside(world, faults);
        let (on_links, on_nodes) = (faults.lasting.occurrences(), &world.transport.active_faults);
        let lasts = |by| on_links.contains(&by) || on_nodes.nodes_of(by).next().is_some();
        world.cluster.narrate(|chronicle, now| chronicle.on_settling(now, lasts, &outside));
    }

    /// Heals the links, and then disconnects the nodes that do not heal.
    fn heal_links(&self, world: &mut World, faults: &Injector, heals: &[bool]) {
        let healed = world.transport.network.heal_all(faults.lasting.occurrences());
        link_faults::on_healed(world, healed);
        if !world.transport.client_cuts.is_empty() {
            world.transport.client_cuts.occurrences().into_iter().for_each(|by| link_faults::heal_clients(world, by));
        }
        let released = world.transport.holds.release_all();
        world.transport.redeliver(world.cluster.now, released);

        for outside in NodeId::all(world.setup.nodes) {
            if heals[outside.index()] || !faults.lasting.cuts_off() {
                continue;
            }
            for (to, from) in links_around(world.setup.nodes, &[outside], true, true) {
                world.cluster.on_links_changed(false, Some(SILENCE), &from, &to);
                world.transport.network.cut(Cut { effective: true, ..Cut::new(SILENCE, from, to) });
            }
        }

        let outside = self.outside(world, faults);
        if !outside.is_empty() {
            world.cluster.note_fault(None, || format!("all faults end except those of {}", outside.join(", ")));
        }
    }

    /// Chooses the survivors again if a half-working node has become a leader.
    pub fn follow_leaders(&mut self, world: &World, faults: &mut Injector) {
        self.survivors = faults.lasting.follow_leaders(world, &self.survivors).into();
    }

    /// Returns whether every client has completed its fresh operation and the survivors are quiescent.
    pub fn is_settled(&self, world: &mut World, faults: &Injector) -> bool {
        if !world.clients.settled() {
            return false;
        }

        // A protocol may go on using a half-working node, which has then caught up over its other links.
        let (survivors, lasting) = (&self.survivors, &faults.lasting);
        is_at_rest(world, faults, survivors)
            || lasting.with_half_working(world, survivors).is_some_and(|all| is_at_rest(world, faults, &all))
    }

    /// Returns whether the survivors know everything that was known when the limit began, even if they are not
    /// quiescent.
    pub fn keeps_up(&self, world: &mut World, faults: &Injector) -> bool {
        world.ask_oracle(|oracle| oracle.keeps_up(&self.survivors)) && remains(world, faults, &self.survivors).is_none()
    }
}

fn is_at_rest(world: &mut World, faults: &Injector, nodes: &[bool]) -> bool {
    world.ask_oracle(|oracle| oracle.is_at_rest(nodes)) && remains(world, faults, nodes).is_none()
}

/// Describes data that a survivor should have removed from its disk. Returns `None` if a disk has lost synced
/// records, because this can prevent other nodes from removing theirs.
fn remains(world: &World, faults: &Injector, survivors: &[bool]) -> Option<Evidence> {
    if faults.disks.is_any_lossy() {
        return None;
    }
    let within = NodeId::all(world.setup.nodes).filter(|id| survivors[id.index()]);
    let remains = |id: NodeId| world.nodes.remains(id, survivors);
    within.filter_map(|id| remains(id).map(|what| phrase!("{id}: {what}"))).next()
}

/// Starts the nodes that are down with a corrupted disk. This must happen before the survivors are chosen, because
/// only the protocol knows whether such a node can recover.
fn find_corruption(world: &mut World, faults: &mut Injector) {
    for id in NodeId::all(world.setup.nodes) {
        let slot = &world.cluster.slots[id.index()];
        let corrupted = world.nodes.disk(id).is_corrupted();
        if corrupted && !slot.is_up && !slot.halted && !faults.lasting.is_gone(id) {
            faults.start(world, id);
        }
    }
}

/// Gives up each node that should stay down, if the others can serve all clients for good.
fn give_up_spare_nodes(world: &mut World, faults: &mut Injector) {
    // A cluster with a dead link may need all other links, and a list of survivors is the user's choice.
    if world.setup.survivors != Survivors::Drawn || !faults.lasting.occurrences().is_empty() {
        return;
    }
    for node in faults.lasting.kept_down() {
        let mut others = Vec::from_iter(lost(world, faults).into_iter().map(|is_lost| !is_lost));
        others[node.index()] = false;
        let meets_needs = needs(world).iter().all(|need| need.missing(|node| others[node.index()]) == 0);
        if !world.cluster.is_up(node) && meets_needs && world.ask_oracle(|oracle| oracle.suffice_for_good(&others)) {
            faults.lasting.give_up(node);
        }
    }
}

/// Chooses the nodes that heal. Nodes without faults are always included.
fn choose_survivors(world: &mut World, faults: &Injector) -> Vec<bool> {
    let nodes = world.setup.nodes;
    let lost = lost(world, faults);
    let mut draws = Stream::new(world.setup.seed, Purpose::Survivors, 0);
    let healed = match &world.setup.survivors {
        Survivors::Drawn if faults.lasting.keeps_half_working() => NodeId::all(nodes).collect(),
        Survivors::Drawn => world.ask_oracle(|oracle| oracle.survivors(nodes, &lost, &mut draws)),
        Survivors::All => NodeId::all(nodes).collect(),
        Survivors::Nodes(listed) => listed.clone(),
    };

    let mut survivors: Vec<bool> = NodeId::all(nodes).map(|id| !suffers(world, id)).collect();
    for id in healed.into_iter().filter(|id| lost.get(id.index()) == Some(&false)) {
        survivors[id.index()] = true;
    }
    if world.setup.survivors == Survivors::Drawn {
        meet_needs(&needs(world), &mut survivors, &lost, &mut draws);
    }
    survivors
}

/// Returns what the protocol needs, and a node that clients know. They know no node that has never been a member.
fn needs(world: &World) -> Vec<Need> {
    let entrance = Need::of("nodes that clients ask:", world.clients.known_nodes(), 1);
    world.setup.needs.iter().cloned().chain([entrance]).collect()
}

/// Returns for each node whether it cannot recover.
fn lost(world: &World, faults: &Injector) -> Vec<bool> {
    let is_lost = |id: NodeId| faults.lasting.is_gone(id) || world.cluster.slots[id.index()].halted;
    NodeId::all(world.setup.nodes).map(is_lost).collect()
}

fn suffers(world: &World, id: NodeId) -> bool {
    let links = world.transport.network.touches(id) || world.transport.holds.touches(id);
    !world.cluster.is_up(id) || links || world.transport.active_faults.of(id).next().is_some()
}

/// Adds survivors until the configured quorums are possible, or no nodes are left. The family's selection is sufficient
/// only for its default quorums.
fn meet_needs(needs: &[Need], survivors: &mut [bool], lost: &[bool], draws: &mut Stream) {
    for need in needs {
        while need.missing(|node| survivors[node.index()]) > 0 {
            let left = |node: &NodeId| !survivors[node.index()] && !lost[node.index()];
            let left: Vec<NodeId> = need.nodes.iter().copied().filter(left).collect();
            if left.is_empty() {
                break;
            }
            survivors[left[draws.below(left.len() as u64) as usize].index()] = true;
        }
    }
}

/// The occurrence number of cuts that no fault has caused. No fault is marked as effective for them.
const SILENCE: usize = usize::MAX;
