//! The configuration, the durable and the volatile state, and the view of a node.

use crate::parts::participant::Participant;
use crate::parts::resource::{Resource, ResourceChange};
use crate::parts::transaction_requests::{TransactionRequests, listed};
use crate::two_phase_commit::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, NodeId, RequestId, SortedMap, SortedSet, Stable};
use splitbrain_families::atomic_commit::{Op, Reply, Site, Txn, Value};
use splitbrain_parts::session::{Sessions, Standing};
use std::fmt;

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// How long the coordinator waits for votes before it aborts.
    pub vote_timeout: Nanos,
    /// How long a site waits for the decision before it asks the other nodes, and the interval at which it asks again.
    pub decision_timeout: Nanos,
    /// How long the coordinator waits for acknowledgements before it sends the decision again.
    pub resend: Nanos,
    /// Whether a site in doubt also asks the other sites (the cooperative termination protocol).
    pub cooperative: bool,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            vote_timeout: Nanos::from_millis(100),
            decision_timeout: Nanos::from_millis(150),
            resend: Nanos::from_millis(100),
            cooperative: true,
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

/// A commit that some sites have not acknowledged.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Commit {
    /// The sites that the transaction touches.
    pub sites: Vec<Site>,
}

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Coordinator: how many times it has started.
    pub(super) epoch: u32,
    /// Coordinator: the commits that it has not forgotten.
    pub(super) commits: SortedMap<Txn, Commit>,
    /// Coordinator: the last answer to each client.
    pub(super) answers: Sessions<Reply>,
    /// Site: its keys, its prepared transactions, and the outcome of each finished one.
    pub(super) resource: Resource,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Counts a start of the coordinator.
    Epoch {
        /// The number of starts, including this one.
        epoch: u32,
    },
    /// Commits a transaction at the coordinator.
    Commit {
        /// The transaction.
        txn: Txn,
        /// The client's request.
        request: RequestId,
        /// The sites that the transaction touches.
        sites: Vec<Site>,
        /// The answer to the client.
        reply: Reply,
    },
    /// Records that a request is aborted for good, so that a repeated request gets the same answer.
    GiveUp {
        /// The client's request.
        request: RequestId,
    },
    /// Forgets a commit at the coordinator. (The *end* record.)
    Forget {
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
            Change::Commit { txn, request, sites, reply } => {
                self.commits.insert(txn, Commit { sites });
                self.answer(request, reply);
            }
            Change::GiveUp { request } => self.answer(request, Reply::Aborted),
            Change::Forget { txn } => {
                self.commits.remove(&txn);
            }
            Change::Resource(change) => self.resource.apply(change),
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
}

/// The timers. Each transaction has its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Coordinator: aborts because votes are missing.
    Votes(Txn),
    /// Coordinator: sends the decision again.
    Acks(Txn),
    /// Site: asks for the decision.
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

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TwoPhaseCommit {
    /// Coordinator: the number of transactions started in this epoch.
    pub(super) begun: u32,
    /// Coordinator: the transaction of each client request.
    pub(super) requests: TransactionRequests,
    /// Coordinator: the transactions in phase 1.
    pub(super) voting: SortedMap<Txn, Voting>,
    /// Coordinator: the transactions in phase 2, with the sites that have not acknowledged the commit.
    pub(super) unacknowledged: SortedMap<Txn, SortedSet<Site>>,
    /// Site: the locks, and the transactions that wait for them.
    pub(super) participant: Participant,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// Coordinator: the transactions in phase 1.
    pub voting: Vec<Txn>,
    /// Coordinator: the transactions in phase 2.
    pub unacknowledged: Vec<Txn>,
    /// Site: the transactions that wait for locks.
    pub waiting: Vec<Txn>,
    /// Site: the transactions in doubt.
    pub in_doubt: Vec<Txn>,
    /// Site: the number of finished transactions.
    pub finished: usize,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = [
            ("collects votes on", &self.voting),
            ("has committed", &self.unacknowledged),
            ("waits for the locks of", &self.waiting),
            ("in doubt about", &self.in_doubt),
        ];
        let text = listed(groups);
        f.write_str(if text.is_empty() { "idle" } else { &text })
    }
}

impl TwoPhaseCommit {
    /// Returns the view of the node.
    pub(super) fn to_view(&self, disk: &Disk) -> View {
        View {
            voting: self.voting.keys().copied().collect(),
            unacknowledged: self.unacknowledged.keys().copied().collect(),
            waiting: self.participant.waiting().collect(),
            in_doubt: disk.resource.in_doubt().map(|(txn, _)| txn).collect(),
            finished: disk.resource.finished_count(),
        }
    }
}
