//! The configuration, the durable and the volatile state, and the view of a node.

use crate::parts::attempts::Attempts;
use crate::parts::participant::Participant;
use crate::parts::resource::{Resource, ResourceChange};
use crate::parts::transaction_requests::{TransactionRequests, listed};
use crate::replicated_commit::via_raft::{Group, GroupChange, Groups, Member};
use crate::replicated_commit::{Bug, Vote};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Bugs, Nanos, NodeId, RequestId, SortedMap, Span, Stable};
use splitbrain_families::atomic_commit::{Decision, Op, Site, Txn};
use splitbrain_families::consensus::Ballot;
use splitbrain_parts::quorum::Tally;
use std::fmt;

/// How the votes and the decision are replicated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Via {
    /// Each site's vote is an instance of Paxos.
    #[default]
    PaxosCommit,
    /// The coordinator and each site are replicated state machines, each in its own Raft group.
    Raft,
}

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// How the votes and the decision are replicated.
    pub via: Via,
    /// The number of acceptors: 2F + 1, to tolerate F crashes. They are the first nodes.
    pub acceptors: u32,
    /// How long a leader waits for the votes of ballot 0 before it starts a higher ballot.
    pub vote_timeout: Nanos,
    /// How long a leader waits for a higher ballot before it starts the next one. The time is drawn at random from this
    /// range, so that two leaders do not preempt each other forever.
    pub ballot_timeout: Span,
    /// How long a site waits for the decision before it asks for it, and the interval at which it asks again.
    pub decision_timeout: Nanos,
    /// Via Raft: the number of sites. Each is a group with a replica on every node.
    pub sites: u32,
    /// Via Raft: the configuration of every group.
    pub raft: raft::Config,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

const DEFAULT_SITES: u32 = 3;

