//! The facts of the family.

use super::invariants::INVARIANTS;
use super::load::{Clients, MEASURES, PER_KEY};
use super::oracle::ShardOracle;
use super::{Assignment, CommandId, Edit, Group, GroupCommand, Shard, Stage};
use serde::Serialize;
use splitbrain_core::node::{Family, NodeId, RequestId, Stream};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::atomic_commit::strict_serializable::STRICT_SERIALIZABLE;
use splitbrain_families::atomic_commit::{AtomicCommit, Key, Op, Reply, Txn, Value};
use splitbrain_families::replicated_log::{LogFact, ReplicatedLog, Term};

facts! {
    /// An event at a node.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum ShardFact {
        /// Something has happened in the log of a group.
        Logged {
            /// The group.
            group: Group,
            /// The fact of the log. It counts nodes from the first one of the group.
            fact: LogFact,
        },
        /// The node has become the leader of a group.
        Elected {
            /// The group.
            group: Group,
            /// The term.
            term: Term,
        },
        /// The configuration service has created a configuration.
        Published {
            /// The group.
            group: Group,
            /// The number of the event in the group.
            event: u64,
            /// The configuration.
            assignment: Assignment,
            /// The reason: `join`, `leave`, `balance`, `move` or `split`.
            change: &'static str,
        },
        /// A group has switched to a configuration.
        Adopted {
            /// The group.
            group: Group,
            /// The number of the event in the group.
            event: u64,
            /// The number of the configuration.
            config: u32,
        },
        /// A group has stopped serving a shard.
        Frozen {
            /// The group.
            group: Group,
            /// The number of the event in the group.
            event: u64,
            /// The shard.
            shard: Shard,
            /// A hash of its values and sessions.
            digest: u64,
        },
        /// A group has started to serve a shard.
        Received {
            /// The group.
            group: Group,
            /// The number of the event in the group.
            event: u64,
            /// The shard.
            shard: Shard,
            /// A hash of its values and sessions.
            digest: u64,
        },
        /// A group has deleted its old copy of a shard.
        Deleted {
            /// The group.
            group: Group,
            /// The number of the event in the group.
            event: u64,
            /// The shard.
            shard: Shard,
        },
        /// A group has decided a transaction that it coordinates.
        Decided {
            /// The group.
            group: Group,
            /// The number of the event in the group.
            event: u64,
            /// Whether the transaction commits.
            commit: bool,
        },
        /// A group has used a key for an operation.
        Served {
            /// The group.
            group: Group,
            /// The number of the event in the group.
            event: u64,
            /// The key.
            key: Key,
            /// The configuration in which the operation began.
            config: u32,
        },
        /// The node has durably stored the command of an entry in the log of a group.
        Stored {
            /// The group.
            group: Group,
            /// The name of the command in the entry.
            id: CommandId,
            /// The command.
            command: GroupCommand,
        },
        /// The configuration service has found a request in its log. If it creates a configuration, that follows at
        /// once.
        Requested {
            /// The request.
            edit: Edit,
            /// Its position among the requests of the administrator, from 0. `None` if it comes from a group.
            number: Option<usize>,
        },
        /// The leader of a group asks the service to split a range.
        Oversized {
            /// The group.
            group: Group,
            /// The keys of the range that have values, in order.
            keys: Vec<Key>,
            /// The shard to create.
            split: Shard,
        },
        /// A group serves a shard that has moved or was split off, and recognises these requests if they come again.
        /// A request belongs to the shard of its first key.
        Remembers {
            /// The group.
            group: Group,
            /// The number of the group's latest event.
            after: u64,
            /// The shard.
            shard: Shard,
            /// The last request of each client.
            requests: Vec<RequestId>,
        },
        /// A group has executed a request without other groups.
        Executed {
            /// The group.
            group: Group,
            /// The number of the group's latest event.
            after: u64,
            /// The request.
            request: RequestId,
            /// Its steps.
            op: Op,
            /// The results of its reads, in order.
            reads: Vec<Value>,
        },
        /// A group has done its part in a stage of two-phase commit.
        Transaction {
            /// The group.
            group: Group,
            /// The number of the group's latest event.
            after: u64,
            /// The transaction. Its epoch is the number of the coordinator's group.
            txn: Txn,
            /// What the group has done.
            stage: Stage,
        },
    }
}

