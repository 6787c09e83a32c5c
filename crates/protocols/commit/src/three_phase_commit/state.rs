//! The configuration, the durable and the volatile state, and the view of a node.

use crate::parts::participant::Participant;
use crate::parts::resource::{Resource, ResourceChange};
use crate::parts::transaction_requests::{TransactionRequests, listed};
use crate::three_phase_commit::{Bug, State};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, NodeId, RequestId, SortedMap, SortedSet, Stable};
use splitbrain_families::atomic_commit::{Decision, Op, Reply, Site, Txn, Value};
use splitbrain_parts::session::{Sessions, Standing};
use std::fmt;

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// How long the coordinator waits for votes before it aborts. It includes the time that sites wait for locks.
    pub vote_timeout: Nanos,
    /// A node that has not answered after this time is considered crashed. The protocol is safe only if every answer
    /// arrives in time. So the timeout must cover two messages, the syncs between them, and one repetition.
    pub timeout: Nanos,
    /// The interval at which a node repeats messages that have no answer yet. At most `timeout`.
    pub resend: Nanos,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            vote_timeout: Nanos::from_millis(100),
            timeout: Nanos::from_millis(150),
            resend: Nanos::from_millis(40),
            bugs: Bugs::default(),
        }
    }
}

/// The coordinator.
pub(super) const COORDINATOR: NodeId = NodeId::new(0);

/// Returns the number of sites in a cluster of `nodes` nodes: all except the coordinator.
pub(super) fn sites(nodes: u32) -> u32 {
    nodes - 1
}

/// Returns the site on a node, or `None` for the coordinator.
pub(super) fn site_of(node: NodeId) -> Option<Site> {
    (node.index() as u32).checked_sub(1).map(Site)
}

/// Returns the node of a site.
pub(super) fn node_of(site: Site) -> NodeId {
    NodeId::new(site.0 + 1)
}

/// A transaction in phase 2, at the coordinator: all sites have voted yes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Committable {
    /// The client's request.
    pub request: RequestId,
    /// The sites that the transaction touches.
    pub sites: Vec<Site>,
    /// The answer to the client after the commit.
    pub reply: Reply,
}

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Coordinator: how many times it has started.
    pub(super) epoch: u32,
    /// Coordinator: the transactions in phase 2.
    pub(super) committable: SortedMap<Txn, Committable>,
    /// Coordinator: the commits that it has not forgotten, with the sites that they touch.
    pub(super) commits: SortedMap<Txn, Vec<Site>>,
    /// Coordinator: the last answer to each client.
    pub(super) answers: Sessions<Reply>,
    /// Site: its keys, its prepared transactions, and the outcome of each finished one.
    pub(super) resource: Resource,
    /// Site: the prepared transactions that are committable.
    pub(super) heard: SortedSet<Txn>,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Counts a start of the coordinator.
    Epoch {
        /// The number of starts, including this one.
        epoch: u32,
    },
    /// Starts phase 2 at the coordinator: all votes are yes.
    PreCommit {
        /// The transaction.
        txn: Txn,
        /// The data needed to commit it later.
        committable: Committable,
    },
    /// Commits a transaction at the coordinator.
    Commit {
        /// The transaction, which was committable.
        txn: Txn,
    },
    /// Records at the coordinator that the sites have aborted a committable transaction.
    Abort {
        /// The transaction.
        txn: Txn,
    },
    /// Records that a request is aborted for good, so that a repeated request gets the same answer.
    GiveUp {
        /// The client's request.
        request: RequestId,
    },
    /// Forgets a commit at the coordinator.
    Forget {
        /// The transaction.
        txn: Txn,
    },
    /// Makes a site committable.
    Hear {
        /// The site.
        site: Site,
        /// The transaction.
        txn: Txn,
    },
    /// Prepares or finishes a transaction at a site.
    Resource(ResourceChange),
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Epoch { epoch } => self.epoch = epoch,
            Change::PreCommit { txn, committable } => drop(self.committable.insert(txn, committable)),
            Change::Commit { txn } => {
                if let Some(Committable { request, sites, reply }) = self.committable.remove(&txn) {
                    self.commits.insert(txn, sites);
                    self.answer(request, reply);
                }
            }
            Change::Abort { txn } => drop(self.committable.remove(&txn)),
            Change::GiveUp { request } => self.answer(request, Reply::Aborted),
            Change::Forget { txn } => drop(self.commits.remove(&txn)),
            Change::Hear { txn, .. } => drop(self.heard.insert(txn)),
            Change::Resource(change) => {
                if let Some(txn) = change.finishes() {
                    self.heard.remove(&txn);
                }
                self.resource.apply(change);
            }
        }
    }
}

impl Disk {
    /// Stores the last answer to a client, unless the client has moved on to a later request.
    fn answer(&mut self, request: RequestId, reply: Reply) {
        if self.answers.standing(request) == Standing::Fresh {
            self.answers.executed(request, reply);
        }
    }

