//! Cut links between clients and nodes.

use crate::faults::declared::{Party, Route};
use splitbrain_core::node::{ClientId, NodeId};

/// The direction of a link between a client and a node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Direction {
    Request,
    Reply,
}

struct ClientCut {
    /// The occurrence of the fault.
    by: usize,
    clients: Vec<ClientId>,
    nodes: Vec<NodeId>,
    direction: Direction,
}

#[derive(Default)]
pub(crate) struct ClientCuts(Vec<ClientCut>);

impl ClientCuts {
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Cuts those links of a route that have a client at one end and a node at the other.
    pub fn cut(&mut self, by: usize, Route { from, to }: &Route) {
        for (clients, nodes, direction) in [(from, to, Direction::Request), (to, from, Direction::Reply)] {
            let clients: Vec<ClientId> = clients.iter().filter_map(Party::client).collect();
            let nodes: Vec<NodeId> = nodes.iter().filter_map(Party::node).collect();
            if !clients.is_empty() && !nodes.is_empty() {
                self.0.push(ClientCut { by, clients, nodes, direction });
            }
        }
    }

    pub fn has(&self, by: usize) -> bool {
        self.0.iter().any(|cut| cut.by == by)
    }

    /// Heals the links that an occurrence has cut. Returns whether there were any.
    pub fn heal(&mut self, by: usize) -> bool {
        self.0.extract_if(.., |cut| cut.by == by).count() > 0
    }

    /// Returns the occurrences that cut a link.
    pub fn on(&self, client: ClientId, node: NodeId, direction: Direction) -> impl Iterator<Item = usize> {
        let cuts = self.0.iter().filter(move |cut| cut.direction == direction);
        cuts.filter(move |cut| cut.clients.contains(&client) && cut.nodes.contains(&node)).map(|cut| cut.by)
    }
}
