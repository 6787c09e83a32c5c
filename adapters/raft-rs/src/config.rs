//! The settings: those of raft-rs, and how the application uses it.

use crate::misuse::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain::node::{Bugs, Feature, Nanos, NodeId, Span};
use splitbrain::parts::leader_timeouts::LeaderTimeouts;
use splitbrain::parts::membership::{Membership, Wrong, check_members, first_members};
use splitbrain::spec::replicated_log::Configuration;

/// The settings, which are the same for all nodes. The names are those of our own Raft where the meaning is the same.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The range of the election timeouts.
    pub election_timeout: Span,
    /// The interval between a leader's heartbeats.
    pub heartbeat: Nanos,
    /// The time between two calls of `tick`. The other times are rounded down to a multiple of it.
    pub tick: Nanos,
    /// Before a node starts an election in a new term, it asks the others whether it would win.
    pub pre_vote: bool,
    /// A leader steps down if a majority has not answered for an election timeout.
    pub check_quorum: bool,
    /// The maximum number of bytes in one message, `max_size_per_msg`. With 0, a message contains one entry.
    pub message_bytes: u64,
    /// The maximum number of messages with entries in flight to one follower.
    pub max_inflight: usize,
    /// The leader adds new entries to messages that have not been sent yet.
    pub batch_append: bool,
    /// The leader does not send messages that contain only a new commit index.
    pub skip_bcast_commit: bool,
    /// The node does not wait for its disk, but tells the library later what has been saved: `advance_append_async` and
    /// `on_persist_ready`.
    pub async_ready: bool,
    /// The number of applied entries after which a node takes a snapshot. Without a value, it takes one only if a
    /// follower needs it.
    pub snapshot_every: Option<u64>,
    /// The time without a message after which the leader calls `report_unreachable` for a follower. Without a value, it
    /// never does.
    pub unreachable_after: Option<Nanos>,
    /// How nodes answer reads.
    pub reads: Reads,
    /// Followers answer reads too.
    pub follower_reads: bool,
    /// The first voters; by default all nodes.
    pub voters: Option<Vec<NodeId>>,
    /// The membership changes of the run.
    pub membership: Option<Membership>,
    /// The interval after which a leader transfers its leadership. Without a value, it never does.
    pub transfer: Option<Span>,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

/// How nodes answer reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// Reads go through the log, like writes.
    Log,
    /// A majority confirms the leadership first: `ReadOnlyOption::Safe`.
    ReadIndex,
    /// The leader relies on its lease: `ReadOnlyOption::LeaseBased`.
    Lease,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            election_timeout: Span::new(Nanos::from_millis(150), Nanos::from_millis(300)),
            heartbeat: Nanos::from_millis(50),
            tick: Nanos::from_millis(10),
            pre_vote: false,
            check_quorum: false,
            message_bytes: 4096,
            max_inflight: 256,
            batch_append: false,
            skip_bcast_commit: false,
            async_ready: false,
            snapshot_every: None,
            unreachable_after: None,
            reads: Reads::Log,
            follower_reads: false,
            voters: None,
            membership: None,
            transfer: None,
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// Returns how many ticks fit into a time.
    pub(crate) fn ticks(&self, time: Nanos) -> usize {
        (time.0 / self.tick.0) as usize
    }

    /// Returns the first configuration in the log, or `None` if all nodes are permanent members.
    pub(crate) fn first_members(&self, nodes: u32) -> Option<Configuration> {
        first_members(self.voters.as_deref(), self.membership.as_ref(), nodes)
    }

    /// Returns whether a leader keeps its role as long as there are no faults.
    pub(crate) fn keeps_leaders(&self) -> bool {
        self.membership.is_none() && self.transfer.is_none()
    }

    /// Returns the timeouts as they can be at most: a node notices each one only at its next tick.
    pub(crate) fn timeouts(&self) -> LeaderTimeouts {
        let Span { min, max } = self.election_timeout;
        LeaderTimeouts { heartbeat: self.heartbeat + self.tick, election: Span::new(min, max + self.tick) }
    }

    /// Checks the settings for a cluster of `nodes` nodes.
    ///
    /// # Errors
    /// Returns the invalid key, and a sentence with the value found and the values allowed.
    pub(crate) fn check(&self, nodes: u32) -> Result<(), Wrong> {
        if self.tick == Nanos::ZERO || self.tick > self.heartbeat {
            let why = format!("found {}, expected more than 0s and at most `heartbeat`, {}", self.tick, self.heartbeat);
            return Err(("tick", why));
        }
        if self.ticks(self.election_timeout.min) <= self.ticks(self.heartbeat) {
            let (timeout, heartbeat) = (self.election_timeout.min, self.heartbeat);
            return Err(("election_timeout", format!("{timeout} is not longer than `heartbeat`, {heartbeat}")));
        }
        if self.ticks(self.election_timeout.max) <= self.ticks(self.election_timeout.min) {
            return Err(("election_timeout", "raft-rs needs a range of at least one tick".to_owned()));
        }
        if self.max_inflight == 0 {
            return Err(("max_inflight", "found 0, expected at least 1".to_owned()));
        }
        if self.snapshot_every == Some(0) {
            return Err(("snapshot_every", "found 0, expected at least 1".to_owned()));
        }
        if self.reads == Reads::Lease && !self.check_quorum {
            return Err(("reads", "a lease needs `check_quorum`".to_owned()));
        }
        if self.transfer.is_some_and(|every| every.min == Nanos::ZERO) {
            return Err(("transfer", "0s is not allowed: expected more than 0s".to_owned()));
        }
        check_members(self.voters.as_deref(), self.membership.as_ref(), nodes)
    }
}

