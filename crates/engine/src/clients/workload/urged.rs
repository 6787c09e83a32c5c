//! The clients during a walk, which decides when they begin an operation and whom they ask.

use crate::clients::workload::{ClientAction, Clients};
use splitbrain_core::node::{ClientId, Nanos, NodeId};

impl Clients {
    /// Lets the clients begin and repeat operations only when they are urged, unless a script or a rate says when they
    /// do.
    pub fn wait_for_walk(&mut self) {
        self.waits_for_walk = self.script.is_none() && !self.config.is_open();
    }

    /// Returns whether a client repeats its operation only when it is urged.
    #[inline]
    pub fn waits_for_walk(&self, id: ClientId) -> bool {
        self.waits_for_walk && !self.is_guest(id)
    }

    /// Returns how the clients go on by themselves.
    pub fn stop_waiting_for_walk(&mut self, now: Nanos) -> Vec<(ClientId, ClientAction)> {
        let has_waited = std::mem::take(&mut self.waits_for_walk);
        let action = |id: ClientId| match self.clients[id.index()].open {
            Some(_) => (id, ClientAction::AskAt(now)),
            None => (id, ClientAction::BeginAt(now)),
        };
        self.ids().filter(|_| has_waited).map(action).collect()
    }

    /// Lets a client ask `node`, or else the one that it would ask anyway. If it has an open operation, it repeats that
    /// or `gives_up` and begins another.
    pub fn urge(&mut self, id: ClientId, node: Option<NodeId>, gives_up: bool, now: Nanos) -> ClientAction {
        let client = &mut self.clients[id.index()];
        if !self.waits_for_walk {
            return ClientAction::Rest;
        }

        let is_known = |node: &NodeId| self.rotation.node(self.rotation.turn_of(*node)) == *node;
        if let Some(node) = node.filter(|node| !client.bound && is_known(node)) {
            client.asks = node;
        }
        if client.open.is_some() && !gives_up && self.retries {
            return self.ask_again(id, now, true);
        }

        // Its own next beginning would only wait for the walk again.
        self.ask_again(id, now, false);
        self.waits_for_walk = false;
        let action = self.begin(id, now);
        self.waits_for_walk = true;
        action
    }
}
