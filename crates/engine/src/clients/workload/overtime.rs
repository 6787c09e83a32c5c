//! The clients in overtime. They work slowly while time must pass, and without pauses while their pace is measured.

use crate::clients::workload::Clients;
use splitbrain_core::node::{ClientId, Nanos};

pub(super) struct Pace {
    pause: Nanos,
    /// The number of operations that are still to follow without a pause.
    hurried: u64,
}

impl Pace {
    pub(super) fn next_pause(&mut self) -> Nanos {
        if self.hurried == 0 {
            return self.pause;
        }
        self.hurried -= 1;
        Nanos::ZERO
    }
}

impl Clients {
    /// Returns whether any client may ask all nodes. Only the waiting times of those have limits.
    pub fn are_limited(&self) -> bool {
        self.config.clients > 0 && !self.are_local
    }

    /// Lets settled clients work again, and returns them. Of an open load, only the first connection goes on.
    pub fn begin_overtime(&mut self, pause: Nanos) -> Vec<ClientId> {
        assert!(self.settled(), "overtime begins while an operation is open");
        (self.settled_from, self.final_read, self.unread, self.tour, self.quiet) = (None, None, None, None, None);
        self.overtime = Some(Pace { pause, hurried: 0 });

        let working = if self.config.is_open() { 1 } else { usize::MAX };
        let ids = Vec::from_iter(self.ids().take(working).filter(|_| self.are_limited()));
        for id in &ids {
            let client = &mut self.clients[id.index()];
            (client.fresh_done, client.bound) = (false, false);
        }
        ids
    }

    /// Lets so many operations follow without a pause.
    pub fn hurry(&mut self, operations: u64) {
        self.overtime.iter_mut().for_each(|pace| pace.hurried = operations);
    }

    pub fn are_hurried(&self) -> bool {
        self.overtime.as_ref().is_some_and(|pace| pace.hurried > 0)
    }

    /// Returns whether operations belong to the workload, and not to the read-back or the overtime.
    pub(super) fn are_measured(&self) -> bool {
        self.unread.is_none() && self.overtime.is_none()
    }
}
