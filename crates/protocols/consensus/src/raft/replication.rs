//! Log replication (section 5.3).

use crate::raft::disk::LogPosition;
use crate::raft::{Change, Message, Progress, Raft, Role};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{Command, Entry, Index, Term};

impl Raft {
    /// "The leader appends the command to its log as a new entry" (5.3).
    pub(super) fn append_as_leader(&mut self, command: Command, cx: &mut Context<Self>) {
        let index = cx.stable().last_index().next();
        let entry = Entry { term: cx.stable().term, command };
        self.apply_configuration(index, &command);

        let Role::Leader { progress, .. } = &mut self.role else { unreachable!("only a leader creates entries") };
        let own = &mut progress[cx.id().index()];
        own.next = index.next();

        if cx.config().lazy_append {
            // The followers get the entry at once, and the leader counts itself later, in `on_own_append`.
            cx.write_lazy(Change::Append { index, entry });
            planted!(cx, Bug::LazyAppendCounted => own.matched = index);
        } else {
            // All later messages wait until the entry is durable, so the leader can count itself now.
            cx.write(Change::Append { index, entry });
            own.matched = index;
        }

        // A single voter is a majority.
        self.advance_commit_index(cx);
    }

    /// "The leader may even commit an entry before it has been written to the leader's own disk, if a majority of
    /// followers have written it to their disks" (thesis, 10.2.1). The leader counts itself when the entry is durable.
    pub(super) fn on_own_append(&mut self, durable: Index, cx: &mut Context<Self>) {
        let Role::Leader { progress, .. } = &mut self.role else { return };
        let own = &mut progress[cx.id().index()];

        if durable > own.matched {
            own.matched = durable;
            self.advance_commit_index(cx);
        }
    }

    /// Sends every follower the entries that it lacks, up to the limit of `max_inflight`.
    pub(super) fn replicate_to_all(&mut self, cx: &mut Context<Self>) {
        for peer in cx.peers() {
            self.replicate(peer, cx);
        }
    }

    /// "If last log index ≥ nextIndex for a follower: send AppendEntries RPC with log entries starting at nextIndex"
    /// (figure 2, rules for leaders).
    pub(super) fn replicate(&mut self, peer: NodeId, cx: &mut Context<Self>) {
        let end = self.last_index_for(peer, cx);

        // The latest commit may have removed the follower, or the leader itself.
        let (true, Role::Leader { progress, .. }) = (self.is_member(peer), &mut self.role) else { return };
        let follower = &mut progress[peer.index()];
        assert!(follower.matched < follower.next, "matchIndex is below nextIndex");

        if let Some(max_inflight) = cx.config().max_inflight {
            if follower.inflight >= max_inflight {
                return;
            }
            follower.inflight += u32::from(follower.next <= end);
        }

        // The leader no longer has the entries that its snapshot covers.
        let prev_index = follower.next.previous();
        if prev_index < cx.stable().snapshot_index() {
            return self.send_snapshot(peer, cx);
        }

        // Tests sometimes send one entry instead of a batch, which leaves more logs half way.
        let is_single = end > follower.next && cx.sometimes(cx.config().sometimes.single_entry);
        let count = end.0.saturating_sub(prev_index.0).min(if is_single { 1 } else { cx.config().batch.into() });
        let entries = cx.stable().entries_after(prev_index, count as u32).to_vec();
        let prev_term = cx.stable().term_at(prev_index).expect("nextIndex lies within the leader's log");

        // The leader assumes that the message arrives, and advances nextIndex at once (thesis, 10.2.2).
        if Self::pipelines_to(follower, cx) {
            follower.next = Index(follower.next.0 + entries.len() as u64);
        }

        let (term, leader_commit) = (cx.stable().term, self.commit_index);
        cx.send(peer, Message::AppendEntries { term, prev_index, prev_term, entries, leader_commit });
    }

    /// Returns the last entry that a node gets. A learner gets only committed ones. It cannot campaign, so with the
    /// most recent log it would refuse every candidate that counts it as a voter, and nobody might ever win.
    fn last_index_for(&self, peer: NodeId, cx: &Context<Self>) -> Index {
        let is_learner = !self.is_voter(peer);
        planted!(cx, Bug::LearnerGetsUncommitted => let is_learner = false);
        if is_learner { self.commit_index } else { cx.stable().last_index() }
    }

    pub(super) fn pipelines(cx: &Context<Self>) -> bool {
        cx.config().max_inflight.is_some_and(|max_inflight| max_inflight > 1)
    }

