//! The clients during the read-back: they share a list of reads, and repeat each one until it completes.

use crate::clients::operations::OpId;
use crate::clients::workload::{ClientAction, Clients, FINAL_READ, Kind};
use splitbrain_core::node::{ClientId, Nanos};
use splitbrain_core::spec::family::ReadBack;

impl Clients {
    /// Gives the clients a list of reads. Returns the clients that must begin. They are settled again when the list is
    /// done.
    pub fn read_back(&mut self, reads: Vec<ReadBack<OpId>>) -> Vec<ClientId> {
        assert!(self.settled(), "the read-back begins while an operation is open");
        let readers: Vec<ClientId> = self.ids().take(reads.len()).collect();
        for id in &readers {
            self.clients[id.index()].fresh_done = false;
        }
        self.tour = None;
        self.unread = Some(reads.into());
        readers
    }

    /// Begins the next read, if one is left.
    pub(super) fn begin_read(&mut self, id: ClientId, now: Nanos) -> ClientAction {
        let client = &mut self.clients[id.index()];
        // The pause after the client's last operation of the workload may end now.
        if client.open.is_some() || client.fresh_done {
            return ClientAction::Rest;
        }
        let Some(read) = self.unread.as_mut().and_then(|unread| unread.pop_front()) else {
            client.fresh_done = true;
            return ClientAction::Rest;
        };

        client.sequence += 1;
        client.bound = read.node.is_some();
        client.asks = read.node.unwrap_or(client.asks);
        // The kind matters only for the limits on waiting times, which have ended.
        self.open(id, read.op, Kind { index: 0, name: FINAL_READ }, now)
    }

    /// Handles the end of a read. If it has failed, it returns to the list.
    pub(super) fn end_read(&mut self, id: ClientId, op: OpId, is_done: bool, now: Nanos) -> ClientAction {
        let client = &mut self.clients[id.index()];
        client.fresh_done = false;
        if is_done || !self.repeats_reads {
            return ClientAction::BeginAt(now);
        }

        let node = client.bound.then_some(client.asks);
        self.unread.get_or_insert_default().push_front(ReadBack { op, node });
        // Without a pause, a node that refuses at once would keep the client busy while no time passes.
        ClientAction::BeginAt(now + self.config.timeout)
    }
}
