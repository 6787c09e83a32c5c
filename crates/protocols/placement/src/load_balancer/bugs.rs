//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    WeightsServedInBursts = "weights-served-in-bursts" {
        about: "a backend gets all its turns of a window in a row",
        caught_by: "short-runs",
        source: "Envoy issue 3284",
    }
    UpdateResetsTurn = "update-resets-turn" {
        about: "round-robin starts at the first backend again whenever the health of one changes",
        caught_by: "fair-turns",
        source: "Envoy pull request 3271",
    }
    HeaviestAlwaysFirst = "heaviest-always-first" {
        about: "every balancer starts its window at the heaviest backend, so they all move together",
        caught_by: "no-herd",
        source: "lua-resty-balancer issue 47",
    }
    SameBackendTwice = "same-backend-twice" {
        about: "the two choices are independent, so they can be the same backend",
        caught_by: "distinct-choices",
        source: "Envoy issue 11004",
    }
    TimeoutKeepsCounter = "timeout-keeps-counter" {
        about: "an attempt that fails stays in the counter of its backend",
        caught_by: "in-flight-counters",
        source: "Beyer et al. 2016 (Site Reliability Engineering), chapter 20",
    }
    RecoveryForgetsWeight = "recovery-forgets-weight" {
        about: "a backend that becomes healthy again returns with weight 1",
        caught_by: "weights-per-window",
        source: "Traefik issue 2986",
    }
    TiesGoToFirst = "ties-go-to-first" {
        about: "of the least loaded backends, every balancer takes the first one",
        caught_by: "no-herd",
        source: "Envoy pull request 29873",
    }
    ModuloBias = "modulo-bias" {
        about: "a random choice takes a random byte modulo the number of backends, which favours the first ones",
        caught_by: "uniform-choice",
        source: "Lemire 2019, Fast Random Integer Generation in an Interval",
    }
    FilteredAfterPick = "filtered-after-pick" {
        about: "a balancer picks among all backends, and fails the request if that one is unhealthy",
        caught_by: "healthy-backend",
        source: "Beyer et al. 2016 (Site Reliability Engineering), chapter 20",
    }
    HedgesAreFree = "hedges-are-free" {
        about: "hedged requests do not count against the budget, so overload doubles the load",
        caught_by: "retry-budget",
        source: "gRPC proposal A6, Client Retries",
    }
    EjectionNeverEnds = "ejection-never-ends" {
        about: "an ejected backend stays ejected, so every burst of errors costs a backend for good",
        caught_by: "health-rating",
        source: "Envoy documentation, Outlier detection: an ejected host returns after the ejection time",
    }
    RequestNumberHashed = "request-number-hashed" {
        about: "consistent hashing uses the number of the request instead of its key, so a key meets every backend",
        caught_by: "ring-order",
        source: "Mirrokni, Thorup & Zadimoghaddam 2018",
    }
}
