//! Injects the faults `partition` and `hold`, and tells the story of the faults of links.

use crate::faults::declared::{Kind, Party};
use crate::faults::plan::{Action, Links, links_around};
use crate::network::state::Cut;
use crate::run::{FaultEvent, World};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::story::some_of;
use std::collections::BTreeSet;

pub fn cut(world: &mut World, by: usize, links: Links, nodes: &[NodeId]) {
    if let Links::Swizzled(windows) = &links {
        return swizzle(world, by, windows);
    }
    for (from, to) in links.ends(world.members, nodes) {
        world.cluster.on_links_changed(false, Some(by), &from, &to);
        world.transport.network.cut(Cut::new(by, from, to));
    }
}

pub fn hold(world: &mut World, by: usize, links: Links, nodes: &[NodeId]) {
    if let Links::Swizzled(windows) = &links {
        return swizzle(world, by, windows);
    }
    for (from, to) in links.ends(world.members, nodes) {
        world.transport.holds.hold(Cut::new(by, from, to));
    }
}

fn swizzle(world: &mut World, planned: usize, windows: &[(NodeId, Nanos, Nanos)]) {
    for (node, gone, back) in windows {
        let now = world.cluster.now;
        world.transport.schedule(now + *gone, FaultEvent::Swizzle { planned, node: *node, gone: true });
        world.transport.schedule(now + *back, FaultEvent::Swizzle { planned, node: *node, gone: false });
    }
}

/// Isolates or reconnects one node of a swizzle.
pub fn on_swizzle(world: &mut World, by: usize, node: NodeId, gone: bool) {
    // A repair or a quiet period can end a swizzle while its events are still queued.
    if world.agenda.was_cut_short(by) {
        return;
    }

    let cuts = matches!(world.agenda[by].action, Action::Cut(_));
    for (from, to) in links_around(world.members, &[node], true, true) {
        match (cuts, gone) {
            (true, true) => {
                world.cluster.on_links_changed(false, Some(by), &from, &to);
                world.transport.network.cut(Cut { around: Some(node), ..Cut::new(by, from, to) });
            }
            (true, false) => {
                let healed = world.transport.network.heal_where(|cut| cut.by == by && cut.around == Some(node));
                on_healed(world, healed);
            }
            (false, true) => world.transport.holds.hold(Cut::new(by, from, to)),
            (false, false) => {
                let released = world.transport.holds.release(by, |link| link.from == from && link.to == to);
                world.transport.redeliver(world.cluster.now, released);
            }
        }
    }
}

/// Heals the cut links from `senders` to `receivers`. Returns the partitions that have lost links.
pub fn heal_one_way(
    world: &mut World,
    senders: &[NodeId],
    receivers: &[NodeId],
    spared: &BTreeSet<usize>,
) -> BTreeSet<usize> {
    let mut occurrences = BTreeSet::new();
    for Cut { by, from, to, around, .. } in world.transport.network.cuts().to_vec() {
        let (freed, other_senders): (Vec<NodeId>, _) = from.iter().partition(|node| senders.contains(node));
        let other_receivers: Vec<NodeId> = to.iter().copied().filter(|node| !receivers.contains(node)).collect();
        if freed.is_empty() || other_receivers.len() == to.len() || spared.contains(&by) {
            continue;
        }

        let healed = world.transport.network.heal_where(|cut| cut.by == by && cut.from == from && cut.to == to);
        on_healed(world, healed);
        occurrences.insert(by);

        // The other links stay cut until their occurrence ends.
        for (from, to) in [(other_senders, to), (freed, other_receivers)] {
            if !from.is_empty() && !to.is_empty() {
                world.cluster.on_links_changed(false, Some(by), &from, &to);
                world.transport.network.cut(Cut { around, ..Cut::new(by, from, to) });
            }
        }
    }
    occurrences
}

pub fn on_healed(world: &mut World, cuts: Vec<Cut>) {
    for cut in cuts {
        world.cluster.on_links_changed(true, Some(cut.by), &cut.from, &cut.to);
    }
}

/// Cuts the links of the clients that a resolved shape names. Leaves the links between nodes in `links`.
pub fn cut_clients(world: &mut World, by: usize, links: &mut Links) {
    let Links::Named(shape, _) = links else { return };
    if shape.parties().iter().any(|(party, _)| party.is_of_clients()) {
        world.cluster.note_period(None, true, || format!("partition {shape}"));
        world
            .cluster
            .narrate(|chronicle, now| chronicle.on_fault_begun(now, by, format!("the partition {shape} holds")));
    }

    let nodes = |parties: &[Party]| parties.iter().filter_map(Party::node).collect::<Vec<_>>();
    let mut between_nodes = Vec::new();
    for route in shape.routes() {
        world.transport.client_cuts.cut(by, &route);
        between_nodes.push((nodes(&route.from), nodes(&route.to)));
    }
    between_nodes.retain(|(from, to)| !from.is_empty() && !to.is_empty());
    *links = Links::OneWay(between_nodes);
}

/// Heals the links of clients that an occurrence has cut.
pub fn heal_clients(world: &mut World, by: usize) {
    if let Action::Cut(Links::Named(shape, _)) = &world.agenda[by].action
        && world.transport.client_cuts.heal(by)
    {
        world.cluster.note_period(None, false, || format!("partition {shape}"));
    }
}

/// Adds a fault to the story if it delays or changes links.
pub fn narrate(world: &mut World, planned: usize, action: &Action, nodes: &[NodeId]) {
    let (members, fault) = (world.members, world.agenda.declared(planned));
    let named = |links: &Links| {
        let ends = links.clone().ends(members, nodes);
        let Some((from, to)) = ends.first() else { return "no links".to_owned() };
        let more = match &ends[1..] {
            [] => "",
            [(back_from, back_to)] if back_from == to && back_to == from => " and back",
            _ => " and some others",
        };
        format!("the links from {} to {}{more}", some_of(from), some_of(to))
    };

    world.cluster.narrate(|chronicle, now| match (action, &fault.kind) {
        (Action::Hold(links), _) => chronicle.on_fault_begun(now, planned, format!("{} are held up", named(links))),
        (Action::Degrade(links), Kind::Degrade(degrade)) => {
            let links = links.as_ref().map_or("all links between nodes".to_owned(), named);
            let changes = degrade.network.changes_in_words();
            let kinds = match degrade.messages.is_empty() {
                true => String::new(),
                false => format!(", only for {}", some_of(&degrade.messages)),
            };
            chronicle.on_fault_begun(now, planned, format!("{links} are degraded ({changes}{kinds})"));
        }
        _ => {}
    });
}
