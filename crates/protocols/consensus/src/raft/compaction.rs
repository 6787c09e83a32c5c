//! Log compaction (section 7; thesis, chapter 5).
//!
//! Each node takes snapshots of its own state machine, independently of the others, and deletes the log entries that
//! the snapshot covers. If a follower needs entries that the leader has deleted, the leader sends its snapshot. A
//! snapshot contains the session table, which is part of the state, and the latest configuration up to its last entry.
//!
//! What is left out: the paper sends a snapshot in chunks; here it is one message.

use crate::raft::{Bug, Change, Message, Raft, Role};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{Configuration, Index, LogFact, Term};
use splitbrain_parts::snapshot::Snapshot;
use std::sync::Arc;

impl Raft {
    /// Takes a snapshot if at least `every` entries were applied since the last one.
    pub(super) fn compact_if_due(&mut self, every: u64, cx: &mut Context<Self>) {
        let disk = cx.stable();
        if self.applied.0 < disk.snapshot_index().0 + every {
            return;
        }
        let mut machine = self.machine.clone();
        if cx.config().bugs.makes(Bug::SnapshotOmitsSessions) {
            machine = machine.without_sessions();
        }
        let term = disk.term_at(self.applied).expect("what is applied is in the log");
        let configuration = self.configuration_at(self.applied, cx);
        let snapshot = Snapshot { index: self.applied, term, configuration, machine };
        cx.write(Change::Compact(Arc::new(snapshot)));
    }

    /// Returns the latest configuration up to `index`, or `None` if all nodes are permanent members.
    fn configuration_at(&self, index: Index, cx: &Context<Self>) -> Option<Configuration> {
        let (at, latest) = self.members?;
        if at <= index || cx.config().bugs.makes(Bug::SnapshotHoldsUncommittedMembers) {
            return Some(latest);
        }
        cx.stable().configuration_up_to(index).map(|(_, configuration)| configuration)
    }

    /// Sends the leader's snapshot to a follower and continues with the entries after it. If the message is lost, the
    /// follower rejects the next `AppendEntries`, and the leader sends the snapshot again.
    pub(super) fn send_snapshot(&mut self, peer: NodeId, cx: &mut Context<Self>) {
        let snapshot = cx.stable().snapshot.clone().expect("where the log does not begin at 1, there is a snapshot");
        if let Role::Leader { progress, .. } = &mut self.role {
            progress[peer.index()].next = snapshot.index.next();
        }
        cx.send(peer, Message::InstallSnapshot { term: cx.stable().term, snapshot });
    }

    /// Figure 13, InstallSnapshot, receiver implementation.
    pub(super) fn on_install_snapshot(
        &mut self,
        from: NodeId,
        term: Term,
        snapshot: Arc<Snapshot>,
        cx: &mut Context<Self>,
    ) {
        let current = cx.stable().term;
        // 1. "Reply immediately if term < currentTerm."
        if term < current {
            return cx.send(from, Message::AppendResponse { term: current, success: false, index: Index(0) });
        }
        self.hear_leader(from, cx);
        let index = snapshot.index;
        // A delayed snapshot may be older than this node's commit index. Installing it would undo committed entries.
        if index > self.commit || cx.config().bugs.makes(Bug::OldSnapshotAccepted) {
            self.install(snapshot, cx);
        }
        cx.send(from, Message::AppendResponse { term: current, success: true, index });
    }

    /// Steps 6 to 8: "If existing log entry has same index and term as snapshot's last included entry, retain log
    /// entries following it and reply. Discard the entire log. Reset state machine using snapshot contents (and load
    /// snapshot's cluster configuration)." This node resets its state machine in both cases, because it has not yet
    /// committed all entries that the snapshot covers.
    fn install(&mut self, snapshot: Arc<Snapshot>, cx: &mut Context<Self>) {
        let matches = cx.stable().term_at(snapshot.index) == Some(snapshot.term);
        let suffix = || cx.stable().last_index() > snapshot.index;
        let keep = matches || cx.config().bugs.makes_if(Bug::SuffixKeptBehindSnapshot, suffix);
        cx.write(Change::Install { snapshot: snapshot.clone(), keep });
        self.load(&snapshot, cx);
        self.reread_members(cx);
    }

    /// Resets the state machine to a snapshot. All entries that it covers are committed and applied.
    pub(super) fn load(&mut self, snapshot: &Snapshot, cx: &mut Context<Self>) {
        let Snapshot { index, term: entry_term, .. } = *snapshot;
        self.machine = snapshot.machine.clone();
        (self.commit, self.applied) = (index, index);
        cx.fact(LogFact::Committed { index, entry_term, term: cx.stable().term });
        cx.fact(LogFact::Applied { index, state: self.machine.hash() });
    }
}
