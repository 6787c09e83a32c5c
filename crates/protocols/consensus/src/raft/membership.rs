//! Cluster membership changes (section 6; thesis, chapter 4).
//!
//! **Joint consensus.** The cluster moves from one set of voters to another through a joint configuration of both. In
//! it, "log entries are replicated to all servers in both configurations", and "agreement (for elections and entry
//! commitment) requires separate majorities from both" (6). New nodes start as learners: they receive the committed
//! entries, but have no vote until they have caught up. Each configuration is an entry of the log, and "a server always
//! uses the latest configuration in its log, regardless of whether the entry is committed".
//!
//! **One server at a time** (thesis, 4.1), with `single`. If two sets of voters differ by one node, their majorities
//! overlap. This needs Ongaro's correction of 2015: before a leader starts a change, it must have committed an entry of
//! its own term.
//!
//! **The administrator.** From time to time, the leader picks one of the sets that the configuration lists and moves
//! the cluster towards it. Each step waits until the previous one is committed.

use crate::raft::state::{CatchUpRound, LatestConfiguration};
use crate::raft::{Message, Raft, Role, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{Command, Configuration, Index, NodeSet, Term};
use splitbrain_parts::membership::one_step;
use splitbrain_parts::quorum::{Tally, majority, reached_by_majority};

impl Raft {
    /// Whether the counted nodes are a quorum: a majority of all nodes, or of each set of voters in the configuration.
    pub(super) fn is_quorum(&self, counted: &Tally, nodes: u32) -> bool {
        match self.members() {
            None => counted.is_majority_of(nodes),
            Some(members) => members.is_quorum(|node| counted.has(node)),
        }
    }

    /// Returns the highest index that a quorum has reached.
    pub(super) fn reached_by_quorum(&self, reached: impl Fn(NodeId) -> Index, cx: &Context<Self>) -> Index {
        let by_majority_of = |voters: &mut dyn Iterator<Item = NodeId>| {
            let mut indexes: Vec<Index> = voters.map(&reached).collect();
            planted!(cx, Bug::RemovedLeaderCountsItself if !self.is_voter(cx.id()) =>
                *indexes.iter_mut().min().expect("a voter") = reached(cx.id()));
            reached_by_majority(&mut indexes)
        };

        let Some(members) = self.members() else { return by_majority_of(&mut NodeId::all(cx.nodes())) };
        let by_old = by_majority_of(&mut members.voters.nodes());
        if members.is_joint() { by_old.min(by_majority_of(&mut members.joining.nodes())) } else { by_old }
    }

    /// Returns the size of the smallest quorum.
    pub(super) fn smallest_quorum(&self, nodes: u32) -> u32 {
        majority(self.members().map_or(nodes, |members| members.voters.count()))
    }

    /// Returns the latest configuration, or `None` if all nodes are permanent members.
    pub(super) fn members(&self) -> Option<&Configuration> {
        self.configuration.as_ref().map(|latest| &latest.members)
    }

    /// Whether a node may start an election. It may if it is a voter in its latest configuration. It also may while the
    /// configuration that removes it is not committed: "a server that is not part of its own latest configuration
    /// should still start new elections, as it might still be needed until the C_new entry is committed" (thesis,
    /// 4.2.2).
    pub(super) fn may_campaign(&self, id: NodeId) -> bool {
        let Some(LatestConfiguration { index, members }) = self.configuration else { return true };
        members.votes(id) || index > self.commit_index && !members.learners.has(id)
    }

    /// Whether the log has a change of members, or the administrator wants one that this node has not heard of yet.
    pub(super) fn may_have_changed_members(&self, cx: &Context<Self>) -> bool {
        let (Some(latest), Some(membership)) = (self.configuration, &cx.config().membership) else { return false };
        let differs = |set: &Vec<NodeId>| set.iter().copied().collect::<NodeSet>() != latest.members.voters;
        latest.index > Index(1) || membership.sets.iter().any(differs)
    }

    /// Whether the node is a voter.
    pub(super) fn is_voter(&self, node: NodeId) -> bool {
        self.members().is_none_or(|members| members.votes(node))
    }

    /// Whether the node receives the log, as a voter or as a learner.
    pub(super) fn is_member(&self, node: NodeId) -> bool {
        self.members().is_none_or(|members| members.members().has(node))
    }

    /// Sends a message to all other voters.
    pub(super) fn send_to_voters(&self, message: Message, cx: &mut Context<Self>) {
        for peer in cx.peers().filter(|peer| self.is_voter(*peer)) {
            cx.send(peer, message.clone());
        }
    }

    /// Applies a new entry of the log if it is a configuration. It takes effect at once, before it is committed.
    #[inline]
    pub(super) fn apply_configuration(&mut self, index: Index, command: &Command) {
        if let Command::Configure(members) = command {
            self.configuration = Some(LatestConfiguration { index, members: *members });
        }
    }

    /// Reads the configuration again after the log was cut or replaced: "if an entry is removed, the server falls back
    /// to the previous configuration in its log" (thesis, 4.1).
    pub(super) fn restore_configuration(&mut self, cx: &Context<Self>) {
        if let Some(latest) = &mut self.configuration {
            let (index, members) = cx.stable().configuration().unwrap_or_default();
            *latest = LatestConfiguration { index, members };
        }
    }

    /// Picks a new set of members at random, as an administrator would.
    pub(super) fn choose_members(&mut self, cx: &mut Context<Self>) {
        let (Some(membership), Role::Leader { extras, .. }) = (&cx.config().membership, &mut self.role) else { return };
        let chosen = cx.choose(membership.sets.len() as u64) as usize;
        extras.wanted = Some(membership.sets[chosen].iter().copied().collect());

        cx.set_timer(Timer::Administrator, membership.every);
        self.advance_membership(cx);
    }

    /// Appends the next configuration on the way to the wanted members, if a change is allowed now.
    pub(super) fn advance_membership(&mut self, cx: &mut Context<Self>) {
        let Some(LatestConfiguration { index, members }) = self.configuration.filter(|_| self.leads()) else { return };

        // "Only one membership change at a time" (thesis, 4.1): the majorities of configurations that are two changes
        // apart need not overlap. The configuration that all logs start with, in term 0, is not a change.
        let is_changing = index > self.commit_index && cx.stable().term_at(index) != Some(Term(0));
        planted!(cx, Bug::TwoChangesAtOnce => let is_changing =
            is_changing && self.next_members(members, cx).is_none());
        if is_changing {
            return;
        }

        // Until an entry of this term commits, an uncommitted change by an earlier leader can still win an election.
        // Its majorities need not overlap with those of a new change (Ongaro 2015, raft-dev list).
        let may_change = cx.stable().term_at(self.commit_index) == Some(cx.stable().term);
        planted!(cx, Bug::ChangeBeforeOwnCommit => let may_change =
            may_change || self.next_members(members, cx).is_some());
        if may_change && let Some(next) = self.next_members(members, cx) {
            self.append_as_leader(Command::Configure(next), cx);
            self.replicate_to_all(cx);
        }
    }

    /// Returns the configuration that follows `members` on the way to the wanted one, or `None` if there is none yet.
    fn next_members(&self, members: Configuration, cx: &Context<Self>) -> Option<Configuration> {
        // C_old,new is committed, so C_old can no longer decide alone (figure 11).
        if members.is_joint() {
            return Some(Configuration::of(members.joining));
        }

        let Role::Leader { progress, extras, begins, .. } = &self.role else {
            unreachable!("only a leader changes members")
        };
        let wanted = extras.wanted?;
        if wanted == members.voters {
            // The administrator has changed its mind about the learners.
            let has_learners = !members.learners.is_empty();
            planted!(cx, Bug::LearnerStays if has_learners => return None);
            return has_learners.then(|| Configuration::of(wanted));
        }
        if cx.config().membership.as_ref().is_some_and(|membership| membership.single) {
            return one_step(members.voters, wanted).map(Configuration::of);
        }

        // New nodes begin as learners. As voters with empty logs, they would hold up all commits (thesis, 4.2.1).
        let newcomers = wanted.without(members.voters);
        if !newcomers.without(members.learners).is_empty() {
            return Some(Configuration { learners: newcomers, ..members });
        }

        // A joint configuration needs a majority of the new voters to end, so that many must keep up. While clients
        // write, a learner or a distant voter never has all committed entries, so the measure is time.
        let CatchUpRound { target, answered, .. } = extras.round;
        // The first round of a term begins before the leader knows what is committed.
        let target = target.max(*begins).max(self.configuration.map_or(Index(0), |latest| latest.index));
        planted!(cx, Bug::LatestCommitAwaited => let target = self.commit_index);
        let is_alive = |node: NodeId| node == cx.id() || answered.has(node);
        let keeps_up = |node: NodeId| is_alive(node) && progress[node.index()].matched >= target;
        let is_ready = newcomers.nodes().all(keeps_up) && Configuration::of(wanted).is_quorum(keeps_up);
        planted!(cx, Bug::NewcomersNotAwaited => let is_ready = true);

        let joint = Configuration { joining: wanted, learners: NodeSet::default(), ..members };
        planted!(cx, Bug::DirectSwitch if is_ready => return Some(Configuration::of(wanted)));
        is_ready.then_some(joint)
    }

    /// Counts a heartbeat, and begins a new round after each election timeout.
    pub(super) fn age_catch_up_round(&mut self, cx: &Context<Self>) {
        let (Some(_), Role::Leader { extras, .. }) = (&self.configuration, &mut self.role) else { return };
        extras.round.age += cx.config().heartbeat;
        if extras.round.age >= cx.config().election_timeout.max {
            extras.round = CatchUpRound { target: self.commit_index, ..CatchUpRound::default() };
        }
    }

    /// Notes that a node has accepted entries or a heartbeat in this round. Returns whether that is news.
    pub(super) fn join_catch_up_round(&mut self, node: NodeId) -> bool {
        let (Some(_), Role::Leader { extras, .. }) = (&self.configuration, &mut self.role) else { return false };
        let is_news = !extras.round.answered.has(node);
        extras.round.answered = extras.round.answered.union(NodeSet::from_iter([node]));
        is_news
    }

    /// A leader "that is not part of C_new … steps down (returns to follower state) once it has committed the C_new log
    /// entry" (6). Until then it "manages a cluster that does not include itself", and does not count itself.
    pub(super) fn step_down_if_removed(&mut self, cx: &mut Context<Self>) {
        let Some(LatestConfiguration { index, members }) = self.configuration.filter(|_| self.leads()) else { return };

        let is_removed = index <= self.commit_index && !members.votes(cx.id());
        planted!(cx, Bug::RemovedLeaderStays => let is_removed = false);
        if is_removed {
            // Tell the remaining nodes that the entry is committed. They may not hear from a leader for a while.
            self.replicate_to_all(cx);
            self.leader = None;
            self.become_follower(cx);
        }
    }
}
