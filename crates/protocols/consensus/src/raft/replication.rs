//! Log replication (section 5.3).

use crate::raft::{Bug, Change, Message, Progress, Raft, Role, Timer};
use splitbrain_core::node::{Context, NodeId, Revision};
use splitbrain_families::replicated_log::{Command, Entry, Index, Term};

impl Raft {
    /// "The leader appends the command to its log as a new entry" (5.3).
    pub(super) fn append_as_leader(&mut self, command: Command, cx: &mut Context<Self>) {
        let index = cx.stable().last_index().next();
        let entry = Entry { term: cx.stable().term, command };
        self.take_note(index, &command);
        let lazy = cx.config().lazy_append;
        if lazy {
            cx.write_lazy(Change::Append { index, entry });
        } else {
            cx.write(Change::Append { index, entry });
        }
        if let Role::Leader { progress, .. } = &mut self.role {
            let own = &mut progress[cx.id().index()];
            own.next = index.next();
            // After a normal write, all messages wait until the entry is durable. So the leader can count itself now.
            if !lazy || cx.config().bugs.makes(Bug::LazyAppendCounted) {
                own.matched = index;
            }
        }
        self.advance_commit(cx);
    }

    /// "The leader may even commit an entry before it has been written to the leader's own disk, if a majority of
    /// followers have written it to their disks" (thesis, 10.2.1). The leader counts itself when the entry is durable.
    pub(super) fn on_own_append(&mut self, durable: Index, cx: &mut Context<Self>) {
        let Role::Leader { progress, .. } = &mut self.role else { return };
        let own = &mut progress[cx.id().index()];
        if durable > own.matched {
            own.matched = durable;
            self.advance_commit(cx);
        }
    }

    /// "Leaders send periodic heartbeats (AppendEntries RPCs that carry no log entries) to all followers in order to
    /// maintain their authority." (5.2) Here a heartbeat also carries the entries from `nextIndex` on, which repeats
    /// lost messages. With pipelining, the follower rejects it instead, and the leader goes back.
    pub(super) fn send_heartbeats(&mut self, cx: &mut Context<Self>) {
        if let Role::Leader { progress, .. } = &mut self.role {
            progress.iter_mut().for_each(|follower| follower.inflight = 0);
        }
        self.replicate_to_all(cx);
        // A follower must hear from its leader even if its pipeline is stuck.
        if Self::pipelines(cx) {
            self.send_bare_heartbeats(cx);
        }
        self.repeat_round(cx);
        cx.set_timer(Timer::Heartbeat, cx.config().heartbeat);
    }

    /// Sends every follower the entries that it lacks, up to the limit of `max_inflight`.
    pub(super) fn replicate_to_all(&mut self, cx: &mut Context<Self>) {
        for peer in cx.peers() {
            if self.is_member(peer) {
                self.replicate(peer, cx);
            }
        }
    }

    fn replicate(&mut self, peer: NodeId, cx: &mut Context<Self>) {
        let Role::Leader { progress, .. } = &mut self.role else { return };
        let follower = &mut progress[peer.index()];
        if let Some(most) = cx.config().max_inflight {
            if follower.inflight >= most {
                return;
            }
            follower.inflight += u32::from(follower.next <= cx.stable().last_index());
        }
        let prev_index = follower.next.previous();
        let disk = cx.stable();
        if prev_index < disk.snapshot_index() {
            return self.send_snapshot(peer, cx);
        }
        let single = disk.last_index() > follower.next && cx.sometimes(cx.config().sometimes.single_entry);
        let (most, disk) = (if single { 1 } else { cx.config().batch }, cx.stable());
        let prev_term = disk.term_at(prev_index).expect("nextIndex lies within the leader's log");
        let entries = disk.entries_after(prev_index, most).to_vec();

        // The leader assumes that the message arrives, and advances nextIndex at once (thesis, 10.2.2).
        if Self::pipelines_to(follower, cx) {
            follower.next = Index(follower.next.0 + entries.len() as u64);
        }

        let (term, leader_commit) = (disk.term, self.commit);
        cx.send(peer, Message::AppendEntries { term, prev_index, prev_term, entries, leader_commit });
    }

    fn pipelines(cx: &Context<Self>) -> bool {
        cx.config().max_inflight.is_some_and(|most| most > 1) && cx.revision() > Revision::Fifth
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
        (prev_index, prev_term): (Index, Term),
        entries: Vec<Entry>,
        leader_commit: Index,
        cx: &mut Context<Self>,
    ) {
        let current = cx.stable().term;
        // 1. "Reply false if term < currentTerm."
        if term < current && !cx.config().bugs.makes(Bug::LowerTermAppendAccepted) {
            return cx.send(from, Message::AppendResponse { term: current, success: false, index: Index(0) });
        }
        let leads = matches!(self.role, Role::Leader { .. });
        assert!(!leads || term < current, "{} and {from} both lead {term}", cx.id());
        self.hear_leader(from, cx);
        // 2. "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm." All entries
        // that a snapshot covers are committed, so they match.
        let found = cx.stable().term_at(prev_index);
        let matches = found == Some(prev_term)
            || prev_index < cx.stable().snapshot_index()
            || found.is_some() && cx.config().bugs.makes(Bug::PrevTermUnchecked);
        if !matches {
            return self.refuse(from, prev_index, cx);
        }
        let last_new = Index(prev_index.0 + entries.len() as u64);
        self.append_as_follower(prev_index, entries, cx);
        let mut known = last_new;
        let past = || leader_commit.min(cx.stable().last_index()) > leader_commit.min(last_new);
        if cx.config().bugs.makes_if(Bug::CommitPastNewEntries, past) {
            known = cx.stable().last_index();
        }
        // 5. "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)." The end of
        // the log would be wrong: it may contain entries that the leader does not have.
        self.commit_to(leader_commit.min(known), cx);
        let mut index = last_new;
        if cx.config().bugs.makes_if(Bug::AcknowledgesOwnLastIndex, || cx.stable().last_index() != last_new) {
            index = cx.stable().last_index();
        }
        cx.send(from, Message::AppendResponse { term: current, success: true, index });
    }

