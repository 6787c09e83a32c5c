//! The facts and checks of the family.

use crate::families::replicated_store::load::{OPERATIONS, parse_op};
use crate::families::replicated_store::{Partition, Requests, RingVersion, StoreOracle, Table};
use serde::Serialize;
use splitbrain_core::node::{Family, NodeId, RequestId, Stream};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts, invariant};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::picture::Illustrator;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::store::linearizable::linearizable_check;
use splitbrain_families::store::measures::{lost_writes_measure, stale_reads_measure};
use splitbrain_families::store::regular::regular_check;
use splitbrain_families::store::{Key, Op, Reply};

facts! {
    /// An event at a node.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum StoreFact {
        /// The node has started and states the configuration of its cluster. Handlers emit this fact directly, at every
        /// start.
        Configured {
            /// The number of copies of each key.
            copies: u32,
            /// The number of copies that a read needs.
            reads: u32,
            /// The number of copies that must include a write before it is complete.
            writes: u32,
            /// The node that creates new versions of the ring.
            master: NodeId,
        },
        /// The node has durably switched to this version of the ring.
        Adopted {
            /// The version.
            ring: RingVersion,
            /// The owners of all partitions in this version.
            table: Table,
        },
        /// The node has answered a request for a key. Handlers emit this fact directly.
        Served {
            /// The key.
            key: Key,
            /// The partition of the key.
            partition: Partition,
            /// The version of the ring that the node used.
            ring: RingVersion,
        },
        /// The node has durably stored a copy of a key, which replaces its previous copy.
        Stored {
            /// The key.
            key: Key,
            /// The partition of the key.
            partition: Partition,
            /// The last write of each client that the copy includes.
            writes: Vec<RequestId>,
        },
        /// The node durably has its copies of all partitions that it gains in this version of the ring.
        Transferred {
            /// The version.
            ring: RingVersion,
        },
        /// The node has durably deleted its copy of a key.
        Dropped {
            /// The key.
            key: Key,
            /// The partition of the key.
            partition: Partition,
        },
        /// The master considers a node dead, or alive again. Handlers emit this fact directly.
        Suspected {
            /// The node.
            node: NodeId,
            /// Whether the node is considered dead.
            dead: bool,
        },
        /// The node is about to acknowledge a write to its client. Handlers emit this fact directly.
        Acknowledged {
            /// The request.
            request: RequestId,
            /// The key that it writes.
            key: Key,
        },
        /// The version that the node has just adopted leads to these members. A protocol that emits this fact also
        /// emits `Wanted`, `Reviewed` and `Heard`.
        Aimed {
            /// The version.
            ring: RingVersion,
            /// The members after its moves, in ascending order.
            members: Vec<NodeId>,
        },
        /// The master has durably stored a wish of the administrator.
        Wanted {
            /// The members that the ring should have.
            members: Vec<NodeId>,
        },
        /// The master has begun a round in which it looks for dead nodes.
        Reviewed {
            /// The version of its ring.
            ring: RingVersion,
        },
        /// The master has learned of a higher heartbeat of a node.
        Heard {
            /// The node.
            node: NodeId,
        },
        /// The node has begun a round of gossip. A protocol that emits this fact also emits the next four.
        Gossiped {
            /// The version of its ring.
            ring: RingVersion,
        },
        /// The node compares its copies with those of another owner, if there is one.
        Comparing {
            /// The version of its ring.
            ring: RingVersion,
        },
        /// A new owner asks for its missing partitions, or reports that it has all of them.
        Pulling {
            /// The version of its ring.
            ring: RingVersion,
        },
        /// The node has begun to coordinate a request.
        Coordinating {
            /// The request.
            request: RequestId,
        },
        /// The node no longer coordinates a request.
        Finished {
            /// The request.
            request: RequestId,
        },
        /// A coordinator is about to answer a read.
        Collected {
            /// The key.
            key: Key,
            /// The writes in its merged copy.
            writes: Vec<RequestId>,
            /// The owners that have sent a copy, each with the writes in it.
            found: Vec<(NodeId, Vec<RequestId>)>,
        },
        /// A coordinator sends its merged copy to an owner with an outdated one.
        Repairing {
            /// The key.
            key: Key,
            /// The owner.
            owner: NodeId,
        },
        /// The node has handled a copy from a read repair.
        Repaired {
            /// The key.
            key: Key,
            /// The version of the coordinator's ring.
            ring: RingVersion,
            /// The writes in the copy.
            writes: Vec<RequestId>,
            /// The writes in the node's own copy afterwards. They need not be durable yet, because no client waits.
            kept: Vec<RequestId>,
        },
    }
}