impl ShardFact {
    /// Wraps a fact of a group's log.
    pub fn of_log(group: Group, fact: LogFact) -> Self {
        if let LogFact::Elected { term } = fact {
            ShardFact::Elected { group, term }
        } else {
            ShardFact::Logged { group, fact }
        }
    }

    pub(super) fn in_log(&self) -> Option<(Group, LogFact)> {
        match *self {
            ShardFact::Logged { group, fact } => Some((group, fact)),
            ShardFact::Elected { group, term } => Some((group, LogFact::Elected { term })),
            _ => None,
        }
    }
}

/// The family of sharded stores.
#[derive(Clone, Copy, Debug)]
pub struct ShardedStore;

impl Family for ShardedStore {
    type Op = Op;
    type Reply = Reply;
    type Fact = ShardFact;
}

impl FamilySpec for ShardedStore {
    const NAME: &'static str = "sharded-store";
    const ABOUT: &'static str = "replicated groups divide the keys among them, and shards move while clients use them";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = ShardFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["read", "append", "transaction"];
    const HAS_LEADERS: bool = false;
    const HAS_GROUPS: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Frozen"), promise: Some("Received"), lead: Some("Elected"), suspect: Some("Frozen") };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[
        PER_KEY,
        HistoryCheck { invariant: STRICT_SERIALIZABLE.invariant, guaranteed: true, check: STRICT_SERIALIZABLE.check },
    ];
    const MEASURES: &'static [Measure<Self>] = MEASURES;
    type Oracle = ShardOracle;
    type Generator = Clients;

    fn write_tracker(_: Option<&serde_json::Value>) -> Option<Box<dyn WriteTracker<Self>>> {
        Some(Box::new(splitbrain_families::atomic_commit::losses::Appends::default()))
    }

    fn fact_kind(fact: &ShardFact) -> usize {
        fact.kind()
    }

    fn can_be_required(_: &ShardFact) -> bool {
        false
    }

    fn is_annotation(fact: &ShardFact) -> bool {
        use ShardFact::*;
        matches!(
            fact,
            Stored { .. }
                | Requested { .. }
                | Oversized { .. }
                | Remembers { .. }
                | Executed { .. }
                | Transaction { .. }
        )
    }

    fn leads(_: &ShardFact) -> Option<Leadership> {
        None
    }

    fn fact_in_words(node: NodeId, fact: &ShardFact) -> Option<String> {
        fact.in_log()?.1.in_words_of_host(node)
    }

    fn leads_group(fact: &ShardFact) -> Option<(u32, Leadership)> {
        let (group, fact) = fact.in_log()?;
        Some((group.0, ReplicatedLog::leads(&fact)?))
    }

    /// The protocol states that it needs a majority of every group.
    fn suffice_for_good(_: &ShardOracle, _: &[bool]) -> bool {
        true
    }

    /// The protocol adds nodes until every group has a majority.
    fn survivors(_: &ShardOracle, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        splitbrain_families::quorum_core::majority_and_rest(nodes, lost, draws).0
    }

    fn reads_only(op: &Op) -> bool {
        op.steps.iter().all(|step| step.only_reads())
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        let op = AtomicCommit::parse_op(text)
            .ok()
            .filter(|op| op.steps.iter().all(|step| matches!(step.key(), Key::List(_))));
        op.ok_or_else(|| format!("`{text}` is not an operation: expected `read k1` or `append k1 5`, joined by `; `"))
    }
}