    /// Rejects entries that do not fit, and reports where the log ends. With `fast_backtracking`, it reports "the term
    /// of the conflicting entry and the first index it stores for that term" (5.3).
    fn refuse(&self, leader: NodeId, prev_index: Index, cx: &mut Context<Self>) {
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
    ///
    /// Only a conflict truncates the log. A delayed message may end before entries that have been appended since.
    fn append_as_follower(&mut self, prev_index: Index, entries: Vec<Entry>, cx: &mut Context<Self>) {
        if cx.config().bugs.makes_if(Bug::TruncatesToPrevIndex, || prev_index < cx.stable().last_index()) {
            self.cut_behind(prev_index, cx);
        }
        let mut index = prev_index;
        for entry in entries {
            index = index.next();
            if index <= cx.stable().snapshot_index() {
                continue;
            }
            match cx.stable().term_at(index) {
                Some(term) if term == entry.term => continue,
                Some(_) if cx.config().bugs.makes(Bug::ConflictKeepsTheTail) => {}
                Some(_) => self.cut_behind(index.previous(), cx),
                None => {}
            }
            self.take_note(index, &entry.command);
            if cx.config().bugs.makes(Bug::AppendNotSynced) {
                cx.write_lazy(Change::Append { index, entry });
            } else {
                cx.write(Change::Append { index, entry });
            }
        }
    }

    /// "If successful: update nextIndex and matchIndex for follower. If AppendEntries fails because of log
    /// inconsistency: decrement nextIndex and retry." (figure 2, rules for leaders)
    pub(super) fn on_append_response(
        &mut self,
        from: NodeId,
        term: Term,
        success: bool,
        index: Index,
        cx: &mut Context<Self>,
    ) {
        let last = cx.stable().last_index();
        if term < cx.stable().term {
            return;
        }
        self.note_active(from, cx);
        let Role::Leader { progress, .. } = &mut self.role else { return };
        let follower = &mut progress[from.index()];
        follower.inflight = follower.inflight.saturating_sub(1);
        if !success {
            // Continue after the end of the follower's log, and at least one entry earlier than before.
            return self.go_back(from, index.next(), cx);
        }
        // A follower's log can be longer than the leader's. The extra entries do not match.
        let index = index.min(last);
        let advanced = index > follower.matched;
        let passes_commit = follower.matched <= self.commit && index > self.commit;
        self.missing.0 = self.missing.0.saturating_sub(passes_commit.into());
        follower.matched = follower.matched.max(index);
        follower.next = follower.next.max(index.next());
        let lags = follower.next <= last;
        if advanced {
            if self.missing.0 == 0 {
                self.advance_commit(cx);
            }
            if lags && self.is_member(from) {
                self.replicate(from, cx);
            }
            self.after_progress(cx);
        }
    }

    /// Checks whether a learner can become a voter, or whether the successor can take over.
    fn after_progress(&mut self, cx: &mut Context<Self>) {
        if self.members.is_some() {
            self.advance_membership(cx);
        }
        if cx.config().transfer.is_some() {
            self.hand_over_if_ready(cx);
        }
    }

    /// "With this information, the leader can decrement nextIndex to bypass all of the conflicting entries in that
    /// term" (5.3). It continues after its own last entry of that term, if it has one.
    pub(super) fn on_conflict(
        &mut self,
        from: NodeId,
        term: Term,
        conflict_term: Term,
        index: Index,
        cx: &mut Context<Self>,
    ) {
        let disk = cx.stable();
        if term < disk.term {
            return;
        }
        let behind = disk.begin_of(conflict_term.next());
        let has = conflict_term > Term(0) && disk.term_at(behind.previous()) == Some(conflict_term);
        self.note_active(from, cx);
        let Role::Leader { progress, .. } = &mut self.role else { return };
        let follower = &mut progress[from.index()];
        follower.inflight = follower.inflight.saturating_sub(1);
        self.go_back(from, if has { behind } else { index }, cx);
    }

    /// Moves `nextIndex` back and tries again. It never moves below `matchIndex`, because a delayed rejection may
    /// arrive after a success.
    fn go_back(&mut self, from: NodeId, to: Index, cx: &mut Context<Self>) {
        let Role::Leader { progress, .. } = &mut self.role else { return };
        let follower = &mut progress[from.index()];

        // A follower with a new disk no longer has the entries that it has acknowledged.
        if to <= follower.matched && cx.was_replaced(from) {
            follower.matched = Index(0);
        }

        // In a pipeline, a rejection means that an earlier message has not arrived.
        let back = if Self::pipelines_to(follower, cx) { follower.matched } else { to.min(follower.next.previous()) };
        let next = back.max(follower.matched.next());
        let moved = next != follower.next;
        follower.next = next;
        if moved && self.is_member(from) {
            self.replicate(from, cx);
        }
    }

    /// Truncates the log after `last`. A configuration in the deleted part is no longer valid.
    pub(super) fn cut_behind(&mut self, last: Index, cx: &mut Context<Self>) {
        cx.write(Change::Truncate { last });
        if self.members.is_some_and(|(at, _)| at > last) {
            self.reread_members(cx);
        }
    }
}