    /// Returns whether a follower gets each entry only once. Until the leader knows where their logs match, it cannot
    /// expect that a message is accepted.
    fn pipelines_to(follower: &Progress, cx: &Context<Self>) -> bool {
        Self::pipelines(cx) && follower.matched > Index(0)
    }

    /// Figure 2, AppendEntries, receiver implementation, in the same order.
    pub(super) fn on_append_entries(
        &mut self,
        from: NodeId,
        term: Term,
        prev: LogPosition,
        entries: Vec<Entry>,
        leader_commit: Index,
        cx: &mut Context<Self>,
    ) {
        let current_term = cx.stable().term;
        assert!(!(self.leads() && term == current_term), "{} and {from} both lead {term}", cx.id());

        // 1. "Reply false if term < currentTerm." The reply tells a deposed leader of the new term.
        let is_stale = term < current_term;
        planted!(cx, Bug::LowerTermAppendAccepted => let is_stale = false);
        if is_stale {
            return Self::reject_stale_leader(from, cx);
        }
        self.recognize_leader(from, cx);
        if self.configuration.is_some() {
            self.leader_commit = leader_commit;
        }

        // 2. "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm." By
        // induction, a match means that the logs are equal up to there. What a snapshot covers is committed, so it
        // matches too.
        let matches = cx.stable().term_at(prev.index) == Some(prev.term) || prev.index < cx.stable().snapshot_index();
        planted!(cx, Bug::PrevTermUnchecked => let matches = prev.index <= cx.stable().last_index());
        if !matches {
            return self.reject_entries(from, prev.index, cx);
        }

        // 3. and 4.
        let last_new = Index(prev.index.0 + entries.len() as u64);
        self.append_as_follower(prev.index, entries, cx);

        // 5. "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)." Beyond that
        // entry, the log may still have entries of another leader.
        let commit_index = leader_commit.min(last_new);
        planted!(cx, Bug::CommitPastNewEntries => let commit_index = leader_commit.min(cx.stable().last_index()));
        self.commit_to(commit_index, cx);

        // For the same reason, the follower acknowledges only what this message has matched, and what is committed. A
        // leader that has gone back too far then need not send all that again.
        let matched = last_new.max(self.commit_index);
        let response = Message::AppendResponse { term: current_term, success: true, index: matched };
        planted!(cx, Bug::AcknowledgesOwnLastIndex => let response =
            Message::AppendResponse { term: current_term, success: true, index: cx.stable().last_index() });
        cx.send(from, response);
    }

    /// Tells a leader of an earlier term of the current one. It may lead again by then, so the rest must be true too.
    pub(super) fn reject_stale_leader(leader: NodeId, cx: &mut Context<Self>) {
        let index = cx.stable().last_index();
        planted!(cx, Bug::OldRejectionRestartsLog => let index = Index(0));
        cx.send(leader, Message::AppendResponse { term: cx.stable().term, success: false, index });
    }

    /// Rejects entries that do not fit, and reports where the log ends. With `fast_backtracking`, it reports "the term
    /// of the conflicting entry and the first index it stores for that term" (5.3).
    fn reject_entries(&self, leader: NodeId, prev_index: Index, cx: &mut Context<Self>) {
        assert!(prev_index > Index(0), "all logs match at index 0");
        let disk = cx.stable();
        let (term, last) = (disk.term, disk.last_index());

        let message = match disk.term_at(prev_index) {
            Some(conflict_term) if cx.config().fast_backtracking => {
                Message::Conflict { term, conflict_term, index: disk.begin_of(conflict_term) }
            }
            None if cx.config().fast_backtracking => {
                Message::Conflict { term, conflict_term: Term(0), index: last.next() }
            }
            Some(_) | None => Message::AppendResponse { term, success: false, index: last.min(prev_index.previous()) },
        };
        cx.send(leader, message);
    }

    /// Step 3: "If an existing entry conflicts with a new one (same index but different terms), delete the existing
    /// entry and all that follow it." Step 4: "Append any new entries not already in the log."
    fn append_as_follower(&mut self, prev_index: Index, entries: Vec<Entry>, cx: &mut Context<Self>) {
        planted!(cx, Bug::TruncatesToPrevIndex if prev_index < cx.stable().last_index() =>
            self.truncate_after(prev_index, cx));

        for (index, entry) in (prev_index.next().0..).map(Index).zip(entries) {
            // A delayed message repeats entries that the log has. Acknowledged entries may follow them, and must stay.
            let existing = cx.stable().term_at(index);
            if existing == Some(entry.term) || index <= cx.stable().snapshot_index() {
                continue;
            }

            // The leader has all committed entries, so a conflicting one and those after it are not committed.
            let conflicts = existing.is_some();
            planted!(cx, Bug::ConflictKeepsTheTail => let conflicts = false);
            if conflicts {
                self.truncate_after(index.previous(), cx);
            }

            self.apply_configuration(index, &entry.command);
            cx.write(Change::Append { index, entry });
            planted!(cx, Bug::AppendNotSynced => cx.skip_sync());
        }
    }

