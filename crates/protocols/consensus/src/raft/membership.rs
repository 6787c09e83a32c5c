//! Cluster membership changes (section 6; thesis, chapter 4).
//!
//! **Joint consensus.** The cluster moves from one set of voters to another through a joint configuration of both. In
//! it, "log entries are replicated to all servers in both configurations", and "agreement (for elections and entry
//! commitment) requires separate majorities from both" (6). New nodes start as learners: they receive the log but have
//! no vote until they have caught up. Each configuration is an entry of the log, and "a server always uses the latest
//! configuration in its log, regardless of whether the entry is committed".
//!
//! **One server at a time** (thesis, 4.1), with `single`. If two sets of voters differ by one node, their majorities
//! overlap. This needs Ongaro's correction of 2015: before a leader starts a change, it must have committed an entry of
//! its own term.
//!
//! **The administrator.** From time to time, the leader picks one of the sets that the configuration lists and moves
//! the cluster towards it. Each step waits until the previous one is committed.

use crate::raft::{Bug, Message, Raft, Role, Timer};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{Command, Configuration, Index, NodeSet, Term};
use splitbrain_parts::membership::one_step;
use splitbrain_parts::quorum::{Tally, majority, reached_by_majority};

impl Raft {
    /// Whether the counted nodes are a quorum: a majority of all nodes, or of each set of voters in the configuration.
    pub(super) fn is_quorum(&self, counted: &Tally, nodes: u32) -> bool {
        match &self.members {
            None => counted.is_majority_of(nodes),
            Some((_, members)) => members.is_quorum(|node| counted.has(node)),
        }
    }

    /// Whether the counted nodes are a majority of the new voters in a joint configuration.
    pub(super) fn is_new_majority(&self, counted: &Tally) -> bool {
        let new = |members: &Configuration| Configuration::of(members.joining).is_quorum(|node| counted.has(node));
        self.members.as_ref().is_some_and(|(_, members)| members.is_joint() && new(members))
    }

    /// Returns the highest index that a quorum has reached.
    pub(super) fn reached_by_quorum(&self, reached: impl Fn(NodeId) -> Index, cx: &Context<Self>) -> Index {
        let by = |set: &mut dyn Iterator<Item = NodeId>| {
            let mut places: Vec<Index> = set.map(&reached).collect();
            if !self.may_vote(cx.id()) && cx.config().bugs.makes(Bug::RemovedLeaderCountsItself) {
                places.sort_unstable();
                places[0] = reached(cx.id());
            }
            reached_by_majority(&mut places)
        };
        match &self.members {
            None => by(&mut NodeId::all(cx.nodes())),
            Some((_, members)) if members.is_joint() => {
                by(&mut members.voters.nodes()).min(by(&mut members.joining.nodes()))
            }
            Some((_, members)) => by(&mut members.voters.nodes()),
        }
    }

    /// Returns the size of the smallest quorum. With fewer nodes, there is no need to check.
    pub(super) fn quorum_min(&self, nodes: u32) -> u32 {
        self.members.as_ref().map_or(majority(nodes), |(_, members)| majority(members.voters.count()))
    }

    /// Whether a node may start an election. It may if it is a voter in its latest configuration. It also may while the
    /// configuration that removes it is not committed: "a server that is not part of its own latest configuration
    /// should still start new elections, as it might still be needed until the C_new entry is committed" (thesis,
    /// 4.2.2).
    pub(super) fn may_campaign(&self, id: NodeId) -> bool {
        match &self.members {
            None => true,
            Some((_, members)) if members.votes(id) => true,
            Some((at, members)) => *at > self.commit && !members.learners.has(id),
        }
    }

    /// Whether the node is a voter.
    pub(super) fn may_vote(&self, node: NodeId) -> bool {
        self.members.as_ref().is_none_or(|(_, members)| members.votes(node))
    }

    /// Whether the node receives the log, as a voter or as a learner.
    pub(super) fn is_member(&self, node: NodeId) -> bool {
        self.members.as_ref().is_none_or(|(_, members)| members.members().has(node))
    }

    /// Sends a message to all other voters.
    pub(super) fn send_to_voters(&mut self, message: Message, cx: &mut Context<Self>) {
        for peer in cx.peers() {
            if self.may_vote(peer) {
                cx.send(peer, message.clone());
            }
        }
    }

    /// Processes a new entry of the log: a configuration takes effect at once, before it is committed.
    #[inline]
    pub(super) fn take_note(&mut self, index: Index, command: &Command) {
        if let Command::Configure(members) = command {
            self.members = Some((index, *members));
        }
    }

