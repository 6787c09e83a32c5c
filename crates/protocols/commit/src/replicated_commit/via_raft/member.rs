//! A node's replicas of all groups: it runs Raft for each group, applies committed entries, and acts for the groups
//! that it leads.

use crate::parts::participant::Ready;
use crate::replicated_commit::via_raft::coordinator::Coordinator;
use crate::replicated_commit::via_raft::site::Replica;
use crate::replicated_commit::via_raft::storage::{
    COORDINATOR, Command, Group, GroupChange, group_of, part_of, site_of,
};
use crate::replicated_commit::{Bug, Change, Config, Disk, Message, ReplicatedCommit, Timer, View};
use splitbrain_consensus::hosted::{self, Next as InLog, Replica as LogReplica};
use splitbrain_core::node::{Context, Deadline, NodeId, SortedSet};
use splitbrain_families::atomic_commit::{CommitFact, Site, Txn};
use std::collections::VecDeque;

/// The maximum number of sites. Each node has a replica of every site's group.
const SITES_MAX: u32 = 100;

/// A node's membership in one group.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Seat {
    log: LogReplica,
    /// Whether this node acts for the group as its leader.
    acts: bool,
}

/// An action that a handler has requested, to be executed before the step ends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Next {
    /// Handles a message from this node to itself.
    Hear(Message),
    /// Appends a command to the log of a group that this node acts for.
    Propose(Group, Command),
}

/// A node's replicas of all groups.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Member {
    seats: Vec<Seat>,
    pub(super) coordinator: Coordinator,
    sites: Vec<Replica>,
    next: VecDeque<Next>,
}

impl Member {
    /// Starts Raft in every group. The other state returns when the logs are applied.
    pub(in crate::replicated_commit) fn start(cx: &mut Context<ReplicatedCommit>) -> Self {
        let sites = cx.config().sites;
        for group in 0..=sites {
            cx.fact(CommitFact::Configured { part: part_of(group), sites });
        }
        cx.write(Change::Life { life: cx.stable().life + 1 });
        cx.write(Change::Group(GroupChange::Made(sites + 1)));
        let seat = |group| Seat { log: LogReplica::start(group, cx), acts: false };
        Member {
            seats: (0..=sites).map(seat).collect(),
            coordinator: Coordinator::default(),
            sites: (0..sites).map(|_| Replica::default()).collect(),
            next: VecDeque::new(),
        }
    }

    /// Handles a message of a group's Raft, or a message between groups.
    pub(in crate::replicated_commit) fn on_message(
        &mut self,
        from: NodeId,
        message: Message,
        cx: &mut Context<ReplicatedCommit>,
    ) {
        match message {
            Message::Log { group, message } => {
                self.in_group(group, cx, |log, cx| log.on_message(group, from, message, cx));
            }
            other => match self.leader_of(addressee(&other)).filter(|leader| ![from, cx.id()].contains(leader)) {
                // Each further hop leads to a higher term, so the message cannot circle.
                Some(leader) => cx.send(leader, other),
                None => self.hear(other, cx),
            },
        }
        self.settle(cx);
    }

    /// Handles a timer of a group's Raft, or of a transaction.
    pub(in crate::replicated_commit) fn on_timer(&mut self, timer: Timer, cx: &mut Context<ReplicatedCommit>) {
        match timer {
            Timer::Group(group, timer) => self.in_group(group, cx, |log, cx| log.on_timer(group, timer, cx)),
            Timer::Votes(txn) => self.on_votes_timeout(txn, cx),
            Timer::SiteDoubt(site, txn) => self.on_site_doubt(site, txn, cx),
            Timer::Ballot(_) | Timer::Doubt(_) => {}
        }
        self.settle(cx);
    }

    /// Tells each group which of its entries are durable.
    pub(in crate::replicated_commit) fn on_synced(&mut self, durable: &Disk, cx: &mut Context<ReplicatedCommit>) {
        for (group, durable) in (0..).zip(&durable.groups.logs) {
            self.in_group(group, cx, |log, cx| log.on_synced(group, durable, cx));
        }
        self.settle(cx);
    }

