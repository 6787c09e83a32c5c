//! The released options and planted bugs.

use crate::multi_paxos as inner;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, NodeId, Span};
use splitbrain_parts::membership::Membership;
use splitbrain_parts::sometimes::Sometimes;
use splitbrain_registry::{convert_config, convert_enum, released_bugs};

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// A node that hears from no leader for this long becomes a candidate. Each timeout is drawn at random from this
    /// range.
    pub election_timeout: Span,
    /// The interval between a leader's heartbeats. It must be shorter than the election timeout.
    pub heartbeat: Nanos,
    /// The maximum number of slots in one message.
    pub batch: u32,
    /// The number of applied slots after which a node takes a snapshot and deletes them. Without a value, it takes
    /// none.
    pub snapshot_every: Option<u64>,
    /// How the leader answers reads.
    pub reads: Reads,
    /// Lamport's α: how many slots a leader may propose ahead of its commit index, and after how many slots a
    /// membership change takes effect. The default is 8 if the members can change, and no limit otherwise.
    pub alpha: Option<u32>,
    /// The first voters; by default all nodes. The other nodes wait until they are added.
    pub voters: Option<Vec<NodeId>>,
    /// The membership changes of the run. Without a value, the members stay the same.
    pub membership: Option<Membership>,
    /// The probabilities of rare branches. By default, none is taken.
    #[serde(skip_serializing_if = "Sometimes::is_never")]
    pub sometimes: Sometimes,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

convert_config!(inner::Config {
    election_timeout, heartbeat, batch, snapshot_every, alpha, voters, membership, sometimes;
    reads: Reads
});

/// How the leader answers reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// Reads go through the log, like writes.
    #[default]
    Log,
    /// The leader reads its store after a majority has confirmed its leadership.
    Quorum,
    /// The leader reads its store while it holds a lease. This requires clocks of about equal speed.
    Lease,
}

convert_enum!(Reads = inner::Reads { Log, Quorum, Lease });

released_bugs!(inner::Bug, inner::MultiPaxos:
    NothingProposedAgain GapsSkipped CompactedTakenForEmpty StaleAcceptancesCounted ReadsLocally FirstReportTaken
    TermUsedAgain ChangeAtOnce WindowIgnored NewMembersNotAsked PromisesUnderLease RestartForgetsLease
    LearntSlotOverwritten
);
