//! The operations and facts of the family.

use super::checks::INVARIANTS;
use super::oracle::BalancerOracle;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::{ClientId, Family, NodeId, RequestId, Stream, debug_is_display};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Generator, Invariant, Leadership, facts};
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::store::Key;
use std::fmt;

/// During slow start, a backend has 1, 2 and then 3 of this many parts of its weight.
pub const FULL_SHARE: u32 = 4;

/// The number of retries that a budget can save up.
pub const SPARE_RETRIES: u64 = 10;

/// The number of health checks for which an outlier is ejected.
pub const EJECTED_FOR: u64 = 10;

/// The number of points that a backend has on the ring of [`Policy::BoundedHashing`].
pub const RING_POINTS: u32 = 16;

/// How a balancer chooses a backend.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Policy {
    /// Any backend, with the same probability.
    Random,
    /// Each backend in turn.
    #[default]
    RoundRobin,
    /// Each backend in turn, as many times in a row as its weight says.
    ClassicWeighted,
    /// In proportion to the weights and interleaved, as in nginx.
    SmoothWeighted,
    /// In proportion to the weights, by the earliest deadline, as in Envoy.
    EarliestDeadline,
    /// A backend with the fewest open requests.
    LeastConnections,
    /// Of two random backends, the one with fewer open requests.
    TwoChoices,
    /// The first backend on the ring after the key that has less than 1.25 times the average load.
    BoundedHashing,
    /// A backend that has reported an empty queue, or else a random one.
    JoinIdleQueue,
}

/// A request, printed as `get k1 7` or `post k1 7`. A backend answers with its number.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Op {
    /// Whether it is a `get`, which may be repeated.
    pub is_idempotent: bool,
    /// The key for consistent hashing.
    pub key: Key,
    /// A unique number.
    pub number: u64,
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", if self.is_idempotent { "get" } else { "post" }, self.key, self.number)
    }
}

debug_is_display!(Op);

/// Draws requests.
pub struct Clients {
    keys: u64,
    drawn: u64,
}

impl Generator<LoadBalancing> for Clients {
    fn new(keys: u32) -> Self {
        Clients { keys: keys.into(), drawn: 0 }
    }

    fn draw(&mut self, kind: usize, _: ClientId, draws: &mut Stream) -> Op {
        self.drawn += 1;
        Op { is_idempotent: kind == 0, key: Key(draws.below(self.keys) as u32), number: self.drawn }
    }
}

