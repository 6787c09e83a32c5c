//! The operations, facts and checks of the family.

use super::oracle::BalancerOracle;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::{ClientId, Family, NodeId, RequestId, Stream, debug_is_display};
use splitbrain_core::spec::family::{
    FactRoles, FactShape, FamilySpec, Generator, Invariant, Leadership, facts, invariant,
};
use splitbrain_families::store::Key;
use std::fmt;

/// During slow start, a backend has 1, 2 and then 3 of this many parts of its weight.
pub const FULL_SHARE: u32 = 4;

/// The number of retries that a budget can save up.
pub const SPARE_RETRIES: u64 = 10;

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
    }
}

/// The checks, in the order of [`FamilySpec::INVARIANTS`].
#[derive(Clone, Copy)]
pub(super) enum Check {
    FairTurns,
    Window,
    ShortRuns,
    Healthy,
    Counters,
    Distinct,
    LeastLoaded,
    Uniform,
    NoHerd,
    Conservation,
    Budget,
    Served,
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
    const INVARIANTS: &'static [Invariant] = &[
        invariant(
            "fair-turns",
            "round-robin takes the next healthy backend, also after the backends have changed",
            "Envoy pull request 3271",
        ),
        invariant(
            "weights-per-window",
            "in each window as long as the sum of the weights, every backend gets exactly its weight",
            "nginx, smooth weighted round-robin",
        ),
        invariant(
            "short-runs",
            "smooth weighted round-robin repeats a backend at most ⌈its weight / the other weights⌉ + 2 times",
            "Envoy issue 3284",
        ),
        invariant(
            "healthy-backend",
            "an attempt goes to a healthy backend if there is one, and a crashed backend becomes unhealthy",
            "Beyer et al. 2016 (Site Reliability Engineering), chapter 20",
        ),
        invariant(
            "in-flight-counters",
            "the counter of a backend equals the number of its open attempts",
            "Beyer et al. 2016 (Site Reliability Engineering), chapter 20",
        ),
        invariant("distinct-choices", "the two choices are different healthy backends", "Envoy issue 11004"),
        invariant(
            "least-loaded",
            "a policy that looks at loads takes the least loaded candidate, or one below its bound",
            "Mitzenmacher 2001; Mirrokni et al. 2018",
        ),
        invariant("uniform-choice", "a random choice prefers no backend", "Hoeffding 1963, theorem 1"),
        invariant(
            "no-herd",
            "balancers that are free to choose do not always take the first backend",
            "Envoy pull request 29873",
        ),
        invariant("conservation", "the attempts sent equal those completed, failed and in flight", "Little 1961"),
        invariant(
            "retry-budget",
            "retries and hedges stay within their limits, and repeat only idempotent requests",
            "Bronson et al. 2021 (Metastable Failures), section 3",
        ),
        invariant(
            "served-before-answer",
            "a client gets the answer to its own request, after backends have served all its parts",
            "Dean & Barroso 2013",
        ),
    ];
    const FACTS: &'static [FactShape] = BalancerFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["get", "post"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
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

    fn leads(_: &BalancerFact) -> Option<Leadership> {
        None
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

    fn parse_op(text: &str) -> Result<Op, String> {
        if let [verb @ ("get" | "post"), key, number] = text.split_whitespace().collect::<Vec<_>>()[..]
            && let (Ok(key), Ok(number)) = (key.parse(), number.parse())
        {
            return Ok(Op { is_idempotent: verb == "get", key, number });
        }
        Err(format!("`{text}` is not an operation: expected `get k1 7` or `post k1 7`"))
    }
}
