//! The facts of the family and its description.

use crate::families::asynchronous_replication::{Epoch, Position, ReplicationOracle, Write};
use serde::Serialize;
use splitbrain_core::node::{Family, NodeId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts, invariant};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::measure::Measure;
use splitbrain_families::store::linearizable::linearizable_check;
use splitbrain_families::store::measures::{lost_appends_measure, lost_writes_measure, stale_reads_measure};
use splitbrain_families::store::{Key, Load, OPERATIONS, Op, Reply, parse_op};

/// The problem: replicas follow a master without delaying it.
#[derive(Clone, Copy, Debug)]
pub struct AsynchronousReplication;

impl Family for AsynchronousReplication {
    type Op = Op;
    type Reply = Reply;
    type Fact = ReplicationFact;
}

facts! {
    /// The facts of the family.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum ReplicationFact {
        /// The node is the master from now on, and begins a new history.
        Began {
            /// The epoch of the master.
            epoch: Epoch,
            /// The first position of the new history.
            position: Position,
            /// The position at which it continues an earlier history. Without one, there is no data.
            continues: Option<Position>,
            /// A hash of all data.
            state: u64,
        },
        /// The master has executed a write.
        Changed {
            /// The position after the write.
            position: Position,
            /// The write.
            write: Write,
            /// A hash of all data.
            state: u64,
        },
        /// A replica has reached this position by executing the writes of the master.
        Replicated {
            /// The position.
            position: Position,
            /// A hash of all data.
            state: u64,
        },
        /// A replica has replaced its data with a copy of the master's.
        Copied {
            /// The position of the copy.
            position: Position,
            /// A hash of all data.
            state: u64,
        },
        /// A server has loaded this data from its disk after a restart.
        Restored {
            /// The position.
            position: Position,
            /// A hash of all data.
            state: u64,
        },
        /// A server follows another master from now on.
        Demoted {
            /// The epoch of the master.
            epoch: Epoch,
            /// The master.
            master: NodeId,
        },
        /// A sentinel has voted for the sentinel that is to carry out a failover.
        Voted {
            /// The epoch of the failover.
            epoch: Epoch,
            /// The sentinel that gets the vote.
            candidate: NodeId,
        },
        /// A sentinel has not heard from the master for too long.
        Suspected {
            /// The epoch of the master.
            epoch: Epoch,
            /// The master.
            master: NodeId,
        },
        /// A sentinel has chosen the next master.
        Chosen {
            /// The epoch of the next master.
            epoch: Epoch,
            /// The server.
            server: NodeId,
            /// Its position, as far as the sentinel knows.
            position: Option<Position>,
            /// The highest position among the servers that answer the sentinel.
            highest: Option<Position>,
        },
        /// The database behind a cache has executed a write.
        Stored {
            /// The write.
            write: Write,
            /// The number of writes that it has executed.
            version: u64,
        },
        /// The database behind a cache has returned a value.
        Loaded {
            /// The key.
            key: Key,
            /// The number of writes that it has executed.
            version: u64,
        },
    }
}

/// Indexes into [`FamilySpec::INVARIANTS`].
pub(super) mod place {
    pub const ONE_VOTE_PER_EPOCH: usize = 0;
    pub const ONE_MASTER_PER_EPOCH: usize = 1;
    pub const MOST_RECENT_PROMOTED: usize = 2;
    pub const SAME_DATA: usize = 3;
    pub const LOST_ONLY_BY_FAILOVER: usize = 4;
    pub const REPLIES_MATCH_DATA: usize = 5;
    pub const CONFIRMED_BY_REPLICAS: usize = 6;
    pub const NO_LATE_FILL: usize = 7;
    pub const REMOVED_FOR_A_REASON: usize = 8;
}

impl FamilySpec for AsynchronousReplication {
    const NAME: &'static str = "asynchronous-replication";
    const ABOUT: &'static str =
        "replicas follow a master without delaying it, and a failover loses only what the new master had not received";
    const INVARIANTS: &'static [Invariant] = &[
        invariant(
            "one-vote-per-epoch",
            "a sentinel votes for at most one candidate in each epoch",
            "Redis documentation, High availability with Redis Sentinel: configuration epochs",
        ),
        invariant(
            "one-master-per-epoch",
            "each epoch has at most one master",
            "Redis documentation, High availability with Redis Sentinel: configuration epochs",
        ),
        invariant(
            "most-recent-promoted",
            "a failover promotes the server with the most recent data among those that answer",
            "Redis documentation, High availability with Redis Sentinel: replica selection and priority",
        ),
        invariant(
            "same-data-at-position",
            "two servers at the same position have the same data",
            "Redis documentation, Redis replication: how Redis replication works",
        ),
        invariant(
            "lost-only-by-failover",
            "a master that restarts without a failover still has every acknowledged write",
            "Redis documentation, Redis replication: safety when the master has persistence turned off",
        ),
        invariant(
            "replies-match-data",
            "the master answers as a single store with its data would, and applications return values of the database",
            "Schneider 1990, section 2: the outputs of a state machine",
        ),
        invariant(
            "confirmed-by-replicas",
            "with WAIT, a write is acknowledged only after the configured number of replicas have received it",
            "Redis documentation of WAIT: the number of replicas that acknowledged the writes",
        ),
        invariant(
            "no-late-fill",
            "after the cache deletes a changed key, no older value of that key enters the cache",
            "Nishtala et al. 2013 (Scaling Memcache at Facebook), section 3.2.1: stale sets",
        ),
        invariant(
            "removed-for-a-reason",
            "the master removes a key without a request only if the key has expired, or if there are too many keys",
            "Redis documentation of EXPIRE; Redis documentation, Key eviction",
        ),
    ];
    const FACTS: &'static [FactShape] = ReplicationFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    const PROVING: &'static [&'static str] = &["put", "delete", "append", "cas"];
    const HAS_LEADERS: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Changed"), promise: Some("Voted"), lead: Some("Began"), suspect: Some("Suspected") };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[linearizable_check(false)];
    const MEASURES: &'static [Measure<Self>] = &[stale_reads_measure(), lost_writes_measure(), lost_appends_measure()];

    type Oracle = ReplicationOracle;
    type Generator = Load;

    fn fact_kind(fact: &ReplicationFact) -> usize {
        fact.kind()
    }
    fn can_be_required(_: &ReplicationFact) -> bool {
        false
    }
    fn leads(fact: &ReplicationFact) -> Option<Leadership> {
        match fact {
            ReplicationFact::Began { epoch, .. } => Some(Leadership::Begins(epoch.0)),
            ReplicationFact::Demoted { epoch, .. } => Some(Leadership::Ends(epoch.0)),
            ReplicationFact::Changed { .. }
            | ReplicationFact::Replicated { .. }
            | ReplicationFact::Copied { .. }
            | ReplicationFact::Restored { .. }
            | ReplicationFact::Voted { .. }
            | ReplicationFact::Suspected { .. }
            | ReplicationFact::Chosen { .. }
            | ReplicationFact::Stored { .. }
            | ReplicationFact::Loaded { .. } => None,
        }
    }
    fn is_progress(op: &Op) -> bool {
        !matches!(op, Op::Get(_))
    }
    fn reads_only(op: &Op) -> bool {
        matches!(op, Op::Get(_))
    }
    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}