    /// Deletes the entries after `last`.
    pub(super) fn truncate_after(&mut self, last: Index, cx: &mut Context<Self>) {
        assert!(last < cx.stable().last_index(), "{} has no entry after {last}", cx.id());

        cx.write(Change::Truncate { last });
        if self.configuration.is_some_and(|latest| latest.index > last) {
            self.restore_configuration(cx);
        }
    }

    /// Counts an answer to `AppendEntries`, and returns the progress of its sender.
    ///
    /// Returns `None` for an answer of an earlier term. It is about a log that the leader may no longer have.
    fn receive_response(&mut self, from: NodeId, term: Term, cx: &Context<Self>) -> Option<&mut Progress> {
        let (true, Role::Leader { progress, extras, .. }) = (term == cx.stable().term, &mut self.role) else {
            return None;
        };
        extras.mark_active(from, cx.config());

        let follower = &mut progress[from.index()];
        follower.inflight = follower.inflight.saturating_sub(1);
        Some(follower)
    }

    /// "If successful: update nextIndex and matchIndex for follower." (figure 2, rules for leaders)
    pub(super) fn on_append_success(&mut self, from: NodeId, term: Term, index: Index, cx: &mut Context<Self>) {
        let (last_index, commit_index) = (cx.stable().last_index(), self.commit_index);
        let Some(follower) = self.receive_response(from, term, cx) else { return };

        // A correct follower acknowledges only what it was sent. A faulty one should fail a check, not an assertion.
        let index = index.min(last_index);

        // Answers can be repeated or overtaken, so matchIndex only grows.
        if index <= follower.matched {
            if self.join_catch_up_round(from) {
                self.advance_membership(cx);
            }
            return;
        }
        let passes_commit = follower.matched <= commit_index && index > commit_index;
        follower.matched = index;
        follower.next = follower.next.max(index.next());
        let lags = follower.next <= last_index;
        self.join_catch_up_round(from);

        self.missing_acks.0 = self.missing_acks.0.saturating_sub(passes_commit.into());
        if self.missing_acks.0 == 0 {
            self.advance_commit_index(cx);
        }

        // A follower that catches up gets one batch for each answer, instead of one for each heartbeat.
        if lags {
            self.replicate(from, cx);
        }

        // A learner or a successor may have caught up.
        if self.configuration.is_some() {
            self.advance_membership(cx);
        }
        self.hand_over_if_ready(cx);
    }

    /// "With this information, the leader can decrement nextIndex to bypass all of the conflicting entries in that
    /// term" (5.3). Returns where to continue: after the leader's last entry of that term, or else at the follower's
    /// first one.
    pub(super) fn bypass_conflict(conflict: LogPosition, cx: &Context<Self>) -> Index {
        let after_term = cx.stable().begin_of(conflict.term.next());
        let has_term = conflict.term > Term(0) && cx.stable().term_at(after_term.previous()) == Some(conflict.term);
        if has_term { after_term } else { conflict.index }
    }

    /// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry." (figure 2, rules for
    /// leaders) The logs cannot match from `hint` on.
    pub(super) fn on_append_failure(&mut self, from: NodeId, term: Term, hint: Index, cx: &mut Context<Self>) {
        let Role::Leader { begins, .. } = self.role else { return };
        let Some(follower) = self.receive_response(from, term, cx) else { return };

        // No message of this term can fail so late in the log, so the answer is about one of an earlier term.
        let is_news = hint < follower.next.max(begins);
        if !is_news {
            return;
        }

        // The paper's disks never fail. But a log that is empty may have been replaced, and then its acknowledgements
        // no longer hold. If the answer is only late, the next one says so.
        let is_empty = hint == Index(1);
        if is_empty {
            follower.matched = Index(0);
        }

        // In a pipeline, a rejection means that an earlier message has not arrived.
        let next = if Self::pipelines_to(follower, cx) { follower.matched } else { hint.min(follower.next.previous()) };

        // A delayed rejection may arrive after a success, and must not undo it.
        let next = next.max(follower.matched.next());
        if next != follower.next {
            follower.next = next;
            self.replicate(from, cx);
        }
    }
}
