//! Log compaction (section 7; thesis, chapter 5).
//!
//! Each node takes snapshots of its own state machine, independently of the others, and deletes the log entries that
//! the snapshot covers. If a follower needs entries that the leader has deleted, the leader sends its snapshot. A
//! snapshot contains the session table, which is part of the state, and the latest configuration up to its last entry.
//!
//! What is left out: the paper sends a snapshot in chunks; here it is one message.

use crate::raft::{Change, Message, Raft, Role};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{LogFact, Term};
use splitbrain_parts::snapshot::Snapshot;
use std::sync::Arc;

impl Raft {
    /// Takes a snapshot if at least `every` entries were applied since the last one.
    pub(super) fn compact_if_due(&mut self, every: u64, cx: &mut Context<Self>) {
        assert!(self.last_applied <= self.commit_index, "a snapshot covers only committed entries");
        let index = self.last_applied;
        if index.0 < cx.stable().snapshot_index().0 + every {
            return;
        }

        let machine = self.state_machine.clone();
        planted!(cx, Bug::SnapshotOmitsSessions => let machine = machine.clone().without_sessions());

        // A later configuration is not committed, and may still be overwritten.
        let configuration = match self.configuration {
            Some(latest) if latest.index > index => cx.stable().configuration_up_to(index).map(|(_, members)| members),
            latest => latest.map(|latest| latest.members),
        };
        planted!(cx, Bug::SnapshotHoldsUncommittedMembers => let configuration = self.members().copied());

        let term = cx.stable().term_at(index).expect("what is applied is in the log");
        cx.write(Change::Compact(Arc::new(Snapshot { index, term, configuration, machine })));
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
        assert!(snapshot.term <= term, "{from} leads {term}, but has a snapshot of {}", snapshot.term);
        let current_term = cx.stable().term;

        // 1. "Reply immediately if term < currentTerm."
        if term < current_term {
            return Self::reject_stale_leader(from, cx);
        }
        self.recognize_leader(from, cx);

        // A delayed snapshot may be older than this node's commit index. Installing it would undo committed entries.
        let is_new = snapshot.index > self.commit_index;
        planted!(cx, Bug::OldSnapshotAccepted => let is_new = true);
        if is_new {
            self.install_snapshot(&snapshot, cx);
        }

        cx.send(from, Message::AppendResponse { term: current_term, success: true, index: snapshot.index });
    }

    /// Steps 6 to 8: "If existing log entry has same index and term as snapshot's last included entry, retain log
    /// entries following it and reply. Discard the entire log. Reset state machine using snapshot contents (and load
    /// snapshot's cluster configuration)." This node resets its state machine in both cases, because it has not yet
    /// committed all entries that the snapshot covers.
    fn install_snapshot(&mut self, snapshot: &Arc<Snapshot>, cx: &mut Context<Self>) {
        let keep = cx.stable().term_at(snapshot.index) == Some(snapshot.term);
        planted!(cx, Bug::SuffixKeptBehindSnapshot => let keep = keep || cx.stable().last_index() > snapshot.index);
        cx.write(Change::Install { snapshot: snapshot.clone(), keep });

        self.load_snapshot(snapshot, cx);
        self.restore_configuration(cx);
    }

    /// Resets the state machine to a snapshot. All entries that it covers are committed and applied.
    pub(super) fn load_snapshot(&mut self, snapshot: &Snapshot, cx: &mut Context<Self>) {
        let Snapshot { index, term: entry_term, .. } = *snapshot;
        self.state_machine = snapshot.machine.clone();
        (self.commit_index, self.last_applied) = (index, index);

        cx.fact(LogFact::Committed { index, entry_term, term: cx.stable().term });
        cx.fact(LogFact::Applied { index, state: self.state_machine.hash() });
    }
}
