//! The configuration: timeouts and the optional parts of the protocol.

use crate::raft::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Bugs, Harness, Nanos, NodeId, Span};
use splitbrain_families::replicated_log::Configuration;
use splitbrain_parts::leader_timeouts::LeaderTimeouts;
use splitbrain_parts::membership::{Membership, Wrong, check_members, first_members};
use splitbrain_parts::sometimes::Sometimes;

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// A follower that hears from no leader for this long becomes a candidate. Each timeout is drawn at random from
    /// this range (5.2).
    pub election_timeout: Span,
    /// The interval between a leader's heartbeats. It must be shorter than the election timeout.
    pub heartbeat: Nanos,
    /// The maximum number of entries in one `AppendEntries`.
    pub batch: u32,
    /// The maximum number of `AppendEntries` with entries in flight to one follower. The count restarts at each
    /// heartbeat. With 1, new entries wait and are sent as one batch. With more, each entry is sent once, unless the
    /// follower reports a gap (pipelining; thesis, 10.2.2). Without a value, each message repeats all entries that are
    /// not acknowledged.
    pub max_inflight: Option<u32>,
    /// Before a node starts an election in a new term, it asks the others whether it would win (thesis, 9.6).
    pub pre_vote: bool,
    /// A leader steps down if a majority has not answered for an election timeout (thesis, 6.2). Nodes that have heard
    /// from a leader within the shortest election timeout ignore candidates (thesis, 4.2.3).
    pub check_quorum: bool,
    /// A node that sees a higher term restarts its election timer, even if it refuses its vote, as in etcd and NATS. A
    /// node that returns with an old log then delays the election.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schemars(extend("default" = false))]
    pub term_resets_timer: bool,
    /// Timers use a monotonic clock, so an offset or a jump of the clock has no effect. A drift still has.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schemars(extend("default" = false))]
    pub monotonic_clock: bool,
    /// Whether a stalled or slow disk holds a node up. Turn it off for a server that does not sync its writes. What a
    /// crash then loses is not modelled: add the fault `disk-lie` for that.
    #[serde(skip_serializing_if = "Clone::clone")]
    #[schemars(extend("default" = true))]
    pub waits_for_disk: bool,
    /// A follower that rejects `AppendEntries` reports the conflicting term and its first index (the end of 5.3).
    pub fast_backtracking: bool,
    /// A leader sends new entries before they are on its own disk. It counts itself once they are (thesis, 10.2.1).
    pub lazy_append: bool,
    /// The number of applied entries after which a node takes a snapshot and shortens its log (7). Without a value, it
    /// takes none.
    pub snapshot_every: Option<u64>,
    /// How the leader answers reads.
    pub reads: Reads,
    /// The maximum drift of a clock, in parts per million. Leases are shortened accordingly.
    pub clock_drift: u32,
    /// The first voters; by default all nodes. The other nodes wait until they are added.
    pub voters: Option<Vec<NodeId>>,
    /// Whether a first voter that finds its disk empty founds the cluster. An operator turns this off at a node that
    /// gets a new disk, as the fault `crash` with `disk: empty` does.
    #[serde(skip_serializing_if = "Clone::clone")]
    #[schemars(extend("default" = true))]
    pub bootstrap: bool,
    /// The membership changes of the run. Without a value, the members stay the same.
    pub membership: Option<Membership>,
    /// The interval after which a leader transfers its leadership (thesis, 3.10). Without a value, it never does.
    pub transfer: Option<Span>,
    /// The probabilities of rare branches. By default, none is taken.
    #[serde(skip_serializing_if = "Sometimes::is_never")]
    pub sometimes: Sometimes,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

/// How the leader answers reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// Reads go through the log, like writes (8).
    Log,
    /// The leader reads its store after a majority has confirmed its leadership (thesis, 6.4).
    ReadIndex,
    /// The leader reads its store at once while it holds a lease, and otherwise as with `read-index` (thesis, 6.4.1).
    Lease,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            election_timeout: Span::new(Nanos::from_millis(150), Nanos::from_millis(300)),
            heartbeat: Nanos::from_millis(50),
            batch: 64,
            max_inflight: None,
            pre_vote: false,
            check_quorum: false,
            term_resets_timer: false,
            monotonic_clock: false,
            waits_for_disk: true,
            fast_backtracking: false,
            lazy_append: false,
            snapshot_every: None,
            reads: Reads::Log,
            clock_drift: 0,
            voters: None,
            bootstrap: true,
            membership: None,
            transfer: None,
            sometimes: Sometimes::default(),
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// Returns the first configuration in the log, or `None` if all nodes are permanent members.
    pub(super) fn first_members(&self, nodes: u32) -> Option<Configuration> {
        first_members(self.voters.as_deref(), self.membership.as_ref(), nodes)
    }

    /// Returns how long a lease lasts on the leader's clock. Voters ignore candidates for the shortest election timeout
    /// on their own clocks. The lease must end before that, even if their clocks are fast and the leader's clock is
    /// slow.
    pub(super) fn lease(&self) -> Nanos {
        const MILLION: u128 = 1_000_000;
        let timeout = u128::from(self.election_timeout.min.0);
        let drift = u128::from(self.clock_drift).min(MILLION);

        let lease = Nanos((timeout * (MILLION - drift) / (MILLION + drift)) as u64);
        planted!(self.bugs, Bug::LeaseIgnoresDrift => let lease = self.election_timeout.min);
        lease
    }

    /// Returns how many batches of requests may be ahead of a client.
    pub(super) fn queue(&self, clients: u32) -> u64 {
        u64::from(clients / self.batch)
    }

    /// Returns whether a leader keeps its role as long as there are no faults.
    pub fn keeps_leaders(&self) -> bool {
        self.membership.is_none() && self.transfer.is_none()
    }

    /// Notes which faults of clocks and disks have no effect on the first `replicas` nodes, which run Raft.
    pub fn describe_machines(&self, replicas: u32, harness: &mut Harness) {
        if self.monotonic_clock {
            harness.with_monotonic_clocks = NodeId::all(replicas).collect();
        }
        if !self.waits_for_disk {
            harness.ignoring_slow_disks = NodeId::all(replicas).collect();
        }
    }

    /// Returns the timeouts of the leader and its followers.
    pub(super) fn timeouts(&self) -> LeaderTimeouts {
        LeaderTimeouts { heartbeat: self.heartbeat, election: self.election_timeout }
    }

    /// Checks the configuration for a cluster of `nodes` nodes.
    ///
    /// # Errors
    /// Returns the wrong key, and a sentence with the value found and the values allowed.
    pub(super) fn check(&self, nodes: u32) -> Result<(), Wrong> {
        self.timeouts().check()?;
        if self.batch == 0 {
            return Err(("batch", "found 0, expected at least 1".to_owned()));
        }
        if self.max_inflight == Some(0) {
            return Err(("max_inflight", "found 0, expected at least 1".to_owned()));
        }
        if self.snapshot_every == Some(0) {
            return Err(("snapshot_every", "found 0, expected at least 1".to_owned()));
        }
        if self.reads == Reads::Lease && !self.check_quorum {
            let why = "a lease needs `check_quorum`: without it, voters do not respect the lease";
            return Err(("reads", why.to_owned()));
        }
        if self.transfer.is_some_and(|every| every.min == Nanos::ZERO) {
            return Err(("transfer", "0s is not allowed: expected more than 0s".to_owned()));
        }
        check_members(self.voters.as_deref(), self.membership.as_ref(), nodes)
    }
}
