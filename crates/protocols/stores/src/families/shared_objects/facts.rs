//! The facts and checks of the family.

use super::checks::INVARIANTS;
use super::load::{Clients, Object, Program};
use super::models::CHECKS;
use super::oracle::ObjectOracle;
use super::settings::Settings;
use serde::Serialize;
use serde_json::{Map, Value};
use splitbrain_core::node::{Family, NodeId, RequestId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts};
use splitbrain_core::spec::history::History;
use splitbrain_core::spec::history_check::{Checked, HistoryCheck};
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::replicated_log::{LogFact, ReplicatedLog};
use splitbrain_families::store::measures::{STALE_READS, stale_reads};
use splitbrain_families::store::sessions::{Op, Reply, parse_op, plain_history};
use splitbrain_families::store::{Element, Key};
use splitbrain_families::version_vector::{Dot, VersionVector};

facts! {
    /// An event at a node.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum ObjectFact {
        /// The node has durably accepted an update from a client, without asking another node.
        Accepted {
            /// The request.
            request: RequestId,
            /// The name of the update.
            dot: Dot,
        },
        /// The node makes a client wait, because the client has seen updates that the node lacks.
        Behind {
            /// The request.
            request: RequestId,
        },
        /// The node's copy of an object has changed.
        Stored {
            /// The key.
            key: Key,
            /// The updates that the copy includes. Empty if the protocol puts all updates into one order.
            updates: VersionVector,
            /// The value.
            value: Vec<Element>,
        },
        /// Something has happened in the replicated log that holds the registers.
        Logged {
            /// The fact of the log.
            fact: LogFact,
        },
        /// The node has passed a request on to another node. The network may deliver it any number of times.
        Forwarded {
            /// The request.
            request: RequestId,
        },
        /// The node has sent one of its updates to all other nodes.
        Pushed {
            /// The name of the update.
            dot: Dot,
        },
        /// The node has asked another node for the updates that it lacks.
        Gossiped {
            /// The other node.
            peer: NodeId,
        },
        /// The node executes a client's write. Its next `Applied` belongs to this request.
        Executes {
            /// The request.
            request: RequestId,
        },
        /// The node has durably added a write to its log.
        Applied {
            /// The name of the write.
            dot: Dot,
            /// The key.
            key: Key,
            /// The value.
            value: u64,
            /// The logical time of the write.
            time: u64,
        },
        /// The node has sent the current round of a request to the nodes that have not answered it.
        Polled {
            /// The request.
            request: RequestId,
        },
        /// The node has durably stored a value with its tag.
        Tagged {
            /// The key.
            key: Key,
            /// The number in the tag.
            number: u64,
            /// The request that wrote the value. It breaks ties between equal numbers.
            request: RequestId,
            /// The value.
            value: u64,
        },
        /// A write is durably in the store buffer of its client.
        Buffered {
            /// The request.
            request: RequestId,
            /// The key.
            key: Key,
            /// The value.
            value: u64,
        },
        /// A write is durably in the memory, where all clients see it.
        Flushed {
            /// The request.
            request: RequestId,
            /// The key.
            key: Key,
            /// The value.
            value: u64,
        },
        /// The node serves a request that it has made wait. A read returns the copy as it is now.
        Resumed {
            /// The request.
            request: RequestId,
        },
        /// The node has answered the gossip of another node.
        Supplied {
            /// The other node.
            peer: NodeId,
            /// The number of keys of which the answer contains updates.
            keys: u32,
        },
    }
}

impl ObjectFact {
    /// Creates the fact `Stored` for a protocol that puts all updates into one order.
    pub fn ordered(key: Key, value: Element) -> Self {
        ObjectFact::Stored { key, updates: VersionVector::default(), value: vec![value] }
    }
}

/// The family of shared objects.
#[derive(Clone, Copy, Debug)]
pub struct SharedObjects;

impl Family for SharedObjects {
    type Op = Op;
    type Reply = Reply;
    type Fact = ObjectFact;
}

impl FamilySpec for SharedObjects {
    const NAME: &'static str = "shared-objects";
    const ABOUT: &'static str = "clients share registers, counters or sets under a chosen consistency model";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = ObjectFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["read", "write"];
    const PROVING: &'static [&'static str] = &["write"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Stored"), promise: Some("Stored"), lead: None, suspect: None };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = CHECKS;
    const MEASURES: &'static [Measure<Self>] = &[Measure {
        info: STALE_READS,
        sample: |history, arguments| stale_reads(&plain_history(history), arguments.time("written_before")),
    }];
    type Oracle = ObjectOracle;
    type Generator = Clients;

    fn history_checker(history: &History<Self>) -> impl FnMut(usize) -> Checked {
        super::models::checker(history)
    }

    fn fact_kind(fact: &ObjectFact) -> usize {
        fact.kind()
    }

    fn can_be_required(fact: &ObjectFact) -> bool {
        matches!(fact, ObjectFact::Logged { fact } if ReplicatedLog::can_be_required(fact))
    }

    fn is_annotation(fact: &ObjectFact) -> bool {
        !matches!(fact, ObjectFact::Accepted { .. } | ObjectFact::Behind { .. } | ObjectFact::Stored { .. })
    }

    /// Each protocol states the nodes that it needs.
    fn suffice_for_good(_: &Self::Oracle, nodes: &[bool]) -> bool {
        nodes.contains(&true)
    }

    fn leads(_: &ObjectFact) -> Option<Leadership> {
        None
    }

    fn fact_in_words(node: NodeId, fact: &ObjectFact) -> Option<String> {
        let ObjectFact::Logged { fact } = fact else { return None };
        fact.in_words_of_host(node)
    }

    fn leads_group(fact: &ObjectFact) -> Option<(u32, Leadership)> {
        let ObjectFact::Logged { fact } = fact else { return None };
        Some((0, ReplicatedLog::leads(fact)?))
    }

    fn finds_nothing(reply: &Reply) -> bool {
        reply.is_empty_value()
    }
    fn reads_only(op: &Op) -> bool {
        op.action.reads_only()
    }

    fn applies(check: &str, config: Option<&Value>, has_settled: bool) -> bool {
        let Settings { object, program, .. } = Settings::of(config);
        match check {
            "eventual" => has_settled,
            "mutual-exclusion" => program != Program::Random && has_settled,
            _ => object == Object::Register && program != Program::TestAndSet,
        }
    }

    fn exported(op: &Op, reply: Option<&Reply>) -> Option<Map<String, Value>> {
        Some(op.action.exported(reply))
    }

    fn exported_model(config: Option<&Value>) -> Option<&'static str> {
        let promised = Settings::of(config).promises;
        let is_promised = |name: &&str| Some(*name) == promised.as_deref() && Self::applies(name, config, false);
        CHECKS.iter().map(|check| check.invariant.name).find(is_promised).or(Some("convergent"))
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
}
