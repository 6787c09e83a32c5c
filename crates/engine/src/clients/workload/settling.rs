//! The clients after the faults: their last operations, and what they still wait for.

use crate::clients::workload::{Client, Clients};
use crate::observe::liveness::Wait;
use splitbrain_core::node::{ClientId, Nanos, NodeId};

impl Clients {
    /// Handles the end of the faults. Returns the idle clients, which had reached the limit of the workload.
    pub fn end_faults(&mut self, now: Nanos, survivors: &[bool]) -> Vec<ClientId> {
        self.faults_ended = Some(now);
        let mut idle = std::mem::take(&mut self.idle);
        if self.open_load.is_some() {
            idle.extend(self.ids().filter(|id| self.clients[id.index()].open.is_none()));
        }
        for id in idle {
            self.put_back(id);
        }
        // The node of a bound client may be down for good.
        for client in &mut self.clients {
            client.bound = self.are_local && survivors[client.asks.index()];
        }
        let rests = |client: &Client| client.rests && client.open.is_none();
        self.ids().filter(|id| rests(&self.clients[id.index()])).collect()
    }

    /// Returns the clients that begin another operation because of an occurrence of a fault.
    pub fn resume(&mut self, by: usize) -> Vec<ClientId> {
        if !self.config.once {
            return Vec::new();
        }
        let rests = |client: &Client| client.rests && client.open.is_none();
        let idle: Vec<ClientId> = self.ids().filter(|id| rests(&self.clients[id.index()])).collect();
        idle.iter().for_each(|id| self.clients[id.index()].rests = false);

        self.untested.push(by);
        self.config.operations = self.config.operations.max(self.count.begun) + idle.len() as u64;
        idle
    }

    /// Starts the settling phase: each client must complete one operation that begins from now on.
    pub fn settle(&mut self, now: Nanos) {
        self.settled_from = Some(now);
    }

    /// Returns whether the settling phase has started.
    #[inline]
    pub fn are_settling(&self) -> bool {
        self.settled_from.is_some()
    }

    /// Returns whether every client has completed its fresh operation.
    pub fn settled(&self) -> bool {
        self.clients.iter().all(|client| client.fresh_done)
    }

    /// Returns the clients that are waiting for an operation to complete, and since when. Leaves out clients for which
    /// no limit applies.
    pub fn waits(&self) -> Vec<Wait> {
        let clients = self.clients.iter().enumerate();
        let open = clients.filter(|(_, client)| client.open.is_some());
        open.filter_map(|(place, client)| client.waiting.map(|since| Wait { client: place as u32, since })).collect()
    }

    /// Returns the number of clients that have not completed their fresh operation. An operation that a client gives up
    /// does not lower it.
    pub fn unsettled_count(&self) -> u64 {
        self.clients.iter().filter(|client| !client.fresh_done).count() as u64
    }

    /// Describes each client that has not completed its fresh operation.
    pub fn unsettled(&self) -> Vec<String> {
        let waiting = (0..).map(ClientId::new).zip(&self.clients).filter(|(_, client)| !client.fresh_done);
        let words = |(id, client): (ClientId, &Client)| match &client.open {
            Some(open) => {
                format!(
                    "{id} waits for `{}` ({}, attempt {}, at {})",
                    self.operations.op_text(open.op),
                    open.request,
                    open.attempts,
                    client.asks
                )
            }
            None => format!("{id} has completed no operation since the faults ended"),
        };
        waiting.map(words).collect()
    }

    /// Makes a client read from one node until it succeeds.
    pub fn read_finally(&mut self, id: ClientId, node: NodeId) {
        self.final_read = self.operations.final_read(node);
        let client = &mut self.clients[id.index()];
        (client.fresh_done, client.bound, client.asks) = (false, true, node);
    }
}