/// Returns the optional parts that a swarm combines.
pub(crate) fn features() -> Vec<Feature> {
    let all = json!(["n1", "n2", "n3", "n4", "n5"]);
    let joint = json!([["n1", "n2", "n3"], ["n3", "n4", "n5"], all, ["n2", "n4"]]);
    let single = json!([["n2"], ["n3", "n4", "n5"], all]);
    let hasty = json!([all, ["n2", "n3", "n4"]]);
    let swift = json!([["n3", "n4", "n5"], ["n1", "n2", "n3"]]);
    let members = |name, voters: &[&str], every: serde_json::Value, sets: serde_json::Value, single: bool| {
        let membership = json!({ "every": every, "sets": sets, "single": single });
        // Without pre-votes, nodes with different members may never learn of each other's terms.
        let config = json!({ "voters": voters, "membership": membership, "check_quorum": true, "pre_vote": true });
        Feature::of(name, json!({ "nodes": 5, "config": config })).one_of("members")
    };
    let reads = |name, config| {
        let mix = json!({ "get": 40, "put": 2, "append": 1, "cas": 0, "delete": 0 });
        let workload = json!({ "clients": 8, "keys": 2, "mix": mix, "timeout": "50ms", "think": "0s", "roam": 0.3 });
        Feature::of(name, json!({ "config": config, "workload": workload })).one_of("reads")
    };
    vec![
        Feature::config("pre-vote", json!({ "pre_vote": true })),
        Feature::config("check-quorum", json!({ "check_quorum": true })),
        Feature::config("rare-heartbeats", json!({ "election_timeout": ["300ms", "350ms"], "heartbeat": "250ms" })),
        // Figure 8 needs a follower that acknowledges an old entry without the first entry of the new leader.
        // After an old rejection, the leader may send the whole log again, which takes long with one entry at a time.
        Feature::config("one-by-one", json!({ "message_bytes": 0 }))
            .not_under(&["duplicate-everything", "old-copies", "swarm"])
            .tested_by(&["cut-off-leaders"]),
        Feature::config("small-messages", json!({ "message_bytes": 100 })),
        Feature::config("few-in-flight", json!({ "max_inflight": 2 })),
        Feature::config("batch-append", json!({ "batch_append": true })),
        Feature::config("skip-commit", json!({ "skip_bcast_commit": true })),
        Feature::config("async-ready", json!({ "async_ready": true })),
        Feature::config("snapshots", json!({ "snapshot_every": 15 })),
        Feature::config("report-unreachable", json!({ "unreachable_after": "80ms" })),
        Feature::config("transfer", json!({ "transfer": ["200ms", "600ms"] })),
        reads("read-index", json!({ "reads": "read-index" })),
        reads("follower-reads", json!({ "reads": "read-index", "follower_reads": true })),
        members("joint-changes", &["n1", "n2", "n3"], json!(["300ms", "1s"]), joint, false),
        members("single-changes", &["n1", "n2", "n3"], json!(["300ms", "1s"]), single, true),
        // Often only one node votes, and the others learn from it.
        members("only-voter", &["n1"], json!(["100ms", "300ms"]), json!([["n1"], ["n1", "n2"]]), true),
        // The two halves of a joint configuration differ most here: one half fits into the minority of a partition.
        members("one-or-all", &["n1", "n2", "n3"], json!(["10ms", "40ms"]), json!([all, ["n1"]]), false)
            .tested_by(&["split-then-swap"]),
        members("hasty-changes", &["n1", "n2", "n3", "n4"], json!(["30ms", "100ms"]), hasty, true)
            .tested_by(&["cut-off-leaders"]),
        members("swift-changes", &["n1", "n2", "n3"], json!(["30ms", "100ms"]), swift, false)
            .tested_by(&["cut-off-leaders"]),
    ]
}
