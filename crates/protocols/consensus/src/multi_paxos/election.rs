//! Phase 1: a candidate collects promises and learns what may have been chosen (PMMC, section 2.2, scouts).

use crate::multi_paxos::reconfiguration::Heard;
use crate::multi_paxos::{Change, Message, MultiPaxos, Phase1, Role, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId, SortedMap, SortedSet};
use splitbrain_families::replicated_log::{Entry, Index, LogFact, Term};
use splitbrain_parts::reads::PendingReads;
use std::collections::VecDeque;

/// Whether the node owns the term.
pub(super) fn owns(node: NodeId, term: Term, nodes: u32) -> bool {
    term.0 > 0 && (term.0 - 1) % u64::from(nodes) == node.index() as u64
}

/// Returns the first term after `term` that the node owns. "Different proposers choose their numbers from disjoint sets
/// of numbers." (Lamport 2001, section 2.5)
fn own_term_after(node: NodeId, term: Term, nodes: u32) -> Term {
    let own = (1..=u64::from(nodes)).map(|step| Term(term.0 + step)).find(|term| owns(node, *term, nodes));
    own.expect("one of n terms in a row is the node's own")
}

impl MultiPaxos {
    /// "A scout for ballot b sends a p1a message to all acceptors, and waits for p1b responses." (PMMC, 2.2) The
    /// candidate first writes its own promise, so it never uses the same term twice, even after a crash.
    pub(super) fn start_election(&mut self, cx: &mut Context<Self>) {
        // A node without a vote cannot win. It may have become a member in slots that it has missed.
        if !self.is_member(cx.id()) {
            self.leader = None;
            self.reset_election_timer(cx);
            return self.request_catch_up(false, cx);
        }

        let term = own_term_after(cx.id(), cx.stable().promised.max(self.preempted_by), cx.nodes());
        cx.write(Change::Promise { term, leader: cx.id() });
        self.leader = None;
        self.role = Role::Candidate { phase1: Phase1::default() };
        self.reset_election_timer(cx);

        // One phase 1 covers all slots that the candidate does not know to be chosen (Lamport 2001, section 3).
        let first = self.commit_index.next();
        self.send_to_members(&Message::Prepare { term, first }, cx);
        self.request_catch_up(true, cx);

        // The candidate is an acceptor too.
        let accepted = cx.stable().accepted_from(first).collect();
        self.on_promise(cx.id(), term, accepted, cx.stable().compacted(), cx);
    }

    /// "If b is larger than ballot_num, set ballot_num to b. Respond with ballot_num and all pvalues accepted thus
    /// far." (PMMC, 2.1) The answer contains only the slots that the candidate does not know. A repeated `Prepare` gets
    /// a new answer.
    pub(super) fn on_prepare(&mut self, candidate: NodeId, term: Term, first: Index, cx: &mut Context<Self>) {
        assert!(owns(candidate, term, cx.nodes()), "{term} does not belong to {candidate}");

        // A removed node must not depose the leader. The chosen slots tell it of its removal.
        if self.is_removed(candidate, first) {
            return self.on_catch_up(candidate, first, cx);
        }

        let promised = cx.stable().promised;
        if term < promised {
            return cx.send(candidate, Message::Preempted { term: promised });
        }

        // The leader relies on its lease, so nobody else may be elected before it ends.
        let breaks_lease = self.has_granted_lease && term > promised;
        planted!(cx, Bug::PromisesUnderLease => let breaks_lease = false);
        if breaks_lease {
            return;
        }

        self.promise(candidate, term, cx);
        self.reset_election_timer(cx);
        let (accepted, compacted) = (cx.stable().accepted_from(first).collect(), cx.stable().compacted());
        cx.send(candidate, Message::Promise { term, accepted, compacted });

        // The candidate cannot lead before it knows the compacted slots, and the members that chosen slots name.
        if first <= compacted || self.members.is_some() && first <= self.commit_index {
            self.on_catch_up(candidate, first, cx);
        }
    }

    /// Promises a term if it is higher than the current one. A leader or candidate of a lower term becomes a follower.
    pub(super) fn promise(&mut self, leader: NodeId, term: Term, cx: &mut Context<Self>) {
        if term <= cx.stable().promised {
            return;
        }
        cx.write(Change::Promise { term, leader });
        self.leader = None;
        self.become_follower(cx);
    }

