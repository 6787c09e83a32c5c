//! The facts and the description of the family.

use super::checks::INVARIANTS;
use super::load::Clients;
use super::oracle::VersionOracle;
use super::rules::Rules;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::{Family, Nanos, NodeId, RequestId, debug_is_display, serialised_as_text};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts};
use splitbrain_core::spec::field::field_values;
use splitbrain_core::spec::history_check::{Checked, HistoryCheck};
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::store::linearizable::{LINEARIZABLE, linearizable};
use splitbrain_families::store::sessions::{Op, Reply, parse_op, plain_history};
use splitbrain_families::store::{Element, Key};
use splitbrain_families::version_vector::Dot;
use std::fmt;

/// How the store decides between writes to one key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Versioning {
    /// Concurrent writes stay as siblings, until a client that has read them writes again.
    #[default]
    VectorClocks,
    /// The write with the highest timestamp wins. It comes from the coordinator's clock.
    LastWriteWins,
    /// Every operation is a lightweight transaction: a round of Paxos among the replicas of its key.
    Paxos,
}

/// The result of one write. Versions are ordered by their timestamps.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    /// The time on the coordinator's clock.
    pub time: Nanos,
    /// The name of the write.
    pub dot: Dot,
    /// The value, or `None` for a tombstone.
    pub value: Option<Element>,
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = self.value.map_or_else(|| "tombstone".to_owned(), |value| value.to_string());
        write!(f, "{value} ({} at {})", self.dot, self.time.rounded())
    }
}

/// An attempt of a lightweight transaction, printed as `b3.c1#4`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ballot {
    /// The number that orders ballots first.
    pub round: u64,
    /// The request, which makes the ballot unique.
    pub request: RequestId,
}

impl From<(u64, RequestId)> for Ballot {
    fn from((round, request): (u64, RequestId)) -> Self {
        Ballot { round, request }
    }
}

impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "b{}.{}", self.round, self.request)
    }
}

debug_is_display!(Version, Ballot);
serialised_as_text!(Version, Ballot);
field_values! {
    Ballot: ["b3.c1#4"];
    Version: [];
}

facts! {
    /// An event at a node.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum VersionFact {
        /// A coordinator has durably created a version.
        Issued {
            /// The request of the client.
            request: RequestId,
            /// The version.
            version: Version,
            /// The nodes that must store the key.
            replicas: Vec<NodeId>,
        },
        /// The node durably keeps versions for a replica that did not answer.
        Hinted {
            /// The key.
            key: Key,
            /// The replica.
            target: NodeId,
            /// The versions.
            versions: Vec<Version>,
        },
        /// The node has durably deleted a hint.
        HandedOff {
            /// The key.
            key: Key,
            /// The replica for which it had kept the hint.
            target: NodeId,
        },
        /// A coordinator has found an outdated copy during a read.
        Repaired {
            /// The key.
            key: Key,
        },
        /// The node starts to compare its keys with those of another one.
        Compared {
            /// The other node.
            peer: NodeId,
            /// The root of its Merkle tree over their common keys.
            root: u64,
        },
        /// The node has durably removed a tombstone.
        Purged {
            /// The key.
            key: Key,
        },
        /// The node has durably accepted a proposal of a lightweight transaction.
        Accepted {
            /// The key.
            key: Key,
        },
        /// The node has durably replaced its copy of a key.
        Stored {
            /// The key.
            key: Key,
            /// The versions in the copy.
            versions: Vec<Version>,
        },
        /// A coordinator asks the replicas of a key. It does so again after a change of the ring.
        Coordinated {
            /// The request of the client.
            request: RequestId,
            /// The replicas.
            replicas: Vec<NodeId>,
        },
        /// The node answers a read with its copy and its hints.
        Served {
            /// The request of the client.
            request: RequestId,
            /// The node that has asked.
            coordinator: NodeId,
            /// The key.
            key: Key,
        },
        /// A coordinator counts an answer.
        Heard {
            /// The request of the client.
            request: RequestId,
            /// The node that has answered.
            from: NodeId,
        },
        /// The timer of a request has expired at its coordinator.
        TimedOut {
            /// The request of the client.
            request: RequestId,
        },
        /// A coordinator asks another node instead of a silent replica.
        Substituted {
            /// The request of the client.
            request: RequestId,
            /// The silent replica.
            replica: NodeId,
            /// The other node.
            substitute: NodeId,
        },
        /// The node has received a message from a node that it had suspected.
        Trusted {
            /// The sender.
            peer: NodeId,
        },
        /// A coordinator sends the result of a read to a replica.
        RepairSent {
            /// The request of the client.
            request: RequestId,
            /// The replica.
            replica: NodeId,
        },
        /// A coordinator waits for no further answers.
        Closed {
            /// The request of the client.
            request: RequestId,
        },
        /// The node tries to deliver its hints.
        Offered {
            /// The number of hints.
            hints: u64,
        },
        /// The node searches its keys for old tombstones.
        Swept {
            /// The time on its clock.
            clock: Nanos,
        },
        /// A coordinator sets the timer for the next attempt of a transaction.
        RetryScheduled {
            /// The request of the client.
            request: RequestId,
        },
        /// The node has durably promised to accept nothing below a ballot.
        Promised {
            /// The key.
            key: Key,
            /// The ballot.
            ballot: Ballot,
        },
        /// A coordinator proposes the state after its transaction.
        Proposed {
            /// The key.
            key: Key,
            /// The ballot.
            ballot: Ballot,
            /// The ballot of the state before it, unless that is empty.
            base: Option<Ballot>,
        },
        /// The node has durably accepted a proposal. Follows `Accepted`, with the details.
        Voted {
            /// The key.
            key: Key,
            /// The ballot.
            ballot: Ballot,
            /// The value of the key in the proposed state.
            value: Vec<Element>,
        },
        /// The node has durably switched to a later ring.
        Adopted {
            /// The number of changes so far.
            epoch: u32,
            /// The nodes on the ring.
            members: Vec<NodeId>,
        },
        /// The node has durably stored the keys that the latest change has moved to it from another node.
        TookOver {
            /// The old owner.
            giver: NodeId,
        },
        /// The node has durably dropped the keys that the latest change has moved to another node.
        Released {
            /// The new owner.
            taker: NodeId,
            /// The keys.
            keys: Vec<Key>,
        },
        /// A coordinator asks the replicas for promises.
        Prepared {
            /// The ballot.
            ballot: Ballot,
        },
        /// A coordinator has received a rejection.
        Rejected {
            /// The higher ballot that the replica has promised.
            promised: Ballot,
        },
    }
}

