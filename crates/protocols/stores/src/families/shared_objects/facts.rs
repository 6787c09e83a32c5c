//! The facts and checks of the family.

use super::load::{Clients, Object, Program, Settings};
use super::models::CHECKS;
use super::oracle::ObjectOracle;
use serde::Serialize;
use serde_json::{Map, Value};
use splitbrain_core::node::{Family, RequestId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts, invariant};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::measure::Measure;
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
    const INVARIANTS: &'static [Invariant] = &[
        invariant(
            "validity",
            "a register or set returns only values that clients have written to it",
            "Lamport 1986, part II, section 2",
        ),
        invariant(
            "strong-convergence",
            "replicas that have received the same updates have the same value",
            "Shapiro et al. 2011 (Conflict-free Replicated Data Types), definition 3",
        ),
        invariant(
            "no-lost-update",
            "a replica keeps its updates, a counter is their sum, and a set has each addition that no removal has seen",
            "Burckhardt et al. 2014 (Replicated Data Types), section 3",
        ),
    ];
    const FACTS: &'static [FactShape] = ObjectFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["read", "write"];
    const PROVING: &'static [&'static str] = &["write"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Stored"), promise: Some("Stored"), lead: None, suspect: None };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = CHECKS;
    const MEASURES: &'static [Measure<Self>] = &[Measure {
        info: STALE_READS,
        sample: |history, arguments| stale_reads(&plain_history(history), arguments.time("written_before")),
    }];
    type Oracle = ObjectOracle;
    type Generator = Clients;

    fn fact_kind(fact: &ObjectFact) -> usize {
        fact.kind()
    }

    fn can_be_required(_: &ObjectFact) -> bool {
        false
    }

    fn leads(_: &ObjectFact) -> Option<Leadership> {
        None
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

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}