facts! {
    /// An event at a node.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum BalancerFact {
        /// A balancer has begun a round of health checks, and states its counters.
        Probed {
            /// The attempts that it has sent.
            sent: u64,
            /// Those with an answer.
            completed: u64,
            /// Those that were rejected or have timed out.
            failed: u64,
            /// The sum of its counters of open attempts.
            in_flight: u64,
        },
        /// A balancer has changed its opinion of a backend.
        Rated {
            /// The backend.
            backend: NodeId,
            /// The quarters of its weight that it gets. 0 means unhealthy.
            share: u32,
        },
        /// A balancer has stopped using a backend for a while, after several errors in a row.
        Ejected {
            /// The backend.
            backend: NodeId,
        },
        /// A balancer has found no backend for an attempt.
        Unrouted {
            /// The request.
            request: RequestId,
        },
        /// A balancer has sent an attempt to a backend.
        Picked {
            /// The request.
            request: RequestId,
            /// `first`, `retry` or `hedge`.
            kind: &'static str,
            /// The backend.
            backend: NodeId,
            /// The other one of two choices.
            rival: Option<NodeId>,
            /// Its counter for this backend before the attempt.
            in_flight: u32,
        },
        /// An attempt has ended at its balancer.
        Ended {
            /// The backend.
            backend: NodeId,
            /// Whether it has succeeded.
            ok: bool,
        },
        /// A backend has done the work for an attempt.
        Served {
            /// The request.
            request: RequestId,
        },
        /// A balancer has started. This fact and the following ones report the inputs of a node, before it acts on
        /// them. A protocol emits all of them or none.
        Began {
            /// The number before that of its first round of health checks.
            round: u64,
        },
        /// The answer to a health check has arrived at a balancer.
        Heard {
            /// The backend.
            backend: NodeId,
            /// The round that the backend answers.
            round: u64,
        },
        /// A request has arrived at a balancer.
        Received {
            /// The request.
            request: RequestId,
        },
        /// The answer to an attempt has arrived at a balancer.
        Returned {
            /// The request.
            request: RequestId,
            /// The number of the attempt among those at this request, from 1.
            attempt: u32,
            /// Whether it is a result, and not a rejection.
            ok: bool,
        },
        /// The timeout of an attempt has expired.
        TimedOut {
            /// The request.
            request: RequestId,
            /// The number of the attempt.
            attempt: u32,
        },
        /// The time after which a request is hedged has passed.
        Waited {
            /// The request.
            request: RequestId,
        },
        /// The report of an idle backend has arrived at a balancer.
        Offered {
            /// The backend.
            backend: NodeId,
        },
        /// An attempt has arrived at a backend.
        Arrived {
            /// The request.
            request: RequestId,
            /// The number of the attempt.
            attempt: u32,
        },
        /// A backend sends the answer to an attempt.
        Replied {
            /// The receiver.
            balancer: NodeId,
            /// The request.
            request: RequestId,
            /// The number of the attempt.
            attempt: u32,
            /// Whether it is a result, and not a rejection.
            ok: bool,
        },
        /// A backend has run out of work, and reports this to a balancer.
        Idled {
            /// The balancer.
            balancer: NodeId,
        },
    }
}

/// The family of load balancers.
#[derive(Clone, Copy, Debug)]
pub struct LoadBalancing;

impl Family for LoadBalancing {
    type Op = Op;
    type Reply = u64;
    type Fact = BalancerFact;
}

impl FamilySpec for LoadBalancing {
    const NAME: &'static str = "load-balancing";
    const ABOUT: &'static str = "balancers spread requests over backends that have queues and can fail";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = BalancerFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["get", "post"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Served"), promise: Some("Served"), lead: None, suspect: Some("Rated") };
    type Oracle = BalancerOracle;
    type Generator = Clients;

    fn fact_kind(fact: &BalancerFact) -> usize {
        fact.kind()
    }

    fn can_be_required(_: &BalancerFact) -> bool {
        false
    }

    fn is_annotation(fact: &BalancerFact) -> bool {
        use BalancerFact::{Ejected, Ended, Picked, Probed, Rated, Served, Unrouted};
        !matches!(
            fact,
            Probed { .. }
                | Rated { .. }
                | Ejected { .. }
                | Unrouted { .. }
                | Picked { .. }
                | Ended { .. }
                | Served { .. }
        )
    }

    fn leads(_: &BalancerFact) -> Option<Leadership> {
        None
    }

    fn suffice(oracle: &BalancerOracle, nodes: &[bool]) -> bool {
        oracle.suffice(nodes)
    }

    /// The protocol adds a balancer and a backend.
    fn survivors(_: &BalancerOracle, _: u32, _: &[bool], _: &mut Stream) -> Vec<NodeId> {
        Vec::new()
    }

    fn reads_only(_: &Op) -> bool {
        false
    }

    /// To `check`, the service is an echo.
    fn exported(op: &Op, _: Option<&u64>) -> Option<Map<String, Value>> {
        Some(Map::from_iter([("op".to_owned(), op.number.to_string().into())]))
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        if let [verb @ ("get" | "post"), key, number] = text.split_whitespace().collect::<Vec<_>>()[..]
            && let (Ok(key), Ok(number)) = (key.parse(), number.parse())
        {
            return Ok(Op { is_idempotent: verb == "get", key, number });
        }
        Err(format!("`{text}` is not an operation: expected `get k1 7` or `post k1 7`"))
    }
}