    /// Returns how many times the coordinator has started.
    pub fn epoch(&self) -> u32 {
        self.epoch
    }

    /// Returns the durable state of a site.
    pub fn resource(&self) -> &Resource {
        &self.resource
    }

    /// Returns the site's state in a transaction, or `None` if it has not voted.
    pub(super) fn state(&self, txn: Txn) -> Option<State> {
        match self.resource.finished(txn) {
            Some(Decision::Commit) => Some(State::Committed),
            Some(Decision::Abort) => Some(State::Aborted),
            None if self.heard.contains(&txn) => Some(State::Committable),
            None => self.resource.prepared(txn).map(|_| State::Uncertain),
        }
    }
}

/// The timers. Each transaction has its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Coordinator: aborts because votes are missing.
    Votes(Txn),
    /// Coordinator or elected site: considers all sites without an answer crashed.
    Answers(Txn),
    /// Repeats messages that have no answer yet.
    Resend(Txn),
    /// Site: considers the coordinator, or the elected site, crashed.
    Doubt(Txn),
}

/// A transaction in phase 1, at the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Voting {
    /// The client's request.
    pub request: RequestId,
    /// The client's operation.
    pub op: Op,
    /// The sites that the transaction touches.
    pub sites: Vec<Site>,
    /// The sites that have voted yes, with the values that they have read.
    pub yes: SortedMap<Site, Vec<Value>>,
}

/// An undecided transaction at a site that has not crashed since its vote.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Watch {
    /// The sites that may have crashed. They cannot be elected.
    pub suspects: SortedSet<Site>,
    /// The termination round, if this site was elected.
    pub round: Option<Round>,
}

/// A termination round, at the elected site.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Round {
    /// The states reported so far, including the site's own.
    pub reports: SortedMap<Site, State>,
    /// The sites that have not acknowledged the pre-commit. `None` before the pre-commit is sent.
    pub unheard: Option<SortedSet<Site>>,
}

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ThreePhaseCommit {
    /// Coordinator: the number of transactions started in this epoch.
    pub(super) begun: u32,
    /// Coordinator: the transaction of each client request.
    pub(super) intake: TransactionRequests,
    /// Coordinator: the transactions in phase 1.
    pub(super) voting: SortedMap<Txn, Voting>,
    /// Coordinator: the transactions in phase 2, with the sites that have acknowledged the pre-commit.
    pub(super) acknowledged: SortedMap<Txn, SortedSet<Site>>,
    /// Coordinator: the transactions that were in phase 2 when it crashed, with the sites that have crashed too.
    pub(super) recovered: SortedMap<Txn, SortedSet<Site>>,
    /// Coordinator: the transactions in phase 3, with the sites that have not carried out the commit.
    pub(super) unfinished: SortedMap<Txn, SortedSet<Site>>,
    /// Site: the locks, and the transactions that wait for them.
    pub(super) participant: Participant,
    /// Site: the undecided transactions that it has voted yes on since its last start.
    pub(super) watched: SortedMap<Txn, Watch>,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// Coordinator: the transactions in phase 1.
    pub voting: Vec<Txn>,
    /// Coordinator: the transactions in phase 2.
    pub precommitted: Vec<Txn>,
    /// Coordinator: the transactions in phase 3.
    pub unfinished: Vec<Txn>,
    /// Site: the transactions that wait for locks.
    pub waiting: Vec<Txn>,
    /// Site: the transactions in which it is uncertain.
    pub uncertain: Vec<Txn>,
    /// Site: the transactions in which it is committable.
    pub committable: Vec<Txn>,
    /// Site: the number of finished transactions.
    pub finished: usize,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = [
            ("collects votes on", &self.voting),
            ("has precommitted", &self.precommitted),
            ("has committed", &self.unfinished),
            ("waits for the locks of", &self.waiting),
            ("uncertain about", &self.uncertain),
            ("committable in", &self.committable),
        ];
        let text = listed(groups);
        f.write_str(if text.is_empty() { "idle" } else { &text })
    }
}

impl ThreePhaseCommit {
    /// Returns the view of the node.
    pub(super) fn look(&self, disk: &Disk) -> View {
        let in_state = |state| {
            let in_doubt = disk.resource.in_doubt().map(|(txn, _)| txn);
            in_doubt.filter(|txn| disk.state(*txn) == Some(state)).collect()
        };
        View {
            voting: self.voting.keys().copied().collect(),
            precommitted: disk.committable.keys().copied().collect(),
            unfinished: self.unfinished.keys().copied().collect(),
            waiting: self.participant.waiting().collect(),
            uncertain: in_state(State::Uncertain),
            committable: in_state(State::Committable),
            finished: disk.resource.finished_count(),
        }
    }
}
