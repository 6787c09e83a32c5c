//! Workloads with a script: each operation is given, with its time, its client and its node.

use crate::clients::operations::OpId;
use crate::clients::workload::{ClientAction, Clients, Kind};
use crate::erased::{AnyOp, TimedOp};
use splitbrain_core::node::{ClientId, Nanos};

impl Clients {
    /// Replaces the workload with these operations.
    pub fn follow(&mut self, mut script: Vec<TimedOp>) {
        script.sort_by_key(|line| line.at);
        (self.config.think, self.config.arrivals) = (Nanos::ZERO.into(), None);
        self.config.operations = script.len() as u64;
        self.script = Some(script);
    }

    /// Returns the time of the last operation of the script that has not begun, or 0.
    pub fn script_end(&self) -> Nanos {
        self.script.iter().flatten().last().map_or(Nanos::ZERO, |line| line.at)
    }

    /// Begins the client's next operation of the script, or waits until it is due.
    pub(super) fn begin_scripted(&mut self, id: ClientId, now: Nanos) -> ClientAction {
        let (client, script) = (&mut self.clients[id.index()], self.script.get_or_insert_default());
        if client.open.is_some() {
            return ClientAction::Rest;
        }
        let Some(place) = script.iter().position(|line| line.client == id) else {
            client.fresh_done = true;
            return ClientAction::Rest;
        };
        if script[place].at > now {
            return ClientAction::BeginAt(script[place].at);
        }

        let line = script.remove(place);
        client.sequence += 1;
        (client.asks, client.turn) = (line.node, line.node);

        let (op, kind) = self.adopt(&line.op);
        self.open(id, op, kind, now)
    }

    /// Also returns a kind, which decides whether the operation shows that the cluster works.
    pub(super) fn adopt(&self, op: &AnyOp) -> (OpId, Kind) {
        let op = self.operations.adopt(op);
        let changes = !self.operations.reads_only(op);
        let index = self.proving.iter().position(|proves| *proves == changes).unwrap_or(0);

        (op, Kind { index, name: self.named_kind(op).map_or("scripted", |named| self.names[named]) })
    }

    /// A generator draws a write if there is nothing to read yet, or if the driver lacks an operation. It draws a read
    /// instead of a write that must wait for one. Returns the kind of what it has drawn.
    pub(super) fn replaced_kind(&self, asked: usize, op: OpId) -> Option<usize> {
        let is_replaced = match self.operations.reads_only(op) {
            true => self.reads_from.is_some() && self.settled_from.is_none(),
            false => !self.proving[asked] || self.unsupported.contains(&self.names[asked]),
        };
        if is_replaced { self.named_kind(op) } else { None }
    }

    /// Operations are written with their name first, unless they consist of several steps.
    fn named_kind(&self, op: OpId) -> Option<usize> {
        let text = self.operations.op_text(op);
        self.names.iter().position(|name| text.split(' ').next() == Some(name))
    }
}
