//! Forged and valid runs for load balancing. n1 is the balancer, and n2 and n3 are the backends.

use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use super::{Case, judged, names};
use serde_json::{Value, json};
use splitbrain::node::{Nanos, Outcome, RequestId};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::load_balancing::{BalancerFact, LoadBalancing};
use std::collections::BTreeSet;

type BalancerMove = Move<LoadBalancing>;

const BEGAN: BalancerFact = BalancerFact::Began { round: 0 };

/// The only request of most runs.
fn get() -> RequestId {
    request(1, 1)
}

fn configured(changes: &Value) -> BalancerMove {
    let mut config = json!({
        "balancers": 1, "policy": "round-robin", "weights": [1], "fan_out": 1, "retries": 1, "unhealthy_after": 2,
        "service": { "constant": "5ms" }, "timeout": "150ms", "probe_every": "100ms", "slow_start": false,
    });
    config.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    Move::Configured(config)
}

fn emits(node: u32, facts: impl IntoIterator<Item = BalancerFact>) -> BalancerMove {
    step(node, facts.into_iter().map(Act::Tell))
}

fn at(millis: u64) -> BalancerMove {
    Move::At(Nanos::from_millis(millis))
}

fn attempt(request: RequestId, kind: &'static str, backend: u32, in_flight: u32) -> BalancerFact {
    BalancerFact::Picked { request, kind, backend: n(backend), rival: None, in_flight }
}

fn picked(backend: u32, in_flight: u32) -> BalancerFact {
    attempt(get(), "first", backend, in_flight)
}

fn ended(backend: u32, ok: bool) -> BalancerFact {
    BalancerFact::Ended { backend: n(backend), ok }
}

fn arrived(attempt: u32) -> BalancerFact {
    BalancerFact::Arrived { request: get(), attempt }
}

fn served() -> BalancerFact {
    BalancerFact::Served { request: get() }
}

fn replied(balancer: u32, attempt: u32, ok: bool) -> BalancerFact {
    BalancerFact::Replied { balancer: n(balancer), request: get(), attempt, ok }
}

fn returned(attempt: u32, ok: bool) -> BalancerFact {
    BalancerFact::Returned { request: get(), attempt, ok }
}

/// An input that demands nothing. It ends the previous step of the balancer.
fn next_input() -> BalancerFact {
    BalancerFact::Heard { backend: n(3), round: 0 }
}

/// A balancer that does not report its inputs makes these decisions.
fn decides(changes: &Value, facts: impl IntoIterator<Item = BalancerFact>) -> Vec<BalancerMove> {
    vec![configured(changes), emits(1, facts)]
}

/// A balancer that reports its inputs has received the request.
fn received(changes: &Value, moves: impl IntoIterator<Item = BalancerMove>) -> Vec<BalancerMove> {
    let start = [
        configured(changes),
        line("request n1 c1#1 get k1 7"),
        emits(1, [BEGAN, BalancerFact::Received { request: get() }]),
    ];
    start.into_iter().chain(moves).collect()
}

/// The balancer has sent the request to n2, which has begun to serve it.
fn in_progress(moves: impl IntoIterator<Item = BalancerMove>) -> Vec<BalancerMove> {
    received(&json!({}), [emits(1, [picked(2, 0)]), emits(2, [arrived(1)])].into_iter().chain(moves))
}

pub fn covered() -> BTreeSet<&'static str> {
    judged(|| [choices(), counts(), policies(), balancers(), backends()].into_iter().flatten().collect())
}

#[test]
fn every_invariant_of_load_balancing_is_violated_by_its_own_forgery() {
    assert_eq!(covered(), names(LoadBalancing::INVARIANTS));
}

fn choices() -> Vec<Case<LoadBalancing>> {
    let in_a_row = |changes: Value, times| decides(&changes, (0..times).map(|open| picked(2, open)));
    let same_twice =
        BalancerFact::Picked { request: get(), kind: "first", backend: n(2), rival: Some(n(2)), in_flight: 0 };
    let always_first = (0..50).flat_map(|_| [picked(2, 0), ended(2, true)]);
    vec![
        Case::new("fair-turns", &["n2 after n2", "turn of n3"], in_a_row(json!({}), 2)),
        Case::new("weights-per-window", &["n2 2 times"], in_a_row(json!({ "policy": "classic-weighted" }), 2)),
        Case::new(
            "short-runs",
            &["n2 5 times in a row"],
            in_a_row(json!({ "policy": "smooth-weighted", "weights": [5, 4] }), 5),
        ),
        Case::new("least-loaded", &["n2 with 1 open"], in_a_row(json!({ "policy": "least-connections" }), 2)),
        Case::new("uniform-choice", &["2 backends", "between 0 and"], in_a_row(json!({ "policy": "random" }), 200)),
        Case::new("distinct-choices", &["no other"], decides(&json!({ "policy": "two-choices" }), [same_twice])),
        Case::new("no-herd", &["in a row"], decides(&json!({ "policy": "least-connections" }), always_first)),
        Case::new(
            "healthy-backend",
            &["n2", "unhealthy"],
            decides(&json!({}), [BalancerFact::Rated { backend: n(2), share: 0 }, picked(2, 0)]),
        ),
    ]
}

