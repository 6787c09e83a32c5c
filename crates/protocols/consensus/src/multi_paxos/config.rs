//! The configuration of Multi-Paxos.

use crate::multi_paxos::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, NodeId, Span};
use splitbrain_families::replicated_log::Configuration;
use splitbrain_parts::leader_timeouts::LeaderTimeouts;
use splitbrain_parts::membership::{Membership, Wrong, check_members, first_members};
use splitbrain_parts::sometimes::Sometimes;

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
    /// Whether a first voter that finds its disk empty founds the cluster. An operator turns this off at a node that
    /// gets a new disk, as the fault `crash` with `disk: empty` does.
    #[serde(skip_serializing_if = "Clone::clone")]
    #[schemars(extend("default" = true))]
    pub bootstrap: bool,
    /// The membership changes of the run. Without a value, the members stay the same.
    pub membership: Option<Membership>,
    /// The probabilities of rare branches. By default, none is taken.
    #[serde(skip_serializing_if = "Sometimes::is_never")]
    pub sometimes: Sometimes,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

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

impl Default for Config {
    fn default() -> Self {
        Config {
            election_timeout: Span::new(Nanos::from_millis(150), Nanos::from_millis(300)),
            heartbeat: Nanos::from_millis(50),
            batch: 64,
            snapshot_every: None,
            reads: Reads::Log,
            alpha: None,
            voters: None,
            bootstrap: true,
            membership: None,
            sometimes: Sometimes::default(),
            bugs: Bugs::default(),
        }
    }
}

/// The default of α if the members can change.
const ALPHA: u32 = 8;

impl Config {
    /// Returns the first configuration in the log, or `None` if all nodes are permanent members.
    pub(super) fn first_members(&self, nodes: u32) -> Option<Configuration> {
        first_members(self.voters.as_deref(), self.membership.as_ref(), nodes)
    }

    /// Returns Lamport's α, or `None` if there is no limit.
    pub(super) fn window(&self) -> Option<u32> {
        let changes = self.voters.is_some() || self.membership.is_some();
        self.alpha.or(changes.then_some(ALPHA))
    }

    /// Returns how often the window of α slots may have to move before each client has a slot.
    pub(super) fn queue(&self, clients: u32) -> u64 {
        self.window().map_or(0, |alpha| u64::from(clients / alpha))
    }

    /// Returns the α that a membership change contains.
    pub(super) fn change_after(&self) -> u32 {
        self.window().unwrap_or(ALPHA)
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
        if self.snapshot_every == Some(0) {
            return Err(("snapshot_every", "found 0, expected at least 1".to_owned()));
        }
        if self.alpha == Some(0) {
            return Err(("alpha", "found 0, expected at least 1".to_owned()));
        }
        let changes = self.voters.is_some() || self.membership.is_some();
        if changes && self.reads != Reads::Log {
            let why = "if the members can change, only `log` is supported";
            return Err(("reads", why.to_owned()));
        }
        check_members(self.voters.as_deref(), self.membership.as_ref(), nodes)
    }
}
