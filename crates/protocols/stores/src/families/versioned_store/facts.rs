//! The facts and checks of the family.

use super::load::{Clients, STALE_AFTER_WRITE};
use super::oracle::VersionOracle;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::{Family, Nanos, NodeId, RequestId, debug_is_display, serialised_as_text};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts, invariant};
use splitbrain_core::spec::field::field_values;
use splitbrain_core::spec::history_check::{Checked, HistoryCheck};
use splitbrain_core::spec::measure::Measure;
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

/// What the family reads from the configuration of a protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
#[serde(default)]
pub(super) struct Rules {
    pub versioning: Versioning,
    pub copies: usize,
    pub writes: usize,
    pub sloppy: bool,
}

impl Rules {
    pub fn of(config: Option<&Value>) -> Self {
        config.and_then(|config| Self::deserialize(config).ok()).unwrap_or_default()
    }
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

debug_is_display!(Version);
serialised_as_text!(Version);
field_values! {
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
    }
}

/// The checks, in the order of [`FamilySpec::INVARIANTS`].
#[derive(Clone, Copy)]
pub(super) enum Check {
    UniqueVersions,
    OnePreferenceList,
    AcknowledgedIsDurable,
    NoLostUpdate,
    ExactContext,
    StrictQuorum,
    HintDelivered,
    NoResurrection,
    TreeMatchesData,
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
    const INVARIANTS: &'static [Invariant] = &[
        invariant(
            "unique-versions",
            "a coordinator's counter only grows, and a version never changes its value or timestamp",
            "DeCandia et al. 2007 (Dynamo), section 4.4",
        ),
        invariant(
            "one-preference-list",
            "all nodes choose the same N distinct replicas for a key, and keep hints only for them",
            "DeCandia et al. 2007 (Dynamo), section 4.3",
        ),
        invariant(
            "acknowledged-is-durable",
            "W nodes have stored an acknowledged write; hints count only in sloppy quorums",
            "DeCandia et al. 2007 (Dynamo), sections 4.5 and 4.6",
        ),
        invariant(
            "no-lost-update",
            "a replica drops a version only if another write has replaced it",
            "DeCandia et al. 2007 (Dynamo), section 4.4",
        ),
        invariant(
            "exact-context",
            "a client's context includes the versions that it receives, and no other live value",
            "Preguiça et al. 2010 (Dotted Version Vectors)",
        ),
        invariant(
            "strict-quorum",
            "a read returns each write that was acknowledged before it began, or a version that replaces it",
            "Gifford 1979; Bailis et al. 2012 (PBS), section 2",
        ),
        invariant(
            "hint-delivered",
            "a node deletes a hint only after the replica has stored it",
            "DeCandia et al. 2007 (Dynamo), section 4.6",
        ),
        invariant(
            "no-resurrection",
            "a deleted value does not return after its tombstone is removed",
            "Cassandra documentation, Tombstones",
        ),
        invariant(
            "tree-matches-data",
            "two Merkle trees have the same root if and only if they cover the same versions",
            "DeCandia et al. 2007 (Dynamo), section 4.7",
        ),
    ];
    const FACTS: &'static [FactShape] = VersionFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["get", "put", "delete", "cas"];
    const PROVING: &'static [&'static str] = &["put", "delete", "cas"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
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
    const MEASURES: &'static [Measure<Self>] = &[STALE_AFTER_WRITE];
    type Oracle = VersionOracle;
    type Generator = Clients;

    fn fact_kind(fact: &VersionFact) -> usize {
        fact.kind()
    }

    fn can_be_required(_: &VersionFact) -> bool {
        false
    }

    fn leads(_: &VersionFact) -> Option<Leadership> {
        None
    }

    fn reads_only(op: &Op) -> bool {
        op.action.reads_only()
    }

    fn exported(op: &Op, reply: Option<&Reply>) -> Option<Map<String, Value>> {
        Some(op.action.exported(reply))
    }

    fn exported_model(config: Option<&Value>) -> Option<&'static str> {
        (Rules::of(config).versioning != Versioning::Paxos).then_some("convergent")
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}
