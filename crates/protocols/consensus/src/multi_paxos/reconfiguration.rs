//! Reconfiguration through the log: the set of acceptors is part of the replicated state.
//!
//! "The current set of servers can be made part of the state and can be changed with ordinary state-machine commands.
//! We can allow a leader to get α commands ahead by letting the set of servers that execute instance i+α of the
//! consensus algorithm be specified by the state after execution of the ith state machine command." (Lamport 2001,
//! section 3; R-alpha in Lamport, Malkhi & Zhou 2010; the WINDOW of PMMC, section 2.1.)
//!
//! A change that is chosen in slot s takes effect in slot s+α. A leader fills no slot more than α after its commit
//! index. It therefore knows the members for every slot that it fills, and all leaders agree on them. Several changes
//! may be in progress at once.
//!
//! - *Phase 1* covers a slot when a majority of the slot's configuration has promised. A candidate leads once its first
//!   open slot is covered. It asks the members of all later slots too. When a leader learns of a new configuration, it
//!   asks the new members, and leaves their slots empty until they are covered.
//! - *Phase 2* of a slot counts only the members of the slot's configuration.
//! - *No-ops* fill the slots before a change takes effect if no client request does within a heartbeat.
//! - *A node without a vote in any open slot*, as far as it knows, starts no election, and it steps down if it leads.
//!   When it hears from no leader, it asks all other nodes for chosen slots. New nodes learn in this way that they are
//!   members, and removed nodes stay up to date and can help others. If a removed node still asks for a promise, an
//!   acceptor that knows of the removal sends the chosen slots instead. Removed nodes therefore disturb no leader.

use crate::multi_paxos::{Message, MultiPaxos, Role, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Nanos, NodeId};
use splitbrain_families::replicated_log::{Command, Configuration, Entry, Index, LogFact, NodeSet, Term};
use splitbrain_parts::membership::one_step;
use splitbrain_parts::quorum::Tally;

/// The nodes that a leader has heard from in the current election timeout, and in the one before.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Heard {
    lately: Tally,
    before: Tally,
    /// The part of the current timeout that has passed, in whole heartbeats.
    age: Nanos,
}

impl Heard {
    pub(super) fn of(lately: Tally) -> Heard {
        Heard { lately, ..Heard::default() }
    }

    fn has(&self, node: NodeId) -> bool {
        self.lately.has(node) || self.before.has(node)
    }
}

impl MultiPaxos {
    /// Whether the counted nodes are a quorum in a slot.
    pub(super) fn is_quorum(&self, slot: Index, counted: &Tally, nodes: u32) -> bool {
        match &self.members {
            None => counted.is_majority_of(nodes),
            Some(members) => members.at(slot).is_some_and(|members| members.is_quorum(|node| counted.has(node))),
        }
    }

    /// Whether the node votes in at least one open slot.
    pub(super) fn is_member(&self, node: NodeId) -> bool {
        self.members.as_ref().is_none_or(|members| members.has(node))
    }

    /// Sends a message to all other nodes that vote in an open slot.
    pub(super) fn send_to_members(&self, message: &Message, cx: &mut Context<Self>) {
        for peer in cx.peers().filter(|peer| self.is_member(*peer)) {
            cx.send(peer, message.clone());
        }
    }

    /// Handles a chosen membership change.
    pub(super) fn reconfigure(&mut self, slot: Index, entry: Entry, cx: &mut Context<Self>) {
        let (Some(members), Command::Reconfigure(next, after)) = (&mut self.members, entry.command) else { return };

        // Leaders may already have filled the next α slots with the old members. The first configuration, in term t0,
        // has no such slots.
        let from = if entry.term == Term(0) { slot } else { Index(slot.0 + u64::from(after)) };
        planted!(cx, Bug::ChangeAtOnce => let from = from.min(slot.next()));

        members.add(from, next);
        if entry.term > Term(0) {
            cx.fact(LogFact::Reconfigured { from });
        }
        self.prepare_new_members(cx);
    }

    /// Continues an election or the proposals of a leader after the commit index has advanced.
    pub(super) fn advance_window(&mut self, cx: &mut Context<Self>) {
        if cx.config().window().is_none() {
            return;
        }
        let known = self.commit_index.next();
        if let Some(members) = &mut self.members {
            members.forget_before(known);
        }

        self.lead_if_promised(cx);
        if let Role::Leader { .. } = self.role {
            if !self.is_member(cx.id()) {
                return self.step_down_as_removed(cx);
            }
            self.fill(cx);
        }
    }