    /// Reads the configuration again after the log was cut or replaced: "if an entry is removed, the server falls back
    /// to the previous configuration in its log" (thesis, 4.1).
    pub(super) fn reread_members(&mut self, cx: &Context<Self>) {
        if self.members.is_some() {
            self.members = cx.stable().configuration().or(Some((Index(0), Configuration::default())));
        }
    }

    /// Picks a new set of members at random, as an administrator would.
    pub(super) fn want_members(&mut self, cx: &mut Context<Self>) {
        let (Some(membership), Role::Leader { .. }) = (&cx.config().membership, &self.role) else { return };
        let chosen = cx.choose(membership.sets.len() as u64) as usize;
        let wanted: NodeSet = membership.sets[chosen].iter().copied().collect();
        if let Role::Leader { extras, .. } = &mut self.role {
            extras.wanted = Some(wanted);
        }
        cx.set_timer(Timer::Administrator, membership.every);
        self.advance_membership(cx);
    }

    /// Appends the next configuration on the way to the wanted members, if a change is allowed now.
    pub(super) fn advance_membership(&mut self, cx: &mut Context<Self>) {
        let (Some((at, members)), Role::Leader { .. }) = (self.members, &self.role) else { return };
        // "Only one membership change at a time": the previous one must be committed (thesis, 4.1). The configuration
        // that all logs start with, in term 0, is not a change.
        let open = at > self.commit && cx.stable().term_at(at) != Some(Term(0));
        let next = || self.next_members(members, cx).is_some();
        if open && !cx.config().bugs.makes_if(Bug::TwoChangesAtOnce, next) {
            return;
        }
        // An entry of this term must be committed too. Otherwise, uncommitted changes by two leaders could lead to
        // majorities that do not overlap (Ongaro 2015, raft-dev list).
        let own = cx.stable().term_at(self.commit) == Some(cx.stable().term);
        if !own && !cx.config().bugs.makes_if(Bug::ChangeBeforeOwnCommit, next) {
            return;
        }
        if let Some(next) = self.next_members(members, cx) {
            self.append_as_leader(Command::Configure(next), cx);
            self.replicate_to_all(cx);
        }
    }

    /// Returns the configuration that follows `members` on the way to the wanted one, or `None` if there is none yet.
    fn next_members(&self, members: Configuration, cx: &Context<Self>) -> Option<Configuration> {
        if members.is_joint() {
            return Some(Configuration::of(members.joining));
        }
        let Role::Leader { progress, extras, .. } = &self.role else { return None };
        let wanted = extras.wanted?;
        let (newcomers, leaving) = (wanted.without(members.voters), members.voters.without(wanted));
        if newcomers.is_empty() && leaving.is_empty() {
            return None;
        }
        let mut membership = cx.config().membership.iter();
        if membership.any(|membership| membership.single) {
            return one_step(members.voters, wanted).map(Configuration::of);
        }
        if !newcomers.without(members.learners).is_empty() {
            return Some(Configuration { learners: newcomers, ..members });
        }
        // A new node has caught up when it has all entries committed so far. A joint configuration also needs a
        // majority of the new voters to end, so that many of them must be up to date.
        let keeps_up = |node: NodeId| progress[node.index()].matched >= self.commit;
        let ready = newcomers.nodes().all(keeps_up) && Configuration::of(wanted).is_quorum(keeps_up);
        if !ready && !cx.config().bugs.makes(Bug::NewcomersNotAwaited) {
            return None;
        }
        if cx.config().bugs.makes(Bug::DirectSwitch) {
            return Some(Configuration::of(wanted));
        }
        Some(Configuration { joining: wanted, learners: NodeSet::default(), ..members })
    }

    /// A leader "that is not part of C_new … steps down (returns to follower state) once it has committed the C_new log
    /// entry" (6). Until then it "manages a cluster that does not include itself", and does not count itself.
    pub(super) fn leave_if_removed(&mut self, cx: &mut Context<Self>) {
        let (Some((at, members)), Role::Leader { .. }) = (self.members, &self.role) else { return };
        let leaves = at <= self.commit && !members.votes(cx.id());
        if leaves && !cx.config().bugs.makes(Bug::RemovedLeaderStays) {
            self.leader = None;
            // Tell the remaining nodes that the entry is committed. This may be the last message they get from a leader
            // for a while.
            self.replicate_to_all(cx);
            self.follow(cx);
        }
    }
}