impl Default for Config {
    fn default() -> Self {
        Config {
            via: Via::default(),
            acceptors: 3,
            vote_timeout: Nanos::from_millis(100),
            ballot_timeout: Span::new(Nanos::from_millis(60), Nanos::from_millis(180)),
            decision_timeout: Nanos::from_millis(150),
            sites: DEFAULT_SITES,
            raft: raft::Config::default(),
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// Returns the number of sites. With Paxos Commit, these are all nodes except the acceptors.
    pub(super) fn sites(&self, nodes: u32) -> u32 {
        match self.via {
            Via::PaxosCommit => nodes - self.acceptors,
            Via::Raft => self.sites,
        }
    }

    /// Iterates over the acceptors.
    pub(super) fn acceptors(&self) -> impl Iterator<Item = NodeId> + use<> {
        NodeId::all(self.acceptors)
    }

    /// Returns the site on a node, or `None` for an acceptor.
    pub(super) fn site_of(&self, node: NodeId) -> Option<Site> {
        (node.index() as u32).checked_sub(self.acceptors).map(Site)
    }

    /// Returns the node of a site.
    pub(super) fn node_of(&self, site: Site) -> NodeId {
        NodeId::new(self.acceptors + site.0)
    }

    /// Returns the epoch of a leader in its `life`-th start. Epochs start from 1, and each belongs to one start of one
    /// node.
    pub(super) fn epoch(&self, leader: NodeId, nodes: u32, life: u32) -> u32 {
        let leaders = match self.via {
            Via::PaxosCommit => self.acceptors,
            Via::Raft => nodes,
        };
        (life - 1) * leaders + leader.index() as u32 + 1
    }

    /// Returns the acceptor that started a transaction and collects the votes of ballot 0. With `further`, returns the
    /// acceptor that many places after it.
    pub(super) fn leader_of(&self, txn: Txn, further: u32) -> NodeId {
        NodeId::new((txn.epoch - 1 + further) % self.acceptors)
    }
}

/// What an acceptor has promised and accepted for a transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Acceptance {
    /// The promised ballot. The acceptor ignores lower ballots.
    pub promised: Ballot,
    /// For each site, its last accepted vote and the ballot of that vote.
    pub accepted: SortedMap<Site, (Ballot, Vote)>,
}

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The number of starts of an acceptor. Via Raft, of any node.
    pub(super) life: u32,
    /// Acceptor: its promises and accepted votes.
    pub(super) acceptances: SortedMap<Txn, Acceptance>,
    /// Site: the last request of each client.
    pub(super) attempts: Attempts,
    /// Site: its keys, its prepared transactions, and the outcome of each finished one.
    pub(super) resource: Resource,
    /// Via Raft: the durable state of the groups.
    pub(super) groups: Groups,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Counts a start of an acceptor.
    Life {
        /// The number of starts, including this one.
        life: u32,
    },
    /// Promises a ballot at an acceptor.
    Promise {
        /// The transaction.
        txn: Txn,
        /// The promised ballot.
        ballot: Ballot,
    },
    /// Accepts votes at an acceptor.
    Accept {
        /// The transaction.
        txn: Txn,
        /// The ballot.
        ballot: Ballot,
        /// The accepted vote of each site.
        votes: Vec<(Site, Vote)>,
    },
    /// Prepares a site's part of a transaction.
    Prepare {
        /// The client's request.
        request: RequestId,
        /// The change of the site's state.
        resource: ResourceChange,
    },
    /// Records that a site can never do its part of a request.
    GiveUp {
        /// The client's request.
        request: RequestId,
    },
    /// Carries out a decision at a site.
    Finish(ResourceChange),
    /// Via Raft: changes the state of a group.
    Group(GroupChange),
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Life { life } => self.life = life,
            Change::Promise { txn, ballot } => {
                let acceptance = self.acceptances.entry(txn).or_default();
                acceptance.promised = acceptance.promised.max(ballot);
            }
            Change::Accept { txn, ballot, votes } => {
                let accepted = votes.into_iter().map(|(site, vote)| (site, (ballot, vote)));
                self.acceptances.entry(txn).or_default().accepted.extend(accepted);
            }
            Change::Prepare { request, resource } => {
                if let ResourceChange::Prepare { txn, .. } = &resource {
                    self.attempts.of(request).txn = Some(*txn);
                }
                self.resource.apply(resource);
            }
            Change::GiveUp { request } => self.attempts.of(request).given_up = true,
            Change::Finish(resource) => self.finish(resource),
            Change::Group(change) => self.groups.apply(change),
        }
    }
}

impl Disk {
    /// Carries out a decision. After an abort, another transaction may run for the same request.
    fn finish(&mut self, resource: ResourceChange) {
        if let ResourceChange::Finish { txn, decision: Decision::Abort, .. } | ResourceChange::Refuse { txn, .. } =
            resource
        {
            self.attempts.aborted(txn);
        }
        self.resource.apply(resource);
    }

    /// Returns the ballot that an acceptor has promised for a transaction.
    pub fn promised(&self, txn: Txn) -> Ballot {
        self.acceptances.get(&txn).map_or(Ballot::default(), |acceptance| acceptance.promised)
    }

    /// Returns how many times an acceptor has started.
    pub fn life(&self) -> u32 {
        self.life
    }

    /// Returns the highest round that an acceptor has promised, or 0 if there is none.
    pub fn highest_round(&self) -> u64 {
        self.acceptances.values().map(|acceptance| acceptance.promised.round).max().unwrap_or(0)
    }

    /// Returns whether an acceptor holds no promise for another ballot, except for ballot 0.
    pub(super) fn has_promised_only(&self, ballot: Ballot) -> bool {
        self.acceptances.values().all(|acceptance| acceptance.promised.round == 0 || acceptance.promised == ballot)
    }

    /// Returns the durable state of a site.
    pub fn resource(&self) -> &Resource {
        &self.resource
    }
}