    /// Steps down because this node votes in no open slot. It first tells the remaining members its commit index.
    fn step_down_as_removed(&mut self, cx: &mut Context<Self>) {
        let message = Message::Accept { term: cx.stable().promised, slots: Vec::new(), commit: self.commit_index };
        self.send_to_members(&message, cx);
        self.become_follower(cx);
    }

    /// Sends `Prepare` to the members of all slots that phase 1 does not cover yet.
    pub(super) fn prepare_new_members(&self, cx: &mut Context<Self>) {
        let (Some(members), Role::Leader { phase1, .. }) = (&self.members, &self.role) else { return };
        let promised = |node: NodeId| phase1.promises.has(node);
        let open = members.all().filter(|members| !members.is_quorum(promised));
        let asked = open.fold(NodeSet::default(), |asked, members| asked.union(members.voters));
        let me = cx.id();
        for node in asked.nodes().filter(|node| !promised(*node) && *node != me) {
            cx.send(node, Message::Prepare { term: cx.stable().promised, first: self.commit_index.next() });
        }
    }

    /// Fills the slots before the latest change takes effect with no-ops, after the commands that are already waiting.
    pub(super) fn fill_until_change(&mut self, cx: &mut Context<Self>) {
        let last = self.members.as_ref().and_then(|members| members.last()).map(|(from, _)| from);
        let (Some(from), Role::Leader { next, waiting, .. }) = (last, &mut self.role) else { return };
        let missing = from.0.saturating_sub(next.0 + waiting.len() as u64);
        if missing > 0 {
            waiting.extend(std::iter::repeat_n(Command::Noop, missing as usize));
            self.fill(cx);
        }
    }

    /// Picks a new set of members, as an administrator would. The leader proposes it only if it has recently heard from
    /// a majority of the set. Otherwise the cluster would stop until those nodes are back.
    pub(super) fn change_members(&mut self, cx: &mut Context<Self>) {
        let (Some(membership), Role::Leader { .. }) = (&cx.config().membership, &self.role) else { return };
        let chosen = cx.choose(membership.sets.len() as u64) as usize;
        cx.set_timer(Timer::Administrator, membership.every);

        let wanted: NodeSet = membership.sets[chosen].iter().copied().collect();
        let Some((_, last)) = self.members.as_ref().and_then(|members| members.last()) else { return };
        let step = one_step(last.voters, wanted);
        let Some(next) = (if membership.single { step } else { step.map(|_| wanted) }) else { return };
        let (next, me) = (Configuration::of(next), cx.id());
        let Role::Leader { heard, waiting, .. } = &mut self.role else { return };

        // Only one change waits for a slot at a time. Otherwise they could pile up without end.
        let waits = waiting.iter().any(|command| matches!(command, Command::Reconfigure(..)));
        if !waits && next.is_quorum(|node| node == me || heard.has(node)) {
            waiting.push_back(Command::Reconfigure(next, cx.config().change_after()));
            self.fill(cx);
        }
    }

    /// Records that this node has heard from another one, for the next membership change.
    pub(super) fn mark_active(&mut self, from: NodeId) {
        if let (Some(_), Role::Leader { heard, .. }) = (&self.members, &mut self.role) {
            heard.lately.add(from);
        }
    }

    /// Counts a heartbeat, and forgets the nodes that have been silent for a whole election timeout. Spare nodes speak
    /// only that often.
    pub(super) fn forget_silent_nodes(&mut self, cx: &Context<Self>) {
        let (Some(_), Role::Leader { heard, .. }) = (&self.members, &mut self.role) else { return };
        heard.age += cx.config().heartbeat;
        if heard.age >= cx.config().election_timeout.max {
            *heard = Heard { before: std::mem::take(&mut heard.lately), ..Heard::default() };
        }
    }

    /// Asks other nodes for chosen slots when no leader is known. A candidate skips the nodes that also get its
    /// `Prepare`.
    pub(super) fn request_catch_up(&self, candidate: bool, cx: &mut Context<Self>) {
        for peer in cx.peers().filter(|peer| self.members.is_some() && !(candidate && self.is_member(*peer))) {
            cx.send(peer, Message::CatchUp { first: self.commit_index.next() });
        }
    }

    /// Whether a candidate was removed in a slot that this node knows to be chosen and the candidate does not.
    pub(super) fn is_removed(&self, candidate: NodeId, first: Index) -> bool {
        first <= self.commit_index && !self.is_member(candidate)
    }
}