/// The family of replicated stores.
#[derive(Clone, Copy, Debug)]
pub struct ReplicatedStore;

impl Family for ReplicatedStore {
    type Op = Op;
    type Reply = Reply;
    type Fact = StoreFact;
}

/// Indexes into [`FamilySpec::INVARIANTS`].
pub(super) mod place {
    pub const ONE_TABLE_PER_VERSION: usize = 0;
    pub const VERSION_MONOTONE: usize = 1;
    pub const DISTINCT_OWNERS: usize = 2;
    pub const OWNERS_SERVE: usize = 3;
    pub const VALIDITY: usize = 4;
    pub const ACKNOWLEDGED_IS_DURABLE: usize = 5;
    pub const HANDED_OVER_WHOLE: usize = 6;
    pub const NO_LOST_KEY: usize = 7;
    pub const SILENT_ARE_SUSPECTED: usize = 8;
    pub const WANTED_MEMBERS: usize = 9;
    pub const OWNERS_ON_RING: usize = 10;
    pub const READ_REPAIR: usize = 11;
    pub const WRITTEN_BACK: usize = 12;
    pub const GOSSIP_INTERVAL: usize = 13;
    pub const TIMERS_KEPT: usize = 14;
}

/// The position of [`StoreFact::Acknowledged`] among the variants. Digests depend on it.
const ACKNOWLEDGED: usize = 7;

/// Returns the position of a variant in the table of facts. `Acknowledged` comes last there, because a new scenario
/// expects the last fact that it reaches.
const fn listed_at(variant: usize) -> usize {
    if variant < ACKNOWLEDGED {
        variant
    } else if variant == ACKNOWLEDGED {
        StoreFact::SHAPES.len() - 1
    } else {
        variant - 1
    }
}

const SHAPES: [FactShape; StoreFact::SHAPES.len()] = {
    let mut shapes = [StoreFact::SHAPES[0]; StoreFact::SHAPES.len()];
    let mut variant = 0;
    while variant < shapes.len() {
        shapes[listed_at(variant)] = StoreFact::SHAPES[variant];
        variant += 1;
    }
    shapes
};

