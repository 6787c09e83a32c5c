//! Chosen slots: how leaders and followers learn of them, and the state machine (PMMC, section 2.3, replicas).

use crate::multi_paxos::{Change, Message, MultiPaxos, Role};
use splitbrain_core::node::{Context, NodeId, Outcome};
use splitbrain_families::replicated_log::{Command, Entry, Index, LogFact, Term};
use splitbrain_parts::machine::Answer;

impl MultiPaxos {
    /// Advances the commit index over all slots that a majority has accepted. A leader has filled every slot after its
    /// commit index, so it has votes for each of them.
    pub(super) fn advance_commit(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { next, votes, .. } = &self.role else { return };

        // Slots are chosen in any order, but applied in the order of the log.
        let mut commit = self.commit_index;
        let is_chosen = |slot: Index| votes.get(&slot).is_none_or(|tally| self.is_quorum(slot, tally, cx.nodes()));
        while commit.next() < *next && is_chosen(commit.next()) {
            commit = commit.next();
        }

        let Role::Leader { votes, .. } = &mut self.role else { return };
        for slot in (self.commit_index.0 + 1..=commit.0).map(Index) {
            votes.remove(&slot);
        }
        self.commit_to(commit, cx);
    }

    /// Handles the leader's commit index. A leader proposes only one command per slot and term. So if this node has
    /// accepted an entry in the leader's term, that entry is the chosen one. Entries of other terms may differ, and the
    /// node asks for those slots.
    pub(super) fn on_leader_commit(&mut self, leader: NodeId, term: Term, commit: Index, cx: &mut Context<Self>) {
        let mut known = self.commit_index;
        while known < commit && cx.stable().entry(known.next()).is_some_and(|entry| entry.term == term) {
            known = known.next();
        }
        self.commit_to(known, cx);
        if known < commit {
            cx.send(leader, Message::CatchUp { first: known.next() });
        }
    }

    pub(super) fn on_catch_up(&self, from: NodeId, first: Index, cx: &mut Context<Self>) {
        if first <= cx.stable().compacted() {
            return self.send_snapshot(from, cx);
        }
        let commit = self.commit_index;
        let chosen = cx.stable().accepted_from(first).take_while(|(index, _)| *index <= commit);
        let slots: Vec<(Index, Entry)> = chosen.take(cx.config().batch as usize).collect();
        if !slots.is_empty() {
            cx.send(from, Message::Decision { slots, commit });
        }
    }

    /// Writes chosen entries to their slots, replacing what was accepted there, and asks for more until the node is up
    /// to date.
    pub(super) fn on_decision(
        &mut self,
        from: NodeId,
        slots: Vec<(Index, Entry)>,
        commit: Index,
        cx: &mut Context<Self>,
    ) {
        if !self.may_learn_up_to(commit, cx) {
            return;
        }

        // A delayed answer may begin before the commit index, or leave a gap after it.
        let mut known = self.commit_index;
        for (index, entry) in slots {
            if index == known.next() {
                cx.write(Change::Decide { index, entry });
                known = index;
            }
        }

        // Only an answer that has helped leads to another question. Otherwise each duplicate would start a chain of
        // them.
        let advanced = known > self.commit_index;
        self.commit_to(known, cx);
        if advanced && known < commit {
            cx.send(from, Message::CatchUp { first: known.next() });
        }
    }

    /// Returns whether this node takes the word of another one for the slots up to `chosen`.
    ///
    /// A leader never does: its followers would take its commit index for a proof that its own proposals were chosen.
    /// It learns from their votes. If it has not even proposed a slot that is chosen, it lags, and steps down.
    pub(super) fn may_learn_up_to(&mut self, chosen: Index, cx: &mut Context<Self>) -> bool {
        self.step_down_if_lagging(chosen, cx);
        !matches!(self.role, Role::Leader { .. })
    }

    /// Only followers and candidates catch up, because only they ask again if an answer is lost.
    pub(super) fn step_down_if_lagging(&mut self, chosen: Index, cx: &mut Context<Self>) {
        if self.leads_behind(chosen) {
            self.become_follower(cx);
        }
    }

    /// Whether this node leads, but has not proposed a slot that is chosen.
    pub(super) fn leads_behind(&self, chosen: Index) -> bool {
        matches!(self.role, Role::Leader { next, .. } if chosen >= next)
    }

    /// Advances the commit index to `index` and applies the chosen commands in the order of slots. Does nothing if
    /// `index` is not higher.
    pub(super) fn commit_to(&mut self, index: Index, cx: &mut Context<Self>) {
        if index <= self.commit_index {
            return;
        }
        self.commit_index = index;

        // A leader writes the index with its next proposal. A sync of its own would make that proposal, and the
        // heartbeats behind it, wait for two syncs. On slow disks, the followers would time out.
        if !matches!(self.role, Role::Leader { .. }) {
            self.write_commit(cx);
        }

        let (term, entry) = (cx.stable().promised, cx.stable().entry(index));
        cx.fact(LogFact::Committed { index, entry_term: entry.map_or(Term(0), |entry| entry.term), term });
        while self.last_applied < self.commit_index {
            self.apply_next(cx);
        }

        self.answer_reads(cx);
        if !self.is_hosted {
            self.compact(cx);
        }
        self.advance_window(cx);
    }

    /// Writes the commit index. No message depends on this record: a node that loses it learns the index again.
    pub(super) fn write_commit(&self, cx: &mut Context<Self>) {
        if cx.stable().commit < self.commit_index {
            cx.write_lazy(Change::Commit { index: self.commit_index });
        }
    }

    /// "A replica … performs the command on its state, and responds to the client." (PMMC, 2.3)
    fn apply_next(&mut self, cx: &mut Context<Self>) {
        self.last_applied = self.last_applied.next();
        // A chosen slot without an entry is a bug. The checks report it, so the node does not panic here.
        let none = Entry { term: cx.stable().promised, command: Command::Noop };
        let entry = cx.stable().entry(self.last_applied).unwrap_or(none);
        self.reconfigure(self.last_applied, entry, cx);
        let answer = self.state_machine.apply(&entry.command);
        cx.fact(LogFact::Applied { index: self.last_applied, state: self.state_machine.hash() });

        // Only the leader has clients. The command may be of an earlier leader, and answers their request all the same.
        let Role::Leader { asked, .. } = &mut self.role else { return };
        match answer {
            Answer::Reply(request, reply) if asked.remove(&request) => cx.reply(request, Outcome::Done(reply)),
            // The client has moved on to a later request, so nobody waits for the exact result.
            Answer::Stale(request) if asked.remove(&request) => cx.reply(request, Outcome::Unknown),
            Answer::Reply(..) | Answer::Stale(_) | Answer::None => {}
        }
    }
}
