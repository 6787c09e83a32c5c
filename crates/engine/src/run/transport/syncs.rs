//! How long syncs of a disk take, and the faults that delay or prevent them.

use crate::run::{Event, TimedTransport};
use splitbrain_core::node::{Nanos, NodeId};

/// A sync that the disk has not started or not completed: the last record, the boot number of the node, and the
/// duration.
#[derive(Clone, Copy, Debug)]
pub(super) struct Blocked {
    upto: u64,
    boot: u32,
    takes: Nanos,
}

impl TimedTransport {
    /// Starts a sync of all records up to `upto`.
    pub(super) fn begin_sync(&mut self, now: Nanos, node: NodeId, upto: u64, boot: u32) {
        let slow = self.active_faults.slow_sync(node);
        let disk = &mut self.disks[node.index()];
        let mut takes = match (slow, &self.measured_sync) {
            _ if self.ignoring_slow_disks.contains(&node) => Nanos::ZERO,
            (Some((_, slow)), _) => disk.within(slow),
            (None, Some(measured)) => measured.draw(disk.next_word()),
            (None, None) => disk.within(self.sync),
        };
        if !self.draws.are_plain() {
            takes = self.draws.sync(now, node, disk.drawn(), takes);
        }
        if let Some((by, _)) = slow {
            self.events_late_until = self.events_late_until.max(now + takes);
            self.effective.push(by);
        }
        if let Some(by) = self.active_faults.no_sync_begins(node) {
            self.effective.push(by);
            self.blocked[node.index()] = Some(Blocked { upto, boot, takes });
            self.has_new_stall = true;
            return;
        }
        self.queue.push(now + takes, Event::Synced { node, upto, boot });
    }

    /// Returns whether a sync completes now. If a fault prevents this, the sync waits.
    pub fn completes_sync(&mut self, node: NodeId, upto: u64, boot: u32) -> bool {
        if self.active_faults.is_empty() {
            return true;
        }
        let Some(by) = self.active_faults.no_sync_completes(node) else {
            if let Some(by) = self.active_faults.lies(node) {
                self.lying_syncs[node.index()] = Some(by);
            }
            return true;
        };
        self.effective.push(by);
        self.blocked[node.index()] = Some(Blocked { upto, boot, takes: Nanos::ZERO });
        self.has_new_stall = true;
        false
    }

    /// Starts a blocked sync after a disk fault has ended, unless another fault still blocks it.
    pub fn sync_again(&mut self, node: NodeId, now: Nanos) {
        if self.active_faults.no_sync_begins(node).is_some() {
            return;
        }
        if let Some(Blocked { upto, boot, takes }) = self.blocked[node.index()].take() {
            self.events_late_until = self.events_late_until.max(now + takes);
            self.queue.push(now + takes, Event::Synced { node, upto, boot });
        }
    }

    /// Returns whether a disk fault prevents the node's records from becoming durable.
    pub fn blocks(&self, node: NodeId) -> bool {
        self.blocked[node.index()].is_some()
    }
}