impl FamilySpec for ReplicatedStore {
    const NAME: &'static str = "replicated-store";
    const ABOUT: &'static str =
        "every key has copies on several nodes, which may change, and no acknowledged write is lost";
    const INVARIANTS: &'static [Invariant] = &[
        invariant(
            "one-table-per-version",
            "each version of the ring is the same at all nodes",
            "Lynch & Shvartsman 2002 (RAMBO), section 4: one configuration for each index",
        ),
        invariant(
            "version-monotone",
            "a node never returns to an earlier version of the ring, even across restarts",
            "Lamport, Malkhi & Zhou 2009 (Vertical Paxos), section 3",
        ),
        invariant(
            "distinct-owners",
            "each partition has the configured number of distinct owners, before and after a move",
            "DeCandia et al. 2007 (Dynamo), section 4.3: a preference list of distinct physical nodes",
        ),
        invariant(
            "owners-serve",
            "a node serves a key only under its current version of the ring, and only if it owns the key there",
            "DeCandia et al. 2007 (Dynamo), section 4.2; Lynch & Shvartsman 2002 (RAMBO), section 6",
        ),
        invariant(
            "validity",
            "a copy contains only values that clients have written to its key",
            "Lamport 1986, part II, section 2: a read returns a value that was written",
        ),
        invariant(
            "acknowledged-is-durable",
            "when a write is acknowledged, the configured number of owners have it on disk",
            "DeCandia et al. 2007 (Dynamo), section 4.5: W is the minimum number of nodes of a successful write",
        ),
        invariant(
            "handed-over-whole",
            "when a partition moves, every acknowledged write is on the configured number of new owners",
            "Lamport, Malkhi & Zhou 2009 (Vertical Paxos), section 4: state is transferred before activation",
        ),
        invariant(
            "no-lost-key",
            "when a node drops a copy, every acknowledged write to it is on the configured number of owners",
            "DeCandia et al. 2007 (Dynamo), section 4.9: transferred and confirmed, then removed",
        ),
        invariant(
            "silent-are-suspected",
            "the master suspects exactly the nodes whose heartbeat has not grown for the configured number of rounds",
            "van Renesse, Minsky & Hayden 1998, section 2",
        ),
        invariant(
            "wanted-members",
            "the master changes the members to the nodes that the administrator wants and that are alive",
            "DeCandia et al. 2007 (Dynamo), section 4.8.1",
        ),
        invariant(
            "owners-on-ring",
            "each partition goes to its preference list on the ring of the members, in as many zones as possible",
            "DeCandia et al. 2007 (Dynamo), sections 4.3 and 6.2",
        ),
        invariant(
            "read-repair",
            "with read repair, an owner that answers a read with an outdated copy gets the newer one and stores it",
            "DeCandia et al. 2007 (Dynamo), section 5",
        ),
        invariant(
            "written-back",
            "with write-back, a read returns a value only when as many owners have it as a write needs",
            "Attiya, Bar-Noy & Dolev 1995, section 3",
        ),
        invariant(
            "gossip-interval",
            "after the faults, the master reviews the ring at the configured interval of gossip",
            "van Renesse, Minsky & Hayden 1998, section 2",
        ),
        invariant(
            "timers-kept",
            "a node ends requests, repeats transfers and compares copies within twice the configured times",
            "DeCandia et al. 2007 (Dynamo), sections 4.7 and 5",
        ),
    ];
    const FACTS: &'static [FactShape] = &SHAPES;
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    /// If a read needs only one copy, an owner can answer `get` alone, so it is missing here.
    const PROVING: &'static [&'static str] = &["put", "delete"];
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Stored"), promise: Some("Transferred"), lead: None, suspect: None };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[regular_check(true), linearizable_check(false)];
    const MEASURES: &'static [Measure<Self>] = &[stale_reads_measure(), lost_writes_measure()];
    const MEASURED_WITH_READ_BACK: &'static [&'static str] = &["lost-writes"];

    type Oracle = StoreOracle;
    type Generator = Requests;

    fn write_tracker(_: Option<&serde_json::Value>) -> Option<Box<dyn WriteTracker<Self>>> {
        Some(Box::new(super::losses::Registers::default()))
    }

    fn fact_kind(fact: &StoreFact) -> usize {
        listed_at(fact.kind())
    }

    fn can_be_required(fact: &StoreFact) -> bool {
        matches!(fact, StoreFact::Transferred { .. })
    }

    fn is_annotation(fact: &StoreFact) -> bool {
        use StoreFact::{Collected, Comparing, Coordinating, Finished, Gossiped, Heard, Pulling};
        use StoreFact::{Repaired, Repairing, Reviewed};
        matches!(fact, Reviewed { .. } | Heard { .. } | Collected { .. } | Repairing { .. } | Repaired { .. })
            || matches!(
                fact,
                Gossiped { .. } | Comparing { .. } | Pulling { .. } | Coordinating { .. } | Finished { .. }
            )
    }

    fn leads(_: &StoreFact) -> Option<Leadership> {
        None
    }

    fn suffice(oracle: &StoreOracle, nodes: &[bool]) -> bool {
        oracle.suffices(nodes)
    }

    fn survivors(oracle: &StoreOracle, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        oracle.survivors(nodes, lost, draws)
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

    fn illustrator(setting: &Setting) -> Option<Box<dyn Illustrator<Self>>> {
        super::picture::illustrator(setting)
    }

    fn fact_in_words(_: NodeId, fact: &StoreFact) -> Option<String> {
        Some(super::in_words::fact_in_words(fact))
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}