    fn hear(&mut self, message: Message, cx: &mut Context<ReplicatedCommit>) {
        match message {
            Message::AskSite { site, txn, request, work } => self.on_ask_site(site, Ready { txn, request, work }, cx),
            Message::SiteVote { site, txn, vote } => self.on_site_vote(site, txn, vote, cx),
            Message::SiteDecision { site, txn, decision } => self.on_site_decision(site, txn, decision, cx),
            Message::SiteInquiry { site, txn } => self.on_site_inquiry(site, txn, cx),
            other => panic!("{other:?} is not between groups"),
        }
    }

    /// Executes the actions that handlers have requested, and the ones that follow from them.
    pub(super) fn settle(&mut self, cx: &mut Context<ReplicatedCommit>) {
        while let Some(next) = self.next.pop_front() {
            match next {
                Next::Hear(message) => self.hear(message, cx),
                Next::Propose(group, command) => self.append(group, command, cx),
            }
        }
    }

    /// Requests that a command is appended to the log of a group that this node acts for.
    pub(super) fn propose(&mut self, group: Group, command: Command) {
        self.next.push_back(Next::Propose(group, command));
    }

    /// Sends a message to a group's leader. The information may be outdated, so the sender must retry.
    pub(super) fn tell_leader(&mut self, group: Group, message: Message, cx: &mut Context<ReplicatedCommit>) {
        match self.leader_of(group) {
            Some(leader) if leader == cx.id() => self.next.push_back(Next::Hear(message)),
            Some(leader) => cx.send(leader, message),
            // The link to the leader may be dead. The other nodes pass the message on.
            None => cx.peers().for_each(|peer| cx.send(peer, message.clone())),
        }
    }

    pub(super) fn leader_of(&self, group: Group) -> Option<NodeId> {
        self.seats[group as usize].log.leader()
    }

    /// Whether this node acts for a group as its leader.
    pub(super) fn acts_for(&self, group: Group) -> bool {
        self.seats[group as usize].acts
    }

    pub(super) fn replica(&mut self, site: Site) -> &mut Replica {
        &mut self.sites[site.0 as usize]
    }

    /// Appends a command to the log of a group that this node acts for.
    fn append(&mut self, group: Group, command: Command, cx: &mut Context<ReplicatedCommit>) {
        if self.acts_for(group) {
            let life = cx.stable().life;
            self.in_group(group, cx, |log, cx| log.append(group, life, command, cx));
        }
    }

    /// Runs one step of a group's Raft and handles the consequences.
    fn in_group(
        &mut self,
        group: Group,
        cx: &mut Context<ReplicatedCommit>,
        step: impl FnOnce(&mut LogReplica, &mut Context<ReplicatedCommit>),
    ) {
        let seat = &mut self.seats[group as usize];
        step(&mut seat.log, cx);
        if seat.acts && !seat.log.leads() {
            self.lay_down(group, cx);
        }
        self.carry_out(group, cx);

        // Other leaders may overwrite this node's proposals. If it remembered them, it would never repeat them.
        assert!(self.acts_for(group) || !self.has_leader_state(group), "a follower keeps the state of a leader");

        let seat = &mut self.seats[group as usize];
        let hasty = || seat.log.leads() && cx.config().bugs.makes(Bug::ActsBeforeApplied);
        if !seat.acts && (seat.log.leads_up_to_date() || hasty()) {
            seat.acts = true;
            if let Some(site) = site_of(group) {
                self.take_up_site(site, cx);
            }
        }
    }

    fn lay_down(&mut self, group: Group, cx: &mut Context<ReplicatedCommit>) {
        self.seats[group as usize].acts = false;
        match site_of(group) {
            Some(site) => self.lay_down_site(site),
            None => self.lay_down_coordinator(cx),
        }
    }

