//! Phase 2: a leader proposes commands and collects votes (PMMC, section 2.2, commanders).

use crate::multi_paxos::{Bug, Change, Message, MultiPaxos, Role, Timer};
use splitbrain_core::node::{Context, NodeId, Revision};
use splitbrain_families::replicated_log::{Command, Entry, Index, Term};
use splitbrain_parts::quorum::Tally;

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
            if !(is_gap && cx.config().bugs.makes(Bug::GapsSkipped)) {
                slots.push((index, command));
            }
        }
        let any = !slots.is_empty();
        if any {
            self.propose(slots, cx);
        }
        any
    }

    /// Whether the leader may fill the next slot. "Suppose a leader can get α commands ahead - that is, it can propose
    /// commands i+1 through i+α after commands 1 through i are chosen." (Lamport 2001, section 3) If the members can
    /// change, a majority of the slot's members must also have promised and reported what they have accepted there.
    fn may_fill(&self, cx: &Context<Self>) -> bool {
        let Role::Leader { next, phase1, waiting, .. } = &self.role else { return false };
        let any = || !waiting.is_empty() || !phase1.reported.is_empty();
        let ahead = |alpha: u32| next.0 <= self.commit.0 + u64::from(alpha);
        if !cx.config().window().is_none_or(ahead) && !cx.config().bugs.makes_if(Bug::WindowIgnored, any) {
            return false;
        }
        let promised = || *next > phase1.compacted && self.is_quorum(*next, &phase1.promises, cx.nodes());
        self.members.is_none() || promised() || cx.config().bugs.makes_if(Bug::NewMembersNotAsked, any)
    }

    /// "A commander sends a p2a message to all acceptors." (PMMC, 2.2) The leader is the first to accept.
    pub(super) fn propose(&mut self, slots: Vec<(Index, Command)>, cx: &mut Context<Self>) {
        let term = cx.stable().promised;
        let Role::Leader { votes, .. } = &mut self.role else { return };
        for (index, command) in &slots {
            cx.write(Change::Accept { index: *index, entry: Entry { term, command: *command } });
            // All messages wait until this write is durable. So the leader can count itself now.
            votes.insert(*index, Tally::of(cx.id()));
        }
        if cx.revision() > Revision::Third {
            self.write_commit(cx);
        }

        let commit = self.commit;
        let single = slots.len() > 1 && cx.sometimes(cx.config().sometimes.single_entry);
        for slots in slots.chunks(if single { 1 } else { cx.config().batch as usize }) {
            self.send_to_members(&Message::Accept { term, slots: slots.to_vec(), commit }, cx);
        }
        self.advance_commit(cx);
    }

    /// Sends each node a heartbeat with the slots that it has not acknowledged.
    pub(super) fn send_heartbeats(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { votes, .. } = &self.role else { return };
        for peer in cx.peers().filter(|peer| self.belongs(*peer)) {
            let open = votes.iter().filter(|(_, tally)| !tally.has(peer)).take(cx.config().batch as usize);
            let proposed = |index: Index| cx.stable().entry(index).map(|entry| (index, entry.command));
            let slots = open.filter_map(|(index, _)| proposed(*index)).collect();
            cx.send(peer, Message::Accept { term: cx.stable().promised, slots, commit: self.commit });
        }
        self.repeat_round(cx);
        self.ask_newcomers(cx);
        self.push_changes(cx);
        cx.set_timer(Timer::Heartbeat, cx.config().heartbeat);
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
        let promised = cx.stable().promised;
        if term < promised {
            return cx.send(from, Message::Preempted { term: promised });
        }
        self.promise(from, term, cx);
        self.follow(cx);
        self.leader = Some(from);
        self.await_leader(cx);
        let mut accepted = Vec::with_capacity(slots.len());
        let compacted = cx.stable().compacted();
        for (index, command) in slots {
            if index <= compacted {
                // The slot is chosen and compacted, and the leader can only propose the chosen command.
                accepted.push(index);
                continue;
            }
            let (entry, held) = (Entry { term, command }, cx.stable().entry(index));
            match held {
                // This node has learned that the slot was chosen in a higher term, without having promised that term.
                // The chosen command stays.
                Some(held) if held.term > term && !cx.config().bugs.makes(Bug::LearntSlotOverwritten) => {
                    if held.command != command {
                        continue;
                    }
                }
                Some(held) if held == entry => {}
                Some(_) | None => cx.write(Change::Accept { index, entry }),
            }
            accepted.push(index);
        }
        if !accepted.is_empty() {
            cx.send(from, Message::Accepted { term, slots: accepted });
        }
        self.hear_of_commit(from, term, commit, cx);
    }

    /// "The commander waits for p2b responses from a majority of acceptors" in its ballot (PMMC, 2.2).
    pub(super) fn on_accepted(&mut self, from: NodeId, term: Term, slots: &[Index], cx: &mut Context<Self>) {
        let Role::Leader { votes, .. } = &mut self.role else { return };
        let open = || slots.iter().any(|index| votes.contains_key(index));
        if term != cx.stable().promised && !cx.config().bugs.makes_if(Bug::StaleAcceptancesCounted, open) {
            return;
        }
        for index in slots {
            // The slot has no tally if it is already chosen.
            if let Some(tally) = votes.get_mut(index) {
                tally.add(from);
            }
        }
        self.advance_commit(cx);
    }
}