/// The family of stores with versions.
#[derive(Clone, Copy, Debug)]
pub struct VersionedStore;

impl Family for VersionedStore {
    type Op = Op;
    type Reply = Reply;
    type Fact = VersionFact;
}

impl FamilySpec for VersionedStore {
    const NAME: &'static str = "versioned-store";
    const ABOUT: &'static str = "any node accepts writes, and the replicas of each key converge to the latest versions";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = VersionFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["get", "put", "delete", "cas"];
    const PROVING: &'static [&'static str] = &["put", "delete", "cas"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Stored"), promise: Some("Issued"), lead: None, suspect: Some("Hinted") };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[HistoryCheck {
        invariant: LINEARIZABLE,
        guaranteed: true,
        check: |history| {
            let checked = linearizable(&plain_history(history));
            Checked { count: checked.keys, verdict: checked.verdict }
        },
    }];
    const MEASURES: &'static [Measure<Self>] = super::measures::MEASURES;
    type Oracle = VersionOracle;
    type Generator = Clients;

    fn write_tracker(config: Option<&serde_json::Value>) -> Option<Box<dyn WriteTracker<Self>>> {
        let rules = Rules::of(config);
        // Transactions store ballots instead of versions.
        if rules.has_transactions() { None } else { Some(Box::new(super::losses::Holdings::new(rules.has_siblings()))) }
    }

    fn fact_kind(fact: &VersionFact) -> usize {
        fact.kind()
    }

    fn can_be_required(_: &VersionFact) -> bool {
        false
    }

    fn is_annotation(fact: &VersionFact) -> bool {
        use VersionFact::{Closed, Coordinated, Heard, Offered, Prepared, Proposed, Rejected, RepairSent};
        use VersionFact::{RetryScheduled, Served, Substituted, Swept, TimedOut, Trusted};
        matches!(
            fact,
            Coordinated { .. }
                | Served { .. }
                | Heard { .. }
                | TimedOut { .. }
                | Substituted { .. }
                | Trusted { .. }
                | RepairSent { .. }
                | Closed { .. }
                | Offered { .. }
                | Swept { .. }
                | RetryScheduled { .. }
                | Proposed { .. }
                | Prepared { .. }
                | Rejected { .. }
        )
    }

    /// The failed nodes may all own the same key.
    fn suffice_for_good(oracle: &Self::Oracle, nodes: &[bool]) -> bool {
        let rules = &oracle.rules;
        let tolerated = rules.tolerated_by_reads().min(rules.copies.saturating_sub(rules.writes));
        nodes.iter().filter(|works| !**works).count() <= tolerated
    }

    fn leads(_: &VersionFact) -> Option<Leadership> {
        None
    }

    fn finds_nothing(reply: &Reply) -> bool {
        reply.is_empty_value()
    }
    fn reads_only(op: &Op) -> bool {
        op.action.reads_only()
    }

    fn exported(op: &Op, reply: Option<&Reply>) -> Option<Map<String, Value>> {
        Some(op.action.exported(reply))
    }

    fn exported_model(config: Option<&Value>) -> Option<&'static str> {
        (!Rules::of(config).has_transactions()).then_some("convergent")
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
    fn check_request(op: &Op) -> Result<(), String> {
        splitbrain_families::store::sessions::check_request(op)
    }

    fn writes_seen(op: &Op) -> u64 {
        op.token.read.count()
    }
}
