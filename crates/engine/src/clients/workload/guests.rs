//! Guests: the additional clients of the fault `request`. Each has a single operation.
//!
//! A guest exists only from its request on, so the run up to then is the same as without it.

use crate::clients::timeouts::RequestTimeout;
use crate::clients::workload::{Client, ClientAction, Clients};
use crate::erased::GuestOp;
use splitbrain_core::node::{ClientId, Nanos, NodeId};

/// The numbers of guests in a history begin here. Other clients get a higher number after each unknown outcome.
const FIRST_PROCESS: u32 = 1_000_000_000;

impl Clients {
    /// Adds the guest of a declared fault, and begins its operation.
    pub fn admit(&mut self, fault: usize, node: NodeId, seed: u64, now: Nanos) -> Option<(ClientId, ClientAction)> {
        let wanted = self.guest_ops.remove(&fault)?;
        let number = self.clients.len() as u32;
        let id = ClientId::new(number);

        let mut guest = Client::new(number, seed, self.rotation.count, false);
        (guest.asks, guest.sequence, guest.process) = (node, 1, FIRST_PROCESS + number);
        let (op, kind) = match wanted {
            GuestOp::Drawn { kind } => (self.operations.draw(kind, id, &mut guest.operations), self.drawn_kind(kind)),
            GuestOp::Written(op) => self.adopt(&op),
            GuestOp::OfTarget(ops) => self.adopt(&ops[&node]),
        };

        self.clients.push(guest);
        self.timeouts.push(RequestTimeout::default());
        self.config.operations = self.config.operations.saturating_add(1);
        let action = self.open(id, op, kind, now);
        // The limits on waiting times were computed for the other clients.
        self.clients[id.index()].waiting = None;
        Some((id, action))
    }

    #[inline]
    pub fn is_guest(&self, id: ClientId) -> bool {
        id.index() >= self.config.clients as usize
    }

    #[cold]
    pub(super) fn dismiss(&mut self, id: ClientId) -> ClientAction {
        self.clients[id.index()].fresh_done = true;
        self.ended = None;
        ClientAction::Rest
    }
}
