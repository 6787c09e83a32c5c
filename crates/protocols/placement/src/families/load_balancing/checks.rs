//! The checks of the family.

use splitbrain_core::spec::family::{Invariant, invariant};

/// The checks, in the order of [`INVARIANTS`].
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
    Rating,
    WeightedOrder,
    RingOrder,
    IdleFirst,
    AttemptsMade,
    QueueOrder,
    Timers,
    Redirect,
}

pub(super) const INVARIANTS: &[Invariant] = &[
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
    invariant(
        "uniform-choice",
        "a random choice prefers no backend",
        "Ville 1939; Ramdas, Grünwald, Vovk & Shafer 2023 (Game-Theoretic Statistics)",
    ),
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
    invariant(
        "health-rating",
        "a backend gets the share of its weight that follows from its health checks and the results of its attempts",
        "Envoy documentation: Health checking, Outlier detection, Slow start mode",
    ),
    invariant(
        "weighted-order",
        "the turns of a window come in the order that defines the weighted policy",
        "nginx, smooth weighted round-robin; Envoy's earliest deadline first scheduler",
    ),
    invariant(
        "ring-order",
        "consistent hashing takes the first backend after the key that is below the bound",
        "Mirrokni et al. 2018",
    ),
    invariant(
        "idle-first",
        "a backend without work reports to a balancer, which takes the oldest report before it chooses at random",
        "Lu et al. 2011",
    ),
    invariant(
        "attempts-made",
        "a request gets every attempt that its limits allow, and then its answer",
        "gRPC proposal A6, Client Retries",
    ),
    invariant(
        "queue-order",
        "between two crashes, a backend serves and answers its attempts once and in order, and rejects exactly those \
         that find it full",
        "Kleinrock 1975",
    ),
    invariant(
        "timers-kept",
        "health checks, timeouts, hedges and the work of backends take their configured times",
        "Envoy documentation: Health checking, Request hedging",
    ),
    invariant("redirect-to-balancer", "a backend sends clients to a balancer", "RFC 9110, section 15.4"),
];