fn counts() -> Vec<Case<LoadBalancing>> {
    let probed = BalancerFact::Probed { sent: 1, completed: 1, failed: 0, in_flight: 0 };
    let asked = |text, acts: Vec<Act<LoadBalancing>>| vec![configured(&json!({})), line(text), step(1, acts)];
    let twice = [picked(2, 0), attempt(get(), "retry", 3, 0)].map(Act::Tell).into();
    vec![
        Case::new("in-flight-counters", &["counts 1", "has 0"], decides(&json!({}), [picked(2, 1)])),
        Case::new("conservation", &["n2", "none is open"], decides(&json!({}), [ended(2, true)])),
        Case::new("conservation", &["[1, 0, 1]"], decides(&json!({}), [picked(2, 0), ended(2, false), probed])),
        Case::new("retry-budget", &["2 attempts", "post k1 7"], asked("request n1 c1#1 post k1 7", twice)),
        Case::new("served-before-answer", &["c1#1 with 7"], asked("request n1 c1#1 get k1 7", vec![done(get(), 7)])),
        Case::new(
            "served-before-answer",
            &["c1#1 with 8"],
            asked("request n1 c1#1 get k1 7", vec![Act::Tell(served()), done(get(), 8)]),
        ),
    ]
}

fn policies() -> Vec<Case<LoadBalancing>> {
    // Each backend gets its weight, but in the order of another policy.
    let classic = json!({ "policy": "classic-weighted", "weights": [3, 2], "fan_out": 5 });
    let interleaved = (0..5).map(|turn| picked(2 + turn % 2, turn / 2));

    // All keys go to n2. Each restart clears the loads.
    let mut one_backend = vec![configured(&json!({ "policy": "bounded-hashing" }))];
    for key in 1..=12 {
        let request = request(key, 1);
        one_backend.extend([
            line(format!("request n1 {request} get k{key} {key}").leak()),
            emits(1, [BEGAN, BalancerFact::Received { request }, attempt(request, "first", 2, 0)]),
            line("crash n1"),
            line("restart n1"),
        ]);
    }

    let idle_queue = |moves: Vec<BalancerMove>| received(&json!({ "policy": "join-idle-queue" }), moves);
    let idled = || BalancerFact::Idled { balancer: n(1) };
    vec![
        Case::new("weighted-order", &["[n2, n3, n2, n3, n2]"], received(&classic, [emits(1, interleaved)])),
        Case::new("ring-order", &["chose n2", "with room is n3"], one_backend),
        Case::new(
            "idle-first",
            &["chose n2", "n3 has reported"],
            idle_queue(vec![emits(1, [BalancerFact::Offered { backend: n(3) }, picked(2, 0)])]),
        ),
        Case::new("idle-first", &["n2", "has not run out"], idle_queue(vec![emits(2, [idled(), idled()])])),
        Case::new(
            "idle-first",
            &["n2", "did not report"],
            idle_queue(vec![emits(1, [picked(2, 0)]), emits(2, [arrived(1)])]),
        ),
    ]
}

fn balancers() -> Vec<Case<LoadBalancing>> {
    let times_out = || emits(1, [BalancerFact::TimedOut { request: get(), attempt: 1 }, ended(2, false)]);
    vec![
        Case::new(
            "health-rating",
            &["n2 the share 0"],
            in_progress([emits(1, [BalancerFact::Rated { backend: n(2), share: 0 }, next_input()])]),
        ),
        Case::new("attempts-made", &["the first attempt"], received(&json!({}), [emits(1, [next_input()])])),
        Case::new(
            "attempts-made",
            &["unknown outcome", "the retry attempt"],
            in_progress([at(150), times_out(), step(1, [Act::Answer(get(), Outcome::Unknown)])]),
        ),
        Case::new("timers-kept", &["timeout at n1", "149ms", "150ms"], in_progress([at(149), times_out()])),
        Case::new("served-before-answer", &["no backend has served"], in_progress([emits(1, [returned(1, true)])])),
    ]
}

fn backends() -> Vec<Case<LoadBalancing>> {
    // The first and the third part go to n2, which has room for one.
    let full = |facts: Vec<BalancerFact>| {
        let parts = emits(1, [picked(2, 0), picked(3, 0), picked(2, 1)]);
        received(
            &json!({ "fan_out": 3, "queue": 1 }),
            [parts, emits(2, [arrived(1), arrived(3)]), at(5), emits(2, facts)],
        )
    };
    let finishes = |facts: Vec<BalancerFact>| in_progress([at(5), emits(2, facts)]);
    vec![
        Case::new("queue-order", &["n3 served c1#1", "empty"], in_progress([emits(3, [served()])])),
        Case::new("queue-order", &["had room"], in_progress([emits(1, [returned(1, false)])])),
        Case::new("queue-order", &["n2 had to send the rejection of attempt 3"], full(vec![served()])),
        Case::new("queue-order", &["n2 had to send the result of attempt 1"], finishes(vec![served(), arrived(1)])),
        Case::new("queue-order", &["to n3, expected", "to n1"], finishes(vec![served(), replied(3, 1, true)])),
        Case::new("timers-kept", &["end of work at n2", "5ms"], in_progress([at(4), emits(2, [served()])])),
        Case::new(
            "redirect-to-balancer",
            &["backend n2"],
            in_progress([step(2, [Act::Answer(get(), Outcome::Redirect(n(3)))])]),
        ),
    ]
}

/// The network repeats an attempt, and delays its result until the retry has begun.
#[test]
fn a_result_may_come_after_its_timeout() {
    let timed_out = BalancerFact::TimedOut { request: get(), attempt: 1 };
    let story = in_progress([
        at(5),
        emits(2, [arrived(1), served(), replied(1, 1, true), arrived(1)]),
        at(150),
        emits(1, [timed_out, ended(2, false), attempt(get(), "retry", 3, 0), returned(1, true)]),
        emits(3, [arrived(2)]),
        at(155),
        emits(3, [served(), replied(1, 2, true)]),
        emits(1, [returned(2, true), ended(3, true)]),
        step(1, [done(get(), 7), Act::Tell(next_input())]),
    ]);
    assert_eq!(violated(&stage(3, true, story, &[])), None);
}
