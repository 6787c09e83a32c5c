//! The configuration, the durable and the volatile state, and the view of a node.

use crate::paxos::{Bug, Roles};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, NodeId, RequestId, SortedMap, SortedSet, Stable};
use splitbrain_families::consensus::{Ballot, Decree, Value, Vote};
use splitbrain_parts::quorum::Tally;
use std::fmt;

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The role of each node.
    pub roles: Roles,
    /// The number of promises needed in phase 1. By default, a majority of the acceptors.
    pub phase1_quorum: Option<u32>,
    /// The number of votes needed in phase 2. By default, a majority of the acceptors.
    pub phase2_quorum: Option<u32>,
    /// Permits quorums of the two phases that do not intersect. Two values can then be chosen.
    pub allow_disjoint_quorums: bool,
    /// How long a proposer waits for a ballot to succeed before it starts another one.
    pub patience: Nanos,
    /// The longest time that a proposer waits after it was preempted for the first time. It doubles each time, up to 64
    /// times the first value. Without a value, the proposer starts the next ballot at once.
    pub backoff: Option<Nanos>,
    /// The interval at which a learner asks another one for values that it has missed. Without a value, it never asks.
    pub catch_up: Option<Nanos>,
    /// Each node tosses a coin when it starts, and only nodes with heads propose. This is the weakest possible
    /// election: there may be no leader or several.
    pub leaders_by_coin: bool,
    /// The nodes toss in order until the first head, and only that node proposes. Node k leads with probability 2^-k,
    /// and none of n nodes with 2^-n.
    pub leader_by_first_head: bool,
    /// With `leader_by_first_head`: if all coins show tails, a request starts another round of tosses. A leader that
    /// crashes is not replaced.
    pub toss_again: bool,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            roles: Roles::Collocated,
            phase1_quorum: None,
            phase2_quorum: None,
            allow_disjoint_quorums: false,
            patience: Nanos::from_millis(100),
            backoff: Some(Nanos::from_millis(20)),
            catch_up: Some(Nanos::from_millis(100)),
            leaders_by_coin: false,
            leader_by_first_head: false,
            toss_again: false,
            bugs: Bugs::default(),
        }
    }
}

/// What an acceptor must remember about a decree.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Promises {
    /// The highest ballot promised. The acceptor does not vote in lower ballots.
    pub promised: Ballot,
    /// The acceptor's last vote.
    pub accepted: Option<Vote>,
}

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The last ballot that this node has started, by decree.
    begun: SortedMap<Decree, Ballot>,
    /// The promise and the last vote of this node, by decree.
    acceptors: SortedMap<Decree, Promises>,
    /// The chosen values that this node has learned.
    learnt: SortedMap<Decree, Value>,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Starts a ballot.
    Begin {
        /// The decree.
        decree: Decree,
        /// The new ballot.
        ballot: Ballot,
    },
    /// Promises a ballot.
    Promise {
        /// The decree.
        decree: Decree,
        /// The promised ballot. The acceptor does not vote in lower ones.
        ballot: Ballot,
    },
    /// Records a vote.
    Accept {
        /// The decree.
        decree: Decree,
        /// The ballot and the value of the vote.
        vote: Vote,
    },
    /// Records a chosen value, in indelible ink.
    Learn {
        /// The decree.
        decree: Decree,
        /// The chosen value.
        value: Value,
    },
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Begin { decree, ballot } => {
                self.begun.insert(decree, ballot);
            }
            Change::Promise { decree, ballot } => self.acceptors.entry(decree).or_default().promised = ballot,
            Change::Accept { decree, vote } => self.acceptors.entry(decree).or_default().accepted = Some(vote),
            Change::Learn { decree, value } => {
                self.learnt.insert(decree, value);
            }
        }
    }
}

impl Disk {
    /// Returns the last ballot that the node has started for a decree.
    pub fn begun(&self, decree: Decree) -> Ballot {
        self.begun.get(&decree).copied().unwrap_or_default()
    }

    /// Returns the node's promise and last vote for a decree.
    pub fn promises(&self, decree: Decree) -> Promises {
        self.acceptors.get(&decree).copied().unwrap_or_default()
    }

    /// Returns the node's promises and last votes for all decrees.
    pub fn all_promises(&self) -> &SortedMap<Decree, Promises> {
        &self.acceptors
    }

