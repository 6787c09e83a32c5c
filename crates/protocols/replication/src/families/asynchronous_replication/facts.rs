//! The facts of the family and its description.

use crate::families::asynchronous_replication::invariants::INVARIANTS;
use crate::families::asynchronous_replication::{Epoch, Position, ReplicationId, ReplicationOracle, Write};
use serde::Serialize;
use splitbrain_core::node::{Family, NodeId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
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
    ///
    /// `Configured` and all later facts are annotations. They show the inputs and the decisions of the nodes, for the
    /// checks that the key `mechanisms` of the configuration switches on.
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
        /// A server or a sentinel has durably adopted another master.
        Configured {
            /// The epoch of the master.
            epoch: Epoch,
            /// The master.
            master: NodeId,
        },
        /// The heartbeat timer of a server or a sentinel has expired.
        Ticked {
            /// The epoch of the master that the node knows.
            epoch: Epoch,
        },
        /// A server answers a sentinel.
        Reported {
            /// Whether it claims to be the master.
            is_master: bool,
            /// The position that it claims.
            position: Option<Position>,
        },
        /// A sentinel has received the answer of a server.
        HeardServer {
            /// The server.
            server: NodeId,
            /// The epoch in which it claims to be the master.
            leads: Option<Epoch>,
            /// The position that it claims.
            position: Option<Position>,
        },
        /// A sentinel tells another one that it also considers the master down.
        Agreed {
            /// The epoch of the master.
            epoch: Epoch,
        },
        /// A sentinel has received such an agreement.
        HeardDown {
            /// The sender.
            sentinel: NodeId,
            /// The epoch of the master.
            epoch: Epoch,
        },
        /// A sentinel has received a vote.
        HeardVote {
            /// The sender.
            voter: NodeId,
            /// The epoch of the failover.
            epoch: Epoch,
        },
        /// A server that needs replicas for its writes has received a message from one.
        HeardReplica {
            /// The sender.
            replica: NodeId,
        },
        /// The master sends a replica what it lacks.
        Resynced {
            /// The position of the replica.
            position: Option<Position>,
            /// Whether the replica gets all data, and not only the missing writes.
            is_full: bool,
        },
        /// A server that evicts keys has received a command or a lookup.
        Requested {
            /// The key.
            key: Key,
        },
        /// The master has drawn keys at random, to evict one of them.
        Sampled {
            /// The keys.
            keys: Vec<Key>,
        },
        /// The master of a cache tells an application that it lacks a key.
        Missed {
            /// The key.
            key: Key,
            /// The number of the lease, if the application gets one.
            lease: Option<u32>,
        },
        /// A server has received the result of a read of the database.
        Offered {
            /// The key.
            key: Key,
            /// The history of the master that gave the lease.
            id: ReplicationId,
            /// The number of the lease.
            lease: u32,
            /// The number of writes that the database had executed. `None` if it had no value.
            version: Option<u64>,
        },
        /// The timer of a lease has expired.
        LeaseEnded {
            /// The key.
            key: Key,
        },
        /// An operator has ordered a sentinel to replace the master.
        Ordered {
            /// The epoch of the failover.
            epoch: Epoch,
        },
    }
}

impl FamilySpec for AsynchronousReplication {
    const NAME: &'static str = "asynchronous-replication";
    const ABOUT: &'static str =
        "replicas follow a master without delaying it, and a failover loses only what the new master had not received";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = ReplicationFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    const PROVING: &'static [&'static str] = &["put", "delete", "append", "cas"];
    const HAS_LEADERS: bool = true;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Changed"), promise: Some("Voted"), lead: Some("Began"), suspect: Some("Suspected") };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[linearizable_check(false)];
    const MEASURES: &'static [Measure<Self>] = &[stale_reads_measure(), lost_writes_measure(), lost_appends_measure()];
    const MEASURED_WITH_READ_BACK: &'static [&'static str] = &["lost-writes", "lost-appends"];

    type Oracle = ReplicationOracle;
    type Generator = Load;

    fn fact_kind(fact: &ReplicationFact) -> usize {
        fact.kind()
    }
    fn can_be_required(_: &ReplicationFact) -> bool {
        false
    }
    fn is_annotation(fact: &ReplicationFact) -> bool {
        let first = ReplicationFact::Configured { epoch: Epoch(1), master: NodeId::new(0) };
        fact.kind() >= first.kind()
    }

    /// Each protocol states the nodes that it needs.
    fn suffice_for_good(_: &Self::Oracle, nodes: &[bool]) -> bool {
        nodes.contains(&true)
    }

    fn leads(fact: &ReplicationFact) -> Option<Leadership> {
        match fact {
            ReplicationFact::Began { epoch, .. } => Some(Leadership::Begins(epoch.0)),
            ReplicationFact::Demoted { epoch, .. } => Some(Leadership::Ends(epoch.0)),
            _ => None,
        }
    }
    fn is_progress(op: &Op) -> bool {
        !matches!(op, Op::Get(_))
    }
    fn finds_nothing(reply: &Reply) -> bool {
        matches!(reply, Reply::Value(value) if value.is_empty())
    }
    fn reads_only(op: &Op) -> bool {
        matches!(op, Op::Get(_))
    }
    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}