/// The timers. Each transaction has its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Leader: starts a higher ballot.
    Ballot(Txn),
    /// Site: asks for the decision.
    Doubt(Txn),
    /// Via Raft, coordinator: asks again for missing votes.
    Votes(Txn),
    /// Via Raft, leader of a site: asks for the decision.
    SiteDoubt(Site, Txn),
    /// Via Raft: a timer of a group's Raft.
    Group(Group, raft::Timer),
}

/// A transaction that this node leads.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lead {
    /// The sites that the transaction touches.
    pub sites: Vec<Site>,
    /// The client's request and operation, if this node must answer them.
    pub asked: Option<(RequestId, Op)>,
    /// The current ballot.
    pub ballot: Ballot,
    /// The highest ballot that the leader knows.
    pub heard: Ballot,
    /// The number of higher ballots that this leader has started.
    pub begun: u32,
    /// The progress of the current ballot.
    pub phase: Phase,
}

/// The progress of a ballot.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Phase 1: the leader collects promises.
    Promises {
        /// The acceptors that have promised.
        promised: Tally,
        /// For each site, the reported vote with the highest ballot.
        reported: SortedMap<Site, (Ballot, Vote)>,
    },
    /// Phase 2: the leader collects accepted votes.
    Votes {
        /// For each site, its vote and the acceptors that have accepted it.
        accepted: SortedMap<Site, (Vote, Tally)>,
    },
}

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ReplicatedCommit {
    /// Leader: the number of transactions started since the node's last start.
    pub(super) begun: u32,
    /// Leader: the transaction of each client request.
    pub(super) intake: TransactionRequests,
    /// Leader: the transactions that it leads.
    pub(super) leads: SortedMap<Txn, Lead>,
    /// Leader: the decisions that it knows.
    pub(super) decided: SortedMap<Txn, Decision>,
    /// Site: the locks, and the transactions that wait for them.
    pub(super) participant: Participant,
    /// Site: for each missing decision, whom it asks next, as a number of places after the first leader.
    pub(super) inquiries: SortedMap<Txn, u32>,
    /// Via Raft: the node's replicas of all groups.
    pub(super) member: Option<Box<Member>>,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// Leader: the transactions in ballot 0.
    pub voting: Vec<Txn>,
    /// Leader: the transactions in higher ballots.
    pub recovering: Vec<Txn>,
    /// Site: the transactions that wait for locks.
    pub waiting: Vec<Txn>,
    /// Site: the transactions in doubt.
    pub in_doubt: Vec<Txn>,
    /// Site: the number of finished transactions.
    pub finished: usize,
    /// Via Raft: the groups that this node leads.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub leads: Vec<String>,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = [
            ("collects votes on", &self.voting),
            ("in a higher ballot on", &self.recovering),
            ("waits for the locks of", &self.waiting),
            ("in doubt about", &self.in_doubt),
        ];
        let leads = (!self.leads.is_empty()).then(|| format!("leads {}", self.leads.join(", ")));
        let words: Vec<String> =
            leads.into_iter().chain(Some(listed(groups)).filter(|text| !text.is_empty())).collect();
        if words.is_empty() { f.write_str("idle") } else { f.write_str(&words.join("; ")) }
    }
}

impl ReplicatedCommit {
    /// Returns the view of the node.
    pub(super) fn look(&self, disk: &Disk) -> View {
        if let Some(member) = &self.member {
            return member.look();
        }
        let led = |higher: bool| {
            let in_it = self.leads.iter().filter(move |(_, lead)| (lead.ballot.round > 0) == higher);
            in_it.map(|(txn, _)| *txn).collect()
        };
        View {
            voting: led(false),
            recovering: led(true),
            waiting: self.participant.waiting().collect(),
            in_doubt: disk.resource.in_doubt().map(|(txn, _)| txn).collect(),
            finished: disk.resource.finished_count(),
            leads: Vec::new(),
        }
    }
}
