//! Phase 2: a leader proposes commands and collects votes (PMMC, section 2.2, commanders).

use crate::multi_paxos::{Change, Message, MultiPaxos, Role, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{Command, Entry, Index, Term};
use splitbrain_parts::quorum::Tally;
use std::ops::Range;

impl MultiPaxos {
    /// Fills the next slots, as far as allowed. First, "the leader … proposes again the commands of the pvalues it has
    /// adopted" (PMMC, 2.2). In the gaps between them it proposes "a special *no-op* command that leaves the state
    /// unchanged" (Lamport 2001, section 3). The waiting commands follow. Returns whether it has filled any slot.
    pub(super) fn fill(&mut self, cx: &mut Context<Self>) -> bool {
        let mut slots = Vec::new();
        while self.may_fill(cx) {
            let Role::Leader { next, phase1, waiting, .. } = &mut self.role else { break };
            let index = *next;

            let again = phase1.reported.remove(&index).map(|entry| entry.command);
            let is_gap = again.is_none() && !phase1.reported.is_empty();
            let Some(command) = again.or_else(|| if is_gap { Some(Command::Noop) } else { waiting.pop_front() }) else {
                break;
            };

            *next = index.next();
            planted!(cx, Bug::GapsSkipped if is_gap => continue);
            slots.push((index, command));
        }

        let has_filled = !slots.is_empty();
        if has_filled {
            self.propose(slots, cx);
        }
        has_filled
    }

    /// Whether the leader may fill the next slot. "Suppose a leader can get α commands ahead - that is, it can propose
    /// commands i+1 through i+α after commands 1 through i are chosen." (Lamport 2001, section 3)
    fn may_fill(&self, cx: &Context<Self>) -> bool {
        let Role::Leader { next, phase1, .. } = &self.role else { return false };

        // Beyond the window, a command that is not chosen yet may have changed the members.
        let is_in_window = cx.config().window().is_none_or(|alpha| next.0 <= self.commit_index.0 + u64::from(alpha));
        planted!(cx, Bug::WindowIgnored => let is_in_window = is_in_window || self.has_commands());

        // New members may have accepted something in the slot, so a majority of them must have promised and reported.
        let is_prepared =
            self.members.is_none() || *next > phase1.compacted && self.is_quorum(*next, &phase1.promises, cx.nodes());
        planted!(cx, Bug::NewMembersNotAsked => let is_prepared = is_prepared || is_in_window && self.has_commands());

        is_in_window && is_prepared
    }

    /// "A commander sends a p2a message to all acceptors." (PMMC, 2.2) The leader is the first to accept.
    pub(super) fn propose(&mut self, slots: Vec<(Index, Command)>, cx: &mut Context<Self>) {
        let term = cx.stable().promised;
        let Role::Leader { votes, .. } = &mut self.role else { unreachable!("only a leader proposes") };

        for (index, command) in &slots {
            assert!(!votes.contains_key(index), "{} would propose twice in {index} of {term}", cx.id());
            cx.write(Change::Accept { index: *index, entry: Entry { term, command: *command } });
            // All messages wait until this write is durable. So the leader can count itself now.
            votes.insert(*index, Tally::of(cx.id()));
        }
        self.write_commit(cx);

        let commit = self.commit_index;
        let single = slots.len() > 1 && cx.sometimes(cx.config().sometimes.single_entry);
        for slots in slots.chunks(if single { 1 } else { cx.config().batch as usize }) {
            self.send_to_members(&Message::Accept { term, slots: slots.to_vec(), commit }, cx);
        }

        // A single member is a majority.
        self.advance_commit(cx);
    }

    /// Sends each node a heartbeat with the slots that it has not acknowledged.
    pub(super) fn send_heartbeats(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { next, .. } = self.role else { return };
        for peer in cx.peers() {
            if self.is_member(peer) {
                let slots = self.next_repeat(peer, self.commit_index.next()..next, cx);
                cx.send(peer, Message::Accept { term: cx.stable().promised, slots, commit: self.commit_index });
            }
        }

        self.forget_silent_nodes(cx);
        self.repeat_round(cx);
        self.prepare_new_members(cx);
        self.fill_until_change(cx);
        cx.set_timer(Timer::Heartbeat, cx.config().heartbeat);
    }

    /// Returns a batch of the slots that a peer has not acknowledged, and notes where the rest is.
    fn next_repeat(&mut self, peer: NodeId, among: Range<Index>, cx: &Context<Self>) -> Vec<(Index, Command)> {
        let Role::Leader { votes, .. } = &self.role else { unreachable!("only a leader repeats proposals") };

        let proposed = |index: Index| cx.stable().entry(index).map(|entry| (index, entry.command));
        let mut open = votes.range(among.clone()).filter(|(_, tally)| !tally.has(peer)).map(|(index, _)| *index);
        let slots: Vec<_> = open.by_ref().take(cx.config().batch as usize).filter_map(proposed).collect();

        match slots.last().filter(|_| open.next().is_some()) {
            Some((last, _)) => self.unrepeated.insert(peer, last.next()..among.end),
            None => self.unrepeated.remove(&peer),
        };
        slots
    }

    /// Answers the acknowledgement of a repeated batch with the next one. A leader that has lost many proposals would
    /// otherwise need a heartbeat for each batch, and serve nobody meanwhile.
    fn continue_repeat(&mut self, peer: NodeId, accepted: &[Index], cx: &mut Context<Self>) {
        let Some(rest) = self.unrepeated.get(&peer).cloned() else { return };
        if accepted.last().is_none_or(|last| last.next() != rest.start) {
            return;
        }

        let slots = self.next_repeat(peer, rest, cx);
        if !slots.is_empty() {
            cx.send(peer, Message::Accept { term: cx.stable().promised, slots, commit: self.commit_index });
        }
    }

    /// "If b ≥ ballot_num: ballot_num := b; accepted := accepted ∪ {(b, s, p)}." (PMMC, 2.1)
    pub(super) fn on_accept(
        &mut self,
        from: NodeId,
        term: Term,
        slots: Vec<(Index, Command)>,
        commit: Index,
        cx: &mut Context<Self>,
    ) {
        if !self.recognize_leader(from, term, cx) {
            return;
        }

        let mut accepted = Vec::with_capacity(slots.len());
        for (index, command) in slots {
            if self.accept(index, Entry { term, command }, cx) {
                accepted.push(index);
            }
        }

        // Before a change of members, the leader must know who is alive.
        let answers = !accepted.is_empty() || self.members.is_some();
        planted!(cx, Bug::HeartbeatUnanswered => let answers = !accepted.is_empty());
        if answers {
            cx.send(from, Message::Accepted { term, slots: accepted });
        }

        self.on_leader_commit(from, term, commit, cx);
    }

    /// Writes a proposal to its slot. Returns whether the node now has its command there.
    fn accept(&self, index: Index, entry: Entry, cx: &mut Context<Self>) -> bool {
        assert_eq!(entry.term, cx.stable().promised, "an acceptor accepts only in the term that it has promised");

        // A compacted slot is chosen, and the leader can only propose the chosen command.
        if index <= cx.stable().compacted() {
            return true;
        }

        // The node may have learned that the slot was chosen in a higher term, without having promised that term.
        let held = cx.stable().entry(index);
        let chosen = held.filter(|held| held.term > entry.term);
        planted!(cx, Bug::LearntSlotOverwritten => let chosen = None::<Entry>);
        if let Some(chosen) = chosen {
            return chosen.command == entry.command;
        }

        if held != Some(entry) {
            cx.write(Change::Accept { index, entry });
        }
        true
    }

    /// "The commander waits for p2b responses from a majority of acceptors" in its ballot (PMMC, 2.2).
    pub(super) fn on_accepted(&mut self, from: NodeId, term: Term, slots: &[Index], cx: &mut Context<Self>) {
        let Role::Leader { votes, .. } = &mut self.role else { return };

        // In an earlier term, this node may have proposed other commands in the same slots.
        let is_current = term == cx.stable().promised;
        planted!(cx, Bug::StaleAcceptancesCounted => let is_current =
            is_current || slots.iter().any(|index| votes.contains_key(index)));
        if !is_current {
            return;
        }

        for index in slots {
            // The slot has no tally if it is already chosen.
            if let Some(tally) = votes.get_mut(index) {
                tally.add(from);
            }
        }
        self.continue_repeat(from, slots, cx);
        self.advance_commit(cx);
    }
}