    /// Returns the chosen value of a decree, if the node has learned it.
    pub fn learnt(&self, decree: Decree) -> Option<Value> {
        self.learnt.get(&decree).copied()
    }

    /// Iterates over the chosen values that the node has learned, starting at decree `first`.
    pub fn learnt_from(&self, first: Decree) -> impl Iterator<Item = (Decree, Value)> {
        self.learnt.range(first..).map(|(decree, value)| (*decree, *value))
    }

    /// Returns the highest round in any ballot that the node has started or promised, or 0 if there is none.
    pub fn highest_round(&self) -> u64 {
        let promised = self.acceptors.values().map(|promises| promises.promised.round);
        self.begun.values().map(|ballot| ballot.round).chain(promised).max().unwrap_or(0)
    }
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Starts the next ballot for a decree, because the last one took too long or the back-off is over.
    Retry(Decree),
    /// Asks another learner for missed values.
    CatchUp,
}

/// The progress of a proposer's ballot.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Phase 1: the proposer collects promises.
    Preparing {
        /// The acceptors that have promised.
        promises: Tally,
        /// The vote with the highest ballot among the reported ones. The proposer must adopt its value.
        reported: Option<Vote>,
    },
    /// Phase 2: the proposer has asked for votes.
    Accepting,
    /// The proposer was preempted and waits.
    BackingOff,
    /// The proposer has enough promises but no value: no acceptor reported a vote, and clients only want to learn.
    Idle,
}

/// The state of a proposer for one decree.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    /// The current ballot.
    pub ballot: Ballot,
    /// The value that a client has proposed, if any.
    pub own: Option<Value>,
    /// The progress of the ballot.
    pub phase: Phase,
    /// The highest ballot in a `Nack` that the proposer has received.
    pub heard: Ballot,
    /// How often the proposer was preempted.
    pub preempted: u32,
}

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Paxos {
    /// Proposer: whether the node considers itself a leader. Other nodes do not propose.
    pub(super) leads: bool,
    /// Last node, with `toss_again`: whether the latest round of tosses has ended without a leader.
    pub(super) all_tails: bool,
    /// Proposer: the open proposals.
    pub(super) proposals: SortedMap<Decree, Proposal>,
    /// The client requests that wait for the value of a decree.
    pub(super) requests: SortedMap<Decree, SortedSet<RequestId>>,
    /// Acceptor: its promises and votes, as on disk.
    pub(super) acceptors: SortedMap<Decree, Promises>,
    /// Learner: the last vote of each acceptor, for decrees whose value is not known yet.
    pub(super) votes: SortedMap<Decree, SortedMap<NodeId, Vote>>,
    /// Learner: the first decree whose value is not known yet.
    pub(super) first_unknown: Decree,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// The open proposals: the decree, the ballot and its phase.
    pub proposals: Vec<(Decree, Ballot, &'static str)>,
    /// The number of decrees whose value the node knows.
    pub learnt: usize,
    /// The number of open client requests.
    pub asked: usize,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} learnt", self.learnt)?;
        const SHOWN: usize = 3;
        for (decree, ballot, phase) in self.proposals.iter().take(SHOWN) {
            write!(f, ", {phase} {decree} {ballot}")?;
        }
        if self.proposals.len() > SHOWN { f.write_str(", …") } else { Ok(()) }
    }
}

impl Phase {
    /// Returns the phase as a verb phrase for the view.
    fn word(&self) -> &'static str {
        match self {
            Phase::Preparing { .. } => "prepares",
            Phase::Accepting => "asks for votes on",
            Phase::BackingOff => "backs off from",
            Phase::Idle => "has no value for",
        }
    }
}

impl Paxos {
    /// Whether the learner has counted votes for a decree whose value is unknown. The exhaustive search can stop there
    /// if it checks only the acceptors.
    pub fn counts_votes(&self) -> bool {
        !self.votes.is_empty()
    }

    /// Returns the view of the node.
    pub(super) fn to_view(&self, disk: &Disk) -> View {
        let proposal = |(decree, proposal): (&Decree, &Proposal)| (*decree, proposal.ballot, proposal.phase.word());
        View {
            proposals: self.proposals.iter().map(proposal).collect(),
            learnt: disk.learnt.len(),
            asked: self.requests.values().map(SortedSet::len).sum(),
        }
    }
}