    /// Returns whether this node has any of the state that only the leader of a group needs.
    fn has_leader_state(&self, group: Group) -> bool {
        match site_of(group) {
            Some(site) => self.sites[site.0 as usize].has_leader_state(),
            None => self.coordinator.has_leader_state(),
        }
    }

    /// Executes all commands that are newly committed.
    fn carry_out(&mut self, group: Group, cx: &mut Context<ReplicatedCommit>) {
        while let Some(next) = self.seats[group as usize].log.next(group, cx) {
            let InLog::Execute(command) = next else { continue };
            match (site_of(group), &*command) {
                (Some(site), command) => self.apply_at_site(site, command, cx),
                (None, Command::Decide { txn, decision }) => self.apply_decision(*txn, *decision, cx),
                (None, Command::RestoreDecisions(decided)) => self.coordinator.decided.clone_from(decided),
                (None, other) => panic!("{other:?} in the coordinator's log"),
            }
        }
        self.seats[group as usize].log.compact(group, cx, || match site_of(group) {
            Some(site) => Command::RestoreSite(Box::new(self.sites[site.0 as usize].state.clone())),
            None => Command::RestoreDecisions(self.coordinator.decided.clone()),
        });
    }

    /// Returns the view of the node.
    pub(in crate::replicated_commit) fn look(&self) -> View {
        let acting = |site: &Site| self.acts_for(group_of(*site));
        let sites = || (0..self.sites.len() as u32).map(Site);
        let replicas = || sites().filter(acting).map(|site| &self.sites[site.0 as usize]);
        let mut leads: Vec<String> = self.acts_for(COORDINATOR).then(|| "coordinator".to_owned()).into_iter().collect();
        leads.extend(sites().filter(acting).map(|site| site.to_string()));
        let in_doubt = replicas().flat_map(|replica| replica.state.resource().in_doubt().map(|(txn, _)| txn));
        View {
            voting: self.coordinator.under_way.keys().copied().collect(),
            recovering: Vec::new(),
            waiting: replicas().flat_map(|replica| replica.participant.waiting()).collect(),
            in_doubt: in_doubt.collect::<SortedSet<Txn>>().into_iter().collect(),
            finished: self.sites.iter().map(|replica| replica.state.resource().finished_count()).sum(),
            leads,
        }
    }

    /// Returns a text such as `coordinates t1.5, and has votes of s1, s2` or `no leader of s2 is known here`.
    pub(in crate::replicated_commit) fn waits(&self) -> String {
        let name = |group: Group| site_of(group).map_or_else(|| "coordinator".to_owned(), |site| site.to_string());
        let groups = 0..self.seats.len() as Group;
        if let Some(group) = groups.into_iter().find(|group| self.leader_of(*group).is_none()) {
            return format!("knows no leader of {}", name(group));
        }
        if let Some((txn, under_way)) = self.coordinator.under_way.first_key_value() {
            let heard: Vec<String> = under_way.votes.keys().map(Site::to_string).collect();
            return format!("coordinates {txn}, has votes from {}", heard.join(", "));
        }
        match self.look().in_doubt.first() {
            Some(txn) => format!("in doubt about {txn}: only the coordinator can know the decision"),
            None => "has no open transactions".to_owned(),
        }
    }
}

/// Returns the group whose leader must get a message.
fn addressee(message: &Message) -> Group {
    match message {
        Message::AskSite { site, .. } | Message::SiteDecision { site, .. } => group_of(*site),
        Message::SiteVote { .. } | Message::SiteInquiry { .. } => COORDINATOR,
        other => panic!("{other:?} is not between groups"),
    }
}

/// Checks the parts of the configuration that `via: raft` uses.
pub(crate) fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
    if !(1..=SITES_MAX).contains(&config.sites) {
        return Err(("sites", format!("found {}, expected 1 to {SITES_MAX}", config.sites)));
    }
    hosted::check_config(&config.raft, nodes)
}

/// Every group has the deadlines of Raft.
pub(crate) fn deadlines(config: &Config) -> Vec<Deadline> {
    hosted::deadlines(&config.raft)
}