    /// "The scout … updates the pvalues to propose: those with the highest ballot for each slot." (PMMC, 2.2, `pmax`)
    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        term: Term,
        accepted: Vec<(Index, Entry)>,
        compacted: Index,
        cx: &mut Context<Self>,
    ) {
        // A promise from an earlier term belongs to an earlier candidacy of this node.
        if term != cx.stable().promised {
            return;
        }

        // A leader has filled the slots before `next`, so reports about them no longer matter.
        let (phase1, from_slot) = match &mut self.role {
            Role::Candidate { phase1 } => (phase1, Index(0)),
            Role::Leader { phase1, next, .. } if self.members.is_some() => (phase1, *next),
            Role::Leader { .. } | Role::Follower => return,
        };
        phase1.promises.add(from);
        phase1.compacted = compacted.max(phase1.compacted);

        // If a command was chosen in a slot, all later terms have proposed it. So the highest term has it.
        for (index, entry) in accepted.into_iter().filter(|(index, _)| *index >= from_slot) {
            let best = phase1.reported.entry(index).or_insert(entry);
            let is_higher = entry.term > best.term;
            planted!(cx, Bug::FirstReportTaken => let is_higher = false);
            if is_higher {
                *best = entry;
            }
        }

        self.lead_if_promised(cx);
        if self.members.is_some() {
            self.step_down_if_compacted(compacted, cx);
            self.fill(cx);
        }
    }

    /// A late promise can name compacted slots that the leader has not filled, and now must not.
    fn step_down_if_compacted(&mut self, compacted: Index, cx: &mut Context<Self>) {
        planted!(cx, Bug::LeaderWaitsForSnapshot if self.leads_behind(compacted) => return);
        self.step_down_if_lagging(compacted, cx);
    }

    /// Becomes the leader with a quorum of promises, but only after learning all slots that an acceptor has compacted.
    /// Such slots look free, although commands were chosen there.
    pub(super) fn lead_if_promised(&mut self, cx: &mut Context<Self>) {
        let Role::Candidate { phase1 } = &self.role else { return };
        let has_quorum =
            self.is_member(cx.id()) && self.is_quorum(self.commit_index.next(), &phase1.promises, cx.nodes());

        let may_lead = has_quorum && phase1.compacted <= self.commit_index;
        planted!(cx, Bug::CompactedTakenForEmpty => let may_lead = has_quorum);
        if may_lead {
            self.become_leader(phase1.clone(), cx);
        }
    }

    /// Becomes the leader, and first proposes the reported commands again.
    pub(super) fn become_leader(&mut self, mut phase1: Phase1, cx: &mut Context<Self>) {
        assert!(owns(cx.id(), cx.stable().promised, cx.nodes()), "a node leads only in its own terms");
        cx.fact(LogFact::Elected { term: cx.stable().promised });
        self.leader = Some(cx.id());
        cx.cancel_timer(Timer::Election);

        // The node may have learned some of the reported slots during its candidacy.
        let first = self.commit_index.next();
        phase1.reported = phase1.reported.split_off(&first);
        planted!(cx, Bug::NothingProposedAgain if !phase1.reported.is_empty() => phase1.reported.clear());

        let begins = phase1.reported.keys().next_back().copied().unwrap_or(self.commit_index);
        let (votes, asked, readings) = (SortedMap::new(), SortedSet::new(), PendingReads::default());
        let (waiting, heard) = (VecDeque::new(), Heard::of(phase1.promises.clone()));
        self.role = Role::Leader { next: first, votes, asked, begins, readings, phase1, waiting, heard };
        if let Some(membership) = &cx.config().membership {
            cx.set_timer(Timer::Administrator, membership.every);
        }

        // Proposals announce the leader as well as heartbeats do.
        if self.fill(cx) {
            cx.set_timer(Timer::Heartbeat, cx.config().heartbeat);
        } else {
            self.send_heartbeats(cx);
        }
    }

    /// Stops leading or campaigning because another node has promised a higher term. The next candidacy uses a term
    /// above it.
    pub(super) fn on_preempted(&mut self, term: Term, cx: &mut Context<Self>) {
        if term > cx.stable().promised {
            self.preempted_by = self.preempted_by.max(term);
            self.become_follower(cx);
        }
    }

    /// Follows the sender of a message that only leaders send, unless this node has promised a higher term. Returns
    /// whether it follows.
    pub(super) fn recognize_leader(&mut self, leader: NodeId, term: Term, cx: &mut Context<Self>) -> bool {
        let promised = cx.stable().promised;
        if term < promised {
            cx.send(leader, Message::Preempted { term: promised });
            return false;
        }

        // The node may have missed the `Prepare`, so this message counts as one.
        self.promise(leader, term, cx);
        self.become_follower(cx);
        self.leader = Some(leader);
        self.reset_election_timer(cx);
        true
    }

    /// Becomes a follower.
    pub(super) fn become_follower(&mut self, cx: &mut Context<Self>) {
        if let Role::Leader { .. } = self.role {
            self.abandon_requests(cx);
            self.unrepeated.clear();
            cx.cancel_timer(Timer::Heartbeat);
            if cx.config().membership.is_some() {
                cx.cancel_timer(Timer::Administrator);
            }
            self.leader = None;
            self.reset_election_timer(cx);
        }
        self.role = Role::Follower;
    }

    /// Starts the election timer with a random timeout, so that two candidates do not preempt each other forever.
    pub(super) fn reset_election_timer(&self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Election, cx.config().election_timeout);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_nodes_own_a_term() {
        for nodes in 1..=5 {
            for term in (1..=20).map(Term) {
                assert_eq!(NodeId::all(nodes).filter(|node| owns(*node, term, nodes)).count(), 1, "{term} of {nodes}");
            }
            for node in NodeId::all(nodes) {
                for term in (0..=20).map(Term) {
                    let next = own_term_after(node, term, nodes);
                    assert!(next > term && next.0 <= term.0 + u64::from(nodes) && owns(node, next, nodes));
                }
            }
        }
    }
}
