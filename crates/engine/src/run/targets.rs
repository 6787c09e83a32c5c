//! Finds the nodes, links and clients that a fault affects at the time when it occurs.

use crate::faults::declared::Party;
use crate::faults::plan::{Action, Links, Whom};
use crate::run::timed::TimedRun;
use splitbrain_core::node::{NodeId, Revision};

impl TimedRun<'_> {
    /// Returns the node that the target `leader` means now.
    pub fn leader(&self) -> Option<NodeId> {
        if self.leaders.is_some() { self.transport.group_leaders.of(0) } else { self.transport.leader() }
    }

    /// Returns the targets of an occurrence, and replaces the roles in its groups or links. Returns `None` if it must
    /// wait for a leader.
    pub fn resolve(&mut self, planned: usize) -> Option<Vec<NodeId>> {
        let emitter = self.plan[planned].emitter;
        if let Some(whom) = self.plan[planned].whom.clone() {
            return self.nodes_of(&whom, emitter);
        }

        let mut action = self.plan[planned].action.clone();
        match action.links_mut() {
            Some(Links::Of { whom, .. }) => return self.nodes_of(whom, emitter),
            Some(Links::Named(shape, drawn)) => {
                let mut targets = Vec::new();
                for (target, whom) in drawn.iter() {
                    targets.push((*target, self.nodes_of(whom, emitter)?));
                }
                *shape = shape.resolved(&targets, self.members, self.setup.workload.clients);
                self.plan[planned].action = action;
            }
            Some(Links::Between(_) | Links::OneWay(_) | Links::Swizzled(_)) | None => {}
        }
        Some(Vec::new())
    }

    fn nodes_of(&mut self, whom: &Whom, emitter: Option<NodeId>) -> Option<Vec<NodeId>> {
        match whom {
            Whom::Nodes(nodes) => Some(nodes.clone()),
            Whom::Leader => self.leader().map(|leader| vec![leader]),
            Whom::LeaderOf(group) => self.transport.group_leaders.of(*group).map(|leader| vec![leader]),
            Whom::Emitter => Some(emitter.into_iter().collect()),
            Whom::Follower(order) => Some(self.follower_of(self.leader()?, order).into_iter().collect()),
        }
    }

    /// Returns the first of these nodes that could replace the leader.
    fn follower_of(&mut self, leader: NodeId, order: &[NodeId]) -> Option<NodeId> {
        let can_lead = |node: &NodeId| self.leaders.as_ref().is_none_or(|leaders| leaders.members.contains(node));
        let mut others: Vec<NodeId> = order.iter().copied().filter(|node| *node != leader && can_lead(node)).collect();
        if self.cluster.revision <= Revision::Fourth {
            return others.first().copied();
        }

        if let Some(peers) = self.peers.iter().find(|peers| peers.contains(&leader)) {
            others.retain(|node| peers.contains(node));
        }
        let voter = self.ask_oracle(|oracle| others.iter().find(|node| oracle.is_voter(**node)));
        voter.or(others.first()).copied()
    }

    /// Cuts the links of the clients that a resolved shape names. Leaves the links between nodes in `links`.
    pub fn cut_clients(&mut self, by: usize, links: &mut Links) {
        let Links::Named(shape, _) = links else { return };
        if shape.parties().iter().any(|(party, _)| party.is_of_clients()) {
            self.cluster.note_period(None, true, || format!("partition {shape}"));
            self.cluster
                .narrate(|chronicle, now| chronicle.fault_begins(now, by, format!("the partition {shape} holds")));
        }

        let nodes = |parties: &[Party]| parties.iter().filter_map(Party::node).collect::<Vec<_>>();
        let mut between_nodes = Vec::new();
        for route in shape.routes() {
            self.transport.client_cuts.cut(by, &route);
            between_nodes.push((nodes(&route.from), nodes(&route.to)));
        }
        between_nodes.retain(|(from, to)| !from.is_empty() && !to.is_empty());
        *links = Links::OneWay(between_nodes);
    }

    /// Heals the links of clients that an occurrence has cut.
    pub fn heal_clients(&mut self, by: usize) {
        if let Action::Cut(Links::Named(shape, _)) = &self.plan[by].action
            && self.transport.client_cuts.heal(by)
        {
            self.cluster.note_period(None, false, || format!("partition {shape}"));
        }
    }
}
