//! Compaction: snapshots replace applied slots (Chandra, Griesemer & Redstone 2007, section 5.5).
//!
//! A node may delete a slot after it has applied the slot's command and written a snapshot to disk. If another node
//! asks for a deleted slot, it gets the snapshot. Candidates need special care. A slot that no acceptor reports looks
//! free, but a command may have been chosen there and compacted since. Every promise therefore contains the last
//! compacted slot, and a candidate must catch up to it before it leads.

use crate::multi_paxos::{Change, Message, MultiPaxos, Snapshot};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::LogFact;

impl MultiPaxos {
    /// Takes a snapshot if `snapshot_every` slots were applied since the last one.
    pub(super) fn compact(&mut self, cx: &mut Context<Self>) {
        let now = self.last_applied > cx.stable().compacted() && cx.sometimes(cx.config().sometimes.snapshot_now);
        let Some(every) = (if now { Some(1) } else { cx.config().snapshot_every }) else { return };
        self.compact_if_due(every, cx);
    }

    /// Takes a snapshot if at least `every` slots were applied since the last one.
    pub(super) fn compact_if_due(&mut self, every: u64, cx: &mut Context<Self>) {
        let (index, disk) = (self.last_applied, cx.stable());
        if index.0 < disk.compacted().0 + every {
            return;
        }

        let Some(entry) = disk.entry(index) else { return };
        let members = self.members.clone().map(|mut members| {
            members.forget_before(index.next());
            members
        });
        let snapshot =
            Snapshot { index, term: entry.term, configuration: members, machine: self.state_machine.clone() };
        cx.write(Change::Compact { snapshot });
    }

    /// Sends this node's snapshot to a node that needs slots covered by it.
    pub(super) fn send_snapshot(&self, to: NodeId, cx: &mut Context<Self>) {
        if let Some(snapshot) = cx.stable().snapshot.clone() {
            cx.send(to, Message::Snapshot { snapshot });
        }
    }

    /// Installs a snapshot if it is newer than this node's state. All slots that it covers are chosen.
    pub(super) fn on_snapshot(&mut self, snapshot: Snapshot, cx: &mut Context<Self>) {
        if snapshot.index <= self.commit_index {
            return;
        }
        planted!(cx, Bug::SnapshotHidesTerm if self.leads_changing_members() =>
            return self.install_as_leader(snapshot, cx));
        if self.may_learn_up_to(snapshot.index, cx) {
            self.install(snapshot, cx);
        }
    }

    fn install(&mut self, snapshot: Snapshot, cx: &mut Context<Self>) {
        cx.write(Change::Install { snapshot });
        self.load_snapshot(cx);

        // A candidate may have waited for these slots.
        self.lead_if_promised(cx);
        self.advance_window(cx);
    }

    /// Resets the state machine to the snapshot on disk, if there is one.
    pub(super) fn load_snapshot(&mut self, cx: &mut Context<Self>) {
        let Some(snapshot) = &cx.stable().snapshot else { return };
        let (index, entry_term) = (snapshot.index, snapshot.term);
        self.state_machine = snapshot.machine.clone();
        self.members = snapshot.configuration.clone();
        (self.commit_index, self.last_applied) = (index, index);
        cx.fact(LogFact::Committed { index, entry_term, term: cx.stable().promised });
    }
}
