//! The faults `join`, `leave` and `members`.

use crate::erased::FirstMembers;
use crate::faults::declared::wish;
use crate::run::World;
use crate::run::faults::guests;
use serde_json::Value;
use splitbrain_core::node::{NodeId, SortedSet};

/// The members as the faults so far want them. The cluster may still be on its way there.
pub(crate) struct Membership {
    wanted: SortedSet<NodeId>,
    /// The nodes that nothing but a fault can make members. No random target is one of them.
    outside: SortedSet<NodeId>,
}

impl Membership {
    pub fn new(FirstMembers { members, outside }: &FirstMembers) -> Self {
        Membership { wanted: members.iter().copied().collect(), outside: outside.iter().copied().collect() }
    }

    pub fn outside(&self) -> &SortedSet<NodeId> {
        &self.outside
    }

    pub fn join(&mut self, world: &mut World, by: usize, nodes: &[NodeId]) {
        let wanted = self.wanted.iter().chain(nodes).copied().collect();
        world.clients.learn_of(nodes);
        self.change_members(world, by, nodes, wanted);
    }

    pub fn leave(&mut self, world: &mut World, by: usize, nodes: &[NodeId]) {
        let wanted = self.wanted.iter().copied().filter(|member| !nodes.contains(member)).collect();
        self.change_members(world, by, nodes, wanted);
    }

    fn change_members(&mut self, world: &mut World, by: usize, nodes: &[NodeId], wanted: SortedSet<NodeId>) {
        if world.harness.administrator.is_none() {
            // Clients may change the members too, so only these nodes are known.
            for &node in nodes {
                _ = match wanted.contains(&node) {
                    true => self.outside.remove(&node),
                    false => self.outside.insert(node),
                };
            }
            self.wanted = wanted;
            guests::send_request(world, by, nodes);
        } else if wanted != self.wanted {
            self.want_members(world, by, &Vec::from_iter(wanted));
        }
    }

    /// Tells every node which members the administrator wants, because any of them may come to lead.
    pub fn want_members(&mut self, world: &mut World, by: usize, members: &[NodeId]) {
        let Some(administrator) = world.harness.administrator else { return };
        let change = Value::Object(wish(administrator, members)).to_string();
        let names = Vec::from_iter(members.iter().map(NodeId::to_string)).join(",");

        if let Err(why) = world.nodes.check_change(&change) {
            let text = format!("the members cannot become {{{names}}}: {why}");
            return world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, text));
        }
        let all = NodeId::all(world.setup.nodes);
        let unaware: Vec<NodeId> = all.filter(|node| world.nodes.would_change(*node, &change)).collect();
        if unaware.is_empty() {
            return;
        }

        world.clients.learn_of(members);
        self.wanted = members.iter().copied().collect();
        self.outside = NodeId::all(world.members).filter(|node| !members.contains(node)).collect();

        let text = format!("the administrator wants the members {{{names}}}");
        world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, text));
        for node in unaware {
            world.nodes.configure(node, &change, &mut world.cluster);
        }
        world.transport.effective.push(by);
    }
}
